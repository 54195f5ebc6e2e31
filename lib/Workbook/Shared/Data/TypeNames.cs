using System.Runtime.CompilerServices;

namespace Workbook.Data;

/// <summary>The names of types as C# source code spells them.</summary>
internal static class TypeNames
{
    private static readonly Dictionary<Type, string> KeywordByType = new()
    {
        [typeof(bool)] = "bool",
        [typeof(byte)] = "byte",
        [typeof(sbyte)] = "sbyte",
        [typeof(short)] = "short",
        [typeof(ushort)] = "ushort",
        [typeof(int)] = "int",
        [typeof(uint)] = "uint",
        [typeof(long)] = "long",
        [typeof(ulong)] = "ulong",
        [typeof(nint)] = "nint",
        [typeof(nuint)] = "nuint",
        [typeof(char)] = "char",
        [typeof(float)] = "float",
        [typeof(double)] = "double",
        [typeof(decimal)] = "decimal",
        [typeof(string)] = "string",
        [typeof(object)] = "object",
    };

    public static string Of(Type type)
    {
        if (KeywordByType.TryGetValue(type, out var keyword)) return keyword;
        if (type.IsArray) return FormatArray(type);
        if (Nullable.GetUnderlyingType(type) is { } underlyingType) return $"{Of(underlyingType)}?";
        if (IsAnonymous(type)) return FormatAnonymousType(type);
        if (!type.IsGenericType) return type.Name;

        var arguments = type.GetGenericArguments();
        var isTuple = type.IsValueType && type.IsAssignableTo(typeof(ITuple)) && arguments.Length > 1;
        if (isTuple) return $"({FormatList(ListItemTypes(type))})";

        // A generic type has a name such as List`1.
        var name = type.Name.Split('`')[0];
        return $"{name}<{FormatList(arguments)}>";
    }

    /// <summary>
    /// Whether the compiler made the type for an object such as <c>new { Word = "a" }</c>.
    /// </summary>
    public static bool IsAnonymous(Type type) =>
        type.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false)
        && type.Name.Contains("AnonymousType", StringComparison.Ordinal);

    private static string FormatArray(Type type)
    {
        var commas = new string(',', type.GetArrayRank() - 1);
        return $"{Of(type.GetElementType()!)}[{commas}]";
    }

    private static string FormatAnonymousType(Type type)
    {
        var members = type.GetProperties().Select(property => $"{Of(property.PropertyType)} {property.Name}");
        return "{ " + string.Join(", ", members) + " }";
    }

    private static string FormatList(IEnumerable<Type> types) => string.Join(", ", types.Select(Of));

    /// <summary>
    /// The types of a tuple's items. .NET stores seven items directly, and all others in a nested
    /// tuple, which is the eighth part.
    /// </summary>
    private static IEnumerable<Type> ListItemTypes(Type tuple)
    {
        var parts = tuple.GetGenericArguments();
        return parts.Length < 8 ? parts : parts.Take(7).Concat(ListItemTypes(parts[7]));
    }
}
