using System.Collections;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Nodes;

namespace Workbook.Sim;

/// <summary>The parts of a type that may change while a message holds it.</summary>
internal sealed class MessageLayout
{
    private const BindingFlags OwnFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>
    /// A class may hold itself, so the look into nested classes ends at this depth.
    /// </summary>
    private const int MaxClassDepth = 3;

    /// <summary>The table is weak, so that a cell's types can be unloaded.</summary>
    private static readonly ConditionalWeakTable<Type, MessageLayout> Layouts = [];

    private MessageLayout(Type type)
    {
        IsLibraryType = CodePlace.IsLibraryCode(type);
        HasImmutableItems = type.IsArray && IsAlwaysImmutable(type.GetElementType()!);
        var isInImmutableNamespace =
            !type.IsArray && type.Namespace is "System.Collections.Immutable" or "System.Collections.Frozen";
        IsBuilder = isInImmutableNamespace && type.Name == "Builder";
        IsFrozen = isInImmutableNamespace && !IsBuilder;
        if (!IsData(type) || (IsFrozen && type.GenericTypeArguments.All(IsAlwaysImmutable))) return;

        var fields = ListFields(type);
        Fields = [.. fields.Where(field => !IsAlwaysImmutable(field.FieldType))];
        if (type.IsAssignableTo(typeof(IEnumerator))) QueryItem = FindArgument(type, typeof(IEnumerable<>));
        if (IsHashTable(type)) HashTableItem = FindArgument(type, typeof(ICollection<>));
        IsWritable = type.IsArray || (!type.IsValueType && !IsFrozen && fields.Exists(field => !field.IsInitOnly));
    }

    public bool IsLibraryType { get; }

    /// <summary>Whether it is an array whose items need no look.</summary>
    public bool HasImmutableItems { get; }

    /// <summary>The fields that may lead to something that changes.</summary>
    public FieldInfo[] Fields { get; } = [];

    /// <summary>Whether the object itself can change, whatever its fields hold.</summary>
    public bool IsWritable { get; }

    public bool IsImmutable => !IsWritable && Fields.Length == 0;

    /// <summary>Whether it belongs to an immutable collection, whose items alone can change.</summary>
    public bool IsFrozen { get; }

    /// <summary>Whether it is the builder of an immutable collection.</summary>
    public bool IsBuilder { get; }

    /// <summary>The type of the items of a sequence that is computed only when somebody reads it.</summary>
    public Type? QueryItem { get; }

    /// <summary>The type of the items of a set or a dictionary.</summary>
    public Type? HashTableItem { get; }

    public static MessageLayout Of(object value) => OfType(value.GetType());

    private static MessageLayout OfType(Type type) => Layouts.GetValue(type, static type => new MessageLayout(type));

    private static List<FieldInfo> ListFields(Type type)
    {
        List<FieldInfo> fields = [];
        for (var part = type; part is not null; part = part.BaseType) fields.AddRange(part.GetFields(OwnFields));
        return fields;
    }

    /// <summary>Whether a field of this type needs no look.</summary>
    public static bool IsAlwaysImmutable(Type type) => IsAlwaysImmutable(type, classDepth: 0);

    private static bool IsAlwaysImmutable(Type type, int classDepth)
    {
        if (type.IsPrimitive || type.IsEnum || type.IsPointer || type == typeof(string)) return true;
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>))
            return IsAlwaysImmutable(type.GenericTypeArguments[0], classDepth);
        if (type.IsValueType) return ListFields(type).All(field => IsAlwaysImmutable(field.FieldType, classDepth));

        // Unless its class is sealed, a field may hold a value of a subclass.
        if (!type.IsSealed || type.IsArray || classDepth == MaxClassDepth) return false;
        return ListFields(type).All(field => field.IsInitOnly && IsAlwaysImmutable(field.FieldType, classDepth + 1));
    }

    /// <summary>
    /// Whether a type is data, or holds it. A task, a process, a function or one of the library's
    /// own objects, such as a recorder, is passed on as it is.
    /// </summary>
    private static bool IsData(Type type)
    {
        if (type.IsArray) return true;
        if (IsAlwaysImmutable(type)) return false;
        if (type.IsAssignableTo(typeof(Delegate)) || type.IsAssignableTo(typeof(Process))) return false;
        if (CodePlace.IsLibraryCode(type)) return type.IsValueType || IsRecord(type) || IsGeneratedSequence(type);
        if (!CodePlace.IsFrameworkCode(type.Assembly)) return !type.IsDefined(typeof(InProcessAttribute));

        return type.IsValueType
            || type == typeof(StringBuilder)
            || type.IsAssignableTo(typeof(JsonNode))
            || type.IsAssignableTo(typeof(ITuple))
            || type is { Namespace: "System.Dynamic", Name: "ExpandoObject" or "ExpandoData" }
            || type is { Namespace: "System.Xml.Linq", Name: not ("XName" or "XNamespace") }
            || type.Namespace?.Split('.') is ["System", "Collections" or "Linq", ..];
    }

    private static bool IsRecord(Type type) =>
        type.IsAssignableTo(typeof(Message)) || type.GetMethod("<Clone>$") is not null;

    /// <summary>
    /// The compiler makes such a class for an iterator or a collection expression.
    /// </summary>
    private static bool IsGeneratedSequence(Type type) =>
        type.Name.StartsWith('<') && type.IsAssignableTo(typeof(IEnumerable));

    /// <summary>A read-only view doesn't count, because the table behind it has the hash codes.</summary>
    private static bool IsHashTable(Type type) => type.Namespace != "System.Collections.ObjectModel"
        && (type.IsAssignableTo(typeof(IDictionary))
            || (FindArgument(type, typeof(ISet<>)) ?? FindArgument(type, typeof(ILookup<,>))) is not null);

    private static Type? FindArgument(Type type, Type genericInterface) => type.GetInterfaces()
        .FirstOrDefault(own => own.IsGenericType && own.GetGenericTypeDefinition() == genericInterface)
        ?.GenericTypeArguments[0];
}
