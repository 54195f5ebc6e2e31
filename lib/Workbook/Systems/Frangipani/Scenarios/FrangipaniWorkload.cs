using Workbook.Sim;
using static Workbook.Frangipani.FrangipaniCluster;

namespace Workbook.Frangipani;

/// <summary>
/// The further operations of the hard scenario: moves, deletions, and reads of whole directories.
/// One file, the ball, moves between the directories, and must always be in exactly one of them.
/// </summary>
internal sealed class FrangipaniWorkload(FrangipaniCluster fs)
{
    private const string Ball = "ball";

    private int _texts;

    /// <summary>Puts the ball into photos.</summary>
    public void Begin() => fs.Create($"photos/{Ball}", fs.Workstations[0]).Sync(fs.Workstations[0]);

    public IEnumerable<ClientOperation> Operations(NodeId name) =>
    [
        Operation(name, "move the ball to trash", machine =>
            machine.Move(machine.ScriptRandom.Pick([A, A, B]), B, Ball)),
        Operation(name, "move the ball to photos", machine =>
            machine.Move(machine.ScriptRandom.Pick([B, B, A]), A, Ball)),
        Operation(name, "write trash/y and save", async machine =>
        {
            await machine.Create(B, "y");
            await fs.Programs.Write(machine, B, "y", $"y{++_texts}");
            await fs.Programs.Sync(machine);
        }),
        Operation(name, "read trash/y", machine => fs.Programs.Read(machine, B, "y")) with { IsRead = true },
        Operation(name, "make or delete trash/t", async machine =>
        {
            if (!await machine.Remove(B, "t")) await machine.Create(B, "t");
        }),
        Operation(name, "look for the ball", LookForBall) with { IsRead = true },
        Operation(name, "open the last files", async machine =>
        {
            foreach (var file in (await machine.List(A)).TakeLast(3)) await machine.Read(A, file);
            await machine.Write(B, "t", "");
        }) with { IsRead = true },
    ];

    /// <summary>Lets workstations take turns with all verbs, on two names.</summary>
    public void TakeTurns(Rng random)
    {
        try
        {
            foreach (var step in fs.Run.Script([.. Enumerable.Range(0, 400).Select(_ => DrawStep(random))])) step();
        }
        catch (Exception stuck) when (stuck is TimeoutException or IOException && !fs.Run.IsTruncated)
        {
            fs.Run.Judge(Property.Answered, stuck.Message);
        }
        catch (InvalidDataException dangling)
        {
            fs.Run.Judge(FrangipaniProperties.Atomicity, dangling.Message);
        }
    }

    private Action DrawStep(Rng random)
    {
        var client = random.Pick(fs.Workstations);
        var directory = random.Pick(["photos", "trash"]);
        var path = $"{random.Pick(["photos", "trash"])}/{random.Pick(["x", "X"])}";
        var text = random.Pick(["", "a", "bc"]);
        return random.Pick<Action>(
        [
            () => fs.Create(path, client),
            () => fs.Remove(path, client),
            () => fs.Move(path, directory, client),
            () => fs.TryWrite(path, text, client),
            () => fs.Read(path, client),
            () => fs.List(directory, client),
            () => fs.Sync(client),
        ]);
    }

    private async Task LookForBall(Workstation machine)
    {
        var places = await machine.CountIn(A, B, Ball);
        if (places == 0) fs.Run.Break(FrangipaniProperties.Nowhere(Ball));
        if (places == 2) fs.Run.Break(new(FrangipaniProperties.Atomicity, $"{Ball} is in both directories."));
    }

    private static ClientOperation Operation(NodeId workstation, string name, Func<Workstation, Task> program) =>
        new(workstation, name, process => Answer(process, async machine =>
        {
            await program(machine);
            return "done";
        }));
}
