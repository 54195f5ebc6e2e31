using System.Globalization;
using System.Reflection;
using System.Runtime.Loader;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Emit;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;

namespace Workbook.Cli.Grading;

/// <summary>A student's classes, ready to be tested.</summary>
/// <param name="Classes">The classes, by name.</param>
/// <param name="Notes">Sentences about copies of a type, and about code that did not run.</param>
internal sealed record CompiledWork(IReadOnlyDictionary<string, Type> Classes, IReadOnlyList<string> Notes);

/// <summary>
/// Compiles a submission as it was written, without the code that the graded classes can't reach.
/// It refuses code that could pass without solving the lab.
/// </summary>
/// <remarks>
/// The compiler tries each way in which the student may have built the code, until one works. An
/// attempt erases all that <see cref="ReachableCode"/> does not keep, and emits the rest.
/// <see cref="AllowedCode"/> then checks exactly that code before it is loaded.
/// </remarks>
internal sealed class SubmissionCompiler(GradeRequest request)
{
    /// <summary>
    /// The error for a top-level statement after a class. It is ignored, because a cell allows that
    /// order, and the file may have been copied from a cell.
    /// </summary>
    private const string LateStatementErrorId = "CS8803";

    private static readonly MetadataReference[] References =
    [
        .. AssemblyFiles.Runtime,
        .. GradedLabs.Assemblies.Append(typeof(SilentOutput).Assembly)
            .Select(assembly => AssemblyFiles.GetReference(assembly.Location)),
    ];

    private readonly GradedLab _lab = GradedLabs.GetByName(request.Settings.Lab);

    /// <summary>The copies of the first graded class.</summary>
    /// <exception cref="SubmissionException">There is none.</exception>
    internal List<ClassCopy> FindCopies() =>
        ClassCopies.Of(request.Settings.ListClasses().First(), request.Files, _lab);

    /// <exception cref="SubmissionException">It doesn't compile, or it is refused.</exception>
    internal CompiledWork Load(ClassCopy copy)
    {
        var names = request.Settings.ListClasses().ToList();
        var work = LoadClasses(copy, names);
        while (true)
        {
            var missingNames = names.Except(work.Classes.Keys).ToList();
            if (missingNames.Count == 0) return work;

            // With --with MyRaft, that class may come from the notebook of another lab.
            var otherCopy = ClassCopies.Of(missingNames[0], request.Files, _lab)[0];
            var otherWork = LoadClasses(otherCopy, missingNames);
            var classes = work.Classes.Concat(otherWork.Classes).ToDictionary();
            work = new(classes, [.. work.Notes, .. otherWork.Notes]);
        }
    }

    /// <summary>The file and the line, for a message.</summary>
    private static string DescribeLocation(Location location) => location.SourceTree is { } tree
        ? $"{tree.FilePath}, line {location.GetLineSpan().StartLinePosition.Line + 1}"
        : "as a whole";

    private CompiledWork LoadClasses(ClassCopy copy, List<string> names)
    {
        var isInCodeFile = copy.Cells.Count == 0;
        var project = isInCodeFile ? new StudentProject(copy.File, request.Files, GradedLabs.Assemblies) : null;
        var candidates = project is null ? [CreateCellSources(copy.Cells)] : ListCandidateSources(copy.File, project);
        var mainClass = names[0];

        List<Attempt> failures = [];
        foreach (var sources in candidates)
        {
            var firstAttempt = Compile(sources, names);
            var attempt = sources is CellSources ? RetryWithoutBrokenCells(firstAttempt, sources, names) : firstAttempt;
            if (attempt.Errors.Count > 0)
            {
                failures.Add(firstAttempt);
            }
            else if (attempt.GradedClasses.Any(type => type.Identifier.ValueText == mainClass))
            {
                var otherTypes = attempt.TypeNames.Except([mainClass]).ToHashSet();
                var duplicateNotes = project?.DescribeDuplicates(otherTypes) ?? [];
                var classes = CheckAndLoad(attempt);
                return new(classes, [.. duplicateNotes, .. attempt.Notes]);
            }
        }

        if (failures.Count == 0)
            throw new SubmissionException($"{copy.Place} declares {mainClass} only behind an #if; remove that line.");

        // The attempt that came closest to compiling has the most useful error.
        var closest = failures
            .OrderBy(attempt => attempt.HasSyntaxErrors)
            .ThenBy(attempt => attempt.Errors.Count)
            .First();
        var error = closest.Errors[0];
        var message = error.GetMessage(CultureInfo.InvariantCulture).TrimEnd('.');
        throw new SubmissionException(
            $"The submission doesn't compile ({DescribeLocation(error.Location)}): {message}.");
    }

