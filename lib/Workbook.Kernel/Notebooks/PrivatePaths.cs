using System.Net;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Workbook.Cells;

namespace Workbook.Kernel.Notebooks;

/// <summary>
/// Keeps this machine's folders out of texts that other people read. A path inside the repository
/// becomes relative. A path outside keeps only its last name: <c>…/grades.csv</c>.
/// </summary>
public sealed class PrivatePaths
{
    /// <summary>
    /// Matches where a path may start: not within a word, base 64, a web address or a closing tag,
    /// but after <c>file://</c> or an escape of JSON or of the terminal. The group <c>quoted</c>
    /// captures an opening quote.
    /// </summary>
    private const string PathStart =
        @"(?<=(?<quoted>'|&#39;)?)(?:(?<![\w./~…<+-]|&lt;)|(?<=file:///?|\\[nt]|\\u00\w\w|\e\[[\d;]*m))";

    /// <summary>An apostrophe before a letter, as in O'Brien, does not end a quotation.</summary>
    private const string Apostrophe = @"(?:'|&#39;)(?=\w)";

    /// <summary>A name may contain spaces when the path is quoted, as in .NET's errors.</summary>
    private const string Name =
        $@"(?:{Apostrophe}|(?(quoted)(?!&#39;)[^\n\e/\\'""<>]|[^\s\e/\\'""“”<>&:;,()\[\]]))+";

    /// <summary>
    /// Keeps a path that ends in <c>al</c> from matching <c>alice</c> or <c>al.old</c>.
    /// </summary>
    private const string EndOfName = @"(?![\w-]|\.\w)";

    private static readonly string Slash = OperatingSystem.IsWindows() ? @"[\\/]+" : "/";

    private readonly Regex _repositoryPath;
    private readonly Regex _personalPath;
    private readonly Regex _anyPath = new($"{PathStart}(?<top>(?:[A-Za-z]:)?{Slash}{Name})(?:{Slash}(?<name>{Name}))+");

    /// <param name="root">The repository's folder.</param>
    public PrivatePaths(string root)
    {
        var personalFolders = BuildFolderPattern(
            Environment.GetFolderPath(Environment.SpecialFolder.UserProfile),
            Path.GetTempPath(),
            Path.GetDirectoryName(Path.GetFullPath(root)) ?? "",
            RuntimeEnvironment.GetRuntimeDirectory(),
            AppContext.BaseDirectory);
        var rootFolder = BuildFolderPattern(Path.GetFullPath(root));
        _repositoryPath = new($"{PathStart}{rootFolder}(?:(?<slash>{Slash})|{EndOfName})");
        _personalPath = new($"{PathStart}{personalFolders}{EndOfName}(?:{Slash}(?<name>{Name}))*");
    }

    /// <summary>Hides paths for the repository around a folder, or else for that folder.</summary>
    public static PrivatePaths Around(string folder) => new(RepositoryRoot.FindOrNull(folder) ?? folder);

    /// <summary>An error message without the folders of this machine.</summary>
    public string Hide(string message) => _anyPath.Replace(HidePersonal(message), ShortenIfOnThisMachine);

    /// <summary>A cell's run without this machine's folders in its errors.</summary>
    public CellRun HideInErrors(CellRun cell) => cell with
    {
        Reason = cell.Reason is null ? null : Hide(cell.Reason),
        Outputs = [.. cell.Outputs.Select(output => output is ErrorOutput error ? HideIn(error) : output)],
    };

    /// <summary>An error without this machine's folders.</summary>
    internal ErrorOutput HideIn(ErrorOutput error) => new(error.Name, Hide(error.Message), Hide(error.Trace));

    /// <summary>A run as the site may show it.</summary>
    internal NotebookRun Hide(NotebookRun run) => run with { Cells = [.. run.Cells.Select(HideInCell)] };

    private CellRun HideInCell(CellRun cell) => HideInErrors(cell with { Outputs = [.. cell.Outputs.Select(Hide)] });

    /// <summary>
    /// Results lose only personal folders, because a simulated file system may have an
    /// <c>/etc/passwd</c> of its own. Bitmaps stay as they are.
    /// </summary>
    private CellOutput Hide(CellOutput output) => output switch
    {
        StreamOutput stream => stream with { Text = stream.IsError ? Hide(stream.Text) : HidePersonal(stream.Text) },
        DisplayOutput display => new DisplayOutput(display.Data.ToDictionary(
            form => form.Key,
            form => IsBitmap(form.Key) ? form.Value : HidePersonal(form.Value))),
        _ => output,
    };

    private string HidePersonal(string text)
    {
        // "<repository>/lib" becomes "lib", and the repository's folder alone becomes ".".
        var withRelativePaths = _repositoryPath.Replace(text, path => path.Groups["slash"].Success ? "" : ".");
        return _personalPath.Replace(withRelativePaths, KeepLastName);
    }

    private static bool IsBitmap(string mimeType) => mimeType.Split('/') is ["image", not "svg+xml"];

    private static string ShortenIfOnThisMachine(Match path) =>
        Directory.Exists(path.Groups["top"].Value) ? KeepLastName(path) : path.Value;

    private static string KeepLastName(Match path) => path.Groups["name"].Success ? $"…/{path.Groups["name"]}" : "…";

    private static string BuildFolderPattern(params string[] folders)
    {
        var patterns = folders.Select(Path.TrimEndingDirectorySeparator)
            .Where(folder => Path.GetFileName(folder).Length > 0)
            .SelectMany(folder => new[] { folder, WebUtility.HtmlEncode(folder) })
            .OrderByDescending(folder => folder.Length)
            .Select(folder => string.Join(Slash, folder.Split(Path.DirectorySeparatorChar).Select(Regex.Escape)));
        const string matchNothing = "(?!)";
        var alternatives = string.Join('|', patterns.Distinct().DefaultIfEmpty(matchNothing));
        return $"(?:{alternatives})";
    }
}
