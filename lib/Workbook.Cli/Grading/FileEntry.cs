using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace Workbook.Cli.Grading;

internal enum FileKind
{
    Other,
    Code,
    Notebook,

    /// <summary>A <c>.csproj</c> file, or <c>Directory.Build.props</c>.</summary>
    Project,
    Archive,
}

/// <summary>A text, by its path within the submission.</summary>
internal sealed record SubmittedFile(string Name, [property: JsonConverter(typeof(Base64TextConverter))] string Text)
{
    internal FileKind Kind => FileEntry.KindOf(Name);
}

/// <summary>
/// Writes a text as Base64. JSON's own escapes could make it six times as long, and fill the
/// memory. The JSON writer would also borrow a pooled array for them, which
/// <see cref="ReportLines"/> must avoid.
/// </summary>
internal sealed class Base64TextConverter : JsonConverter<string>
{
    public override string Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Encoding.UTF8.GetString(reader.GetBytesFromBase64());

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
        writer.WriteBase64StringValue(Encoding.UTF8.GetBytes(value));
}

/// <summary>A file in a folder or in an archive, which is not read yet.</summary>
/// <param name="Path">Its path, with slashes. The path of a folder ends with one.</param>
/// <param name="Open">Opens it, or throws a <see cref="SubmissionException"/>.</param>
internal sealed partial record FileEntry(string Path, Func<Stream> Open)
{
    /// <summary>Why the file spoils its submission, whatever its kind; or null.</summary>
    internal string? Problem { get; init; }

    /// <summary>Whether it can't be opened, because its name isn't UTF-8.</summary>
    internal bool HasUnreadableName { get; init; }

    internal FileKind Kind => KindOf(Path);

    /// <summary>The file or folder at the top of the path.</summary>
    internal string TopName => Path.Split('/')[0];

    /// <summary>The path without its first folder. The file must lie in a folder.</summary>
    internal string PathBelowTop => Path[(TopName.Length + 1)..];

    /// <summary>Whether this is a file that lies in no folder.</summary>
    internal bool IsTopLevel => !Path.Contains('/');

    internal static FileEntry ForProblem(string path, string problem) =>
        new(path, () => throw new SubmissionException(problem)) { Problem = problem };

    internal static FileKind KindOf(string path)
    {
        var extension = ExtensionPattern().Match(path).Groups["kind"].Value.ToLowerInvariant();
        return extension switch
        {
            "" => FileKind.Other,
            "cs" or "csx" => FileKind.Code,
            "ipynb" or "dib" => FileKind.Notebook,
            "csproj" or "props" => FileKind.Project,
            _ => FileKind.Archive,
        };
    }

    /// <summary>A file's name without its extension.</summary>
    internal static string StemOf(string name) => KindOf(name) == FileKind.Other
        ? System.IO.Path.GetFileNameWithoutExtension(name)
        : name[..ExtensionPattern().Match(name).Index];

    /// <summary>Hidden files, and the folders that tools fill.</summary>
    internal static bool IsSkipped(string name) =>
        name.StartsWith('.') || name is "bin" or "obj" or "node_modules" or "__MACOSX";

    /// <summary>Browsers and mail programs add extensions: <c>lab.ipynb (1).json</c>.</summary>
    [GeneratedRegex(
        @"\.(?:(?<kind>csx?|ipynb|dib)"
        + @"(?:(?: ?\(\d+\)|-\d+)?\.(?:json|txt))?" // Such as ".txt", " (1).json" or "-1.json"
        + @"|(?<kind>csproj|props|zip|tar\.gz|tgz|tar|rar|7z|tar\.xz|tar\.bz2))$",
        RegexOptions.IgnoreCase)]
    private static partial Regex ExtensionPattern();
}
