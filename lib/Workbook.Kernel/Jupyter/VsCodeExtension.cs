using System.IO.Compression;
using System.Text.Json.Nodes;
using System.Xml.Linq;

namespace Workbook.Kernel.Jupyter;

/// <summary>
/// Packs <c>.vscode/extensions/workbook</c> as a <c>.vsix</c>, the zip file from which VS Code
/// installs an extension. Notebooks outside a clone need that file.
/// </summary>
public static class VsCodeExtension
{
    private const string Folder = "extension/";

    /// <summary>The name by which VS Code knows the extension.</summary>
    public static string Id => $"{Package["publisher"]}.{Package["name"]}";

    private static JsonNode Package
    {
        get
        {
            using var json = OpenResource($"{Folder}package.json");
            return JsonNode.Parse(json)!;
        }
    }

    internal static void Write(Stream target)
    {
        using var zip = new ZipArchive(target, ZipArchiveMode.Create);
        var files = typeof(VsCodeExtension).Assembly.GetManifestResourceNames()
            .Where(name => name.StartsWith(Folder, StringComparison.Ordinal));
        foreach (var name in files)
        {
            using var file = OpenResource(name);
            AddEntry(name, file.CopyTo);
        }

        AddEntry("extension.vsixmanifest", CreateManifest().Save);
        AddEntry("[Content_Types].xml", CreateContentTypes().Save);

        void AddEntry(string name, Action<Stream> write)
        {
            using var entry = zip.CreateEntry(name).Open();
            write(entry);
        }
    }

    private static Stream OpenResource(string name) =>
        typeof(VsCodeExtension).Assembly.GetManifestResourceStream(name)!;

    private static XDocument CreateManifest() => XDocument.Parse($"""
        <PackageManifest Version="2.0.0" xmlns="http://schemas.microsoft.com/developer/vsx-schema/2011">
          <Metadata>
            <Identity Id="{Package["name"]}" Version="{Package["version"]}" Publisher="{Package["publisher"]}"/>
            <DisplayName>{Package["displayName"]}</DisplayName>
          </Metadata>
          <Installation><InstallationTarget Id="Microsoft.VisualStudio.Code"/></Installation>
          <Assets><Asset Type="Microsoft.VisualStudio.Code.Manifest" Path="{Folder}package.json"/></Assets>
        </PackageManifest>
        """);

    private static XDocument CreateContentTypes() => XDocument.Parse("""
        <Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types">
          <Default Extension=".js" ContentType="application/javascript"/>
          <Default Extension=".json" ContentType="application/json"/>
          <Default Extension=".vsixmanifest" ContentType="text/xml"/>
        </Types>
        """);
}
