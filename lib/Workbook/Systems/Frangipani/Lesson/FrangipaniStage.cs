using Workbook.Parts;
using Workbook.Sim;
using static Workbook.Frangipani.FrangipaniGuarantees;

namespace Workbook.Frangipani;

/// <summary>Lecture 12's stage: workstations cache a directory under a lock (§4, §5).</summary>
public sealed class FrangipaniStage() : SystemStage<FrangipaniCluster, FrangipaniRules>(FrangipaniRules.Table)
{
    private const int Shared = FrangipaniCluster.A;
    private const int Hues = 5;

    private static readonly FrangipaniOptions Options = new() { Retry = 12.Seconds(), Often = 100.Milliseconds() };

    private readonly HashSet<(NodeId Machine, Message Message)> _explained = [];
    private readonly SortedDictionary<string, int> _logs = new(StringComparer.Ordinal);
    private readonly Dictionary<long, Instant> _writesSent = [];

    /// <summary>The workstations that replay a log, each with that log's last version.</summary>
    private readonly Dictionary<Workstation, Inode?> _replays = [];
    private (Workstation By, bool HasFile)? _lastChange;
    private Inode _newestSaved = new(Shared, 1, new Dictionary<string, int>());
    private Violation? _stale;
    private bool _isWriteLate;
    private bool _isChangeLost;
    private bool _isChangeRescued;

    protected internal override string Invitation =>
        "Create a file on one workstation, and list the directory on the other. Then crash the one that has the lock.";

    protected internal override string Introduction =>
        "Two workstations share a directory on a disk called petal. Each must get the directory's lock to use it.";

    protected internal override string Opening => """
        seed 1 until 8s
        0ms ws1 create f
        1000ms ws2 list — The file f is only in ws1's cache, not on the disk. Will ws2 see it?
        3000ms ws2 list — ws2 keeps the lock and its copy. Look again: this time it needs no message at all.
        """;

    protected internal override string Layout => "ws1 ws2 / locks petal";

    protected internal override string Cables => "ws1 locks, ws1 petal, ws2 locks, ws2 petal";

    protected internal override TimeSpan Pace => 5.Seconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Switches => Only(
        nameof(FrangipaniRules.FlushBeforeRelease),
        nameof(FrangipaniRules.DropCacheOnRelease),
        nameof(FrangipaniRules.ReplayOnlyNewer));

