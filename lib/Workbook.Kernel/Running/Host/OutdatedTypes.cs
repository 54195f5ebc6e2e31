using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Kernel.Running.Host;

/// <summary>
/// Remembers the types whose new version has failed to compile. The kernel still has their earlier
/// version, and a test of that one would look like a test of the code in sight.
/// </summary>
internal sealed class OutdatedTypes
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
        if (_failedCellByType.Count == 0) return null;

        var members = ListMembers(cell).ToList();
        var statements = members.Where(member => member is GlobalStatementSyntax or FieldDeclarationSyntax);
        var names = statements.SelectMany(statement => ListUsedNames(new(cell, statement))).Distinct().ToList();
        for (var index = 0; index < names.Count; index++)
        {
            var name = names[index];
            var ownDeclaration = members.Find(member => ListDeclaredNames(member).Contains(name));
            if (ownDeclaration is null && _failedCellByType.TryGetValue(name, out var failedCell))
            {
                return $"{name} did not compile in {failedCell}, so this cell would use an earlier version. "
                    + $"Correct the cell with {name}, and run it again.";
            }

            var code = ownDeclaration is null ? _codeByName.GetValueOrDefault(name, []) : [new(cell, ownDeclaration)];
            names.AddRange([.. code.SelectMany(ListUsedNames).Except(names)]);
        }

        return null;
    }

    private void RememberAssignments(Compilation cell, SyntaxNode statement)
    {
        foreach (var assignment in statement.DescendantNodes().OfType<AssignmentExpressionSyntax>())
        {
            var variable = ListNames(assignment.Left).FirstOrDefault()?.Identifier.ValueText ?? "";
            _codeByName.GetValueOrDefault(variable)?.Add(new(cell, assignment.Right));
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
    /// The notebook's own top-level names that the code uses. A parameter, a member or a nested
    /// type of the same name is something else.
    /// </summary>
    private static IEnumerable<string> ListUsedNames(Code code)
    {
        var model = code.Cell.GetSemanticModel(code.Node.SyntaxTree);
        return from name in ListNames(code.Node)
               let meaning = model.GetSymbolInfo(name)
               let symbol = meaning.Symbol ?? meaning.CandidateSymbols.FirstOrDefault()
               where symbol is { ContainingSymbol: INamedTypeSymbol { IsScriptClass: true } }
               select symbol.Name;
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
