using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>Estimates the size of messages whose type it does not know.</summary>
internal static class MessageShape
{
    private const int MaxDepth = 8;
    private const int WordBytes = 8;

    private const BindingFlags DeclaredInstanceFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, FieldInfo[]> FieldsByType = new();

    /// <summary>The estimated size of a message: 8 bytes per number, and 1 per character.</summary>
    public static long EstimateBytes(Message message) => EstimateBytes(message, depth: 0);

    /// <summary>The estimated size of the fields that a process has added to its base.</summary>
    public static long EstimateStateBytes(Process process) => FieldsOf(process.GetType())
        .Where(field => field.DeclaringType != typeof(Process))
        .Sum(field => EstimateBytes(field.GetValue(process), depth: 0));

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

    /// <summary>All fields of a type's objects, inherited and private ones too.</summary>
    public static FieldInfo[] FieldsOf(Type type) => FieldsByType.GetOrAdd(type, CollectFields);

    private static FieldInfo[] CollectFields(Type type)
    {
        List<FieldInfo> fields = [];
        for (var ancestor = type; ancestor is not null; ancestor = ancestor.BaseType)
            fields.AddRange(ancestor.GetFields(DeclaredInstanceFields));
        return [.. fields];
    }
}
