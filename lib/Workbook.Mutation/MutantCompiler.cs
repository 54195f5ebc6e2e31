using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Reflection.Metadata;
using System.Runtime.Loader;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;

namespace Workbook.Mutation;

/// <summary>A mutant's assembly, or the errors that prevent it.</summary>
/// <param name="Image">The assembly; null if there are errors.</param>
/// <param name="Errors">The first errors, with lines from 1.</param>
/// <param name="IsProbed">Whether a run reports that it has reached the edit.</param>
internal sealed record CompiledMutant(
    byte[]? Image, IReadOnlyList<(string File, int Line, string Message)> Errors, bool IsProbed);

/// <summary>Compiles a system's folder again, with one file changed, against the library.</summary>
internal sealed class MutantCompiler(Assembly library)
{
    /// <summary>The library and the engine show their internal members to this name.</summary>
    public const string AssemblyName = "Workbook.Mutant";

    /// <summary>The namespace that replaces <c>Workbook</c> in a mutant.</summary>
    public const string Namespace = "Workbook.Mutated";

    private const int MaxErrors = 5;

    private const string Usings = "global using System; global using System.Collections.Generic; "
        + "global using System.IO; global using System.Linq; global using System.Threading; "
        + "global using System.Threading.Tasks;";

    private const string Mark = "[assembly: Workbook.Sim.CourseCode(IsMutant = true)]";

    /// <summary>A page must fetch these, so they count only if a source names them.</summary>
    private static readonly string[] Optional = ["NBitcoin", "Nethereum", "System.Data"];

    private static readonly CSharpParseOptions Language = new(LanguageVersion.Latest, DocumentationMode.None);

    private readonly ConcurrentDictionary<(string Path, string Systems), SyntaxTree> _unchanged = [];
    private readonly ConcurrentDictionary<string, CSharpCompilation> _empty = [];

    /// <param name="file">The edited file, such as <c>Raft/RaftLog.cs</c>.</param>
    /// <param name="text">Its whole text after the edit.</param>
    /// <param name="systems">The file's system, and those that are compiled on top of it.</param>
    /// <param name="script">A script that is compiled for both the original and the mutant.</param>
    public CompiledMutant Compile(string file, string text, IReadOnlyList<string> systems, string? script = null)
    {
        if (EditLimits.TooDeepLine(text) is { } line) return TooDeep(line);
        var (before, after) = (Moved(SystemSources.Read(file)!, systems), Moved(text, systems));
        var (edited, edit) = (Parse(file, after), Changed(before, after));
        if (ErrorsOf(edited.GetDiagnostics()) is { Count: > 0 } misspelled) return new(null, misspelled, false);
        Dictionary<string, string> written = new() { [file] = $"{text}\n{script}" };
        var others = Others(written, systems);
        if (script is not null)
        {
            var source = ScriptSource.Of(script, file, SystemSources.Needed(systems, written));
            SyntaxTree[] both =
                [Parse(ScriptSource.FileName, source), Parse(ScriptSource.FileName, Moved(source, systems))];
            if (ErrorsOf(both[0].GetDiagnostics()) is { Count: > 0 } typos) return new(null, typos, false);
            others = others.AddSyntaxTrees(both.Select(Probes.AddToSwitched));
        }

        // Most errors are in the edited file, and checking one file takes a fraction of the time.
        var model = others.AddSyntaxTrees(edited).GetSemanticModel(edited);
        if (ErrorsOf(model.GetDiagnostics()) is { Count: > 0 } mistakes) return new(null, mistakes, false);
        if (EditLimits.Escapes(model, edit).Take(1).ToList() is { Count: > 0 } escape) return new(null, escape, false);
        try
        {
            return Emit(others.AddSyntaxTrees(Probes.AddToEdited(model, edit, out var isProbed)), isProbed);
        }
        catch (InsufficientExecutionStackException)
        {
            return TooDeep(after[..edit.Start].Split('\n').Length);
        }

        CompiledMutant TooDeep(int line) =>
            new(null, [(file, line, "The code is nested too deeply: split it into several statements.")], false);
    }

    /// <summary>Compiles many edits into one assembly, each behind its switch.</summary>
    public CompiledMutant Compile(IReadOnlyList<SourceEdit> edits, IReadOnlyList<string> systems)
    {
        var texts = Mutations.Switched(edits);
        var switched = texts.Select(file => Probes.AddToSwitched(Parse(file.Key, Moved(file.Value, systems))));
        return Emit(Others(texts, systems).AddSyntaxTrees(switched), isProbed: true);
    }

    public static SyntaxTree Parse(string path, string text) => CSharpSyntaxTree.ParseText(text, Language, path);

    /// <summary>
    /// In the library's own namespace, the two copies of an extension method would be ambiguous.
    /// </summary>
    private static string Moved(string source, IReadOnlyList<string> systems) =>
        Regex.Replace(source, $@"\bWorkbook(?=\.({string.Join('|', systems)})\b)", Namespace);

