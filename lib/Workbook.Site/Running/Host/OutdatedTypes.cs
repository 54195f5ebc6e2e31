using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Site.Running.Host;

/// <summary>
/// Remembers the types whose new version has failed to compile. The kernel still has their earlier
/// version, and a test of that one would look like a test of the code in sight.
/// </summary>
internal sealed class OutdatedTypes
{
    private readonly Dictionary<string, string> _failedCellByType = [];

    /// <summary>For each type, function and variable, the names that its code mentions.</summary>
    private readonly Dictionary<string, HashSet<string>> _mentionsByName = [];

    /// <param name="trees">A cell that does not compile, and the files that it loads.</param>
    /// <param name="cell">That cell's name.</param>
    internal void RememberFailure(IEnumerable<SyntaxTree> trees, string cell)
    {
        foreach (var type in ListTypes(trees).Where(_mentionsByName.ContainsKey)) _failedCellByType[type] = cell;
    }

    /// <param name="trees">A cell that has compiled, and the files that it loads.</param>
    internal void RememberSuccess(IEnumerable<SyntaxTree> trees)
    {
        foreach (var type in ListTypes(trees)) _failedCellByType.Remove(type);
        foreach (var member in ListMembers(trees))
        {
            foreach (var name in ListDeclaredNames(member)) _mentionsByName[name] = [.. ListMentions(member)];
            if (member is GlobalStatementSyntax)
                RememberAssignments(member.DescendantNodes().OfType<AssignmentExpressionSyntax>());
        }
    }

    /// <summary>
    /// The reason why a cell must not run, or null. Its statements may reach an outdated type
    /// through a variable, a function or another type. Mere declarations run nothing, and may go
    /// on.
    /// </summary>
    internal string? FindRefusal(IEnumerable<SyntaxTree> trees)
    {
        if (_failedCellByType.Count == 0) return null;

        var members = ListMembers(trees).ToList();
        var statements = members.Where(member => member is GlobalStatementSyntax or FieldDeclarationSyntax);
        var names = statements.SelectMany(ListMentions).Distinct().ToList();
        for (var index = 0; index < names.Count; index++)
        {
            var name = names[index];
            var ownDeclaration = members.Find(member => ListDeclaredNames(member).Contains(name));
            if (ownDeclaration is null && _failedCellByType.TryGetValue(name, out var cell))
            {
                return $"{name} did not compile in {cell}, so this cell would use an earlier version. "
                    + $"Correct the cell with {name}, and run it again.";
            }

            var mentions = ownDeclaration is null
                ? _mentionsByName.GetValueOrDefault(name, [])
                : ListMentions(ownDeclaration);
            names.AddRange([.. mentions.Except(names)]);
        }

        return null;
    }

    private void RememberAssignments(IEnumerable<AssignmentExpressionSyntax> assignments)
    {
        foreach (var assignment in assignments)
        {
            var variable = ListMentions(assignment.Left).FirstOrDefault() ?? "";
            _mentionsByName.GetValueOrDefault(variable)?.UnionWith(ListMentions(assignment.Right));
        }
    }

    /// <summary>A missing brace or a pasted namespace nests a type, so all depths count.</summary>
    private static IEnumerable<string> ListTypes(IEnumerable<SyntaxTree> trees) => trees
        .SelectMany(tree => tree.GetRoot().DescendantNodes())
        .OfType<BaseTypeDeclarationSyntax>()
        .Select(type => type.Identifier.ValueText);

    private static IEnumerable<MemberDeclarationSyntax> ListMembers(IEnumerable<SyntaxTree> trees) =>
        trees.SelectMany(tree => tree.GetRoot().ChildNodes()).OfType<MemberDeclarationSyntax>();

    private static IEnumerable<string> ListMentions(SyntaxNode code) =>
        code.DescendantNodesAndSelf().OfType<SimpleNameSyntax>().Select(name => name.Identifier.ValueText);

    private static IEnumerable<string> ListDeclaredNames(MemberDeclarationSyntax member) => member switch
    {
        BaseTypeDeclarationSyntax type => [type.Identifier.ValueText],
        MethodDeclarationSyntax function => [function.Identifier.ValueText],
        PropertyDeclarationSyntax property => [property.Identifier.ValueText],
        FieldDeclarationSyntax field => field.Declaration.Variables.Select(variable => variable.Identifier.ValueText),
        _ => member.DescendantNodes().OfType<SingleVariableDesignationSyntax>()
            .Select(variable => variable.Identifier.ValueText),
    };
}
