using System.Text.RegularExpressions;
using Workbook.Mutation;

namespace Workbook.Mutants;

/// <summary>The files that a reader has changed, in a cell or in a fork.</summary>
/// <param name="System">The edited system. With edits in several, it is the first one's.</param>
/// <param name="TextByFile">The whole text of each changed or new file.</param>
/// <param name="Fork">The fork from which the files come; null for a cell's edits.</param>
internal sealed partial record EditSet(string System, Dictionary<string, string> TextByFile, ForkBasis? Fork = null)
{
    private readonly Lazy<List<string>> _changedFiles = new(() => [.. TextByFile
        .Where(file => !ForkFolder.IsOwnScenarios(file.Key))
        .Where(file => !ChangedCode.IsSame(SourcesOf(Fork).Read(file.Key) ?? "", file.Value))
        .Select(file => file.Key)]);

    /// <summary>The files before the edits.</summary>
    public SourceSet Sources => SourcesOf(Fork);

    /// <summary>Whether only layout, comments and the reader's own scenarios differ.</summary>
    public bool IsUnchanged => _changedFiles.Value.Count == 0;

    /// <summary>The changed files that hold checks, or that no longer tell an observer as much.</summary>
    public IReadOnlyList<string> ChangedChecks => field ??= [.. _changedFiles.Value.Where(IsCheck).Select(Locate)];

    /// <summary>The text of a fork's own scenarios; empty if there are none.</summary>
    public string OwnScenarios => string.Concat(
        TextByFile.Where(file => ForkFolder.IsOwnScenarios(file.Key)).Select(file => file.Value));

    /// <summary>The name under which the reader knows a file.</summary>
    public string Locate(string file) => Fork?.Folder.Locate(file) ?? file;

    /// <summary>The changed lines, file by file: first those of the fork, and then a cell's.</summary>
    public IEnumerable<string> DescribeChanges() =>
        from file in _changedFiles.Value
        let forksText = Fork?.Changes.GetValueOrDefault(file)
        let forksHunks = forksText is null ? [] : Fork!.Folder.DescribeHunks(file)
        from hunk in forksHunks.Concat(TextDiff.DescribeHunks(forksText ?? Sources.Read(file) ?? "", TextByFile[file]))
        select $"{file}, {hunk}";

    /// <summary>Returns these edits, and one more.</summary>
    /// <exception cref="ArgumentException">The old text does not name one place, or is the new text.</exception>
    public EditSet Add(string file, string old, string @new)
    {
        file = file.Replace('\\', '/');
        var text = TextByFile.GetValueOrDefault(file) ?? Sources.Read(file)
            ?? throw new ArgumentException(DescribeMissingFile(file));
        if (old.Length == 0) throw new ArgumentException("The old text is empty; copy the text that you change.");

        old = old.ReplaceLineEndings("\n");
        @new = @new.ReplaceLineEndings("\n");
        if (old == @new) throw new ArgumentException("The new text is the same as the old one; change something.");
        return text.Split(old) switch
        {
            [var before, var after] => new(System, new(TextByFile) { [file] = before + @new + after }, Fork),
            [_] => throw new ArgumentException($"“{old}” is not in {file}; copy the old text exactly."),
            var parts => throw new ArgumentException(
                $"“{old}” occurs {parts.Length - 1} times in {file}; add some of the text around it."),
        };
    }

    private static SourceSet SourcesOf(ForkBasis? fork) => fork?.Sources ?? SourceSet.Library;

    [GeneratedRegex(@"\bObserve<(\w+)>")]
    private static partial Regex ObservedEventPattern();

    private string DescribeMissingFile(string file)
    {
        var fileName = file.Split('/')[^1];
        var similarPath = Sources.Paths
            .FirstOrDefault(path => path.EndsWith($"/{fileName}", StringComparison.OrdinalIgnoreCase));
        return similarPath is not null
            ? $"There is no file {file}; write {similarPath}."
            : $"There is no file {file}; name one under lib/Workbook/Systems, such as Raft/RaftLog.cs.";
    }

    private bool IsCheck(string file)
    {
        if (file.Contains("/Scenarios/", StringComparison.Ordinal)) return true;
        if (Sources.Read(file) is not { } original)
            return TextByFile[file].Contains(nameof(Check.ScenarioRun), StringComparison.Ordinal);

        var scenarios = $"{SystemSources.SystemOf(file)}/Scenarios/";
        return Sources.Paths.Where(path => path.StartsWith(scenarios, StringComparison.Ordinal))
            .SelectMany(path => ObservedEventPattern().Matches(Sources.Read(path)!))
            .Select(observed => $@"(?<!//.*)\bnew {observed.Groups[1].Value}\(")
            .Any(creation => Regex.Count(TextByFile[file], creation) < Regex.Count(original, creation));
    }
}
