using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>Checks that a type survives being written as JSON and read back.</summary>
internal static class StoredShape
{
    /// <summary>
    /// JSON silently skips members that it can't set. A Raft server would then forget its state.
    /// </summary>
    /// <exception cref="ArgumentException">Some member would not come back as it was.</exception>
    internal static void CheckComesBack(Type type, JsonSerializerOptions options) => CheckComesBack(type, options, []);

    private static void CheckComesBack(Type type, JsonSerializerOptions options, HashSet<Type> seen)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (!seen.Add(type)) return;
        // JSON brings back a JsonElement for an object, and turns a stack upside down.
        if (type == typeof(object) || type.Name.EndsWith("Stack`1", StringComparison.Ordinal))
            throw new ArgumentException(
                "An object or a stack does not come back from the disk as it was: declare a record, string or list.");
        var shape = options.GetTypeInfo(type);
        if (shape.ElementType is { } element) CheckComesBack(element, options, seen);
        if (shape.Kind != JsonTypeInfoKind.Object) return;
        if (type.IsAbstract && shape.PolymorphismOptions is null)
            throw new ArgumentException($"{type.Name} does not come back from the disk: declare a concrete type.");
        var lost = shape.Properties.FirstOrDefault(
            property => property is { Get: not null, Set: null, AssociatedParameter: null } && IsStored(property))?.Name
            ?? type.GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
                .FirstOrDefault(field => !field.Name.StartsWith('<'))?.Name;
        if (lost is not null)
            throw new ArgumentException(
                $"{type.Name} does not come back from the disk as it was: {lost} is private, or cannot be set. "
                    + "Persist a record of public members: record MyState(long Term, NodeId? VotedFor, List<LogEntry> Log)");

        foreach (var property in shape.Properties) CheckComesBack(property.PropertyType, options, seen);
    }

    /// <summary>JSON writes only the declared type's part of a value.</summary>
    internal static void RefuseSubclasses(JsonTypeInfo shape)
    {
        if (shape is not { Kind: JsonTypeInfoKind.Object, Type.IsSealed: false, PolymorphismOptions: null }) return;
        shape.OnSerializing += value =>
        {
            if (value.GetType() == shape.Type) return;
            var (actual, declared) = (value.GetType().Name, shape.Type.Name);
            throw new ArgumentException(
                $"{actual} would come back from the disk as a plain {declared}: use one record for all kinds, "
                    + $"or put [JsonDerivedType(typeof({actual}), \"{actual}\")] on {declared}.");
        };
    }

    /// <summary>A computed property need not be stored.</summary>
    private static bool IsStored(JsonPropertyInfo property) =>
        property.AttributeProvider is not PropertyInfo declared || BackingField(declared) is not null;

    internal static FieldInfo? BackingField(PropertyInfo property) => property.DeclaringType!
        .GetField($"<{property.Name}>k__BackingField", BindingFlags.Instance | BindingFlags.NonPublic);

    internal sealed class NodeNames : JsonConverter<NodeId>
    {
        public override NodeId Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            new(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, NodeId node, JsonSerializerOptions options) =>
            writer.WriteStringValue(node.Name);

        public override NodeId ReadAsPropertyName(
            ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            new(reader.GetString()!);

        public override void WriteAsPropertyName(Utf8JsonWriter writer, NodeId node, JsonSerializerOptions options) =>
            writer.WritePropertyName(node.Name);
    }
}
