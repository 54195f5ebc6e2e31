using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Kernel.Running.Host;

/// <summary>
/// Finds the use of a type whose new version has failed to compile, or that its cell no longer
/// declares. The kernel still has the earlier version, and a test of that one would look like a
/// test of the code in sight.
/// </summary>
internal sealed class OutdatedTypes(CellVersions versions)
{
    private readonly Dictionary<string, string> _failedCellByType = [];

    /// <summary>For each type, function and variable, the code that has declared or set it.</summary>
    private readonly Dictionary<string, List<Code>> _codeByName = [];

    /// <param name="trees">A cell that does not compile, and the files that it loads.</param>
    /// <param name="cell">That cell's name.</param>
    internal void RememberFailure(IEnumerable<SyntaxTree> trees, string cell)
    {
        foreach (var type in ListTypes(trees).Where(_codeByName.ContainsKey)) _failedCellByType[type] = cell;
    }

    /// <param name="cell">A cell that has compiled, and the files that it loads.</param>
    internal void RememberSuccess(Compilation cell)
    {
        foreach (var type in ListTypes(cell.SyntaxTrees)) _failedCellByType.Remove(type);
        foreach (var member in ListMembers(cell))
        {
            foreach (var name in ListDeclaredNames(member)) _codeByName[name] = [new(cell, member)];
            if (member is GlobalStatementSyntax) RememberAssignments(cell, member);
        }
    }

    /// <summary>
    /// The reason why a cell must not run, or null. Its statements may reach an outdated type
    /// through a variable, a function or another type. Mere declarations run nothing, and may go
    /// on.
    /// </summary>
    internal string? FindRefusal(Compilation cell)
    {
        if (_failedCellByType.Count == 0 && !versions.HasReplacedTypes) return null;

        var members = ListMembers(cell).ToList();
        var statements = members.Where(member => member is GlobalStatementSyntax or FieldDeclarationSyntax);
        var pending = new Queue<ISymbol>(statements.SelectMany(statement => ListUsedSymbols(new(cell, statement))));
        HashSet<string> searchedNames = [];
        while (pending.TryDequeue(out var symbol))
        {
            var name = symbol.Name;
            var ownDeclaration = members.Find(member => ListDeclaredNames(member).Contains(name));
            if (ownDeclaration is null && ExplainIfOutdated(symbol) is { } reason) return reason;

            var isNew = searchedNames.Add(name);
            if (!isNew) continue;

            var code = ownDeclaration is null ? _codeByName.GetValueOrDefault(name, []) : [new(cell, ownDeclaration)];
            foreach (var used in code.SelectMany(ListUsedSymbols)) pending.Enqueue(used);
        }

        return null;
    }

    private string? ExplainIfOutdated(ISymbol symbol)
    {
        var name = symbol.Name;
        if (_failedCellByType.TryGetValue(name, out var failedCell))
        {
            return $"{name} did not compile in {failedCell}, so this cell would use an earlier version. "
                + $"Correct the cell with {name}, and run it again.";
        }

        if (!versions.IsReplaced(symbol)) return null;
        return $"This cell would use an earlier version of {name}, which its cell no longer declares. "
            + "Run the cells above again. If you have renamed it, use the new name in all of them.";
    }

    private void RememberAssignments(Compilation cell, SyntaxNode statement)
    {
        foreach (var assignment in statement.DescendantNodes().OfType<AssignmentExpressionSyntax>())
        {
            var variable = ListNames(assignment.Left).FirstOrDefault()?.Identifier.ValueText ?? "";
            if (!_codeByName.TryGetValue(variable, out var code)) continue;

            // The new value takes the place of those that this cell has assigned in earlier runs.
            code.RemoveAll(old => old.Node is ExpressionSyntax && versions.IsEarlierRunOfThisCell(old.Cell));
            code.Add(new(cell, assignment.Right));
        }
    }

    /// <summary>A missing brace or a pasted namespace nests a type, so all depths count.</summary>
    private static IEnumerable<string> ListTypes(IEnumerable<SyntaxTree> trees) => trees
        .SelectMany(tree => tree.GetRoot().DescendantNodes())
        .OfType<BaseTypeDeclarationSyntax>()
        .Select(type => type.Identifier.ValueText);

    private static IEnumerable<MemberDeclarationSyntax> ListMembers(Compilation cell) =>
        cell.SyntaxTrees.SelectMany(tree => tree.GetRoot().ChildNodes()).OfType<MemberDeclarationSyntax>();

    private static IEnumerable<SimpleNameSyntax> ListNames(SyntaxNode code) =>
        code.DescendantNodesAndSelf().OfType<SimpleNameSyntax>();

    /// <summary>
    /// The notebook's own types, functions and variables that the code uses. A parameter, a member
    /// or a nested type of the same name is something else.
    /// </summary>
    private static IEnumerable<ISymbol> ListUsedSymbols(Code code)
    {
        var model = code.Cell.GetSemanticModel(code.Node.SyntaxTree);
        return from name in ListNames(code.Node)
               let meaning = model.GetSymbolInfo(name)
               let symbol = meaning.Symbol ?? meaning.CandidateSymbols.FirstOrDefault()
               where symbol is { ContainingSymbol: INamedTypeSymbol { IsScriptClass: true } }
               select symbol;
    }

    private static IEnumerable<string> ListDeclaredNames(MemberDeclarationSyntax member) => member switch
    {
        BaseTypeDeclarationSyntax type => [type.Identifier.ValueText],
        MethodDeclarationSyntax function => [function.Identifier.ValueText],
        PropertyDeclarationSyntax property => [property.Identifier.ValueText],
        FieldDeclarationSyntax field => field.Declaration.Variables.Select(variable => variable.Identifier.ValueText),
        _ => member.DescendantNodes().OfType<SingleVariableDesignationSyntax>()
            .Select(variable => variable.Identifier.ValueText),
    };

    private sealed record Code(Compilation Cell, SyntaxNode Node);
}
