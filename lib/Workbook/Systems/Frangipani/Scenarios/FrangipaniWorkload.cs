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

    /// <summary>Puts the ball into photos, and begins to watch the locks.</summary>
    public void Begin() => fs.Create($"photos/{Ball}", fs.Workstations[0]).Sync(fs.Workstations[0])
        .Run.Always(() => Clash(A) ?? Clash(B));

    public IEnumerable<ClientOperation> Operations(NodeId name) =>
    [
        Operation(name, "move the ball to trash", machine => machine.Move(A, B, Ball)),
        Operation(name, "move the ball to photos", machine => machine.Move(B, A, Ball)),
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

    private Violation? Clash(int directory)
    {
        if (fs.Run.LastRan?.Process is not Workstation machine || LockOf(machine) is not { } mode) return null;
        var rival = fs.Workstations.Select(name => fs.Run[name].Process).OfType<Workstation>().FirstOrDefault(
            other => other != machine && (mode, LockOf(other)) is (LockMode.Write, not null) or (_, LockMode.Write));
        return rival is null ? null : new(
            FrangipaniProperties.Exclusion,
            $"{machine.Self} and {rival.Self} both have the lock on {Inode.NameOf(directory)}.");

        LockMode? LockOf(Workstation holder) => fs.Programs.IsGone(holder) ? null : holder.Peek(directory).Lock;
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