    /// <summary>
    /// In the kernel, a cell with an error declares nothing, and the earlier names remain.
    /// </summary>
    private static Attempt RetryWithoutBrokenCells(Attempt attempt, Sources cells, List<string> names)
    {
        while (attempt.Errors.Count > 0)
        {
            var errorPath = attempt.Errors[0].Location.SourceTree?.FilePath;
            var holdsGradedClass = attempt.GradedClasses.Any(type => type.SyntaxTree.FilePath == errorPath);
            var isCell = cells.Files.Any(cell => cell.Name == errorPath);
            if (holdsGradedClass || !isCell) break;

            cells = cells.MapTexts(cell => cell.Name == errorPath ? "" : cell.Text);
            attempt = Compile(cells, names);
        }

        return attempt;
    }

    /// <summary>
    /// The ways in which a C# file may have been compiled. It may belong to a project, or be cut
    /// from a notebook whose imports it needs, or a notebook may load it.
    /// </summary>
    private IEnumerable<Sources> ListCandidateSources(SubmittedFile mainFile, StudentProject project)
    {
        yield return WithUsings(project.Usings);

        string[] notebookUsings = [.. CellLanguage.Imports, .. _lab.Imports, $"static {typeof(SilentOutput).FullName}"];
        yield return WithUsings(project.Usings.Union(notebookUsings));

        // A notebook can't load a file that declares a namespace.
        var members = project.Code.Trees.First().GetCompilationUnitRoot().Members;
        if (members.Any(member => member is BaseNamespaceDeclarationSyntax)) yield break;

        foreach (var notebook in request.Files.Where(file => file.Kind == FileKind.Notebook))
        {
            var cells = TakeCellsThroughLastLoad(notebook, mainFile);
            if (cells.Count > 0) yield return CreateCellSources(cells);
        }

        var loads = string.Concat(project.Code.Files.Reverse().Select(file => $"#load \"{file.Name}\"\n"));
        var loadingCell = new SubmittedFile("the list of files", loads);
        yield return new CellSources([loadingCell], project.Code.Files) { Imports = _lab.Imports };

        Sources WithUsings(IEnumerable<string> usings)
        {
            var directives = string.Concat(usings.Select(name => $"global using {name};\n"));
            var usingsFile = new SubmittedFile("the project's usings", directives);
            return project.Code with { Files = [.. project.Code.Files, usingsFile] };
        }
    }

    /// <summary>The cells up to the last one that loads the file; none if no cell does.</summary>
    private static List<SubmittedFile> TakeCellsThroughLastLoad(SubmittedFile notebook, SubmittedFile file)
    {
        try
        {
            var cells = ClassCopies.CellsOf(notebook);
            var fileName = file.Name.Split('/')[^1];
            var lastLoad = cells.FindLastIndex(cell =>
                cell.Text.Contains("#load", StringComparison.Ordinal)
                && cell.Text.Contains(fileName, StringComparison.OrdinalIgnoreCase));
            return cells[..(lastLoad + 1)];
        }
        catch (NotebookException)
        {
            return [];
        }
    }

    private Sources CreateCellSources(IReadOnlyList<SubmittedFile> cells) =>
        new CellSources(cells, [.. request.Files.Where(file => file.Kind == FileKind.Code)])
            .MapTexts(file => Sources.WithoutReferences(file.Text));

