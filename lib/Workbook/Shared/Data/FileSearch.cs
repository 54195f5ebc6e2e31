using System.IO.Enumeration;
using System.Text.RegularExpressions;
using Microsoft.Extensions.FileSystemGlobbing;
using Microsoft.Extensions.FileSystemGlobbing.Abstractions;
using Workbook.Live;

namespace Workbook.Data;

/// <summary>Finds the files that a path names. See <see cref="TextFiles.Find"/>.</summary>
internal static class FileSearch
{
    public static IReadOnlyList<string> Find(string path, Refusal refuse)
    {
        ArgumentNullException.ThrowIfNull(path);
        if (path.Length == 0) throw refuse("The input's path is empty: name a file, a folder or a pattern.");
        string problem;
        try
        {
            if (new FileInfo(path).Exists) return [path];
            (var files, problem) = Search(path);
            if (files.Count > 0) return files;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw refuse(TextFormat.DescribeReadError(path, error), error);
        }

        throw refuse(problem);
    }

    /// <summary>The files of a folder or pattern, and what to say if there are none.</summary>
    private static (List<string> Files, string Problem) Search(string path)
    {
        if (new DirectoryInfo(path) is { Exists: true } folder)
        {
            // Some users expect subfolders to be read, and others don't. So we ask.
            return folder.EnumerateDirectories().Any(inner => !inner.Name.StartsWith('.'))
                ? ([], $"The folder {path} has subfolders: name {Path.Join(path, "**")} to read them too, "
                    + $"or {Path.Join(path, "*")} to leave them out.")
                : (Matches(path, "*"), $"The folder {path} has no files to read: name another folder.");
        }

        if (path is ['~', '/' or '\\', ..])
            return ([], $"The path {path} begins with ~, which only a shell understands: write the full path.");
        if (path.StartsWith("http://", StringComparison.Ordinal)
            || path.StartsWith("https://", StringComparison.Ordinal))
        {
            return ([], $"The input {path} is a web address: download the file, and name your copy.");
        }

        var wildcard = path.AsSpan().IndexOfAny('*', '?');
        if (wildcard < 0) return ([], TextInput.IsMissing(path));
        var root = path[..(path.AsSpan(0, wildcard).LastIndexOfAny('/', Path.DirectorySeparatorChar) + 1)];
        return (Matches(root, path[root.Length..].Replace(Path.DirectorySeparatorChar, '/')),
            $"No file matches {path} in {Path.GetFullPath(Path.Join(root, "."))}: "
            + $"check the folder and the pattern, whose wildcards are ?, * and **.{TextInput.BrowserAdvice}");
    }

    private static List<string> Matches(string root, string pattern)
    {
        // The matcher knows no question mark. So it gets a star, and we check its matches.
        var ignoreCase = OperatingSystem.IsWindows();
        var matcher = new Matcher(ignoreCase ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal)
            .AddInclude(Regex.Replace(pattern, @"\**\?[*?]*", "*")).AddExclude("**/.*").AddExclude("**/.*/**");
        var folder = new DirectoryInfo(Path.GetFullPath(Path.Join(root, ".")));
        var files = new List<string>();
        foreach (var match in matcher.Execute(new DirectoryInfoWrapper(folder)).Files)
        {
            // As in a shell, ** enters no linked folder. Otherwise a file could count many times.
            if (pattern.Contains("**") && IsLinked(Path.GetDirectoryName(match.Path))) continue;
            if (!pattern.Contains('?') || Fits(pattern.Split('/'), match.Path.Split('/')))
                files.Add(Path.Join(root, match.Path.Replace('/', Path.DirectorySeparatorChar)));
        }

        return [.. files.Order(StringComparer.Ordinal)];

        bool IsLinked(string? inner) => !string.IsNullOrEmpty(inner)
            && (new DirectoryInfo(Path.Join(folder.FullName, inner)).LinkTarget is not null
                || IsLinked(Path.GetDirectoryName(inner)));

        bool Fits(string[] parts, string[] names) => (parts, names) switch
        {
            (["**", .. var rest], _) => Fits(rest, names) || (names.Length > 0 && Fits(parts, names[1..])),
            ([var part, ..], [var name, ..]) =>
                FileSystemName.MatchesSimpleExpression(part, name, ignoreCase) && Fits(parts[1..], names[1..]),
            _ => parts.Length == names.Length,
        };
    }
}
