using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Workbook.Cells;

/// <summary>
/// Finds which cells of a notebook depend on each other, by the names that they share. A cell that
/// only mentions a variable may have changed its object, so all cells that mention a name belong
/// together.
/// </summary>
internal sealed class CellPlan
{
    /// <summary>A site has this line in place of a cell's removed code.</summary>
    internal const string RemovedCode = "// The author has removed this code.";

    /// <summary>Both chart packages begin every chart with a class of this name.</summary>
    private const string ChartClassName = "Chart";

    private readonly List<CompilationUnitSyntax> _cells;
    private readonly List<HashSet<string>> _namesByCell;
    private readonly List<List<SimpleNameSyntax>> _usesByCell;
    private List<string[]>? _outputsByCell;

    /// <param name="sources">The code of all cells, in order.</param>
    /// <param name="earlier">A plan whose unchanged cells need not be parsed again.</param>
    internal CellPlan(IEnumerable<string> sources, CellPlan? earlier = null)
    {
        _cells = [.. sources.Select(ParseOrReuse)];
        var declaredNames = _cells.SelectMany(ListDeclaredNames).ToHashSet();
        var extensions = _cells.SelectMany(cell => cell.Members).OfType<MethodDeclarationSyntax>()
            .Where(IsExtension)
            .Select(method => method.Identifier.ValueText).ToHashSet();

        _usesByCell = _cells.ConvertAll(cell => ListUses(cell).ToList());
        _namesByCell = [.. _cells.Select(FindSharedNames)];

        CompilationUnitSyntax ParseOrReuse(string source) =>
            earlier?._cells.Find(cell => cell.SyntaxTree.ToString() == source)
            ?? CellSyntax.Parse(source);

        // For a cell that asks for a package, the names that it merely uses are ignored. Otherwise,
        // all later cells that use one of those names would depend on the package, too.
        HashSet<string> FindSharedNames(CompilationUnitSyntax cell, int number)
        {
            var names = ListDeclaredNames(cell).ToHashSet();
            if (!AsksForPackage(cell)) names.UnionWith(ListUsedNames(number));
            return names;
        }

        IEnumerable<SimpleNameSyntax> ListUses(CompilationUnitSyntax cell) =>
            from name in cell.DescendantNodes().OfType<SimpleNameSyntax>()
            let text = name.Identifier.ValueText
            where extensions.Contains(text) || (declaredNames.Contains(text) && !LocalNames.IsLocal(name))
            select name;
    }

    /// <summary>The shared names that a cell itself uses.</summary>
    internal IReadOnlySet<string> NamesIn(int number) => _namesByCell[number];

    /// <summary>
    /// The cells that must run before a cell, in order, and all names that they and the cell use.
    /// </summary>
    internal (IReadOnlyList<int> Before, IReadOnlySet<string> Names) For(int number)
    {
        var before = new SortedSet<int>(Enumerable.Range(0, number).Where(cell => IsNeededByAll(_cells[cell])));
        var names = new HashSet<string>(before.Append(number).SelectMany(cell => _namesByCell[cell]));
        var cellsWithUsings = before.Append(number).SelectMany(FindCellsWithChartUsings).ToHashSet();

        // Each needed cell brings more names, which may make further cells needed.
        while (FindNextNeededCell() is { } next)
        {
            before.Add(next);
            names.UnionWith(_namesByCell[next]);
            cellsWithUsings.UnionWith(FindCellsWithChartUsings(next));
        }

        return ([.. before], names);

        int? FindNextNeededCell()
        {
            foreach (var cell in Enumerable.Range(0, number).Except(before))
            {
                if (cellsWithUsings.Contains(cell) || _namesByCell[cell].Overlaps(names)) return cell;
            }

            return null;
        }
    }

    /// <summary>
    /// The earlier cells on which a cell's result depends: they declare or may change something
    /// that it uses, directly or through other cells. <see cref="For"/> errs toward more cells.
    /// </summary>
    internal IReadOnlyList<int> ListInputs(int number)
    {
        _outputsByCell ??= ListOutputsByCell();
        var names = ListUsedNames(number).ToHashSet();
        var inputs = new SortedSet<int>();
        int oldCount;
        do
        {
            // A function from an early cell may read a variable that a later cell changes.
            oldCount = inputs.Count;
            inputs.UnionWith(Enumerable.Range(0, number).Where(cell => names.Overlaps(_outputsByCell[cell])));
            names.UnionWith(inputs.SelectMany(ListUsedNames));
        }
        while (inputs.Count > oldCount);
        return [.. inputs];
    }

    /// <summary>The earlier cells that declare what a cell uses, also through other cells.</summary>
    internal IReadOnlyList<int> ListDeclaringCells(int number)
    {
        var missingNames = ListUsedNames(number).Except(ListDeclaredNames(_cells[number])).ToHashSet();
        List<int> cells = [];
        for (var cell = number - 1; cell >= 0; cell--)
        {
            var declaredNames = ListDeclaredNames(_cells[cell]).ToList();
            if (!missingNames.Overlaps(declaredNames)) continue;

            cells.Insert(0, cell);
            missingNames.UnionWith(ListUsedNames(cell));
            missingNames.ExceptWith(declaredNames);
        }

        return cells;
    }

