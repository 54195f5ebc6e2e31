using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>A replica makes a transaction or a client wait. Healthy runs do that, too.</summary>
internal abstract record Wait(string Waiter) : TraceEvent
{
    /// <summary>The event without its reason.</summary>
    public string Brief => $"makes {Waiter} wait";
}

/// <summary>A transaction waits for a lock that another one holds.</summary>
internal sealed record LockAwaited(string Waiter, string? Holder, string Key) : Wait(Waiter)
{
    public override string Text => $"{Brief}: {Holder} holds {Key}";
}

/// <summary>A reader waits until the replica's safe time reaches its timestamp (§4.1.3).</summary>
internal sealed record SafeTimeAwaited(string Waiter, TimeSpan SafeTime) : Wait(Waiter)
{
    public override string Text => $"{Brief}: safe time is {TrueTime.Format(SafeTime)}";
}

/// <summary>A reader has had no answer within its timeout.</summary>
internal sealed record ReadAbandoned(IReadOnlyList<string> Keys) : TraceEvent
{
    public override string Text => $"gives up waiting for {string.Join(" and ", Keys)}";
}

/// <summary>A rule is off: a reader's timestamp ignores the error of its clock.</summary>
internal sealed record OwnClockTrusted(string? Transaction) : TraceEvent
{
    public override string Text => $"trusts its own clock for {Transaction}'s timestamp";
}

/// <summary>A rule is off: a leader lets a transaction commit without its locks.</summary>
internal sealed record LostLocksAccepted(string Transaction) : TraceEvent
{
    public override string Text => $"accepts {Transaction}, which has lost its locks";
}

/// <summary>A rule is off: a replica answers a read that its log has not reached.</summary>
internal sealed record ServedBeyondLog(SnapshotRead Read, TimeSpan LogEnd) : TraceEvent
{
    public override string Text =>
        $"serves {string.Join(", ", Read.Keys)} as of {TrueTime.Format(Read.At)}, "
        + $"but its log ends at {TrueTime.Format(LogEnd)}";
}

/// <summary>A replica has stored a new version of a record.</summary>
internal sealed record VersionStored(string Key, TimestampedValue Value);
