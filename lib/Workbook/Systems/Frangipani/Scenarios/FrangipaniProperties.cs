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

    public static Violation Nowhere(string name) =>
        new(Atomicity, $"{name} is in neither directory, although nobody deleted it.") { Headline = "A file vanishes" };

    public static Violation Dangling(string name) =>
        new(Atomicity, $"The directory lists {name}, but the file is neither on the disk nor in a replayed log.")
        {
            Headline = "A name leads to no file",
        };

    public static Violation Undone(string name, bool isThere) => isThere
        ? new(Durability, $"{name} is back, although its deletion was saved.") { Headline = "A deleted file returns" }
        : new(Durability, $"{name} is gone, although it was saved.") { Headline = "A saved file is lost" };

    /// <summary>The run with a history that is not linearizable.</summary>
    public static ScenarioRun Stale(ScenarioRun played, Linearizability seen)
    {
        var read = seen.Core.Where(operation => operation.Function == FunctionNames.Get).MaxBy(get => get.Returned);
        var write = seen.Core.Where(put => put.Function == FunctionNames.Put && put.Argument != read?.Result)
            .MaxBy(put => put.Returned);
        if (read is null || write is null || !write.Precedes(read))
            return played.WithViolation(new(Coherence, seen.Reason));
        var sentence = $"“{read.Result}” is stale: {write.Client} had already written “{write.Argument}”.";
        return played.WithViolation(new(Coherence, sentence)).ShownBy(trace =>
        {
            trace.RemoveAll(record => record.Time.Ticks > read.Returned);
            var atReader = trace.FindAll(record => record.Node == read.Client);
            var unseen = trace.Where(record => record.Event is ContentsEvent file && file.Contents == write.Argument);
            var kept = trace.Where(record => record.Event is CachedWithoutLock file && file.Contents == read.Result);
            return
            [
                .. atReader.Where(record => record.Event is FileRead).TakeLast(1),
                .. unseen.Reverse().OrderByDescending(record => record.Node == write.Client).Take(2),
                .. kept.Reverse().OrderByDescending(record => record.Node == read.Client).Take(1),
                .. atReader.Arrivals(message => message is Granted).TakeLast(1),
            ];
        });
    }

    /// <summary>
    /// Picks the writes that added and removed a name on the disk, and the events of the recovery
    /// around them.
    /// </summary>
    public static IEnumerable<TraceRecord> FateOf(string name, List<TraceRecord> trace)
    {
        var writes = trace.Arrivals(message => message is WriteBlock { Inode.Number: FrangipaniCluster.A }).ToList();
        var changes = writes.Where((write, index) => Lists(write) != (index > 0 && Lists(writes[index - 1]))).ToList();
        var last = changes.LastOrDefault();
        var before = trace.FindAll(record => record.Index < last.Index);
        var crash = trace.Crashes().Where(record => record.Node == last.Peer).Concat(before.Crashes().Reverse());
        return
        [
            .. changes.TakeLast(2),
            .. crash.Take(1),
            .. trace.Where(record => record.Event is LocksFreedEarly).Reverse()
                .OrderByDescending(record => record.Event == new LocksFreedEarly(last.Peer)).Take(1),
            .. trace.Where(record => record.Event is FileMissing).TakeLast(1),
            .. before.Arrivals(message => message is Recover).Where(order => order.Node == last.Peer).TakeLast(1),
            .. before.Where(record => record.Event is LateWriteSent && record.Node == last.Peer).TakeLast(1),
            .. before.Where(record => record.Event == new AssumedDead(last.Peer)).Reverse(),
            .. trace.Where(record => record.Event == new FileCreated(name))
                .Concat(trace.Where(record => record.Event == new FileDeleted(name))).TakeLast(1),
        ];

        bool Lists(TraceRecord write) => ((WriteBlock)write.Message!).Inode.Names!.ContainsKey(name);
    }
}
