using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;
using static Workbook.Frangipani.DirectoryJudge;
using static Workbook.Frangipani.FrangipaniProperties;

namespace Workbook.Frangipani;

/// <summary>Lecture 12's stage: workstations cache a directory under a lock (§4, §5).</summary>
public sealed class FrangipaniStage() : SystemStage<FrangipaniCluster, FrangipaniRules>(FrangipaniRules.Table)
{
    private static readonly FrangipaniOptions Options =
        new() { RetryAfter = 12.Seconds(), PollInterval = 100.Milliseconds() };

    private DirectoryJudge _judge = null!;
    private FrangipaniCaptions _captions = null!;
    private FrangipaniStagePicture _picture = null!;

    protected internal override string Title => "Who may change the file?";

    protected internal override string FreePlayPrompt =>
        "Create a file on one workstation, and list the directory on the other. Then crash the one that has the lock.";

    protected internal override string Introduction =>
        "Two workstations share a directory on a disk called petal. Each must get the directory's lock to use it.";

    protected internal override IEnumerable<StageScenario> Scenarios => [FrangipaniStageScenarios.StaleCopy];

    protected internal override Scoreboard Score => _picture.DrawScore(Violation);

    protected internal override StageView Picture => _picture.Draw();

    protected internal override string VisibleMachines => "ws1 ws2 locks petal";

    protected internal override string PeopleAtMachines => "ws1 Alice, ws2 Bob";

    protected internal override string LinkedGroups => "ws1 locks, ws1 petal, ws2 locks, ws2 petal";