    private static Attempt Compile(Sources sources, List<string> names)
    {
        var compilations = sources.Compile(References);
        var gradedClasses = FindGradedClasses(compilations, names);
        if (gradedClasses.Count == 0) return new(GradedClasses: [], Errors: []);

        var reachable = new ReachableCode(compilations, gradedClasses);
        var syntaxErrors = SelectErrors(reachable.Trees.SelectMany(tree => tree.GetDiagnostics()));
        syntaxErrors.RemoveAll(error => error.Id == LateStatementErrorId);
        if (syntaxErrors.Count > 0) return new(gradedClasses, syntaxErrors) { HasSyntaxErrors = true };

        var notes = DescribeSkippedAssignment(reachable);
        sources = EraseUnreachableCode(sources, compilations, reachable);
        while (true)
        {
            var chain = sources.Compile(References);
            var (images, errors) = Emit(chain);
            var dispensableNodes = errors.Select(FindDispensableNode).OfType<SyntaxNode>().ToList();
            if (dispensableNodes.Count == 0)
            {
                return new(FindGradedClasses(chain, names), errors)
                {
                    Compilations = chain,
                    Images = images,
                    TypeNames = [.. reachable.TypeNames],
                    Notes = notes,
                };
            }

            sources = sources.Without([.. dispensableNodes]);
        }
    }

    private static string[] DescribeSkippedAssignment(ReachableCode reachable)
    {
        if (reachable.FindSkippedAssignment() is not { } assignment) return [];

        var place = DescribeLocation(assignment.GetLocation());
        var note = $"The grader does not run the line that sets {assignment.Left} ({place}). "
            + "If the class needs that value, give it where the member is declared.";
        return [note];
    }

    private static Sources EraseUnreachableCode(
        Sources sources, List<CSharpCompilation> compilations, ReachableCode reachable)
    {
        var importingTrees = compilations.SelectMany(compilation => compilation.SyntaxTrees).Where(HasSharedImports);
        var neededPaths = reachable.Trees.Concat(importingTrees).Select(tree => tree.FilePath).ToHashSet();
        var pieces = reachable.FindCodeToErase().Where(piece => neededPaths.Contains(piece.SyntaxTree!.FilePath));
        return sources.Without(pieces).MapTexts(file => neededPaths.Contains(file.Name) ? file.Text : "");
    }

    /// <summary>Whether a cell or a file imports something that others can use, too.</summary>
    private static bool HasSharedImports(SyntaxTree tree)
    {
        var root = tree.GetCompilationUnitRoot();
        if (root.GetLoadDirectives().Count > 0) return true;
        if (tree.Options.Kind == SourceCodeKind.Script) return root.Usings.Count > 0;
        return root.Usings.Any(directive => directive.GlobalKeyword.IsKind(SyntaxKind.GlobalKeyword));
    }

    /// <summary>
    /// The directive or attribute around an error; or null. It may name a package, or code that is
    /// erased, so it is erased, too. Code that really needs it fails in the next round.
    /// </summary>
    private static SyntaxNode? FindDispensableNode(Diagnostic error)
    {
        if (!error.Location.IsInSource) return null;

        var token = error.Location.SourceTree.GetRoot().FindToken(error.Location.SourceSpan.Start);
        return token.Parent?.AncestorsAndSelf()
            .FirstOrDefault(node => node is UsingDirectiveSyntax or ExternAliasDirectiveSyntax or AttributeListSyntax);
    }

    /// <summary>
    /// Each class's declaration. Of several, the one in the last cell counts; in a project, the one
    /// nearest to the main file.
    /// </summary>
    private static List<ClassDeclarationSyntax> FindGradedClasses(
        List<CSharpCompilation> chain, List<string> names)
    {
        var trees = Enumerable.Reverse(chain).SelectMany(compilation => compilation.SyntaxTrees);
        List<ClassDeclarationSyntax> classes = [];
        foreach (var name in names)
        {
            var declaration = trees.SelectMany(tree => ClassCopies.FindDeclarations(tree, name)).FirstOrDefault();
            if (declaration is not null) classes.Add(declaration);
        }

        return classes;
    }

    private static (List<AssemblyImage> Images, List<Diagnostic> Errors) Emit(List<CSharpCompilation> chain)
    {
        List<AssemblyImage> images = [];
        var emitOptions = new EmitOptions(debugInformationFormat: DebugInformationFormat.PortablePdb);
        foreach (var compilation in chain)
        {
            var code = new MemoryStream();
            var symbols = new MemoryStream();
            var result = compilation.Emit(code, symbols, options: emitOptions);
            var errors = SelectErrors(result.Diagnostics);
            if (errors.Count > 0) return ([], errors);

            // A cell with nothing but usings has no code.
            if (result.Success) images.Add(new(compilation, code.ToArray(), symbols.ToArray()));
        }

        return (images, []);
    }

