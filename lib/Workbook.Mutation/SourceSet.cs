using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace Workbook.Mutation;

/// <summary>The files to which a mutant's edits apply.</summary>
/// <param name="origin">
/// An earlier state of one system, which replaces all the library's files of that system; or null.
/// </param>
internal sealed partial class SourceSet(ForkOrigin? origin)
{
    private readonly ConcurrentDictionary<string, SourceNames> _namesByPath = [];

    public static SourceSet Library { get; } = new(origin: null);

    /// <summary>Whether the library holds these files' compiled code.</summary>
    public bool IsLibrary => origin is null;

    public IEnumerable<string> Paths =>
        SystemSources.Paths.Where(path => !IsReplaced(path)).Concat(origin?.Files.Keys.Where(IsReplaced) ?? []);

    /// <inheritdoc cref="SystemSources.Read"/>
    public string? Read(string path) =>
        IsReplaced(path) ? origin!.Files.GetValueOrDefault(path) : SystemSources.Read(path);

    /// <summary>
    /// The files that a mutant needs: the edited ones, the scenarios, and whatever these name. Most
    /// pictures and stages are left out, which halves the compiler's work. A fork's origin holds
    /// only needed files.
    /// </summary>
    public IReadOnlyList<string> FindNeededFiles(
        IReadOnlyList<string> systems, Dictionary<string, string> editedTextByFile)
    {
        var systemPaths = Paths.Union(editedTextByFile.Keys)
            .Where(path => systems.Contains(SystemSources.SystemOf(path))).ToList();
        var pathsByDeclaredName = systemPaths.SelectMany(path => GetNames(path).Declared, (path, name) => (path, name))
            .ToLookup(pair => pair.name, pair => pair.path);
        var neededPaths = systemPaths.FindAll(path =>
            editedTextByFile.ContainsKey(path) || IsReplaced(path) || GetNames(path).IsAlwaysNeeded);
        for (var next = 0; next < neededPaths.Count; next++)
        {
            var usedNames = GetNames(neededPaths[next]).Used;
            var newPaths = usedNames.SelectMany(name => pathsByDeclaredName[name]).Except(neededPaths).ToList();
            neededPaths.AddRange(newPaths);
        }

        return neededPaths;

        SourceNames GetNames(string path)
        {
            if (editedTextByFile.TryGetValue(path, out var text)) return new(text);
            return _namesByPath.GetOrAdd(path, _ => new(Read(path)!));
        }
    }

    private bool IsReplaced(string path) => SystemSources.SystemOf(path) == origin?.System;

    [GeneratedRegex(@"^\s*//.*$", RegexOptions.Multiline)]
    private static partial Regex CommentLinePattern();

    [GeneratedRegex(@"\b[A-Z]\w*")]
    private static partial Regex NamePattern();

    /// <summary>Matches the name of a top-level type, or of an extension method.</summary>
    [GeneratedRegex(
        @"^(?:public|internal)(?: [a-z]+)*(?: delegate \S+)? (?<name>[A-Z]\w*)"
        + @"|\b(?<name>[A-Z]\w*)(?:<[\w, ]+>)?\(\s*this \w",
        RegexOptions.Multiline)]
    private static partial Regex DeclarationPattern();

    /// <summary>The names that a file declares and uses, found from its words alone.</summary>
    private sealed class SourceNames(string text)
    {
        public string[] Declared { get; } =
            [.. DeclarationPattern().Matches(text).Select(match => match.Groups["name"].Value)];

        public string[] Used { get; } =
            [.. NamePattern().Matches(CommentLinePattern().Replace(text, "")).Select(match => match.Value).Distinct()];

        /// <summary>
        /// Whether the file has scenarios or an extension block. A search by names would miss
        /// these: reflection finds the scenarios, and callers don't name an extension's class.
        /// </summary>
        public bool IsAlwaysNeeded { get; } = text.Contains("public static RuleTable<", StringComparison.Ordinal)
            || text.Contains("public static ScenarioRun ", StringComparison.Ordinal)
            || text.Contains("  extension(", StringComparison.Ordinal);
    }
}
