using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Workbook.Sim;

/// <summary>
/// Gives a receiver a reader's message as it was when it was sent. A real network copies all of a
/// message. This copies only the parts that can change, so an immutable message stays the same object.
/// </summary>
internal sealed class MessageCopier
{
    private const BindingFlags OwnFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The table is weak, so that a cell's types can be unloaded.</summary>
    private static readonly ConditionalWeakTable<Type, Layout> Layouts = [];

    /// <summary>Two references to one object stay that, and a cycle ends.</summary>
    private readonly Dictionary<object, object> _copiesByOriginal = new(ReferenceEqualityComparer.Instance);

    /// <summary>The message itself if nothing in it can change; otherwise a copy.</summary>
    public static Message Copy(Message message) =>
        LayoutOf(message.GetType()).IsImmutable ? message : (Message)new MessageCopier().CopyValue(message)!;

    private static Layout LayoutOf(Type type) => Layouts.GetValue(type, static type => new Layout(type));

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = nameof(MemberwiseClone))]
    private static extern object Clone(object original);

    private object? CopyValue(object? value)
    {
        if (value is null) return null;

        var layout = LayoutOf(value.GetType());
        if (layout.IsImmutable) return value;
        if (_copiesByOriginal.TryGetValue(value, out var earlierCopy)) return earlierCopy;

        RuntimeHelpers.EnsureSufficientExecutionStack();
        var copy = _copiesByOriginal[value] = Clone(value);
        if (copy is Array array) return CopyItems(array);

        var hasChanged = layout.HasWritableField;
        foreach (var field in layout.Fields)
        {
            // A copy of a key might have another hash code, so a hash table keeps its keys.
            var part = field.GetValue(value);
            var partCopy = layout.IsHashTable && part is Array table ? table.Clone() : CopyValue(part);
            if (ReferenceEquals(part, partCopy)) continue;

            field.SetValue(copy, partCopy);
            hasChanged = true;
        }

        if (layout.IsHashTable && copy is IDictionary values)
        {
            foreach (DictionaryEntry entry in (IDictionary)value) values[entry.Key] = CopyValue(entry.Value);
        }

        return _copiesByOriginal[value] = hasChanged ? copy : value;
    }

    private Array CopyItems(Array array)
    {
        if (array.Rank > 1 || IsAlwaysImmutable(array.GetType().GetElementType()!)) return array;
        for (var index = 0; index < array.Length; index++) array.SetValue(CopyValue(array.GetValue(index)), index);
        return array;
    }

    /// <summary>Whether a field of this type needs no look. A class may hold a value of a subclass.</summary>
    private static bool IsAlwaysImmutable(Type type) => type.IsValueType
        ? type.IsPrimitive || type.IsEnum || LayoutOf(type).IsImmutable
        : type == typeof(string) || type.IsPointer;

    /// <summary>The fields of a type that may lead to something that changes.</summary>
    private sealed class Layout
    {
        public Layout(Type type)
        {
            List<FieldInfo> fields = [];
            for (var part = IsData(type) ? type : null; part is not null; part = part.BaseType)
                fields.AddRange(part.GetFields(OwnFields));

            Fields = [.. fields.Where(field => !IsAlwaysImmutable(field.FieldType))];
            HasWritableField = !type.IsValueType && fields.Exists(field => !field.IsInitOnly);
            IsImmutable = !type.IsArray && !HasWritableField && Fields.Length == 0;
            IsHashTable = fields.Exists(field => field.DeclaringType is { IsGenericType: true } owner
                && owner.GetGenericTypeDefinition() is var kind
                && (kind == typeof(Dictionary<,>) || kind == typeof(HashSet<>)));
        }

        public FieldInfo[] Fields { get; }

        public bool HasWritableField { get; }

        public bool IsImmutable { get; }

        public bool IsHashTable { get; }

        /// <summary>
        /// Whether a type is the reader's data, or holds it. The library's own messages never change,
        /// and a task, a process or a function is passed on as it is.
        /// </summary>
        private static bool IsData(Type type)
        {
            if (type.IsPrimitive || type.IsAssignableTo(typeof(Delegate)) || type.IsAssignableTo(typeof(Process)))
                return false;
            if (CodePlace.IsLibraryCode(type) || type.IsDefined(typeof(InProcessAttribute))) return false;
            if (!CodePlace.IsFrameworkCode(type.Assembly)) return true;

            if (type.Namespace is "System.Collections.Immutable" or "System.Collections.Frozen")
                return type.GenericTypeArguments.Any(item => item.IsAssignableTo(typeof(IList)));
            return type.IsValueType
                || type.IsAssignableTo(typeof(ITuple))
                || type.Namespace?.Split('.') is ["System", "Collections" or "Linq", ..];
        }
    }
}