    private static List<Diagnostic> SelectErrors(IEnumerable<Diagnostic> diagnostics) =>
    [
        .. diagnostics.Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error)
            .OrderBy(error => error.Location.SourceTree?.FilePath, StringComparer.Ordinal)
            .ThenBy(error => error.Location.SourceSpan.Start),
    ];

    /// <summary>Judges all code that was compiled, and only then loads it.</summary>
    private Dictionary<string, Type> CheckAndLoad(Attempt attempt)
    {
        var allowedCode = new AllowedCode([typeof(SilentOutput).FullName!], mayUseFiles: request.IsIsolated);
        var models = attempt.Compilations
            .SelectMany(compilation => compilation.SyntaxTrees.Select(tree => compilation.GetSemanticModel(tree)))
            .ToList();
        try
        {
            foreach (var model in models) allowedCode.Check(model);
        }
        catch (RefusedCodeException refusal)
        {
            throw new SubmissionException(refusal.Message);
        }

        var context = new AssemblyLoadContext(AllowedCode.AssemblyName);
        var assemblies = attempt.Images.ToDictionary(
            image => image.Compilation.AssemblyName!,
            image => context.LoadFromStream(new MemoryStream(image.Code), new MemoryStream(image.Symbols)));

        // Roslyn's scripts share an array with one slot for the host, and one per cell.
        var state = new object?[attempt.Compilations.Count + 1];
        foreach (var cell in attempt.Images.Select(image => image.Compilation))
        {
            if (cell.ScriptClass is not null) RunCell(cell, assemblies[cell.AssemblyName!], state);
        }

        Dictionary<string, Type> classesByName = [];
        foreach (var declaration in attempt.GradedClasses)
        {
            var model = models.First(candidate => candidate.SyntaxTree == declaration.SyntaxTree);
            var symbol = model.GetDeclaredSymbol(declaration)!;
            var assembly = assemblies[symbol.ContainingAssembly.Name];
            classesByName.Add(symbol.Name, assembly.GetType(RuntimeNameOf(symbol), throwOnError: true)!);
        }

        return classesByName;
    }

    /// <summary>Runs the few statements that are left, which set static members.</summary>
    private static void RunCell(CSharpCompilation cell, Assembly assembly, object?[] state)
    {
        var entryPoint = cell.GetEntryPoint(CancellationToken.None)!;
        var method = assembly.GetType(entryPoint.ContainingType.MetadataName)!
            .GetMethod(entryPoint.MetadataName, BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)!;
        try
        {
            var runCell = method.CreateDelegate<Func<object?[], Task<object>>>();
            runCell(state).GetAwaiter().GetResult();
        }
        catch (Exception error)
        {
            var cause = error.GetBaseException();
            throw new SubmissionException(
                $"{cell.SyntaxTrees[^1].FilePath} throws {cause.GetType().Name}: {cause.Message}");
        }
    }

    private static string RuntimeNameOf(INamedTypeSymbol type)
    {
        if (type.ContainingType is { } outer) return $"{RuntimeNameOf(outer)}+{type.MetadataName}";
        if (type.ContainingNamespace.IsGlobalNamespace) return type.MetadataName;
        return $"{type.ContainingNamespace}.{type.MetadataName}";
    }

    private sealed record AssemblyImage(CSharpCompilation Compilation, byte[] Code, byte[] Symbols);

    /// <summary>The outcome of compiling. After a syntax error, nothing is emitted.</summary>
    private sealed record Attempt(List<ClassDeclarationSyntax> GradedClasses, List<Diagnostic> Errors)
    {
        public bool HasSyntaxErrors { get; init; }

        public List<CSharpCompilation> Compilations { get; init; } = [];

        public List<AssemblyImage> Images { get; init; } = [];

        public List<string> TypeNames { get; init; } = [];

        public string[] Notes { get; init; } = [];
    }
}
