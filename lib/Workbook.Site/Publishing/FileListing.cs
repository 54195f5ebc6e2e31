namespace Workbook.Site.Publishing;

/// <summary>
/// A course's files, for which it searches the disk only once. Cells may write files, so a listing
/// must not outlast a notebook's run.
/// </summary>
internal sealed class FileListing(Course course)
{
    private readonly Lazy<SortedSet<string>> _listed = new(() => new(ListedFiles.Find(course), StringComparer.Ordinal));
    private readonly Lazy<List<string>> _samples = new(() => [.. ListedFiles.FindSamples(course)]);
    private readonly Lazy<List<string>> _data = new(() => [.. DataFiles.Find(course)]);

    public Course Course => course;

    /// <summary>See <see cref="ListedFiles.Find"/>.</summary>
    public IReadOnlySet<string> Listed => _listed.Value;

    /// <summary>See <see cref="ListedFiles.FindSamples"/>.</summary>
    public IReadOnlyList<string> Samples => _samples.Value;

    /// <summary>See <see cref="DataFiles"/>.</summary>
    public IReadOnlyList<string> Data => _data.Value;
}
