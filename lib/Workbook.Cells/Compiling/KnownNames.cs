using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Cells;

/// <summary>Names the parameters or properties that exist, where a cell has guessed one.</summary>
internal static class KnownNames
{
    /// <summary>A longer list would hide the error.</summary>
    private const int MaxNames = 24;

    /// <summary>A sentence that begins with a space; or the empty string.</summary>
    internal static string Suggest(Compilation cell, Diagnostic error)
    {
        if (error.Location.SourceTree is not { } tree || !cell.ContainsSyntaxTree(tree)) return "";
        var model = cell.GetSemanticModel(tree);
        var node = tree.GetRoot().FindNode(error.Location.SourceSpan, getInnermostNodeForTie: true);
        var argument = node.FirstAncestorOrSelf<ArgumentSyntax>();
        return error.Id switch
        {
            "CS0117" when node.Parent is AssignmentExpressionSyntax { Parent: InitializerExpressionSyntax list } =>
                Describe("You can set", FindProperties(model, list)),
            "CS1739" when argument is not null => Describe("It takes", FindOtherParameters(model, argument)),
            "CS1503" when argument is { NameColon: not null } =>
                Describe("This value fits", FindFittingParameters(model, argument)),
            _ => "",
        };
    }

    private static IEnumerable<string> FindProperties(SemanticModel model, InitializerExpressionSyntax list)
    {
        if (list.Parent is not ExpressionSyntax value || model.GetTypeInfo(value).Type is not { } type) return [];
        return model.LookupSymbols(list.SpanStart, type).OfType<IPropertySymbol>()
            .Where(property => property.SetMethod is { } setter && model.IsAccessible(list.SpanStart, setter))
            .Where(property => !property.IsStatic && !property.IsIndexer)
            .Select(property => property.Name);
    }

    /// <summary>Finds none if another overload has a parameter of that name.</summary>
    private static IEnumerable<string> FindOtherParameters(SemanticModel model, ArgumentSyntax argument)
    {
        var labels = FindParameters(model, argument).Select(LabelOf).ToList();
        return labels.Contains($"{argument.NameColon?.Name}:") ? [] : labels;
    }

    private static IEnumerable<string> FindFittingParameters(SemanticModel model, ArgumentSyntax argument)
    {
        // A number or a string would fit many parameters by chance.
        if (model.GetTypeInfo(argument.Expression).Type is not { SpecialType: SpecialType.None } type) return [];
        return FindParameters(model, argument)
            .Where(parameter => SymbolEqualityComparer.Default.Equals(parameter.Type, type))
            .Select(LabelOf)
            .Except([$"{argument.NameColon?.Name}:"]);
    }

    private static IEnumerable<IParameterSymbol> FindParameters(SemanticModel model, ArgumentSyntax argument)
    {
        if (argument.Parent?.Parent is not { } call) return [];
        return model.GetSymbolInfo(call).CandidateSymbols.OfType<IMethodSymbol>()
            .Where(overload => model.IsAccessible(call.SpanStart, overload))
            .SelectMany(overload => overload.Parameters);
    }

    private static string LabelOf(IParameterSymbol parameter) => $"{parameter.Name}:";

    private static string Describe(string opening, IEnumerable<string> names)
    {
        var quotedNames = names.Distinct().Select(name => $"`{name}`").ToList();
        return quotedNames.Count is > 0 and <= MaxNames ? $" {opening} {string.Join(", ", quotedNames)}." : "";
    }
}