    protected internal override TimeSpan VirtualTimePerSecond => 5.Seconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(FrangipaniRules.FlushBeforeRelease),
        nameof(FrangipaniRules.DropCacheOnRelease),
        nameof(FrangipaniRules.ReplayOnlyNewer));

    protected internal override IEnumerable<ClientOperation> Buttons => Cluster.Workstations.SelectMany(name => new[]
    {
        CreateButton(name, "create f", CreateFile),
        CreateButton(name, "delete f", DeleteFile),
        CreateButton(name, "list", ListFiles) with { IsRead = true },
    });

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("lose a file without deleting it", () => _judge.IsChangeLost)
        {
            Hint = "Where is a new file before anybody else asks for it? And who will notice that it is gone?",
            Lesson = "A write-back cache loses its latest changes in a crash, as on any laptop. "
                + "Frangipani accepts that, because no other workstation can have seen them.",
            SolutionScript = """
                seed 1 until 40s
                10ms ws1 create f — Create the file.
                1000ms crash ws1 — Only ws1 knows of f.
                2000ms ws2 list — ws2 needs a lock that a dead machine holds.
                """,
            WhyTooLate = () =>
                HasFile(_judge.NewestSaved) ? "f is on the disk now, where it survives any crash." : null,
        },
        new("make ws2 finish ws1's work after a crash", () => _judge.IsChangeRescued)
        {
            Hint = "ws1 saves a change in two steps. Watch what reaches the disk first.",
            Lesson = "A workstation writes its log before it changes the directory on disk: write-ahead logging. "
                + "The log is on the shared disk, so any other workstation can finish the job.",
            SolutionScript = """
                seed 1 until 40s
                0ms ws1 create f
                1000ms ws2 list — Make ws1 save the change.
                1035ms crash ws1 — The log is on the disk, but the new directory is not.
                """,
            WhyTooLate = () =>
                _captions.HaveWritesArrived ? "The change is saved, so nothing is left to finish." : null,
        },
        new("let a late write undo a newer change", () => Violation?.Property == Durability && _judge.IsWriteLate)
        {
            Hint = "The disk takes any write, however old. Can a write outlive its workstation, and the recovery?",
            Lesson = "Petal checks no leases, so Frangipani must assume that a write arrives within 15 seconds. "
                + "The paper admits this hazard. A disk that refuses the writes of an old lease would remove it.",
            SolutionScript = """
                seed 1 until 40s
                0ms ws1 create f
                1000ms ws2 list — Make ws1 save the change.
                1045ms hold message 4 from ws1 to petal — The new directory is stuck on its way to the disk.
                1100ms crash ws1 — ws2 will replay the log when the lease is over.
                2000ms restart ws1 — The restarted workstation knows nothing of that write.
                36000ms ws2 delete f — Change the directory again.
                37000ms ws1 list — Make ws2 save that.
                38000ms release message 4 from ws1 to petal — Does the disk notice that this write is old?
                """,
            WhyTooLate = () => _captions.HaveWritesArrived ? "The write has reached the disk in time." : null,
        },
        new("make a dead workstation's log delete a new file", () => Violation?.Property == Recovery)
        {
            Hint = "ws1 has created and deleted f, and the log will say so. When does anybody read that log?",
            Lesson = "A log also holds changes that reached the disk long ago. So real recovery "
                + "compares version numbers, and replays only entries that are newer than the disk.",
            SolutionScript = """
                seed 1 until 40s; without ReplayOnlyNewer
                0ms ws1 create f; 500ms ws1 delete f
                1000ms ws2 create f — ws1 has deleted the first f. Create a new one.
                2000ms ws1 list — Make ws2 save the new f.
                3000ms crash ws1 — The last entry in ws1's log still says that f is gone.
                """,
            HowRulePrevents = record => DisabledRule == "" ? _captions.ExplainSkippedEntry(record) : null,
        },
    ];

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(FrangipaniRules.FlushBeforeRelease) => "Save changes before giving up the lock",
        nameof(FrangipaniRules.DropCacheOnRelease) => "Give up the copy with the lock",
        _ => "Replay only what is newer than the disk",
    };

    protected override FrangipaniCluster Boot(Schedule schedule, FrangipaniRules rules)
    {
        var network = new NetworkOptions { Delay = Delay.Constant(10.Milliseconds()) };
        var fs = new FrangipaniCluster(workstations: 2, schedule, rules, Options, network);
        _judge = new DirectoryJudge(fs, Options.LeaseMargin);
        _captions = new FrangipaniCaptions(fs, _judge);
        fs.RunFor(100.Milliseconds());
        _picture = new FrangipaniStagePicture(fs, _judge, _captions.LogLeaseByWorkstation);
        return fs;
    }

    protected internal override Shape ShapeOf(NodeId machine) =>
        machine.Name switch { "petal" => Shape.Disk, "locks" => Shape.Server, _ => Shape.Person };

    protected internal override MachineAppearance AppearanceOf(Process process) => process switch
    {
        Workstation { IsLost: true } => new("lost its lease", Emphasis.Alarm),
        Workstation => new("workstation"),
        LockServer server => GetLockServerAppearance(server),
        _ => new("shared disk"),
    };

    /// <summary>
    /// Only messages about the directory are shown, and none about the file's own block or lock.
    /// </summary>
    protected internal override string? LabelOf(Message message) => message switch
    {
        Acquire { Lock: SharedDirectory } request => request.Mode == LockMode.Write ? "write lock?" : "read lock?",
        Granted granted when IsForDirectory(granted) => "granted",
        Revoke => "give it back",
        Released => "released",
        ReadBlock { Number: SharedDirectory } => "directory?",
        BlockRead { Inode: { Number: SharedDirectory } directory } => DescribeDirectory(directory),
        WriteBlock { Inode.Number: SharedDirectory } write => $"write {DescribeDirectory(write.Inode)}",
        WriteLog => "write log",
        Stored => "ok",
        Recover => "replay the log",
        ReadLog => "log?",
        LogRead => "log",
        Recovered => "replayed",
        Renew or Renewed => "",
        _ => null,
    };

    protected internal override Violation? Judge() => _judge.StaleRead;

    protected internal override string? Explain(TraceRecord record)
    {
        var sentence = _captions.Explain(record);
        _picture.RememberCopies();
        Violation ??= _judge.UndoneChange;
        return sentence;
    }

    private static string DescribeDirectory(Inode directory) =>
        HasFile(directory) ? $"v{directory.Version}: f" : $"v{directory.Version}: empty";

    /// <summary>The lock server shows a countdown to the end of the lock holder's lease.</summary>
    private static MachineAppearance GetLockServerAppearance(LockServer server)
    {
        var leaseEnds = server.HoldersOf(SharedDirectory).Select(holder => holder.Ends).ToList();
        if (leaseEnds.Count == 0) return new("lock server");
        return new("lock server") { Countdown = (leaseEnds.Min() - Options.Lease, Options.Lease) };
    }

    private static async Task<string> RunProgram(Workstation machine, Func<Workstation, Task<string>> program)
    {
        try
        {
            return await program(machine);
        }
        catch (IOException)
        {
            return "error, no lease";
        }
    }

    private bool IsForDirectory(Granted granted) =>
        Run["locks"].Process is LockServer server
        && server.HoldersOf(SharedDirectory).Any(holder => holder.Grant == granted.Grant);

    private async Task<string> CreateFile(Workstation machine)
    {
        var isCreated = await machine.Create(SharedDirectory, "f");
        return isCreated ? _judge.RecordChange(machine, hasFile: true) : _judge.RecordRead(machine, hasFile: true);
    }

    private async Task<string> DeleteFile(Workstation machine)
    {
        var isDeleted = await machine.Remove(SharedDirectory, "f");
        return isDeleted ? _judge.RecordChange(machine, hasFile: false) : _judge.RecordRead(machine, hasFile: false);
    }

    private async Task<string> ListFiles(Workstation machine)
    {
        var names = await machine.List(SharedDirectory);
        return _judge.RecordRead(machine, hasFile: names.Count > 0);
    }

    private ClientOperation CreateButton(NodeId workstation, string name, Func<Workstation, Task<string>> program) =>
        new(workstation, name, async process =>
        {
            var machine = (Workstation)process;
            _picture.RecordRequest(machine, name);
            var answer = await RunProgram(machine, program);
            _picture.RecordAnswer(machine, name, answer);
            return answer;
        });
}
