using Workbook.Sim;

namespace Workbook.Frangipani;

/// <summary>An event about the contents of a file.</summary>
internal abstract record ContentsEvent(string Contents) : TraceEvent;

/// <summary>A program lists a directory.</summary>
internal sealed record DirectoryListed(Inode Directory) : TraceEvent
{
    public override string Text => $"sees {Directory.DescribeContents()} in {Inode.NameOf(Directory.Number)}";
}

/// <summary>A program creates a file.</summary>
internal sealed record FileCreated(string Name) : TraceEvent
{
    public override string Text => $"creates {Name} in its cache";
}

/// <summary>A program deletes a file.</summary>
internal sealed record FileDeleted(string Name) : TraceEvent
{
    public override string Text => $"deletes {Name} in its cache";
}

/// <summary>A program reads a file.</summary>
internal sealed record FileRead(string Name, string Contents) : ContentsEvent(Contents)
{
    public override string Text => $"reads “{Contents}” in {Name}";
}

/// <summary>A program writes a file.</summary>
internal sealed record FileWritten(string Name, string Contents) : ContentsEvent(Contents)
{
    public override string Text => $"writes “{Contents}” to its cached {Name}";
}

/// <summary>A move has the lock of one directory, and asks for the other.</summary>
internal sealed record FirstLockTaken(int First, int Second) : TraceEvent
{
    public override string Text => $"has locked {Inode.NameOf(First)}, and needs {Inode.NameOf(Second)}";
}

/// <summary>A workstation notices that its lease has ended (§6).</summary>
internal sealed record LeaseLost : TraceEvent
{
    public override string Text => "has lost its lease";
}

/// <summary>The lock server ends a workstation's lease, and has its log replayed (§6).</summary>
internal sealed record AssumedDead(NodeId Workstation) : TraceEvent
{
    public override string Text => $"assumes that {Workstation} is dead";
}

// The other events happen only when a rule is off.

/// <summary>A workstation gives a lock back, and the disk lacks its change.</summary>
internal sealed record ReleasedUnsaved(string Contents) : ContentsEvent(Contents)
{
    public override string Text => $"releases the lock without saving “{Contents}”";
}

/// <summary>A workstation gives a lock back, and keeps its copy.</summary>
internal sealed record CachedWithoutLock(string Contents) : ContentsEvent(Contents)
{
    public override string Text => $"keeps “{Contents}” cached without the lock";
}

/// <summary>A move has done its first half, and holds no lock.</summary>
internal sealed record FileTakenOut(string Name, int From, int To) : TraceEvent
{
    public override string Text => $"takes {Name} out of {Inode.NameOf(From)} before it locks {Inode.NameOf(To)}";
}

/// <summary>A directory lists a name whose file is not on the disk.</summary>
internal sealed record FileMissing(string Name) : TraceEvent
{
    public override string Text => $"finds no file behind {Name}";
}

/// <summary>The lock server hands out a dead workstation's locks too soon.</summary>
internal sealed record LocksFreedEarly(NodeId Workstation) : TraceEvent
{
    public override string Text => $"frees {Workstation}'s locks before the replay";
}

/// <summary>A workstation sends a write that may arrive after its lease has ended.</summary>
internal sealed record LateWriteSent(TimeSpan Left) : TraceEvent
{
    public override string Text => $"sends a write {Left.TotalSeconds:0.0} s before its lease ends";
}
