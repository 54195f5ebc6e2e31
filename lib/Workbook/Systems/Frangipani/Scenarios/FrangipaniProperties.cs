using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Frangipani;

/// <summary>Frangipani's properties, and the events that show how one was broken.</summary>
internal static class FrangipaniProperties
{
    internal static readonly Property Coherence = new(
        "Cache coherence",
        "A read sees the latest write, whichever workstation made it.",
        "A workstation reads stale data");

    internal static readonly Property Atomicity = new(
        "Atomicity", "No workstation ever sees half of an operation.", "Half of an operation is visible");

    internal static readonly Property Durability = new(
        "Durability", "A change that was saved stays until a later change replaces it.", "A saved change is undone");

    internal static readonly Property Recovery = new(
        "Safe recovery", "Replaying a log never undoes a newer change.", "A replay undoes a newer change");

    internal static readonly Property Progress = new(
        "No deadlock", "Every operation gets its locks in the end.", "Workstations wait for each other forever",
        PropertyKind.Liveness);

    internal static readonly Property Exclusion = new(
        "Mutual exclusion", "A workstation with a write lock is the only one with that lock.", "A lock is given twice");

    internal static readonly Property OneFileSystem = new(
        "One file system", "Programs get the answers that one computer would give.", "A program gets a wrong answer");

    public static Violation ForVanishedFile(string name) =>
        new(Atomicity, $"{name} is in neither directory, although nobody deleted it.") { Headline = "A file vanishes" };

    public static Violation ForDanglingName(string name) =>
        new(Atomicity, $"The directory lists {name}, but the file is neither on the disk nor in a replayed log.")
        {
            Headline = "A name leads to no file",
        };

    public static Violation ForUndoneChange(string name, bool exists) => exists
        ? new(Durability, $"{name} is back, although its deletion was saved.") { Headline = "A deleted file returns" }
        : new(Durability, $"{name} is gone, although it was saved.") { Headline = "A saved file is lost" };

    /// <summary>Reports a history that is not linearizable, as a stale read if possible.</summary>
    public static ScenarioRun ReportStaleRead(ScenarioRun played, Linearizability result)
    {
        // The core is the small part of the history that proves the anomaly.
        var read = result.Core.Where(operation => operation.Function == FunctionNames.Get).MaxBy(get => get.Returned);
        var write = result.Core.Where(put => put.Function == FunctionNames.Put && put.Argument != read?.Result)
            .MaxBy(put => put.Returned);
        if (read is null || write is null || !write.Precedes(read))
            return played.WithViolation(new(Coherence, result.Reason));

        var sentence = $"“{read.Result}” is stale: {write.Client} had already written “{write.Argument}”.";
        return played.WithViolation(new(Coherence, sentence)).WithExplanation(trace =>
        {
            trace.RemoveAll(record => record.Time.Ticks > read.Returned);
            var atReader = trace.FindAll(record => record.Node == read.Client);
            var newValueEvents =
                trace.Where(record => record.Event is ContentsEvent file && file.Contents == write.Argument);
            var staleCopyEvents =
                trace.Where(record => record.Event is CachedWithoutLock file && file.Contents == read.Result);
            return
            [
                .. atReader.Where(record => record.Event is FileRead).TakeLast(1),
                .. RankRecords(newValueEvents, record => record.Node == write.Client).Take(2),
                .. RankRecords(staleCopyEvents, record => record.Node == read.Client).Take(1),
                .. atReader.FindArrivals(message => message is Granted).TakeLast(1),
            ];
        });
    }

    /// <summary>
    /// Picks the writes that added and removed a name on the disk, and the events of the recovery
    /// around them.
    /// </summary>
    public static IEnumerable<TraceRecord> FindEventsAbout(string name, List<TraceRecord> trace)
    {
        var changes = FindChangesOf(name, trace);
        var lastChange = changes.LastOrDefault();
        var writer = lastChange.Peer;
        var earlierRecords = trace.FindAll(record => record.Index < lastChange.Index);
        var earlierAtWriter = earlierRecords.FindAll(record => record.Node == writer);

        var writerCrashes = trace.FindCrashes().Where(record => record.Node == writer);
        var crashes = writerCrashes.Concat(earlierRecords.FindCrashes().Reverse());
        var earlyReleases = trace.Where(record => record.Event is LocksFreedEarly);
        var replayRequests = earlierRecords.FindArrivals(message => message is Recover);
        var creations = trace.Where(record => record.Event == new FileCreated(name));
        var deletions = trace.Where(record => record.Event == new FileDeleted(name));
        return
        [
            .. changes.TakeLast(2),
            .. crashes.Take(1),
            .. RankRecords(earlyReleases, record => record.Event == new LocksFreedEarly(writer)).Take(1),
            .. trace.Where(record => record.Event is FileMissing).TakeLast(1),
            .. replayRequests.Where(record => record.Node == writer).TakeLast(1),
            .. earlierAtWriter.Where(record => record.Event is LateWriteSent).TakeLast(1),
            .. earlierRecords.Where(record => record.Event == new AssumedDead(writer)).Reverse(),
            .. creations.Concat(deletions).TakeLast(1),
        ];
    }

    /// <summary>The writes that added a name to photos on the disk, or removed it.</summary>
    private static List<TraceRecord> FindChangesOf(string name, List<TraceRecord> trace)
    {
        var changes = new List<TraceRecord>();
        var wasListed = false;
        foreach (var write in trace.FindArrivals(message => message is WriteBlock { Inode.Number: Inode.Photos }))
        {
            var directory = ((WriteBlock)write.Message!).Inode;
            var isListed = directory.Names!.ContainsKey(name);
            if (isListed != wasListed) changes.Add(write);
            wasListed = isListed;
        }

        return changes;
    }

    /// <summary>Puts the preferred records before the others, and newer before older.</summary>
    private static IEnumerable<TraceRecord> RankRecords(
        IEnumerable<TraceRecord> records, Func<TraceRecord, bool> isPreferred) =>
        records.Reverse().OrderByDescending(isPreferred);
}
