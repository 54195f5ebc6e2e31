using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace Workbook.Mutation;

/// <summary>
/// The source files of the systems, by their paths under <c>lib/Workbook/Systems</c>, such as
/// <c>Raft/RaftLog.cs</c>. Reading them needs no compiler.
/// </summary>
internal static partial class SystemSources
{
    // A build on Windows names the resources with backslashes.
    private static readonly SortedDictionary<string, string> Resources = new(
        typeof(SystemSources).Assembly.GetManifestResourceNames()
            .Where(name => !name.StartsWith(ProposalTexts.Prefix, StringComparison.Ordinal))
            .ToDictionary(name => name.Replace('\\', '/')),
        StringComparer.Ordinal);

    private static readonly ConcurrentDictionary<string, SourceNames> Names = [];

    public static IEnumerable<string> Paths => Resources.Keys;

    public static IEnumerable<string> Systems => Paths.Select(SystemOf).Distinct();

    public static string SystemOf(string path) => path.Split('/')[0];

    /// <summary>
    /// A file's text, with <c>\n</c> between lines; null if there is no such file.
    /// </summary>
    public static string? Read(string path)
    {
        if (!Resources.TryGetValue(path, out var resource)) return null;
        using var reader = new StreamReader(typeof(SystemSources).Assembly.GetManifestResourceStream(resource)!);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }

    /// <summary>
    /// The files that a mutant needs: the edited ones, the scenarios, and whatever these name. Most
    /// pictures and stages are left out, which halves the compiler's work.
    /// </summary>
    public static IReadOnlyList<string> Needed(IReadOnlyList<string> systems, Dictionary<string, string> edited)
    {
        var all = Paths.Where(path => systems.Contains(SystemOf(path))).ToList();
        var declaring = all.SelectMany(path => NamesIn(path).Declared, (path, name) => (path, name))
            .ToLookup(pair => pair.name, pair => pair.path);
        var needed = all.FindAll(path => edited.ContainsKey(path) || NamesIn(path).IsAlwaysNeeded);
        for (var next = 0; next < needed.Count; next++)
            needed.AddRange([.. NamesIn(needed[next]).Used.SelectMany(name => declaring[name]).Except(needed)]);
        return needed;

        SourceNames NamesIn(string path) =>
            edited.TryGetValue(path, out var text) ? new(text) : Names.GetOrAdd(path, static path => new(Read(path)!));
    }

    [GeneratedRegex(@"^\s*//.*$", RegexOptions.Multiline)]
    private static partial Regex CommentLine();

    [GeneratedRegex(@"\b[A-Z]\w*")]
    private static partial Regex Name();

    /// <summary>Matches the name of a top-level type, or of an extension method.</summary>
    [GeneratedRegex(
        @"^(?:public|internal)(?: [a-z]+)*(?: delegate \S+)? (?<name>[A-Z]\w*)"
        + @"|\b(?<name>[A-Z]\w*)(?:<[\w, ]+>)?\(\s*this \w",
        RegexOptions.Multiline)]
    private static partial Regex Declaration();

    /// <summary>The names that a file declares and uses, found from its words alone.</summary>
    private sealed class SourceNames(string text)
    {
        public string[] Declared { get; } =
            [.. Declaration().Matches(text).Select(match => match.Groups["name"].Value)];

        public string[] Used { get; } =
            [.. Name().Matches(CommentLine().Replace(text, "")).Select(match => match.Value).Distinct()];

        /// <summary>
        /// Whether the file has scenarios, or extension members, which nobody names.
        /// </summary>
        public bool IsAlwaysNeeded { get; } = text.Contains("public static RuleTable<", StringComparison.Ordinal)
            || text.Contains("public static ScenarioRun ", StringComparison.Ordinal)
            || text.Contains("  extension(", StringComparison.Ordinal);
    }
}