    /// <summary>
    /// The part of the new text that remains without the common beginning and end.
    /// </summary>
    private static TextSpan Changed(string before, string after)
    {
        var (start, same) = (after.AsSpan().CommonPrefixLength(before), 0);
        while (start + same < Math.Min(before.Length, after.Length) && before[^(same + 1)] == after[^(same + 1)])
            same++;
        return TextSpan.FromBounds(start, after.Length - same);
    }

    /// <summary>The unchanged files that the edited ones and the scenarios need.</summary>
    private CSharpCompilation Others(Dictionary<string, string> edited, IReadOnlyList<string> systems)
    {
        var key = string.Join('|', systems);
        var needed = SystemSources.Needed(systems, edited);
        var packages = Packages(needed.Select(path => edited.GetValueOrDefault(path) ?? SystemSources.Read(path)!));
        var unchanged = needed.Except(edited.Keys).Select(path => _unchanged.GetOrAdd(
            (path, key), _ => Probes.AddToUnchanged(Parse(path, Moved(SystemSources.Read(path)!, systems)))));

        // Compilations that derive from one share its imported symbols, so only the first is slow.
        return _empty.GetOrAdd(string.Join('|', packages), _ => Empty(packages)).AddSyntaxTrees(unchanged);
    }

    /// <summary>The optional assemblies that some of these sources name.</summary>
    private static string[] Packages(IEnumerable<string> sources)
    {
        var text = string.Concat(sources);
        return Array.FindAll(Optional, name => text.Contains($"using {name}", StringComparison.Ordinal));
    }

    private CompiledMutant Emit(CSharpCompilation compilation, bool isProbed)
    {
        // Bitcoin and Ethereum look for their data in their own assembly.
        var needsData = compilation.SyntaxTrees
            .Any(tree => SystemSources.Read(tree.FilePath)?.Contains("GetManifestResourceStream") == true);
        var resources = library.GetManifestResourceNames()
            .Where(name => needsData && !name.StartsWith("asset:", StringComparison.Ordinal))
            .Select(name => new ResourceDescription(name, () => library.GetManifestResourceStream(name)!, true));
        using var image = new MemoryStream();
        var result = compilation.Emit(image, manifestResources: [.. resources]);
        return new(result.Success ? image.ToArray() : null, ErrorsOf(result.Diagnostics), isProbed);
    }

    private static List<(string File, int Line, string Message)> ErrorsOf(IEnumerable<Diagnostic> diagnostics) =>
    [
        .. diagnostics.Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error).Select(error => (
            error.Location.GetLineSpan().Path ?? "",
            error.Location.GetLineSpan().StartLinePosition.Line + 1,
            error.GetMessage(CultureInfo.InvariantCulture).Replace(Namespace, "Workbook")))
            .Distinct().Take(MaxErrors),
    ];

    private CSharpCompilation Empty(string[] packages) => CSharpCompilation.Create(
        AssemblyName,
        [Parse("Usings.cs", Usings + Mark)],
        References(packages).Select(MetadataOf),
        new(OutputKind.DynamicallyLinkedLibrary, optimizationLevel: OptimizationLevel.Release, allowUnsafe: true,
            concurrentBuild: false, warningLevel: 0, nullableContextOptions: NullableContextOptions.Annotations));

    /// <summary>The library, the parts of .NET that it refers to, and these packages.</summary>
    private List<Assembly> References(string[] packages)
    {
        var context = AssemblyLoadContext.GetLoadContext(library)!;
        List<Assembly> all = [library, typeof(object).Assembly];
        all.AddRange([.. library.GetReferencedAssemblies()
            .Where(name => Array.Find(Optional, start => name.Name!.StartsWith(start, StringComparison.Ordinal))
                is { } package
                    ? packages.Contains(package)
                    : name.Name!.Split('.')[0] is "System" or "Microsoft" or "Workbook")
            .Select(Load).OfType<Assembly>().Except(all)]);

        // Many of .NET's public assemblies only forward their types to private ones.
        all.AddRange([.. all.SelectMany(assembly => assembly.GetReferencedAssemblies())
            .Where(name => name.Name!.StartsWith("System.Private.", StringComparison.Ordinal))
            .Select(Load).OfType<Assembly>().Except(all)]);
        return all;

        // A page has only the parts of .NET that something calls there.
        Assembly? Load(AssemblyName name)
        {
            try
            {
                return context.LoadFromAssemblyName(name);
            }
            catch (FileNotFoundException)
            {
                return null;
            }
        }
    }

    /// <summary>Reads an assembly from the runtime's memory, because a page has no files.</summary>
    private static unsafe MetadataReference MetadataOf(Assembly assembly) =>
        assembly.TryGetRawMetadata(out var start, out var length)
            ? AssemblyMetadata.Create(ModuleMetadata.CreateFromMetadata((nint)start, length)).GetReference()
            : throw new InvalidOperationException($"{assembly.GetName().Name} has no metadata to compile against.");
}
