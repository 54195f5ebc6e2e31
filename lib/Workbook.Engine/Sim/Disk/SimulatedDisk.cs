namespace Workbook.Sim;

/// <summary>The effect of a crash on writes that were not flushed.</summary>
public enum CrashLoss
{
    /// <summary>All of them are lost.</summary>
    All,

    /// <summary>
    /// The seed decides how many of the oldest writes survive. The next write may be torn: only
    /// some of its bytes are there.
    /// </summary>
    Some,
}

/// <summary>
/// A disk in memory with the faults of real disks. An append costs only its own bytes, and a flush
/// only the writes since the last flush.
/// </summary>
/// <remarks>
/// Each change takes effect at once, and enters an undo log, which a flush empties. A crash undoes
/// the newest changes in that log, and may leave a part of the oldest lost one: a torn write.
/// </remarks>
public sealed class SimulatedDisk : IDisk
{
    private readonly Node _node;
    private readonly Rng _random;
    private readonly Dictionary<string, FileBytes> _files = new(StringComparer.Ordinal);

    // The changes that a crash may undo, oldest first.
    private readonly List<Change> _unflushed = [];

    internal SimulatedDisk(Node node, Rng random)
    {
        _node = node;
        _random = random;
    }

    /// <summary>One write, append, rename or deletion, with the data to undo it.</summary>
    /// <param name="File">The file that it changed.</param>
    /// <param name="Before">The file's old contents; null if it did not exist.</param>
    /// <param name="After">The file's new contents; null if it no longer exists.</param>
    /// <param name="Start">The offset of the first byte that this change wrote.</param>
    /// <param name="RenamedTo">The file's new name, if it was renamed.</param>
    /// <param name="Replaced">The old contents of the file with the new name.</param>
    private readonly record struct Change(
        string File,
        FileBytes? Before,
        FileBytes? After,
        int Start = 0,
        string? RenamedTo = null,
        FileBytes? Replaced = null);

    /// <summary>The effect of a crash on unflushed writes; <c>Some</c> by default.</summary>
    public CrashLoss CrashLoss { get; set; } = CrashLoss.Some;

    /// <summary>
    /// The capacity in bytes; null is unbounded. A write that does not fit throws an
    /// <see cref="IOException"/>. A <see cref="FullDiskFault"/> lowers it while it lasts.
    /// </summary>
    public long? Capacity
    {
        get => LimitsOfFaults.Count == 0 ? field : Math.Min(field ?? long.MaxValue, LimitsOfFaults.Min());
        set;
    }

    /// <summary>
    /// While set, and during a <see cref="FailingDiskFault"/>, every write and flush throws an
    /// <see cref="IOException"/>.
    /// </summary>
    public bool IsFailing
    {
        get => field || ActiveFailures > 0;
        set;
    }

    /// <summary>The capacities that the active faults allow, in bytes.</summary>
    internal List<long> LimitsOfFaults { get; } = [];

    /// <summary>The number of faults that now make the disk fail.</summary>
    internal int ActiveFailures { get; set; }

    /// <summary>Bytes in all files.</summary>
    public long Used { get; private set; }

    /// <summary>The files, without a copy of their bytes.</summary>
    internal IReadOnlyDictionary<string, FileBytes> Contents => _files;

    public byte[]? Read(string file) => _files.TryGetValue(file, out var bytes) ? bytes.Span.ToArray() : null;

    public void Write(string file, ReadOnlySpan<byte> bytes)
    {
        var before = FindFile(file);
        CheckWritable(file, bytes.Length - (before?.Length ?? 0));
        Apply(new Change(file, before, FileBytes.Of(bytes)));
    }

    public void Append(string file, ReadOnlySpan<byte> bytes)
    {
        CheckWritable(file, bytes.Length);
        var before = FindFile(file);
        var after = before?.WithAppended(bytes) ?? FileBytes.Of(bytes);
        Apply(new Change(file, before, after, Start: before?.Length ?? 0));
    }

    public void Rename(string file, string newName)
    {
        CheckWritable(newName, extraBytes: 0);
        var bytes = FindFile(file) ?? throw new FileNotFoundException($"{_node.Id} has no file {file} to rename.");
        if (file != newName)
            Apply(new Change(file, Before: bytes, After: null, RenamedTo: newName, Replaced: FindFile(newName)));
    }