    /// <summary>
    /// The other cells that can't do without these. Only the compiler knows who needs a file or a
    /// namespace, so such a line counts for all later cells.
    /// </summary>
    internal IEnumerable<int> ListDependentCells(IReadOnlyList<int> cells)
    {
        var missingCells = cells.ToHashSet();
        foreach (var number in Enumerable.Range(0, _cells.Count).Except(cells))
        {
            var isDependent = missingCells.Any(cell => cell < number && HasImports(_cells[cell]))
                || missingCells.Overlaps(ListInputs(number))
                || missingCells.Overlaps(FindCellsWithChartUsings(number));
            if (!isDependent) continue;

            missingCells.Add(number);
            yield return number;
        }
    }

    /// <summary>The names that a cell shares with later ones, and its types' members.</summary>
    internal static IEnumerable<string> ListNamesAndMembers(string source) =>
        CellSyntax.Parse(source).DescendantNodes().OfType<MemberDeclarationSyntax>().SelectMany(ListDeclaredNames);

    /// <summary>A cell's <c>#r</c> and <c>using</c> lines.</summary>
    internal IEnumerable<string> ListSetupLines(int number) =>
        _cells[number].GetReferenceDirectives().Concat<SyntaxNode>(_cells[number].Usings).Select(line => $"{line}");

    /// <summary>Whether no cell that it needs is removed or asks for a package.</summary>
    /// <param name="number">The cell.</param>
    /// <param name="runsAllCells">Whether the page runs all cells that it can, or follows
    /// <see cref="For"/>.</param>
    internal bool CanRunInPage(int number, bool runsAllCells)
    {
        var neededCells = runsAllCells ? ListDeclaringCells(number) : For(number).Before;
        return !neededCells.Append(number).Select(cell => _cells[cell])
            .Any(cell => AsksForPackage(cell) || cell.ToFullString().StartsWith(RemovedCode, StringComparison.Ordinal));
    }

    /// <summary>
    /// A cell of tests, without all that later cells don't need. Its lines keep their numbers. A
    /// cell that shares a variable stays whole, because its statements may change that variable.
    /// </summary>
    internal string RemoveTests(int number)
    {
        var cell = _cells[number];
        var laterNames = Enumerable.Range(0, _cells.Count).Skip(number + 1).SelectMany(ListUsedNames).ToHashSet();
        var sharedMembers = cell.Members.Where(member => laterNames.Overlaps(ListDeclaredNames(member))).ToList();
        if (!sharedMembers.TrueForAll(member => member is BaseTypeDeclarationSyntax)) return cell.ToFullString();

        // A shared class may use the cell's other classes.
        return RemoveMembers(
            cell, cell.Members.Where(member => sharedMembers.Count == 0 || member is not BaseTypeDeclarationSyntax));
    }

    /// <summary>The earlier cells of which a cell needs at most the <c>using</c> lines.</summary>
    internal IReadOnlyList<int> ListUnusedCells(int number) =>
    [
        .. Enumerable.Range(0, number).Except(ListInputs(number))
            .Where(cell => !_cells[cell].ListDirectives().Any(NamesFile)),
    ];

    /// <summary>A cell up to its last <c>using</c> line.</summary>
    internal string KeepUsings(int number) =>
        _cells[number].Usings is [.., var last] ? _cells[number].ToFullString()[..last.Span.End] : "";

    /// <summary>
    /// A cell without the lab's test at its end, whose result only that cell shows.
    /// </summary>
    internal string RemoveFinalTest(int number) => RemoveMembers(
        _cells[number],
        _cells[number].Members.TakeLast(1).OfType<GlobalStatementSyntax>()
            .Where(statement => LabTools.TestClassNames.Contains(statement.GetFirstToken().ValueText)));

    private static string RemoveMembers(CompilationUnitSyntax cell, IEnumerable<MemberDeclarationSyntax> members)
    {
        var changes = members
            .Select(member => new TextChange(member.Span, new string('\n', member.ToString().Count('\n'))));
        return cell.SyntaxTree.GetText().WithChanges(changes).ToString();
    }

    /// <summary>For each cell, the names that it declares or may change.</summary>
    private List<string[]> ListOutputsByCell()
    {
        var statelessNames = ListStatelessNames();
        return [.. _cells.Select((cell, number) => ListChangedNames(number).Concat(ListDeclaredNames(cell)).ToArray())];

        IEnumerable<string> ListChangedNames(int number) => _usesByCell[number].Where(ChangedNames.MayChange)
            .Select(use => use.Identifier.ValueText)
            .Except(statelessNames);
    }