    protected internal override IEnumerable<ClientOperation> Buttons => Cluster.Workstations.SelectMany(name => new[]
    {
        Button(name, "create f", async machine =>
            await machine.Create(Shared, "f") ? Changed(machine, true) : Saw(machine, true)),
        Button(name, "delete f", async machine =>
            await machine.Remove(Shared, "f") ? Changed(machine, false) : Saw(machine, false)),
        Button(name, "list", async machine =>
            Saw(machine, (await machine.List(Shared)).Count > 0)) with { IsRead = true },
    });

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("lose a file without deleting it", () => _isChangeLost)
        {
            Hint = "Create f on ws1, and crash ws1 while only its cache has f. Then press “list” on ws2, and wait.",
            Lesson = "A write-back cache loses its latest changes in a crash, as on any laptop. "
                + "Frangipani accepts that, because no other workstation can have seen them.",
            Solution = """
                seed 1 until 40s
                10ms ws1 create f — Create the file.
                1000ms crash ws1 — Only ws1 knows of f.
                2000ms ws2 list — ws2 needs a lock that a dead machine holds.
                """,
        },
        new("make ws2 finish the work of a crashed ws1", () => _isChangeRescued)
        {
            Hint = "ws1 has created f. Press “list” on ws2. Pause while ws1's log travels to petal, and crash ws1.",
            Lesson = "A workstation writes its log before it changes the directory on disk: write-ahead logging. "
                + "The log is on the shared disk, so any other workstation can finish the job.",
            Solution = """
                seed 1 until 40s
                0ms ws1 create f
                1000ms ws2 list — Make ws1 save its change.
                1035ms crash ws1 — The log is on the disk, but the new directory is not.
                """,
        },
        new("let a late write undo a newer change", () => Broken?.Guarantee == Durability && _isWriteLate)
        {
            Hint = "Press “list” on ws2. Hold ws1's write of the directory, and crash ws1. "
                + "After the recovery, delete f on ws2, make ws2 save that, and release the write.",
            Lesson = "Petal checks no leases, so Frangipani must assume that a write arrives within 15 seconds. "
                + "The paper admits this hazard. A disk that refuses the writes of an old lease would remove it.",
            Solution = """
                seed 1 until 40s
                0ms ws1 create f
                1000ms ws2 list — Make ws1 save its change.
                1045ms hold message 4 from ws1 to petal — The new directory is stuck on its way to the disk.
                1100ms crash ws1 — ws2 will replay the log when the lease is over.
                2000ms restart ws1 — The new ws1 knows nothing of that write.
                36000ms ws2 delete f — Change the directory again.
                37000ms ws1 list — Make ws2 save that.
                38000ms release message 4 from ws1 to petal — Does the disk notice that this write is old?
                """,
        },
        new("make a dead workstation's log delete a new file", () => Broken?.Guarantee == Recovery)
        {
            Hint = "ws1 has created and deleted f. Create f on ws2. List on ws1, so that ws2 saves it. Crash ws1.",
            Lesson = "This is the lecture's question. A log also holds changes that reached the disk long ago. So real "
                + "recovery compares version numbers, and replays only entries that are newer than the disk.",
            Solution = """
                seed 1 until 40s; without ReplayOnlyNewer
                0ms ws1 create f; 500ms ws1 delete f
                1000ms ws2 create f — ws1 has deleted its f. Create a new one.
                2000ms ws1 list — Make ws2 save the new f.
                3000ms crash ws1 — The last entry in ws1's log still says that f is gone.
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: BlockRead { Inode.Number: Shared } }
                && _replays.GetValueOrDefault(Run.Process<Workstation>(record.Node)) is { } logged
                && logged.Version < _newestSaved.Version && HasFile(logged) != HasFile(_newestSaved) && Without == ""
                    ? $"The log ends at version {logged.Version}, and the disk has version {_newestSaved.Version}. "
                        + $"{record.Node} skips every entry that is not newer than the disk."
                    : null,
        },
    ];

    protected override FrangipaniCluster Boot(Schedule schedule, FrangipaniRules rules) =>
        new FrangipaniCluster(2, schedule, rules, Options, new() { Delay = Delay.Constant(10.Milliseconds()) })
            .RunFor(100.Milliseconds());

    protected internal override MachineLook Look(Process process) => process switch
    {
        Workstation { IsLost: true } => new("lost its lease", Emphasis.Alarm),
        Workstation workstation => LookOfWorkstation(workstation),
        LockServer server => LookOfLocks(server),
        _ => _logs.Aggregate(
            new MachineLook("shared disk").With("directory", ChipOf(Cluster.Disk[Shared]!)),
            (look, log) => look.With($"{log.Key}'s log", Versions(Cluster.Disk.Log(log.Value)).Select(ChipOf))),
    };

    /// <summary>The file's own lock and block are hidden: the story is the directory's.</summary>
    protected internal override string? Label(Message message) => message switch
    {
        Acquire { Lock: Shared } wish => wish.Mode == LockMode.Write ? "write lock?" : "read lock?",
        Granted granted when Run["locks"].Process is LockServer server
            && server.Holders(Shared).Any(holder => holder.Grant == granted.Grant) => "granted",
        Revoke => "give it back",
        Released => "released",
        ReadBlock { Number: Shared } => "directory?",
        BlockRead { Inode: { Number: Shared } directory } => ChipOf(directory).Text,
        WriteBlock { Inode.Number: Shared } write => $"write {ChipOf(write.Inode).Text}",
        WriteLog => "write log",
        Stored => "ok",
        Recover => "replay the log",
        ReadLog => "log?",
        LogRead => "log",
        Recovered => "replayed",
        Renew or Renewed => "",
        _ => null,
    };

    /// <summary>The cluster's history has no deletions, so the stage follows f itself.</summary>
    protected internal override Violation? Judge() => _stale;

    protected internal override string? Explain(TraceRecord record)
    {
        var name = record.Node;
        if (record is { Kind: TraceKind.Sent, Message: WriteBlock }) _writesSent[record.MessageId] = record.Time;
        return (record.Kind, record.Message, name.Name is null ? null : Run[name].Process) switch
        {
            (TraceKind.Sent, Revoke, _) when IsNew(record) => Run[record.Peer].IsUp
                ? $"{record.Peer} still holds the lock, so the lock server asks for it back. This is a revoke."
                : $"{record.Peer} holds the lock and might only be slow, so the lock server has to wait.",
            (TraceKind.Sent, WriteLog, _) when IsNew(record) =>
                $"{name} must save its changes before it gives up the lock. First it writes them to its log on petal.",
            (TraceKind.Delivered, DiskWrite write, _) when IsNew(record) => Written(record, write),
            (TraceKind.Sent, Released, Workstation machine)
                when machine.Peek(Shared) is (null, var copy, var isDirty) =>
                $"{name} gives the lock back, " + (copy is not null ? "but keeps its cached copy."
                    : isDirty ? "without having saved its changes." : "and drops its copy, which could become stale."),
            (TraceKind.Fault, _, null) when record.Event is NodeCrashed && Cluster.Workstations.Contains(name) =>
                $"{name} crashes and loses its cache. Any lock it holds stays taken until a timer, its lease, ends.",
            (TraceKind.Note, _, LockServer) when record.Text!.Split(' ') is ["assumes", "that", var dead, ..] =>
                $"{dead} has been silent for 30 s, "
                + "so its lease is over. The lock server looks for a live workstation to replay its log.",
            (TraceKind.Note, _, Workstation) when record.Text == "has lost its lease" =>
                $"{name} could not renew its lease, so it throws away its locks and its cache. Crash and restart it.",
            (TraceKind.Delivered, LogRead log, Workstation machine) => BeginReplay(machine, log),
            (TraceKind.Sent, Recovered, Workstation machine) when _replays.Remove(machine) => EndReplay(),
            _ => null,
        };
    }

    private static bool HasFile(Inode directory) => directory.Names!.Count > 0;

    private static Chip ChipOf(Inode directory) =>
        new($"v{directory.Version}: {(HasFile(directory) ? "f" : "empty")}", (int)(directory.Version % Hues));

    private static IEnumerable<Inode> Versions(IEnumerable<MetadataRecord> log) =>
        log.SelectMany(entry => entry.Changes).Where(inode => inode.Number == Shared);

    /// <summary>The ring is the lease of the lock's holder.</summary>
    private static MachineLook LookOfLocks(LockServer server)
    {
        var holders = server.Holders(Shared).OrderBy(holder => holder.Ends).ToList();
        var look = new MachineLook("lock server")
            .With("lock held by", holders.Select(holder => new Chip(holder.Owner.Name)))
            .With("waiting", server.Waiting(Shared).Select(waiter => new Chip(waiter.Name, IsTentative: true)));
        if (holders.Count == 0) return look;
        return look with { Countdown = (holders[0].Ends - Options.Lease, Options.Lease) };
    }

    private static MachineLook LookOfWorkstation(Workstation workstation)
    {
        var (mode, copy, isDirty) = workstation.Peek(Shared);
        MachineLook look = mode switch
        {
            LockMode.Write => new("has the write lock", Emphasis.Leader),
            LockMode.Read => new("has a read lock", Emphasis.Active),
            _ => new("has no lock"),
        };
        return look.With("cache", copy is null ? [] : [ChipOf(copy) with { IsTentative = isDirty }]);
    }

    private static ClientOperation Button(NodeId workstation, string name, Func<Workstation, Task<string>> program) =>
        new(workstation, name, async process =>
        {
            try
            {
                return await program((Workstation)process);
            }
            catch (IOException)
            {
                return "error, no lease";
            }
        });

    private bool IsNew(TraceRecord record) => _explained.Add((record.Node, record.Message!));

    private string Changed(Workstation machine, bool hasFile)
    {
        _lastChange = (machine, hasFile);
        return "done";
    }

    /// <summary>A change may vanish only with the workstation that made it, or its lease.</summary>
    private string Saw(Workstation machine, bool hasFile)
    {
        if (_lastChange is var (by, expected) && expected != hasFile)
        {
            var how = hasFile ? $"still sees f, although {by.Self} deleted" : $"sees no f, although {by.Self} created";
            if (Run[by.Self].Process == by && by.LeaseEnds() > Run.Now)
                _stale = new(Coherence, $"{machine.Self} {how} it.");
            else
                _isChangeLost |= expected;
        }

        return hasFile ? "f is there" : "there is no f";
    }

    private string? Written(TraceRecord arrival, DiskWrite write)
    {
        var writer = arrival.Peer;
        if (write is WriteLog) _logs[writer.Name] = write.Lease;
        if (write is not WriteBlock { Inode: { Number: Shared } directory }) return null;
        var isReplay = Run[writer].Process is Workstation machine && _replays.ContainsKey(machine);
        _isChangeRescued |= isReplay && directory.Version > _newestSaved.Version;
        if (directory.Version >= _newestSaved.Version)
        {
            _newestSaved = directory;
            return $"Now version {directory.Version} of the directory itself is on the disk.";
        }

        _isWriteLate = arrival.Time - _writesSent[arrival.MessageId] > Options.Margin;
        if (_isWriteLate)
            Broken ??= new(Durability, $"A late write from {writer} has replaced version {_newestSaved.Version}.");
        if (!isReplay) Broken ??= Undone(Durability, $"An outdated write from {writer}");
        return $"The disk takes any write, so the directory goes back to version {directory.Version}.";
    }

    private string BeginReplay(Workstation machine, LogRead log) =>
        (_replays[machine] = Versions(log.Records).LastOrDefault()) is null
            ? $"The log is empty, so {machine.Self} has nothing to repair."
            : $"{machine.Self} goes through the log, because its owner may have stopped in the middle of saving.";

    private string EndReplay()
    {
        Broken ??= Undone(Recovery, "The replay of an old log");
        return "Recovery is over. Only now may the lock server hand out the old locks again.";
    }

    private Violation? Undone(Guarantee property, string cause) =>
        Run["petal"].IsUp && HasFile(Cluster.Disk[Shared]!) is var hasFile && hasFile != HasFile(_newestSaved)
            ? new(property, $"{cause} has {(hasFile ? "brought back the deleted" : "deleted the new")} file f.")
            : null;
}
