using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Workbook.Draw;

namespace Workbook.Downloads;

/// <summary>
/// plotly.js, which needs no download: <c>Plotly.NET.dll</c> contains the version that it writes
/// its charts for.
/// </summary>
internal static class PlotlyScript
{
    public const string Name = $"plotly-{FigureHtml.PlotlyVersion}.min.js";

    /// <summary>The script's size, for a page's progress bar.</summary>
    public const int Bytes = 3_608_773;

    /// <summary>The script refers to a file of this name for the licenses of its parts.</summary>
    public const string LicensesName = "plotly.min.js.LICENSE.txt";

    public static string Read() => ReadResource($"Plotly.NET.{Name}");

    public static string ReadLicenses() => ReadResource($"Plotly.NET.{Name}.LICENSE.txt");

    /// <summary>
    /// Reads the assembly as a file. If it were loaded here, Polyglot Notebooks would bind it to
    /// an FSharp.Core that is too old.
    /// </summary>
    private static string ReadResource(string name)
    {
        var folder = Path.GetDirectoryName(typeof(PlotlyScript).Assembly.Location)!;
        using var image = new PEReader(File.OpenRead(Path.Combine(folder, "Plotly.NET.dll")));
        var metadata = image.GetMetadataReader();
        var resource = metadata.ManifestResources.Select(metadata.GetManifestResource)
            .Single(resource => metadata.GetString(resource.Name) == name);

        // A resource begins with its length.
        var start = image.PEHeaders.CorHeader!.ResourcesDirectory.RelativeVirtualAddress + (int)resource.Offset;
        var content = image.GetSectionData(start).GetReader();
        var length = content.ReadInt32();
        return content.ReadUTF8(length);
    }
}
