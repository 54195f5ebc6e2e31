using System.Text.Encodings.Web;
using System.Text.Json;

namespace Workbook.Mutation;

/// <summary>
/// What a fork was copied from, in its file <c>fork.json</c>. With it, we can tell the reader's
/// changes from those that the library has had since.
/// </summary>
/// <param name="Version">The version of this format.</param>
/// <param name="System">The forked system: <c>Raft</c>.</param>
/// <param name="Files">The library's text of each copied file, by its path.</param>
internal sealed record ForkOrigin(int Version, string System, Dictionary<string, string> Files)
{
    public const string FileName = "fork.json";

    private const int CurrentVersion = 1;

    private static readonly JsonSerializerOptions JsonOptions = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>A system as this library has it: its protocol, and its scenarios.</summary>
    /// <param name="ownScenarios">The fork's own file, which may need further ones.</param>
    public static ForkOrigin Of(string system, string ownScenarios)
    {
        Dictionary<string, string> ownFiles = new() { [ForkFolder.OwnScenariosOf(system)] = ownScenarios };
        var paths = SourceSet.Library.FindNeededFiles([system], ownFiles)
            .Intersect(SystemSources.Paths).Order(StringComparer.Ordinal);
        return new(CurrentVersion, system, paths.ToDictionary(path => path, path => SystemSources.Read(path)!));
    }

    /// <exception cref="ArgumentException">The folder is no fork that this library can read.</exception>
    public static ForkOrigin Read(string folder)
    {
        var file = Path.GetFullPath(Path.Join(folder, FileName));
        if (!File.Exists(file))
        {
            throw new ArgumentException($"{Path.GetDirectoryName(file)} is no fork, because it has no {FileName}. "
                + "Make one on your own computer, for example with: workbook fork Raft ../my-raft");
        }

        try
        {
            using var json = JsonDocument.Parse(File.ReadAllText(file));
            if (json.RootElement.GetProperty("version").GetInt32() > CurrentVersion)
                throw new ArgumentException($"A newer workbook has written {file}: update this one.");
            var origin = json.Deserialize<ForkOrigin>(JsonOptions)!;
            return SystemSources.Systems.Contains(origin.System) && !origin.Files.ContainsValue(null!)
                ? origin
                : throw new JsonException();
        }
        catch (Exception error)
            when (error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw new ArgumentException($"{file} is damaged: make a new fork, and copy your changed files there.");
        }
    }

    public string ToJson() => JsonSerializer.Serialize(this, JsonOptions) + "\n";
}
