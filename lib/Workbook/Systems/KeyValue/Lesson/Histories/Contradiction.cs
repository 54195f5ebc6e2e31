using Workbook.Check;

namespace Workbook.KeyValue;

/// <summary>
/// Retells why the checker said no. The checker names the few operations that rule out every
/// order. If each read among them has only one possible write, they clash in one of four simple
/// ways (Gibbons and Korach, "Testing Shared Memories", 1997).
/// </summary>
internal abstract record Contradiction
{
    /// <param name="verdict">A no about a history of <see cref="SharedX"/>.</param>
    public static Contradiction Of(Linearizability verdict)
    {
        var writes = verdict.History.Operations.Where(operation => operation.IsWrite).ToList();
        var reads = verdict.Core.Where(operation => !operation.IsWrite).ToList();
        if (reads.Find(read => read.Value != SharedX.Initial && Sources(read) is []) is { } early)
        {
            return writes.Where(write => write.Value == early.Value).MinBy(write => write.Invoked) is { } late
                ? new ReadTooEarly(early, late)
                : new NeverWritten(early);
        }

        var gaps = (
            from first in verdict.Core
            from second in verdict.Core
            where first.Precedes(second) && first.Value != second.Value
            orderby first.Returned, second.Invoked
            select new Gap(first, second)).ToList();
        if (gaps.Find(gap => !gap.Second.IsWrite && Sources(gap.Second) is []) is { } back)
            return new BackToTheStart(back.First, back.Second);

        var cycles =
            from one in gaps
            from other in gaps
            where ShareAWrite(one.First, other.Second) && ShareAWrite(one.Second, other.First)
            select new EachBeforeTheOther(one, other);
        return cycles.FirstOrDefault() ?? (Contradiction)new NoWriteFits(verdict.Stuck!, verdict.Core);

        // The writes from which an operation may have its value.
        List<Operation> Sources(Operation operation) => operation.IsWrite
            ? [operation]
            : writes.FindAll(write => write.Value == operation.Value && !operation.Precedes(write));

        // A read of 0 may also have it from the start.
        Operation? OnlySource(Operation operation) =>
            (operation.IsWrite || operation.Value != SharedX.Initial) && Sources(operation) is [var only] ? only : null;

        bool ShareAWrite(Operation one, Operation other) => OnlySource(one) is { } write && write == OnlySource(other);
    }

    /// <summary>One operation ends before another begins.</summary>
    public sealed record Gap(Operation First, Operation Second);

    /// <summary>A read returns a value that nobody writes.</summary>
    public sealed record NeverWritten(Operation Read) : Contradiction;

    /// <summary>A read ends before the first write of its value begins.</summary>
    public sealed record ReadTooEarly(Operation Read, Operation Write) : Contradiction;

    /// <summary>A read returns the initial value after x has had another.</summary>
    public sealed record BackToTheStart(Operation Earlier, Operation Read) : Contradiction;

    /// <summary>One gap puts a write before another, and a second gap puts it after.</summary>
    public sealed record EachBeforeTheOther(Gap One, Gap Other) : Contradiction;

    /// <summary>A read has several possible writes, and the checker has tried them all.</summary>
    public sealed record NoWriteFits(Operation Stuck, IReadOnlyList<Operation> Core) : Contradiction;
}
