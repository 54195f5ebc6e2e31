using System.Collections;
using System.Collections.Immutable;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Workbook.Data;

/// <summary>
/// Takes the type of a record apart, so that no program has to register its types. A type is a
/// single value, a collection of items, or a list of fields.
/// </summary>
internal static class RecordType
{
    /// <summary>The deepest nesting that is followed. A cycle of references exceeds it.</summary>
    public const int MaxDepth = 200;

    /// <summary>The members, public or not, that a type declares itself.</summary>
    public const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly Type[] Values =
    [
        typeof(string), typeof(decimal), typeof(Half), typeof(Int128), typeof(UInt128), typeof(BigInteger),
        typeof(Guid), typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly), typeof(TimeOnly), typeof(TimeSpan),
    ];

    private static readonly Type[] Collections =
    [
        typeof(List<>), typeof(ImmutableArray<>), typeof(HashSet<>), typeof(IEnumerable<>),
        typeof(IReadOnlyCollection<>), typeof(IReadOnlyList<>), typeof(ICollection<>), typeof(IList<>),
    ];

    /// <summary>Whether the type is a single value, such as a number, a string or a time.</summary>
    public static bool IsValue(Type type) => type.IsPrimitive || type.IsEnum || Values.Contains(type);

    /// <summary>Whether the type is a generic type such as <c>List&lt;&gt;</c>.</summary>
    public static bool Is(Type type, Type generic) => type.IsGenericType && type.GetGenericTypeDefinition() == generic;

    /// <summary>Whether the type is one of .NET's tuples.</summary>
    public static bool IsTuple(Type type) => type.Namespace == nameof(System) && type.IsAssignableTo(typeof(ITuple));

    /// <summary>The item type of an array, list, set or dictionary. Null for other types.</summary>
    public static Type? ItemOf(Type type) =>
        type.IsSZArray ? type.GetElementType()
        : Is(type, typeof(Dictionary<,>)) ? typeof(KeyValuePair<,>).MakeGenericType(type.GenericTypeArguments)
        : Collections.Any(collection => Is(type, collection)) ? type.GenericTypeArguments[0]
        : null;

    /// <summary>All fields, private ones included, with those of the base type first.</summary>
    public static FieldInfo[] FieldsOf(Type? type) =>
        type is null ? [] : [.. FieldsOf(type.BaseType), .. type.GetFields(Declared).OrderBy(own => own.MetadataToken)];

    /// <summary>The name of a field, or of the property that the compiler made it for.</summary>
    public static string NameOf(FieldInfo field) =>
        field.Name.StartsWith('<') ? field.Name[1..field.Name.IndexOf('>', StringComparison.Ordinal)] : field.Name;

    /// <summary>
    /// The reason why a type is more than its items or fields. Null if it is plain data.
    /// </summary>
    public static string? WhyNotPlain(Type type)
    {
        if (IsValue(type) || ItemOf(type) is not null || IsTuple(type)) return null;
        if (Is(type, typeof(Nullable<>)) || Is(type, typeof(KeyValuePair<,>))) return null;
        if (type.IsAssignableTo(typeof(Delegate))) return "a delegate is code, not data";
        if (type == typeof(object) || type.IsAbstract) return "its values may be of any derived type";
        var isBuffer = type.IsPointer || type.IsFunctionPointer
            || type.IsDefined(typeof(InlineArrayAttribute)) || type.IsDefined(typeof(UnsafeValueTypeAttribute));
        var isOfDotNet = type.Namespace?.Split('.')[0] == nameof(System)
            && !(type.IsValueType && type.Namespace == typeof(Complex).Namespace);
        return isBuffer || isOfDotNet || type.IsAssignableTo(typeof(IEnumerable)) ? "it is more than plain data" : null;
    }

    /// <summary>
    /// Checks a type and every type inside it. Returns the first objection together with its place,
    /// or null if there is none.
    /// </summary>
    public static string? FirstObjection(Type root, Func<Type, string?> objection)
    {
        var seen = new HashSet<Type>();
        return Check(root, TypeNames.Of(root), 0);

        string? Check(Type type, string path, int depth)
        {
            type = Nullable.GetUnderlyingType(type) ?? type;
            if (IsValue(type) || !seen.Add(type)) return null;
            if (depth > MaxDepth) return "its types contain each other without end";
            if (objection(type) is { } reason)
                return depth == 0 ? reason : $"{path} is {TypeNames.Of(type)}, and {reason}";
            if (ItemOf(type) is { } item) return Check(item, $"{path}[i]", depth + 1);
            return FieldsOf(type)
                .Select(field => Check(field.FieldType, $"{path}.{NameOf(field)}", depth + 1))
                .FirstOrDefault(found => found is not null);
        }
    }

    /// <summary>Makes a delegate of a private generic method at run time.</summary>
    public static TDelegate Bind<TDelegate>(Type owner, string method, params Type[] types)
        where TDelegate : Delegate =>
        owner.GetMethod(method, BindingFlags.Static | BindingFlags.NonPublic)!
            .MakeGenericMethod(types).CreateDelegate<TDelegate>();
}
