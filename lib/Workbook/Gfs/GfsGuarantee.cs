using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>
/// What GFS promises (lecture 3), watched from outside: if a record append was acknowledged,
/// whoever opens the file afterwards and reads it through finds the record. And what programs make
/// of it: they count it once.
/// </summary>
internal sealed class GfsGuarantee(Simulation run, GfsRules rules)
{
    public static readonly Guarantee AtLeastOnce = new(
        "Record append",
        "A client that opens a file and reads all of it finds every record that was acknowledged before.",
        "A record is lost");

    public static readonly Guarantee CountedOnce = new(
        "Exactly once", "A program counts a record once, however often it was sent.", "A record is counted twice");

    public static readonly Guarantee Consistent = new(
        "Consistency", "After successful writes, all replicas hold the same bytes.", "The replicas differ");

    private readonly Dictionary<string, List<GfsRecord>> _files = [];
    private readonly List<string> _beingDeleted = [];

    /// <summary>What was broken; null while nothing was.</summary>
    public Violation? Broken { get; private set; }

    /// <summary>
    /// The acknowledged records of a file. Whoever appends takes the list before, and adds to it
    /// afterwards: if the file was deleted meanwhile, that is another file's list by then.
    /// </summary>
    public List<GfsRecord> Acknowledged(string file)
    {
        if (_beingDeleted.Contains(file)) return [];
        return _files.TryGetValue(file, out var records) ? records : _files[file] = [];
    }

    /// <summary>
    /// A client asks for a file to be deleted: from now on its records may be gone.
    /// </summary>
    public void BeginDelete(string file)
    {
        _files.Remove(file);
        _beingDeleted.Add(file);
    }

    /// <summary>The client has its answer. Without one the file may go at any time.</summary>
    public void EndDelete(string file) => _beingDeleted.Remove(file);

    /// <summary>A client has read a file through.</summary>
    /// <param name="reader">The client.</param>
    /// <param name="file">The file.</param>
    /// <param name="acknowledged">The file's list when the client opened it.</param>
    /// <param name="count">How many records were on the list then.</param>
    /// <param name="records">What it found.</param>
    public void Read(
        NodeId reader, string file, List<GfsRecord> acknowledged, int count, IReadOnlyList<GfsRecord> records)
    {
        if (Broken is not null) return;
        var found = records.Select(record => record.Id).ToHashSet();
        var isSameFile = ReferenceEquals(Acknowledged(file), acknowledged);
        if (isSameFile && acknowledged.Take(count).FirstOrDefault(record => !found.Contains(record.Id)) is { } lost)
        {
            Break(AtLeastOnce, $"“{lost.Text}” was acknowledged before {reader} opened {file}, yet {reader} misses it.",
                new GfsEvidence(run, lost).OfLoss(reader, rules));
        }
        else if (found.Count < records.Count)
        {
            var twice = records.GroupBy(record => record.Id).First(group => group.Count() > 1).First();
            Break(CountedOnce, $"“{twice.Text}” was appended to {file} once, and {reader} counts it twice.",
                new GfsEvidence(run, twice).OfDuplicate(reader));
        }
    }

    private void Break(Guarantee guarantee, string sentence, GfsEvidence evidence)
    {
        Broken = new(guarantee, sentence) { Explains = evidence.Sentence };
        if (evidence.Read is { } read) run.View = run.View with { IsFatal = step => step.Index == read.Index };
    }
}
