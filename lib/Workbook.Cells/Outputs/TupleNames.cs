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

        var type = cell.GetSemanticModel(expression.SyntaxTree).GetTypeInfo(expression).Type;
        var columns = ListNamedElements(TypeArguments.FindItemType(type));
        return value is IEnumerable rows && columns.Count > 0 && columns.All(column => IsScalar(column.Type))
            ? TupleTable.Of([.. columns.Select(column => column.Name)], rows.Cast<ITuple?>())
            : Restore(value, type);
    }

    private static object? Restore(object? value, ITypeSymbol? type)
    {
        if (value is ITuple tuple && ListNamedElements(type) is [_, ..] elements)
        {
            IDictionary<string, object?> members = new ExpandoObject();
            foreach (var (index, element) in elements.Index())
                members[element.Name] = Restore(tuple[index], element.Type);
            return members;
        }

        var itemType = TypeArguments.FindItemType(type);
        return value is IEnumerable items && ListNamedElements(itemType).Count > 0
            ? items.Cast<object?>().Select(item => Restore(item, itemType))
            : value;
    }

    /// <summary>
    /// A tuple's elements, if all of them have names. The compiler infers some by chance, as in
    /// <c>(1, list.Count)</c>.
    /// </summary>
    private static IReadOnlyList<IFieldSymbol> ListNamedElements(ITypeSymbol? type) =>
        type is INamedTypeSymbol { IsTupleType: true, TupleElements: var elements }
        && elements.All(element => element.Name != element.CorrespondingTupleField?.Name)
            ? elements
            : [];

    private static bool IsScalar(ITypeSymbol type) => type switch
    {
        INamedTypeSymbol { Name: nameof(Nullable), TypeArguments: [var inner] } => IsScalar(inner),
        { TypeKind: TypeKind.Enum } or { Name: nameof(TimeSpan) } => true,
        _ => type.SpecialType is >= SpecialType.System_Boolean and <= SpecialType.System_String,
    };
}
