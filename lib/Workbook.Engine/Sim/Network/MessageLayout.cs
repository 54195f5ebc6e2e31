using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Nodes;

namespace Workbook.Sim;

/// <summary>The parts of a type that may change while a reader's message holds it.</summary>
internal sealed class MessageLayout
{
    private const BindingFlags OwnFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The table is weak, so that a cell's types can be unloaded.</summary>
    private static readonly ConditionalWeakTable<Type, MessageLayout> Layouts = [];

    private MessageLayout(Type type)
    {
        var isInImmutableNamespace =
            !type.IsArray && type.Namespace is "System.Collections.Immutable" or "System.Collections.Frozen";
        IsBuilder = isInImmutableNamespace && type.Name == "Builder";
        IsFrozen = isInImmutableNamespace && !IsBuilder;
        if (!IsData(type) || (IsFrozen && type.GenericTypeArguments.All(IsAlwaysImmutable))) return;

        List<FieldInfo> fields = [];
        for (var part = type; part is not null; part = part.BaseType) fields.AddRange(part.GetFields(OwnFields));
        Fields = [.. fields.Where(field => !IsAlwaysImmutable(field.FieldType))];
        if (type.IsAssignableTo(typeof(IEnumerator))) QueryItem = FindArgument(type, typeof(IEnumerable<>));
        if (IsHashTable(type)) HashTableItem = FindArgument(type, typeof(ICollection<>));
        IsWritable = type.IsArray || (!type.IsValueType && !IsFrozen && fields.Exists(field => !field.IsInitOnly));
    }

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

    /// <summary>Whether an array's items need no look.</summary>
    public static bool HasImmutableItems(Array array) => IsAlwaysImmutable(array.GetType().GetElementType()!);

    private static MessageLayout OfType(Type type) => Layouts.GetValue(type, static type => new MessageLayout(type));

    /// <summary>Whether a field of this type needs no look. A class may hold a value of a subclass.</summary>
    private static bool IsAlwaysImmutable(Type type) =>
        type.IsPrimitive || type.IsEnum || type.IsPointer || type == typeof(string)
        || (type.IsValueType
            && (CodePlace.IsLibraryCode(type)
                || type.GetFields(OwnFields).All(field => IsAlwaysImmutable(field.FieldType))));

    /// <summary>
    /// Whether a type is the reader's data, or holds it. The library's own messages never change,
    /// and a task, a process or a function is passed on as it is.
    /// </summary>
    private static bool IsData(Type type)
    {
        if (type.IsArray) return true;
        if (IsAlwaysImmutable(type) || CodePlace.IsLibraryCode(type)) return false;
        if (type.IsAssignableTo(typeof(Delegate)) || type.IsAssignableTo(typeof(Process))) return false;
        if (!CodePlace.IsFrameworkCode(type.Assembly)) return !type.IsDefined(typeof(InProcessAttribute));

        return type.IsValueType
            || type == typeof(StringBuilder)
            || type.IsAssignableTo(typeof(JsonNode))
            || type.IsAssignableTo(typeof(ITuple))
            || type.Namespace?.Split('.') is ["System", "Collections" or "Linq", ..];
    }

    /// <summary>A read-only view doesn't count, because the table behind it has the hash codes.</summary>
    private static bool IsHashTable(Type type) => type.Namespace != "System.Collections.ObjectModel"
        && (type.IsAssignableTo(typeof(IDictionary))
            || (FindArgument(type, typeof(ISet<>)) ?? FindArgument(type, typeof(ILookup<,>))) is not null);

    private static Type? FindArgument(Type type, Type genericInterface) => type.GetInterfaces()
        .FirstOrDefault(own => own.IsGenericType && own.GetGenericTypeDefinition() == genericInterface)
        ?.GenericTypeArguments[0];
}
