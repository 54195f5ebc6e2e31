using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.Loader;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Workbook.Sim;

namespace Workbook.Live;

/// <summary>
/// Writes the concrete type's name wherever the declared type is abstract:
/// <c>["Workbook.Raft.RequestVote", {…}]</c>. Only types of the given assemblies are accepted, so a
/// sender can't make a node build any other type.
/// </summary>
internal sealed class NamedTypes(IEnumerable<Assembly> assemblies) : JsonConverterFactory
{
    /// <summary>Parsing a name takes many times its length in memory.</summary>
    private const int LongestName = 1024;

    private readonly List<Assembly> _assemblies =
        [.. assemblies.SelectMany(WithLibrary).Prepend(typeof(Message).Assembly).Distinct()];

    private readonly ConcurrentDictionary<string, Type> _byName = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Type, JsonTypeInfo> _shapes = [];

    public override bool CanConvert(Type type) => type.IsAbstract && _assemblies.Contains(type.Assembly);

    /// <summary>The concrete types that fit a declared type.</summary>
    public IEnumerable<Type> For(Type place) => _assemblies.SelectMany(assembly => assembly.GetTypes())
        .Where(type => place.IsAssignableFrom(type) && Named(type.FullName) == type);

    public override JsonConverter CreateConverter(Type type, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Converter<>).MakeGenericType(type), this)!;

    /// <summary>An assembly that uses the course's library may send its messages, too.</summary>
    private static IEnumerable<Assembly> WithLibrary(Assembly assembly) => assembly.GetReferencedAssemblies()
        .Where(used => used.Name == CodePlace.CourseLibrary)
        .Select(AssemblyLoadContext.GetLoadContext(assembly)!.LoadFromAssemblyName)
        .Where(CodePlace.IsLibrarys)
        .Append(assembly);

    private JsonTypeInfo ShapeOf(Type type, JsonSerializerOptions options) =>
        _shapes.GetOrAdd(type, static (type, options) => StoredShape.Check(type, options), options);

    private string NameOf(Type type) => Named(type.FullName) == type
        ? type.FullName!
        : throw new NotSupportedException(
            $"nobody would know the type {type}; name its assembly when the node starts (MessagesFrom).");

    private Type Find(string? name, Type place) =>
        Named(name) is { } type && place.IsAssignableFrom(type)
            ? type
            : throw new JsonException($"“{name}” is no {place.Name}.");

    /// <summary>
    /// The concrete type of a name; null when there is none. Types are loaded one by one, because
    /// loading all of them would delay each node's start.
    /// </summary>
    private Type? Named(string? name)
    {
        // With brackets or commas, a name could make the runtime load another assembly.
        if (name is not { Length: > 0 and <= LongestName } || name.AsSpan().ContainsAny("[],*&\\")) return null;
        if (_byName.TryGetValue(name, out var known)) return known;
        var found = _assemblies.Select(assembly => assembly.GetType(name)).FirstOrDefault(type =>
            type is { IsAbstract: false, ContainsGenericParameters: false }
            && type.FullName == name
            && _assemblies.Contains(type.Assembly));
        return found is null ? null : _byName[name] = found;
    }

    private sealed class Converter<T>(NamedTypes types) : JsonConverter<T> where T : class
    {
        public override T Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options)
        {
            Require(reader.TokenType == JsonTokenType.StartArray
                && reader.Read()
                && reader.TokenType == JsonTokenType.String);
            var named = types.Find(reader.GetString(), type);
            Require(reader.Read());
            var value = JsonSerializer.Deserialize(ref reader, types.ShapeOf(named, options)) as T;
            Require(value is not null && reader.Read() && reader.TokenType == JsonTokenType.EndArray);
            return value!;
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
        {
            writer.WriteStartArray();
            writer.WriteStringValue(types.NameOf(value.GetType()));
            try
            {
                JsonSerializer.Serialize(writer, value, types.ShapeOf(value.GetType(), options));
            }
            catch (LostValueException lost)
            {
                throw lost.ToRefusal(value.GetType().Name);
            }

            writer.WriteEndArray();
        }

        private static void Require(bool isRight)
        {
            if (!isRight) throw new JsonException($"A {typeof(T).Name} stands as [type, value].");
        }
    }
}
