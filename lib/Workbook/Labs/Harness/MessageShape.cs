using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// Looks into messages whose type it does not know: how large they are, and whether they have
/// changed.
/// </summary>
internal static class MessageShape
{
    private const int MaxDepth = 8;
    private const int WordBytes = 8;
    private const ulong InitialHash = 17;
    private const ulong GoldenRatioMultiplier = 0x9E3779B97F4A7C15;

    private const BindingFlags DeclaredInstanceFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, FieldInfo[]> FieldsByType = new();
    private static readonly ConcurrentDictionary<Type, bool> ImmutabilityByType = new();

    /// <summary>The estimated size of a message: 8 bytes per number, and 1 per character.</summary>
    public static long EstimateBytes(Message message) => EstimateBytes(message, depth: 0);

    /// <summary>The estimated size of the fields that a process has added to its base.</summary>
    public static long EstimateStateBytes(Process process) => FieldsOf(process.GetType())
        .Where(field => field.DeclaringType != typeof(Process))
        .Sum(field => EstimateBytes(field.GetValue(process), depth: 0));

    /// <summary>
    /// A hash of the content, valid within one process; 0 for immutable messages.
    /// </summary>
    public static ulong ComputeFingerprint(Message message)
    {
        if (IsImmutable(message.GetType())) return 0;
        var hash = InitialHash;
        AddToHash(message, depth: 0, ref hash);
        return hash == 0 ? 1 : hash;
    }

    private static long EstimateBytes(object? value, int depth) => value switch
    {
        null => 1,
        string text => text.Length,
        NodeId node => node.Name?.Length ?? 0,
        // These count as a pointer, because their fields would lead into the whole simulator.
        IHost or Process or TimerHandle or Task or Delegate => WordBytes,
        _ when depth > MaxDepth || value.GetType().IsPrimitive || value is Enum => WordBytes,
        IEnumerable items => items.Cast<object?>().Sum(item => EstimateBytes(item, depth + 1)),
        _ => FieldsOf(value.GetType()).Sum(field => EstimateBytes(field.GetValue(value), depth + 1)),
    };

    private static void AddToHash(object? value, int depth, ref ulong hash)
    {
        if (value is null || depth > MaxDepth)
        {
            hash = CombineHash(hash, 0);
        }
        else if (IsImmutable(value.GetType()))
        {
            // An immutable object is hashed by its identity. Two equal objects may differ here, but
            // a message is only compared with itself.
            var hashCode = value is ValueType or string ? value.GetHashCode() : RuntimeHelpers.GetHashCode(value);
            hash = CombineHash(hash, (uint)hashCode);
        }
        else if (value is IEnumerable items)
        {
            foreach (var item in items) AddToHash(item, depth + 1, ref hash);
        }
        else
        {
            foreach (var field in FieldsOf(value.GetType())) AddToHash(field.GetValue(value), depth + 1, ref hash);
        }
    }

    private static ulong CombineHash(ulong hash, ulong value) => (hash ^ value) * GoldenRatioMultiplier + 1;

    /// <summary>All fields of a type's objects, inherited and private ones too.</summary>
    public static FieldInfo[] FieldsOf(Type type) => FieldsByType.GetOrAdd(type, CollectFields);

    private static FieldInfo[] CollectFields(Type type)
    {
        List<FieldInfo> fields = [];
        for (var ancestor = type; ancestor is not null; ancestor = ancestor.BaseType)
            fields.AddRange(ancestor.GetFields(DeclaredInstanceFields));
        return [.. fields];
    }

    /// <summary>
    /// Whether an object of exactly that type is immutable: a number, a string, or a sealed type
    /// with only read-only fields of such types.
    /// </summary>
    private static bool IsImmutable(Type type) =>
        ImmutabilityByType.GetOrAdd(type, static type => IsImmutable(type, visitedTypes: []));

    private static bool IsImmutable(Type type, HashSet<Type> visitedTypes)
    {
        if (type.IsPrimitive || type.IsEnum
            || type == typeof(string) || type == typeof(decimal) || type == typeof(NodeId))
        {
            return true;
        }

        if (Nullable.GetUnderlyingType(type) is { } inner) return IsImmutable(inner, visitedTypes);

        if (type.IsArray || type.IsInterface || type.IsAbstract) return false;

        // A type that contains itself counts as mutable, which is the safe answer.
        if (visitedTypes.Contains(type)) return false;

        visitedTypes.Add(type);
        return FieldsOf(type).All(field => field.IsInitOnly
            && (field.FieldType.IsValueType || field.FieldType.IsSealed)
            && IsImmutable(field.FieldType, visitedTypes));
    }
}
