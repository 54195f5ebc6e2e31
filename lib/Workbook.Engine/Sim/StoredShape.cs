using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Workbook.Sim;

/// <summary>
/// The rule for saved state, logged records and messages between real processes: every field must
/// be restored, unless it has <c>[JsonIgnore]</c>. JSON silently skips the members that it can't
/// set, and a Raft server would then forget its state. This class checks types, and
/// <see cref="StoredValues"/> checks values.
/// </summary>
internal static class StoredShape
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private const string PlainTypes = "Declare a record, string, List, HashSet or Dictionary";

    /// <summary>Checks a type and all that it holds, and returns its form in JSON.</summary>
    /// <param name="member">The member that has this type, for the refusal.</param>
    /// <exception cref="ArgumentException">Some member would not come back as it was.</exception>
    internal static JsonTypeInfo Check(Type type, JsonSerializerOptions options, string? member = null)
    {
        options.MakeReadOnly();
        Check(type, options, member ?? NameOf(type), []);
        return options.GetTypeInfo(type);
    }

    /// <summary>Refuses a type with a field, inherited or not, that is not restored.</summary>
    /// <param name="restored">The members that are both written and read.</param>
    /// <param name="why">The reason why other fields are lost, and what to change.</param>
    internal static void CheckFields(Type type, IReadOnlyList<MemberInfo> restored, string why)
    {
        if (FindLostField(Ancestry(type), restored) is { } lost) throw Refusal($"{NameOf(type)}.{lost}", why);
    }

    internal static ArgumentException Refusal(string member, string why) =>
        new($"{member} would not come back as it was: {why}.");

    internal static string NameOf(Type type) => type.Name.Split('`')[0];

    /// <summary>Whether .NET declares a type, or the compiler, as for <c>[1, 2]</c>.</summary>
    internal static bool IsBuiltIn(Type type) =>
        type.IsArray || type.Name.StartsWith('<') || CodePlace.IsDotNets(type.Assembly);

    private static void Check(Type type, JsonSerializerOptions options, string member, HashSet<Type> seen)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (!seen.Add(type)) return;
        if (type == typeof(object) || type.IsVariableBoundArray || type.IsAssignableTo(typeof(Delegate)))
            throw Unreadable(member, type);
        var shape = options.GetTypeInfo(type);
        if (shape.Kind == JsonTypeInfoKind.Object) CheckObject(shape, member);
        else if (shape.Kind != JsonTypeInfoKind.None) CheckCollection(shape, member);

        if (shape.ElementType is { } element) Check(element, options, member, seen);
        foreach (var property in shape.Properties.Where(IsRestored))
            Check(property.PropertyType, options, $"{NameOf(type)}.{property.Name}", seen);
        foreach (var derived in shape.PolymorphismOptions?.DerivedTypes ?? [])
        {
            if (derived.TypeDiscriminator is null && derived.DerivedType != type)
                throw Refusal(member, $"{derived.DerivedType.Name} has no name. Give it one in [JsonDerivedType]");
            Check(derived.DerivedType, options, member, seen);
        }
    }

    private static void CheckObject(JsonTypeInfo shape, string member)
    {
        var type = shape.Type;
        if (type.IsAbstract && shape.PolymorphismOptions is not null) return;
        if (type.IsAbstract) throw Refusal(member, $"{NameOf(type)} is abstract. Declare a concrete type");
        MemberInfo[] restored =
            [.. shape.Properties.Where(IsRestored).Select(property => property.AttributeProvider).OfType<MemberInfo>()];
        if (IsBuiltIn(type) && FindLostField(Ancestry(type), restored) is not null) throw Unreadable(member, type);
        CheckFields(type, restored, "it is not public, or cannot be set. Make it a public property with a setter");

        var parameters = (shape.ConstructorAttributeProvider as ConstructorInfo)?.GetParameters().Length;
        var arguments = shape.Properties.Count(property => property.AssociatedParameter is not null);
        if (shape.CreateObject is null && arguments != parameters)
            throw Refusal(member, $"JSON can't create a {NameOf(type)}. Add a public constructor without parameters");
    }

    private static void CheckCollection(JsonTypeInfo shape, string member)
    {
        var type = shape.Type;
        if (FindLostField(Ancestry(type).Where(part => !IsBuiltIn(part)), []) is { } lost)
            throw Refusal($"{NameOf(type)}.{lost}", "a collection stores only its items. Put both into a record");
        if (Ancestry(type).Any(part => part.Name.EndsWith("Stack`1", StringComparison.Ordinal)))
            throw Refusal(member, "JSON turns a stack upside down. Declare a List");
        if (shape.KeyType is { } key && !CanBeKey(shape.Options.GetTypeInfo(key)))
            throw Refusal(member, $"JSON has no keys of type {NameOf(key)}. Use strings, or a list of records");

        // The hidden type behind a query or [1, 2] is read as a list.
        if (type.IsArray || (IsBuiltIn(type) && !type.IsPublic)) return;
        try
        {
            JsonSerializer.Deserialize(shape.KeyType is null ? "[]"u8 : "{}"u8, shape);
        }
        catch (NotSupportedException)
        {
            throw Unreadable(member, type);
        }
    }

    private static bool CanBeKey(JsonTypeInfo key)
    {
        if (key.Kind != JsonTypeInfoKind.None || key.Type == typeof(object)) return false;
        if (key.Type.IsDefined(typeof(JsonConverterAttribute))) return true;
        return key.Type.IsEnum || key.Type == typeof(NodeId) || IsBuiltIn(key.Type);
    }

    private static ArgumentException Unreadable(string member, Type type) =>
        Refusal(member, $"JSON can't restore a value of type {NameOf(type)}. {PlainTypes}");

    private static bool IsRestored(JsonPropertyInfo property) =>
        property.Get is not null && (property.Set is not null || property.AssociatedParameter is not null);

    private static string? FindLostField(IEnumerable<Type> types, IReadOnlyList<MemberInfo> restored) => types
        .SelectMany(type => type.GetFields(Declared))
        .Where(field => !restored.Any(member => Restores(member, field)) && !IsIgnored(field))
        .Select(SourceName)
        .FirstOrDefault();

    private static bool Restores(MemberInfo member, FieldInfo field)
    {
        // JSON passes the property Term to the parameter term, which a class may capture.
        var isParameter = field.Name.EndsWith(">P", StringComparison.Ordinal);
        var comparison = isParameter ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        if (!member.Name.Equals(SourceName(field), comparison)) return false;

        // An override replaces the base's property, but a new one of the same name only hides it.
        return field.DeclaringType == member.DeclaringType
            || field.DeclaringType == (member as PropertyInfo)?.GetMethod?.GetBaseDefinition().DeclaringType;
    }

    private static bool IsIgnored(FieldInfo field) => field.DeclaringType!.GetMember(SourceName(field), Declared)
        .Any(member => member.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition == JsonIgnoreCondition.Always);

    /// <summary>The field of a property or a captured parameter X begins with &lt;X>.</summary>
    private static string SourceName(FieldInfo field) => field.Name.TrimStart('<').Split('>')[0];

    private static IEnumerable<Type> Ancestry(Type? type) => type is null ? [] : [type, .. Ancestry(type.BaseType)];

    /// <summary>A node's name is a text, also where it is the key of a dictionary.</summary>
    internal sealed class NodeNames : JsonConverter<NodeId>
    {
        public override bool HandleNull => true;

        public override NodeId Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            reader.TokenType is JsonTokenType.String or JsonTokenType.Null
                ? new NodeId(reader.GetString()!)
                : throw new JsonException();

        public override void Write(Utf8JsonWriter writer, NodeId node, JsonSerializerOptions options) =>
            writer.WriteStringValue(node.Name);

        public override NodeId ReadAsPropertyName(
            ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            new(reader.GetString()!);

        public override void WriteAsPropertyName(Utf8JsonWriter writer, NodeId node, JsonSerializerOptions options) =>
            writer.WritePropertyName(node.Name);
    }
}
