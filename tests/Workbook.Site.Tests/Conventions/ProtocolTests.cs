using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Workbook.Kernel.Notebooks;
using Xunit;

namespace Workbook.Site.Tests.Conventions;

/// <summary>
/// Each system's protocol stands alone, as a stranger's must: it compiles without scenarios,
/// lessons, stages and labs, and without the engine's internals.
/// </summary>
[Slow]
public sealed class ProtocolTests
{
    /// <summary>A source generator writes these methods' bodies in a real build.</summary>
    private const string MissingBody = "CS8795";

    private const string ImplicitUsings = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Linq;
        global using System.Net.Http;
        global using System.Threading;
        global using System.Threading.Tasks;
        """;

    private static readonly string Library =
        Path.Combine(RepositoryRoot.Find(AppContext.BaseDirectory), "lib", "Workbook");

    [Fact]
    public void A_protocol_needs_only_the_shared_code_and_the_public_API_of_the_engine()
    {
        // The engine shows its internals to the first of these assemblies, but not to the second.
        var shared = Compile("Workbook", "Shared").AddSyntaxTrees(CSharpSyntaxTree.ParseText(
            """[assembly: System.Runtime.CompilerServices.InternalsVisibleTo("Protocols")]"""));
        var protocols = Compile("Protocols", "Systems").AddReferences(shared.ToMetadataReference());

        Assert.Contains(protocols.SyntaxTrees, source => Path.GetFileName(source.FilePath) == "RaftServer.cs");
        var errors = shared.GetDiagnostics().Concat(protocols.GetDiagnostics())
            .Where(error => error.Severity == DiagnosticSeverity.Error && error.Id != MissingBody).ToList();
        Assert.True(errors.Count == 0, string.Join('\n', errors.Take(40)));
    }

    private static CSharpCompilation Compile(string assemblyName, string folder)
    {
        // ZooKeeper's recipes are programs, so they need the client's recorded calls.
        var sources = Sources(folder)
            .Where(file => !file.Split('/', '\\').Intersect(["Scenarios", "Lesson", "Recipes.cs"]).Any())
            .Select(file => CSharpSyntaxTree.ParseText(File.ReadAllText(Path.Combine(Library, file)), path: file));
        var assemblies = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(file => Path.GetFileName(file) is var name
                && (name is "Workbook.Engine.dll" or "Workbook.Downloads.dll"
                    || !name.StartsWith("Workbook", StringComparison.Ordinal)));

        return CSharpCompilation.Create(
            assemblyName,
            [.. sources, CSharpSyntaxTree.ParseText(ImplicitUsings)],
            assemblies.Select(file => MetadataReference.CreateFromFile(file)),
            new(OutputKind.DynamicallyLinkedLibrary, allowUnsafe: true));
    }

    private static IEnumerable<string> Sources(string folder) =>
        Directory.EnumerateFiles(Path.Combine(Library, folder), "*.cs", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(Library, file));
}
