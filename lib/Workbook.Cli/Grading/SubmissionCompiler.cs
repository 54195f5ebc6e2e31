using System.Globalization;
using System.Reflection;
using System.Runtime.Loader;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Emit;
using Workbook.Site.Notebooks;

namespace Workbook.Cli.Grading;

/// <summary>The library that submissions are compiled against.</summary>
/// <param name="Assemblies">The library and its engine.</param>
/// <param name="Tools">The only types of the library that a submission may use.</param>
internal sealed record LabLibrary(IReadOnlyList<Assembly> Assemblies, IReadOnlyList<Type> Tools);

/// <summary>A student's classes, ready to be tested.</summary>
/// <param name="Classes">The classes, by name.</param>
/// <param name="Notes">Sentences about copies of a type, and about code that did not run.</param>
internal sealed record CompiledWork(IReadOnlyDictionary<string, Type> Classes, IReadOnlyList<string> Notes);

/// <summary>
/// Compiles a submission as it was written, without the code that the graded classes can't reach.
/// It refuses code that could pass without solving the lab.
/// </summary>
internal sealed class SubmissionCompiler(GradeRequest request)
{
    /// <summary>A file that was cut from a cell may have statements after its classes.</summary>
    private const string LateStatement = "CS8803";

    private static readonly MetadataReference[] References =
    [
        .. AssemblyFiles.Runtime,
        .. GradedLabs.Library.Assemblies.Append(typeof(SilentOutput).Assembly)
            .Select(assembly => AssemblyFiles.Reference(assembly.Location)),
    ];

    private readonly GradedLab _lab = GradedLabs.Named(request.Settings.Lab);

    /// <summary>The copies of the first graded class.</summary>
    /// <exception cref="SubmissionException">There is none.</exception>
    internal List<Copy> FindCopies() => Copies.Of(request.Settings.Classes().First(), request.Files, _lab);

    /// <exception cref="SubmissionException">It doesn't compile, or it is refused.</exception>
    internal CompiledWork Load(Copy copy)
    {
        var names = request.Settings.Classes().ToList();
        var work = Load(copy, names);
        // With --with MyRaft, that class may come from the notebook of another lab.
        while (names.Except(work.Classes.Keys).ToList() is [var next, ..] missing)
        {
            var more = Load(Copies.Of(next, request.Files, _lab)[0], missing);
            work = new(work.Classes.Concat(more.Classes).ToDictionary(), [.. work.Notes, .. more.Notes]);
        }

        return work;
    }

    /// <summary>The file and the line, for a sentence.</summary>
    internal static string Place(Location location) => location.SourceTree is { } tree
        ? $"{tree.FilePath}, line {location.GetLineSpan().StartLinePosition.Line + 1}"
        : "as a whole";

    private CompiledWork Load(Copy copy, List<string> names)
    {
        var project = copy.Cells.Count == 0 ? new StudentProject(copy.File, request.Files, GradedLabs.Library) : null;
        List<Attempt> failed = [];
        foreach (var sources in project is null ? [Notebook(copy.Cells)] : Readings(copy.File, project))
        {
            var attempt = Compile(sources, names);
            failed.Add(attempt);
            // In the kernel, a cell with an error declares nothing, and the earlier names remain.
            for (var rest = sources; rest is CellSources && attempt.Errors is [var error, ..];)
            {
                var broken = error.Location.SourceTree?.FilePath;
                if (attempt.Graded.Any(type => type.SyntaxTree.FilePath == broken)
                    || !rest.Files.Any(cell => cell.Name == broken)) break;
                rest = rest.Change(cell => cell.Name == broken ? "" : cell.Text);
                attempt = Compile(rest, names);
            }

            if (attempt.Errors.Count > 0) continue;
            if (attempt.Graded.Any(type => type.Identifier.ValueText == names[0]))
            {
                var copies = project?.NotesOn(attempt.Types.Except([names[0]]).ToHashSet()) ?? [];
                return new(Run(attempt), [.. copies, .. attempt.Notes]);
            }

            failed.RemoveAt(failed.Count - 1);
        }

        var first = failed.MinBy(attempt => (attempt.Chain.Count == 0, attempt.Errors.Count))?.Errors[0]
            ?? throw new SubmissionException($"{copy.Place} declares {names[0]} only behind an #if; remove that line.");
        var message = first.GetMessage(CultureInfo.InvariantCulture).TrimEnd('.');
        throw new SubmissionException($"The submission doesn't compile ({Place(first.Location)}): {message}.");
    }

