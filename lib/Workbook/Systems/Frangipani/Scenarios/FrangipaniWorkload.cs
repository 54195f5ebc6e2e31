using Workbook.Check;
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
    private const int TurnCount = 400;

    private int _writeCount;

    /// <summary>Puts the ball into photos.</summary>
    public void CreateBall() => fs.Create($"photos/{Ball}", fs.Workstations[0]).Sync(fs.Workstations[0]);

    public IEnumerable<ClientOperation> ListOperations(NodeId name) =>
    [
        // One move in three has the same directory as source and target, to test that case.
        DefineOperation(name, "move the ball to trash", machine =>
            machine.Move(machine.ScriptRandom.Pick([Photos, Photos, Trash]), Trash, Ball)),
        DefineOperation(name, "move the ball to photos", machine =>
            machine.Move(machine.ScriptRandom.Pick([Trash, Trash, Photos]), Photos, Ball)),
        DefineOperation(name, "write trash/y and save", async machine =>
        {
            await machine.Create(Trash, "y");
            _writeCount++;
            await fs.Programs.Write(machine, Trash, "y", $"y{_writeCount}");
            await fs.Programs.Sync(machine);
        }),
        DefineOperation(name, "read trash/y", machine => fs.Programs.Read(machine, Trash, "y")) with { IsRead = true },
        DefineOperation(name, "make or delete trash/t", async machine =>
        {
            var isDeleted = await machine.Remove(Trash, "t");
            if (!isDeleted) await machine.Create(Trash, "t");
        }),
        DefineOperation(name, "look for the ball", LookForBall) with { IsRead = true },
        DefineOperation(name, "open the last files", async machine =>
        {
            var files = await machine.List(Photos);
            foreach (var file in files.TakeLast(3)) await machine.Read(Photos, file);
            await machine.Write(Trash, "t", "");
        }) with { IsRead = true },
    ];

    /// <summary>Lets workstations take turns with all commands, on two names.</summary>
    public void TakeTurns(Rng random)
    {
        try
        {
            var steps = Enumerable.Range(0, TurnCount).Select(_ => DrawStep(random));
            foreach (var step in fs.Run.Script([.. steps])) step();
        }
        catch (BlockedException error) when (!fs.Run.IsTruncated)
        {
            fs.Run.Judge(Property.Answered, error.Message);
        }
        catch (InvalidDataException error)
        {
            fs.Run.Judge(FrangipaniProperties.Atomicity, error.Message);
        }
    }

    private Action DrawStep(Rng random)
    {
        var client = random.Pick(fs.Workstations);
        var directory = random.Pick(["photos", "trash"]);
        var parent = random.Pick(["photos", "trash"]);
        var name = random.Pick(["x", "X"]);
        var path = $"{parent}/{name}";
        var text = random.Pick(["", "a", "bc"]);
        return random.Pick<Action>(
        [
            () => fs.TryCreate(path, client),
            () => fs.TryRemove(path, client),
            () => fs.Move(path, directory, client),
            () => fs.TryWrite(path, text, client),
            () => fs.Read(path, client),
            () => fs.List(directory, client),
            () => fs.Sync(client),
        ]);
    }

    private async Task LookForBall(Workstation machine)
    {
        var places = await machine.CountDirectoriesWith(Photos, Trash, Ball);
        if (places == 0) fs.Run.ReportViolation(FrangipaniProperties.ForVanishedFile(Ball));
        if (places == 2) fs.Run.ReportViolation(new(FrangipaniProperties.Atomicity, $"{Ball} is in both directories."));
    }

    private static ClientOperation DefineOperation(NodeId workstation, string name, Func<Workstation, Task> program) =>
        new(workstation, name, process => RunProgram(process, async machine =>
        {
            await program(machine);
            return "done";
        }));
}