    /// <summary>The types and functions through which no cell can change shared data.</summary>
    private HashSet<string> ListStatelessNames()
    {
        var members = _cells.SelectMany(cell => cell.Members).ToList();
        var names = members.OfType<BaseTypeDeclarationSyntax>()
            .Where(type => !HasStaticState(type))
            .Select(type => type.Identifier.ValueText).ToHashSet();

        var usesByMember = _usesByCell.SelectMany(uses => uses).ToLookup(
            use => use.Ancestors().OfType<MemberDeclarationSyntax>().LastOrDefault(),
            use => use.Identifier.ValueText);
        var functions = members.OfType<MethodDeclarationSyntax>().GroupBy(method => method.Identifier.ValueText);
        foreach (var overloads in functions)
        {
            var usedNames = overloads.SelectMany(method => usesByMember[method]);
            if (usedNames.All(name => name == overloads.Key || names.Contains(name))) names.Add(overloads.Key);
        }

        return names;

        static bool HasStaticState(BaseTypeDeclarationSyntax type) => type.ChildNodes()
            .OfType<MemberDeclarationSyntax>()
            .Any(member => member is not MethodDeclarationSyntax && member.Modifiers.Any(SyntaxKind.StaticKeyword));
    }

    private IEnumerable<string> ListUsedNames(int number) =>
        _usesByCell[number].Select(use => use.Identifier.ValueText);

    private static bool IsExtension(MethodDeclarationSyntax method) =>
        method.ParameterList.Parameters.Any(parameter => parameter.Modifiers.Any(SyntaxKind.ThisKeyword));

    /// <summary>
    /// Whether a cell needs a NuGet package. A magic command (<c>#!</c>) needs one, too: it runs in
    /// .NET Interactive's kernel, which the site's pages do not load.
    /// </summary>
    private static bool AsksForPackage(CompilationUnitSyntax cell) =>
        cell.HasPackage() || cell.ListDirectives().Any(IsKernelCommand);

    private static bool IsKernelCommand(DirectiveTriviaSyntax line) =>
        line.ToString().StartsWith("#!", StringComparison.Ordinal) && CellImports.FindPath(line) is null;

    /// <summary>
    /// Whether every later cell needs this one, because it names files or namespaces. A cell
    /// with a package is needed only by cells that use its names.
    /// </summary>
    private static bool IsNeededByAll(CompilationUnitSyntax cell) => !AsksForPackage(cell) && HasImports(cell);

    private static bool HasImports(CompilationUnitSyntax cell) =>
        cell.Usings.Any(line => !IsForCharts(line)) || cell.ListDirectives().Any(NamesFile);

    private static bool NamesFile(DirectiveTriviaSyntax line) =>
        line is ReferenceDirectiveTriviaSyntax or LoadDirectiveTriviaSyntax || CellImports.FindPath(line) is not null;

    /// <summary>
    /// The earlier cells whose <c>using</c> lines this cell needs to draw a chart. Cells without a
    /// chart skip those lines, because the chart packages are a large download.
    /// </summary>
    private IEnumerable<int> FindCellsWithChartUsings(int number)
    {
        var knownLines = _cells[number].Usings.Select(line => line.ToString()).ToHashSet();
        for (var earlier = 0; earlier < number; earlier++)
        {
            foreach (var line in _cells[earlier].Usings.Where(IsForCharts))
            {
                if (AsksForPackage(_cells[earlier])) continue;
                var importedName = line.Alias?.Name.Identifier.ValueText ?? ChartClassName;
                if (!ListIdentifiers(_cells[number]).Contains(importedName)) continue;

                var isNew = knownLines.Add(line.ToString());
                if (isNew) yield return earlier;
            }
        }
    }

    private static bool IsForCharts(UsingDirectiveSyntax line) =>
        line.StaticKeyword.IsKind(SyntaxKind.None) && $"{line.NamespaceOrType}".Split('.')[0] is "Plotly" or "XPlot";

    private static IEnumerable<string> ListIdentifiers(CompilationUnitSyntax cell) =>
        cell.DescendantTokens()
            .Where(token => token.IsKind(SyntaxKind.IdentifierToken))
            .Select(token => token.ValueText);

    /// <summary>
    /// The names that later cells can use. A lambda's variables are not among them.
    /// </summary>
    private static IEnumerable<string> ListDeclaredNames(CompilationUnitSyntax cell) =>
        cell.Members.SelectMany(ListDeclaredNames);

    private static IEnumerable<string> ListDeclaredNames(MemberDeclarationSyntax member) => member switch
    {
        FieldDeclarationSyntax field =>
            field.Declaration.Variables.Select(variable => variable.Identifier.ValueText)
                .Concat(ListInlineVariables(field)),
        PropertyDeclarationSyntax property => [property.Identifier.ValueText],
        MethodDeclarationSyntax method => [method.Identifier.ValueText],
        BaseTypeDeclarationSyntax type => [type.Identifier.ValueText],
        DelegateDeclarationSyntax type => [type.Identifier.ValueText],
        GlobalStatementSyntax statement => ListInlineVariables(statement),
        _ => [],
    };

    /// <summary>The variables of patterns, deconstructions and <c>out var</c>.</summary>
    private static IEnumerable<string> ListInlineVariables(MemberDeclarationSyntax member) =>
        member.DescendantNodes(node => node is not AnonymousFunctionExpressionSyntax)
            .OfType<SingleVariableDesignationSyntax>().Select(variable => variable.Identifier.ValueText);
}