    /// <summary>
    /// The ways in which a C# file may have been compiled. It may belong to a project, or be cut
    /// from a notebook whose imports it needs, or a notebook may load it.
    /// </summary>
    private IEnumerable<Sources> Readings(SubmittedFile start, StudentProject project)
    {
        yield return WithUsings(project.Usings);
        yield return WithUsings(project.Usings.Union(
            [.. CellLanguage.Imports, .. _lab.Imports, $"static {typeof(SilentOutput).FullName}"]));
        var members = project.Code.Trees.First().GetCompilationUnitRoot().Members;
        if (members.Any(member => member is BaseNamespaceDeclarationSyntax)) yield break;
        foreach (var cells in request.Files.Where(file => file.Kind == FileKind.Notebook).Select(CellsThatLoad))
        {
            if (cells.Count > 0) yield return Notebook(cells);
        }

        var loads = string.Concat(project.Code.Files.Reverse().Select(file => $"#load \"{file.Name}\"\n"));
        yield return new CellSources([new("the list of files", loads)], project.Code.Files) { Imports = _lab.Imports };

        Sources WithUsings(IEnumerable<string> usings) => project.Code with
        {
            Files =
            [
                .. project.Code.Files,
                new("the project's usings", string.Concat(usings.Select(name => $"global using {name};\n"))),
            ],
        };

        List<SubmittedFile> CellsThatLoad(SubmittedFile notebook)
        {
            try
            {
                var cells = Copies.CellsOf(notebook);
                var name = start.Name.Split('/')[^1];
                return cells[..(1 + cells.FindLastIndex(cell =>
                    cell.Text.Contains("#load", StringComparison.Ordinal)
                    && cell.Text.Contains(name, StringComparison.OrdinalIgnoreCase)))];
            }
            catch (NotebookException)
            {
                return [];
            }
        }
    }

    private Sources Notebook(IReadOnlyList<SubmittedFile> cells) =>
        new CellSources(cells, [.. request.Files.Where(file => file.Kind == FileKind.Code)])
            .Change(file => Sources.WithoutReferences(file.Text));

    private static Attempt Compile(Sources sources, List<string> names)
    {
        var whole = sources.Compile(References);
        var graded = Graded(whole, names);
        if (graded.Count == 0) return new([], [], [], [], []);
        var reachable = new ReachableCode(whole, graded);
        var syntax = Errors(reachable.Trees.SelectMany(tree => tree.GetDiagnostics()))
            .FindAll(error => error.Id != LateStatement);
        if (syntax.Count > 0) return new(graded, syntax, [], [], []);
        var needed = reachable.Trees.Concat(whole.SelectMany(compilation => compilation.SyntaxTrees).Where(Imports))
            .Select(tree => tree.FilePath).ToHashSet();
        string[] notes = reachable.SkippedSetting() is { } set
            ? [$"The grader does not run the line that sets {set.Left} ({Place(set.GetLocation())}). "
                + "If the class needs that value, give it where the member is declared."]
            : [];
        sources = sources.Without(reachable.Rest().Where(piece => needed.Contains(piece.SyntaxTree!.FilePath)))
            .Change(file => needed.Contains(file.Name) ? file.Text : "");
        while (true)
        {
            var chain = sources.Compile(References);
            var (images, errors) = Emit(chain);
            // These may name a package, or code that is erased. Code that needs them fails next.
            var dispensable = errors.Where(error => error.Location.IsInSource)
                .Select(error => error.Location.SourceTree!.GetRoot().FindToken(error.Location.SourceSpan.Start).Parent)
                .Select(node => node?.AncestorsAndSelf().FirstOrDefault(IsDispensable)).OfType<SyntaxNode>().ToList();
            if (dispensable.Count == 0)
                return new(Graded(chain, names), errors, chain, images, [.. reachable.TypeNames]) { Notes = notes };
            sources = sources.Without(dispensable.Select(node => (SyntaxNodeOrToken)node));
        }

        static bool IsDispensable(SyntaxNode node) =>
            node is UsingDirectiveSyntax or ExternAliasDirectiveSyntax or AttributeListSyntax;

        static bool Imports(SyntaxTree tree) => tree.GetCompilationUnitRoot() is var root
            && (root.GetLoadDirectives().Count > 0 || root.Usings.Any(line =>
                tree.Options.Kind == SourceCodeKind.Script || line.GlobalKeyword.IsKind(SyntaxKind.GlobalKeyword)));
    }

