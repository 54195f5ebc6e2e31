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
    /// <summary>
    /// Limits what a sender can make us allocate: parsing a type's name takes many times its length
    /// in memory.
    /// </summary>
    private const int MaxNameLength = 1024;

    private readonly List<Assembly> _assemblies =
        [.. assemblies.SelectMany(WithCourseLibrary).Prepend(typeof(Message).Assembly).Distinct()];

    private readonly ConcurrentDictionary<string, Type> _typeByName = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Type, JsonTypeInfo> _shapeByType = [];

    public override bool CanConvert(Type type) => type.IsAbstract && _assemblies.Contains(type.Assembly);

    public override JsonConverter CreateConverter(Type type, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Converter<>).MakeGenericType(type), this)!;

    /// <summary>
    /// The assembly, and the course's library if the assembly refers to it. A process may send the
    /// library's messages, too.
    /// </summary>
    private static IEnumerable<Assembly> WithCourseLibrary(Assembly assembly)
    {
        var context = AssemblyLoadContext.GetLoadContext(assembly)!;
        return assembly.GetReferencedAssemblies()
            .Where(reference => reference.Name == CodePlace.CourseLibrary)
            .Select(context.LoadFromAssemblyName)
            .Where(CodePlace.IsLibraryCode)
            .Append(assembly);
    }

    /// <summary>The type's JSON contract, after a check that it loses no data.</summary>
    private JsonTypeInfo ShapeOf(Type type, JsonSerializerOptions options) =>
        _shapeByType.GetOrAdd(type, static (type, options) => StoredShape.Check(type, options), options);

    private string NameOf(Type type) => FindType(type.FullName) == type
        ? type.FullName!
        : throw new NotSupportedException(
            $"nobody would know the type {type}; name its assembly when the node starts (MessagesFrom).");

    private Type ResolveType(string? name, Type declaredType) =>
        FindType(name) is { } type && declaredType.IsAssignableFrom(type)
            ? type
            : throw new JsonException($"“{name}” is not a valid {declaredType.Name}.");

    /// <summary>
    /// The concrete type of a name; null when there is none. Types are loaded one by one, because
    /// loading all of them would delay each node's start.
    /// </summary>
    private Type? FindType(string? name)
    {
        if (string.IsNullOrEmpty(name) || name.Length > MaxNameLength) return null;

        // With brackets or commas, a name could make the runtime load another assembly.
        if (name.AsSpan().ContainsAny("[],*&\\")) return null;
        if (_typeByName.TryGetValue(name, out var cachedType)) return cachedType;

        foreach (var assembly in _assemblies)
        {
            var type = assembly.GetType(name);
            if (type is null || type.IsAbstract || type.ContainsGenericParameters) continue;
            if (type.FullName != name || !_assemblies.Contains(type.Assembly)) continue;

            _typeByName[name] = type;
            return type;
        }

        return null;
    }

    private sealed class Converter<T>(NamedTypes types) : JsonConverter<T> where T : class
    {
        public override T Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options)
        {
            RequireSyntax(reader.TokenType == JsonTokenType.StartArray);

            ReadNextToken(ref reader);
            RequireSyntax(reader.TokenType == JsonTokenType.String);
            var concreteType = types.ResolveType(reader.GetString(), type);

            ReadNextToken(ref reader);
            var value = JsonSerializer.Deserialize(ref reader, types.ShapeOf(concreteType, options)) as T;
            RequireSyntax(value is not null);

            ReadNextToken(ref reader);
            RequireSyntax(reader.TokenType == JsonTokenType.EndArray);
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
            catch (LostValueException error)
            {
                throw error.ToRefusal(value.GetType().Name);
            }

            writer.WriteEndArray();
        }

        private static void ReadNextToken(ref Utf8JsonReader reader) => RequireSyntax(reader.Read());

        private static void RequireSyntax(bool isWellFormed)
        {
            if (!isWellFormed) throw new JsonException($"A {typeof(T).Name} is written as [type, value].");
        }
    }
}
