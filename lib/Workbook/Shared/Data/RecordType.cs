using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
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
    public const BindingFlags DeclaredMembers =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly Type[] ScalarTypes =
    [
        typeof(string), typeof(decimal), typeof(Half), typeof(Int128), typeof(UInt128), typeof(BigInteger),
        typeof(Guid), typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly), typeof(TimeOnly), typeof(TimeSpan),
    ];

    private static readonly Type[] CollectionTypes =
    [
        typeof(List<>), typeof(ImmutableArray<>), typeof(HashSet<>), typeof(IEnumerable<>),
        typeof(IReadOnlyCollection<>), typeof(IReadOnlyList<>), typeof(ICollection<>), typeof(IList<>),
    ];

    /// <summary>Whether the type is a single value, such as a number, a string or a time.</summary>
    public static bool IsScalar(Type type) => type.IsPrimitive || type.IsEnum || ScalarTypes.Contains(type);

    /// <summary>A single value in the invariant culture, with ISO 8601 for dates and times.</summary>
    public static string FormatScalar(object? value)
    {
        var format = value switch
        {
            DateTime or DateTimeOffset => "yyyy-MM-ddTHH:mm:ss.FFFFFFFK",
            DateOnly => "yyyy-MM-dd",
            TimeOnly => "HH:mm:ss.FFFFFFF",
            _ => null,
        };
        return (value as IFormattable)?.ToString(format, CultureInfo.InvariantCulture) ?? $"{value}";
    }

    /// <summary>Whether the type is a generic type such as <c>List&lt;&gt;</c>.</summary>
    public static bool IsGeneric(Type type, Type generic) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == generic;

    /// <summary>Whether the type is one of .NET's tuples.</summary>
    public static bool IsTuple(Type type) => type.Namespace == nameof(System) && type.IsAssignableTo(typeof(ITuple));

    /// <summary>Whether the type is part of .NET.</summary>
    public static bool IsFrameworkType(Type type) => type.Namespace?.Split('.')[0] == nameof(System);

    /// <summary>
    /// Whether a person wrote the type's <c>ToString</c> to show its data. The compiler's versions
    /// don't count, and neither do those of .NET's containers, such as <c>Memory&lt;T&gt;</c>.
    /// </summary>
    public static bool HasOwnText(Type type)
    {
        var method = type.GetMethod(nameof(ToString), Type.EmptyTypes)!;
        var owner = method.DeclaringType!;
        if (owner == typeof(object) || owner == typeof(ValueType)) return false;
        if (owner.IsGenericType && IsFrameworkType(owner)) return false;

        var generated = typeof(CompilerGeneratedAttribute);
        return !method.IsDefined(generated, inherit: false) && !owner.IsDefined(generated, inherit: false);
    }

    /// <summary>The item type of an array, list, set or dictionary. Null for other types.</summary>
    public static Type? ItemTypeOf(Type type)
    {
        if (type.IsSZArray) return type.GetElementType();
        if (IsGeneric(type, typeof(Dictionary<,>)))
            return typeof(KeyValuePair<,>).MakeGenericType(type.GenericTypeArguments);
        if (CollectionTypes.Any(collection => IsGeneric(type, collection))) return type.GenericTypeArguments[0];
        return null;
    }

    /// <summary>All fields, private ones included, with those of the base type first.</summary>
    public static FieldInfo[] FieldsOf(Type? type)
    {
        if (type is null) return [];

        var ownFields = type.GetFields(DeclaredMembers).OrderBy(field => field.MetadataToken);
        return [.. FieldsOf(type.BaseType), .. ownFields];
    }

    /// <summary>The name of a field, or of the property that the compiler made it for.</summary>
    public static string NameOf(FieldInfo field)
    {
        // The field behind a property is named like <Count>k__BackingField.
        if (!field.Name.StartsWith('<')) return field.Name;

        var nameEnd = field.Name.IndexOf('>', StringComparison.Ordinal);
        return field.Name[1..nameEnd];
    }

    /// <summary>
    /// The reason why a type is not <em>plain data</em>, whose items or fields say all about a
    /// value. Null if it is plain data.
    /// </summary>
    public static string? ExplainWhyNotPlain(Type type)
    {
        if (IsScalar(type) || ItemTypeOf(type) is not null || IsTuple(type)) return null;
        if (IsGeneric(type, typeof(Nullable<>)) || IsGeneric(type, typeof(KeyValuePair<,>))) return null;
        if (type.IsAssignableTo(typeof(Delegate))) return "a delegate is code, not data";
        if (type == typeof(object) || type.IsAbstract) return "its values may be of any derived type";

        var isBuffer = type.IsPointer || type.IsFunctionPointer
            || type.IsDefined(typeof(InlineArrayAttribute)) || type.IsDefined(typeof(UnsafeValueTypeAttribute));
        var isNumericStruct = type.IsValueType && type.Namespace == typeof(Complex).Namespace;
        var isOtherCollection = type.IsAssignableTo(typeof(IEnumerable));
        var isOpaque = IsFrameworkType(type) && !isNumericStruct;
        if (isBuffer || isOtherCollection || isOpaque) return "it is more than plain data";
        return null;
    }

    /// <summary>
    /// Checks a type and every type inside it. Returns the first problem together with its place,
    /// or null if there is none.
    /// </summary>
    public static string? FindFirstProblem(Type root, Func<Type, string?> findProblem)
    {
        var visitedTypes = new HashSet<Type>();
        return CheckType(root, TypeNames.Of(root), depth: 0);

        string? CheckType(Type type, string path, int depth)
        {
            type = Nullable.GetUnderlyingType(type) ?? type;
            if (IsScalar(type) || visitedTypes.Contains(type)) return null;
            visitedTypes.Add(type);

            if (depth > MaxDepth) return "its types contain each other without end";
            if (findProblem(type) is { } reason)
                return depth == 0 ? reason : $"{path} is {TypeNames.Of(type)}, and {reason}";
            if (ItemTypeOf(type) is { } item) return CheckType(item, $"{path}[i]", depth + 1);
            return FieldsOf(type)
                .Select(field => CheckType(field.FieldType, $"{path}.{NameOf(field)}", depth + 1))
                .FirstOrDefault(problem => problem is not null);
        }
    }

    /// <summary>Makes a delegate of a private generic method at run time.</summary>
    public static TDelegate BindMethod<TDelegate>(Type owner, string method, params Type[] types)
        where TDelegate : Delegate =>
        owner.GetMethod(method, BindingFlags.Static | BindingFlags.NonPublic)!
            .MakeGenericMethod(types).CreateDelegate<TDelegate>();
}
