namespace Workbook.MapReduce;

public static partial class Jobs
{
    /// <summary>
    /// For each word, lists how many files contain it, and which ones (§2.3). The format is that of
    /// the lab's <c>indexer</c>: <c>word 2 a.txt,b.txt</c>.
    /// </summary>
    public static Job<string, string, string> InvertedIndex { get; } = Job
        .Map((Line line, Emit<string, string> emit) =>
        {
            foreach (var word in line.Words().Distinct()) emit(word, line.File);
        })
        .Reduce((word, files) =>
        {
            var distinctFiles = new SortedSet<string>(files, StringComparer.Ordinal);
            return $"{distinctFiles.Count} {string.Join(',', distinctFiles)}";
        })
        .AsParallel();
}
