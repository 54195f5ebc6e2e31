using Workbook.Check;

namespace Workbook.KeyValue;

/// <summary>
/// Retells why the checker said no. The checker names the few operations that rule out every
/// order. If each read among them has only one possible write, they clash in one of four simple
/// ways (Gibbons and Korach, "Testing Shared Memories", 1997).
/// </summary>
internal abstract record Contradiction
{
    /// <param name="verdict">Says that a history of <see cref="SharedX"/> has no order.</param>
    public static Contradiction Of(Linearizability verdict)
    {
        var writes = verdict.History.Operations.Where(operation => operation.IsWrite).ToList();

        // The verdict's core is the small set of operations that rules out every order.
        var reads = verdict.Core.Where(operation => !operation.IsWrite).ToList();

        var unexplainedRead = reads.Find(read => read.Value != SharedX.InitialValue && FindSources(read) is []);
        if (unexplainedRead is not null)
        {
            var lateWrite = writes.Where(write => write.Value == unexplainedRead.Value).MinBy(write => write.Invoked);
            return lateWrite is null ? new NeverWritten(unexplainedRead) : new ReadTooEarly(unexplainedRead, lateWrite);
        }

        var gaps = (
            from first in verdict.Core
            from second in verdict.Core
            where first.Precedes(second) && first.Value != second.Value
            orderby first.Returned, second.Invoked
            select new Gap(first, second)).ToList();

        // Other reads without a source were handled above, so such a read has the initial value.
        var gapBeforeInitialRead = gaps.Find(gap => !gap.Second.IsWrite && FindSources(gap.Second) is []);
        if (gapBeforeInitialRead is not null)
            return new InitialValueReturns(gapBeforeInitialRead.First, gapBeforeInitialRead.Second);

        foreach (var gap in gaps)
        {
            var reverseGap = gaps.Find(
                other => HaveSameSource(gap.First, other.Second) && HaveSameSource(gap.Second, other.First));
            if (reverseGap is not null) return new WriteOrderCycle(gap, reverseGap);
        }

        return new NoWriteFits(verdict.Stuck!, verdict.Core);

        // The writes from which an operation may have its value.
        List<Operation> FindSources(Operation operation) => operation.IsWrite
            ? [operation]
            : writes.FindAll(write => write.Value == operation.Value && !operation.Precedes(write));

        Operation? FindOnlySource(Operation operation)
        {
            // A read of 0 may have seen the initial value, so no write is its only source.
            if (!operation.IsWrite && operation.Value == SharedX.InitialValue) return null;
            return FindSources(operation) is [var write] ? write : null;
        }

        bool HaveSameSource(Operation first, Operation second) =>
            FindOnlySource(first) is { } write && write == FindOnlySource(second);
    }

    /// <summary>One operation ends before another begins.</summary>
    public sealed record Gap(Operation First, Operation Second);

    /// <summary>A read returns a value that nobody writes.</summary>
    public sealed record NeverWritten(Operation Read) : Contradiction;

    /// <summary>A read ends before the first write of its value begins.</summary>
    public sealed record ReadTooEarly(Operation Read, Operation Write) : Contradiction;

    /// <summary>A read returns the initial value after x has had another.</summary>
    public sealed record InitialValueReturns(Operation Earlier, Operation Read) : Contradiction;

    /// <summary>One gap puts a write before another, and a second gap puts it after.</summary>
    public sealed record WriteOrderCycle(Gap Forward, Gap Backward) : Contradiction;

    /// <summary>A read has several possible writes, and the checker has tried them all.</summary>
    public sealed record NoWriteFits(Operation Stuck, IReadOnlyList<Operation> Core) : Contradiction;
}
