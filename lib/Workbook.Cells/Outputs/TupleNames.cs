using System.Collections;
using System.Dynamic;
using System.Runtime.CompilerServices;
using Microsoft.CodeAnalysis;

namespace Workbook.Cells;

/// <summary>
/// Gives the tuples in a cell's final value their names, which only the compiler knows. Without
/// them, a tuple shows as Item1 and Item2.
/// </summary>
internal static class TupleNames
{
    /// <summary>A value with the names of its tuple, or of the tuples in its list. Others stay.</summary>
    internal static object? Restore(object? value, Compilation cell)
    {
        // The search for the type binds the cell again, which most values needn't pay for.
        if (value is not (ITuple or IEnumerable) || !$"{value.GetType()}".Contains(nameof(ValueTuple))) return value;
        if (FinalValue.FindIn(cell) is not [var expression]) return value;
        return Restore(value, cell.GetSemanticModel(expression.SyntaxTree).GetTypeInfo(expression).Type);
    }

    private static object? Restore(object? value, ITypeSymbol? type)
    {
        if (value is ITuple tuple && HasNames(type))
        {
            IDictionary<string, object?> members = new ExpandoObject();
            foreach (var (index, element) in ((INamedTypeSymbol)type!).TupleElements.Index())
                members[element.Name] = Restore(tuple[index], element.Type);
            return members;
        }

        var itemType = TypeArguments.FindItemType(type);
        return value is IEnumerable items && HasNames(itemType)
            ? items.Cast<object?>().Select(item => Restore(item, itemType))
            : value;
    }

    private static bool HasNames(ITypeSymbol? type) =>
        type is INamedTypeSymbol { IsTupleType: true } tuple
        && tuple.TupleElements.Any(element => !element.Name.StartsWith("Item", StringComparison.Ordinal));
}