    /// <summary>The last cell that declares a class counts, or the nearest file.</summary>
    private static List<ClassDeclarationSyntax> Graded(List<CSharpCompilation> chain, List<string> names) =>
    [
        .. names.SelectMany(name => Enumerable.Reverse(chain).SelectMany(compilation => compilation.SyntaxTrees)
            .SelectMany(tree => Copies.Declarations(tree, name)).Take(1)),
    ];

    private static (List<Image> Images, List<Diagnostic> Errors) Emit(List<CSharpCompilation> chain)
    {
        List<Image> images = [];
        var portable = new EmitOptions(debugInformationFormat: DebugInformationFormat.PortablePdb);
        foreach (var compilation in chain)
        {
            var code = new MemoryStream();
            var symbols = new MemoryStream();
            var emitted = compilation.Emit(code, symbols, options: portable);
            if (Errors(emitted.Diagnostics) is { Count: > 0 } errors) return ([], errors);
            // A cell with nothing but usings has no code.
            if (emitted.Success) images.Add(new(compilation, code.ToArray(), symbols.ToArray()));
        }

        return (images, []);
    }

    private static List<Diagnostic> Errors(IEnumerable<Diagnostic> diagnostics) =>
    [
        .. diagnostics.Where(found => found.Severity == DiagnosticSeverity.Error)
            .OrderBy(error => error.Location.SourceTree?.FilePath, StringComparer.Ordinal)
            .ThenBy(error => error.Location.SourceSpan.Start),
    ];

    /// <summary>Judges all code that was compiled, and only then loads it.</summary>
    private Dictionary<string, Type> Run(Attempt attempt)
    {
        var allowed = new AllowedCode(GradedLabs.Library, mayUseFiles: request.IsIsolated);
        var models = attempt.Chain.SelectMany(
            compilation => compilation.SyntaxTrees, (compilation, tree) => compilation.GetSemanticModel(tree)).ToList();
        foreach (var model in models) allowed.Check(model);
        var context = new AssemblyLoadContext(Sources.AssemblyName);
        var assemblies = attempt.Images.ToDictionary(
            image => image.Compilation.AssemblyName!,
            image => context.LoadFromStream(new MemoryStream(image.Code), new MemoryStream(image.Symbols)));
        var state = new object?[attempt.Chain.Count + 1];
        foreach (var cell in attempt.Images.Select(image => image.Compilation))
        {
            if (cell.ScriptClass is not null) RunCell(cell, assemblies[cell.AssemblyName!], state);
        }

        return attempt.Graded
            .Select(type => models.First(model => model.SyntaxTree == type.SyntaxTree).GetDeclaredSymbol(type)!)
            .ToDictionary(
                type => type.Name,
                type => assemblies[type.ContainingAssembly.Name].GetType(RuntimeName(type), throwOnError: true)!);
    }

    /// <summary>Runs the few statements that are left, which set static members.</summary>
    private static void RunCell(CSharpCompilation cell, Assembly assembly, object?[] state)
    {
        var entry = cell.GetEntryPoint(default)!;
        var start = assembly.GetType(entry.ContainingType.MetadataName)!
            .GetMethod(entry.MetadataName, BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)!;
        try
        {
            start.CreateDelegate<Func<object?[], Task<object>>>()(state).GetAwaiter().GetResult();
        }
        catch (Exception error)
        {
            var cause = error.GetBaseException();
            throw new SubmissionException(
                $"{cell.SyntaxTrees[^1].FilePath} throws {cause.GetType().Name}: {cause.Message}");
        }
    }

    private static string RuntimeName(INamedTypeSymbol type) =>
        type.ContainingType is { } outer ? $"{RuntimeName(outer)}+{type.MetadataName}"
        : type.ContainingNamespace.IsGlobalNamespace ? type.MetadataName
        : $"{type.ContainingNamespace}.{type.MetadataName}";

    private sealed record Image(CSharpCompilation Compilation, byte[] Code, byte[] Symbols);

    /// <summary>The outcome of compiling. After a syntax error, the chain is empty.</summary>
    private sealed record Attempt(
        List<ClassDeclarationSyntax> Graded, List<Diagnostic> Errors, List<CSharpCompilation> Chain,
        List<Image> Images, List<string> Types)
    {
        public string[] Notes { get; init; } = [];
    }
}