    public void Delete(string file)
    {
        CheckWritable(file, extraBytes: 0);
        if (FindFile(file) is { } bytes) Apply(new Change(file, Before: bytes, After: null));
    }

    public IReadOnlyList<string> Files() => [.. _files.Keys.Order(StringComparer.Ordinal)];

    public void Flush()
    {
        CheckWritable(file: "", extraBytes: 0);

        // A fault may strike just before the flush. Null means that the action sends no message.
        if (_unflushed.Count > 0) _node.Simulation.BeforeAction?.Invoke(_node, null);
        _unflushed.Clear();
    }

    /// <summary>Flips one bit of a file. The corruption survives a crash.</summary>
    /// <param name="bit">The bit's position from the start of the file, from 0.</param>
    /// <exception cref="ArgumentException">There is no such file or bit.</exception>
    public void FlipBit(string file, long bit)
    {
        if (FindFile(file) is not { } bytes || bit < 0 || bit >= bytes.Length * 8L)
            throw new ArgumentException(
                $"{_node.Id} has no bit {bit} in a file {file}; it has {string.Join(", ", Files())}.");

        _node.Simulation.RecordFault(_node.Id, new BitFlipped(file, bit));
        List<FileBytes> flippedVersions = [];
        FlipOnceIn(bytes);

        // The bit also flips in older contents that a crash could bring back under this name.
        foreach (var change in _unflushed)
        {
            if (change.File == file) FlipOnceIn(change.Before);
            if (change.RenamedTo == file) FlipOnceIn(change.Replaced);
        }

        void FlipOnceIn(FileBytes? version)
        {
            if (version is not { } contents || bit >= contents.Length * 8L) return;
            if (flippedVersions.Exists(contents.SharesBytesWith)) return;
            flippedVersions.Add(contents);
            contents.FlipBit(bit);
        }
    }

    internal void Crash()
    {
        var maySurvive = CrashLoss == CrashLoss.Some && _unflushed.Count > 0;
        var survivors = maySurvive ? _random.Next(_unflushed.Count + 1) : 0;
        for (var index = _unflushed.Count - 1; index >= survivors; index--) Undo(_unflushed[index]);
        if (maySurvive && survivors < _unflushed.Count) MaybeTearWrite(_unflushed[survivors]);
        _unflushed.Clear();
    }

    /// <summary>
    /// Half of the time, a part of the bytes of the first lost change reached the platter.
    /// </summary>
    private void MaybeTearWrite(in Change change)
    {
        if (change.After is not { } after) return;
        var writtenBytes = after.Length - change.Start;
        if (writtenBytes == 0 || !_random.Chance(0.5)) return;

        var survivingBytes = _random.Next(writtenBytes);
        SetFile(change.File, after.TakePrefix(change.Start + survivingBytes));
    }

    private void Apply(in Change change)
    {
        _unflushed.Add(change);
        SetFile(change.File, change.After);
        if (change.RenamedTo is { } newName) SetFile(newName, change.Before);
    }

    private void Undo(in Change change)
    {
        if (change.RenamedTo is { } newName) SetFile(newName, change.Replaced);
        SetFile(change.File, change.Before);
    }

    private FileBytes? FindFile(string file) => _files.TryGetValue(file, out var bytes) ? bytes : null;

    private void SetFile(string file, FileBytes? bytes)
    {
        var oldLength = FindFile(file)?.Length ?? 0;
        var newLength = bytes?.Length ?? 0;
        Used += newLength - oldLength;
        if (bytes is { } newContents) _files[file] = newContents;
        else _files.Remove(file);
    }

    private void CheckWritable(string file, long extraBytes)
    {
        if (IsFailing) throw new IOException($"The disk of {_node.Id} is failing.");
        if (Capacity is { } capacity && extraBytes > 0 && Used + extraBytes > capacity)
            throw new IOException($"The disk of {_node.Id} is full: "
                + $"{file} needs {extraBytes} bytes more and {capacity - Used} are free.");
    }
}
