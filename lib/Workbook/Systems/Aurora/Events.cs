using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>A new writer has found the end of the log (§4.3).</summary>
internal sealed record LogRecovered(int Nodes, long End) : TraceEvent
{
    public override string Text => $"recovers from {Nodes} nodes, and ends the log at {End}";
}

/// <summary>A database has finished its recovery, and writes from now on.</summary>
internal sealed record BecameWriter(int Epoch) : TraceEvent
{
    public override string Text => $"writer {Epoch}";
}

// The other events happen only when a rule is off.

/// <summary>The writer confirms a commit with fewer than four copies.</summary>
internal sealed record QuorumTooSmall(int Copies, long Lsn) : TraceEvent
{
    public override string Text => $"settles for {Copies} copies of record {Lsn}";
}

/// <summary>The writer confirms a commit that comes after a gap in the log.</summary>
internal sealed record ConfirmedAfterGap(long Lsn, long Missing) : TraceEvent
{
    public override string Text => $"confirms record {Lsn}, although {Missing} is missing";
}

/// <summary>The writer answers a read, although it may have been replaced.</summary>
internal sealed record AnsweredWithoutLease : TraceEvent
{
    public override string Text => "answers from its cache, although its lease has expired";
}

/// <summary>The writer drops a page that storage cannot rebuild yet.</summary>
internal sealed record EvictedEarly(int Page) : TraceEvent
{
    public override string Text => $"evicts page {Page} before its change is durable";
}

/// <summary>Recovery ends the log at a record that is no consistency point.</summary>
internal sealed record KeptHalfATransaction : TraceEvent
{
    public override string Text => "keeps half of a mini-transaction";
}

/// <summary>Recovery keeps a record that the next recovery may not find.</summary>
internal sealed record LeftUnrepaired(long Lsn) : TraceEvent
{
    public override string Text => $"leaves record {Lsn} on too few nodes";
}

/// <summary>A replica reads at a later point than the VDL.</summary>
/// <param name="IsComplete">Whether all records up to that point have their quorum.</param>
internal sealed record ReadPastVdl(bool IsComplete) : TraceEvent
{
    public override string Text =>
        IsComplete ? "reads in the middle of a mini-transaction" : "reads past the durable log";
}

/// <summary>A storage node takes records from a writer that was replaced.</summary>
internal sealed record AcceptedOldEpoch(int Epoch, int Newest) : TraceEvent
{
    public override string Text => $"accepts epoch {Epoch} after epoch {Newest}";
}

/// <summary>A storage node serves a page that may lack a change.</summary>
internal sealed record ServedIncompletePage(int Page, long Needed) : TraceEvent
{
    public override string Text => $"serves page {Page}, although it lacks records up to {Needed}";
}

/// <summary>A storage node serves a newer version of a page than the reader asked for.</summary>
internal sealed record ServedNewerPage(int Page, long Lsn, long Wanted) : TraceEvent
{
    public override string Text => $"serves page {Page} as of {Lsn} instead of {Wanted}";
}
