using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Cells;

/// <summary>
/// Finds the type arguments that a call lacks. Plotly.NET's methods have type parameters that only
/// their optional parameters use, so C# can't infer those.
/// </summary>
internal static class TypeArguments
{
    /// <summary>
    /// A name such as <c>Line&lt;int, int, string&gt;</c>, with which the call compiles; or null.
    /// </summary>
    internal static string? Complete(SemanticModel model, SimpleNameSyntax name)
    {
        if (name.FindCall() is not { } call) return null;
        return model.GetMemberGroup(call.Expression).OfType<IMethodSymbol>()
            .Where(method => method.IsGenericMethod)
            .Select(method => method.TypeParameters.Select(type => Guess(model, call, method, type)))
            .Select(types => $"{name.Identifier}<{string.Join(", ", types)}>")
            .FirstOrDefault(Compiles);

        bool Compiles(string genericName)
        {
            var completedCall = call.ReplaceNode(name, SyntaxFactory.ParseName(genericName));
            var meaning = model.GetSpeculativeSymbolInfo(
                call.SpanStart, completedCall, SpeculativeBindingOption.BindAsExpression);
            return meaning.Symbol is not null;
        }
    }

    /// <summary>The type of the values that the call passes. Otherwise any type will do.</summary>
    private static string Guess(
        SemanticModel model, InvocationExpressionSyntax call, IMethodSymbol method, ITypeParameterSymbol type)
    {
        var argument = call.ArgumentList.Arguments.Where(UsesType).FirstOrDefault();
        var itemType = argument is null ? null : FindItemType(model, argument.Expression);
        return itemType?.ToMinimalDisplayString(model, call.SpanStart) ?? "string";

        bool UsesType(ArgumentSyntax candidate, int index)
        {
            var parameter = candidate.NameColon is { } label
                ? method.Parameters.FirstOrDefault(named => named.Name == label.Name.Identifier.ValueText)
                : method.Parameters.ElementAtOrDefault(index);
            return parameter is not null && parameter.Type.ToDisplayParts().Any(part => $"{part}" == type.Name);
        }
    }

    private static ITypeSymbol? FindItemType(SemanticModel model, ExpressionSyntax value) =>
        value is CollectionExpressionSyntax { Elements: [ExpressionElementSyntax first, ..] }
            ? FindItemType(model, first.Expression)
            : FindItemType(model.GetTypeInfo(value).Type, depth: 0);

    /// <summary>The type inside a sequence, or inside a sequence of sequences.</summary>
    private static ITypeSymbol? FindItemType(ITypeSymbol? type, int depth)
    {
        if (type is null || type.SpecialType == SpecialType.System_String || depth == 2) return type;
        return FindItemType(type) is { } item ? FindItemType(item, depth + 1) : type;
    }

    /// <summary>The type of a sequence's items; null if it is no sequence.</summary>
    internal static ITypeSymbol? FindItemType(ITypeSymbol? type)
    {
        var sequence = type?.AllInterfaces.Prepend(type as INamedTypeSymbol).FirstOrDefault(candidate =>
            candidate?.OriginalDefinition.SpecialType == SpecialType.System_Collections_Generic_IEnumerable_T);
        return sequence?.TypeArguments[0];
    }
}
