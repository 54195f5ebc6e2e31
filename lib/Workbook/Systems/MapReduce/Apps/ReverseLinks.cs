using System.Text.RegularExpressions;

namespace Workbook.MapReduce;

public static partial class Jobs
{
    private static Regex LinkPattern { get; } = new(
        """<a\s[^>]*href\s*=\s*["'](?<target>[^"'#]+)""", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);

    /// <summary>
    /// Reads HTML files and lists, for each page, the pages that link to it (§2.3): <c>target
    /// page,page,…</c>.
    /// </summary>
    public static Job<string, string, string> ReverseLinks { get; } = Job
        .Map((Line line, Emit<string, string> emit) =>
        {
            foreach (Match link in LinkPattern.Matches(line.Text)) emit(link.Groups["target"].Value, line.File);
        })
        .Reduce((target, sources) => string.Join(',', new SortedSet<string>(sources, StringComparer.Ordinal)))
        .AsParallel();
}
