using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Workbook.Data;

/// <summary>
/// Writes a job's own types as JSON. A value comes back as it was, or writing it fails and says why.
/// </summary>
internal static class RecordJson
{
    private static readonly JsonSerializerOptions Options = new()
    {
        TypeInfoResolver = new AllFieldsResolver(),
        IncludeFields = true,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        MaxDepth = RecordType.MaxDepth,

        // The serializer would change some values of these types, or cannot write them.
        Converters =
        {
            new LosslessStringConverter(),
            new CollectionConverters(),
            new MappingConverter<ByteString, byte[]>(text => text.Span.ToArray(), bytes => new ByteString(bytes)),
            new MappingConverter<char, int>(letter => letter, code => (char)code),
            new MappingConverter<nint, long>(number => number, number => (nint)number),
            new MappingConverter<nuint, ulong>(number => number, number => (nuint)number),
            new MappingConverter<DateTime, (long Ticks, DateTimeKind Kind)>(
                time => (time.Ticks, time.Kind), time => new DateTime(time.Ticks, time.Kind)),
        },
    };

    /// <summary>The reason why no value of a type can be written; null if it is plain data.</summary>
    public static string? FindProblem(Type type) => RecordType.FindFirstProblem(type, RecordType.ExplainWhyNotPlain);

    /// <param name="createError">Makes the exception from the reason why the value would change.</param>
    public static void Write<T>(Stream stream, T value, Func<string, Exception> createError)
    {
        try
        {
            JsonSerializer.Serialize(stream, value, Options);
        }
        catch (JsonException)
        {
            throw createError($"a record contains itself, or is nested more than {RecordType.MaxDepth} levels deep");
        }
        catch (Exception e) when (e is InvalidDataException or InvalidOperationException or ArgumentException)
        {
            throw createError(e.Message.TrimEnd('.'));
        }
    }

    public static T Read<T>(Stream stream) => JsonSerializer.Deserialize<T>(stream, Options)!;

    public static T Read<T>(ReadOnlySpan<byte> json) => JsonSerializer.Deserialize<T>(json, Options)!;

    private static void CheckIsList(object collection)
    {
        if (collection is System.Collections.IList) return;
        throw new InvalidDataException($"a {TypeNames.Of(collection.GetType())} would come back as a list");
    }

    private static void CheckNotDerived(object value, Type declaredType)
    {
        if (value.GetType() == declaredType) return;
        throw new InvalidDataException(
            $"a {TypeNames.Of(value.GetType())} would come back as its base {TypeNames.Of(declaredType)}");
    }

    /// <summary>
    /// Writes every field of an object. By default the serializer silently skips private state.
    /// </summary>
    private sealed class AllFieldsResolver : IJsonTypeInfoResolver
    {
        private readonly DefaultJsonTypeInfoResolver _defaultResolver = new();

        public JsonTypeInfo GetTypeInfo(Type type, JsonSerializerOptions options)
        {
            var contract = JsonTypeInfo.CreateJsonTypeInfo(type, options);
            var hasDefaultContract = contract.Kind != JsonTypeInfoKind.Object
                || RecordType.IsGeneric(type, typeof(Nullable<>))
                || (type.IsValueType && RecordType.IsTuple(type));
            if (hasDefaultContract) contract = _defaultResolver.GetTypeInfo(type, options);
            else AddFields(contract);

            // Only objects and collections can have this callback. Other types have the kind None.
            if (!type.IsSealed && !type.IsInterface && contract.Kind != JsonTypeInfoKind.None)
                contract.OnSerializing = value => CheckNotDerived(value, type);
            if (RecordType.IsGeneric(type, typeof(ICollection<>))) contract.OnSerializing = CheckIsList;
            return contract;
        }

        private static void AddFields(JsonTypeInfo contract)
        {
            contract.CreateObject = () => RuntimeHelpers.GetUninitializedObject(contract.Type);
            foreach (var field in RecordType.FieldsOf(contract.Type))
            {
                var positionAsName = $"{contract.Properties.Count}";
                var property = contract.CreateJsonPropertyInfo(field.FieldType, positionAsName);
                property.Get = field.GetValue;
                property.Set = field.SetValue;
                contract.Properties.Add(property);
            }
        }
    }

    /// <summary>Writes dictionaries, sets and immutable arrays as plain arrays.</summary>
    private sealed class CollectionConverters : JsonConverterFactory
    {
        public override bool CanConvert(Type type) => FactoryNameOf(type) is not null;

        public override JsonConverter CreateConverter(Type type, JsonSerializerOptions options)
        {
            var createConverter = RecordType.BindMethod<Func<JsonConverter>>(
                typeof(CollectionConverters), FactoryNameOf(type)!, type.GenericTypeArguments);
            return createConverter();
        }

        /// <summary>The name of the generic method below that makes a type's converter.</summary>
        private static string? FactoryNameOf(Type type)
        {
            if (RecordType.IsGeneric(type, typeof(Dictionary<,>))) return nameof(ForDictionary);
            if (RecordType.IsGeneric(type, typeof(HashSet<>))) return nameof(ForSet);
            if (RecordType.IsGeneric(type, typeof(ImmutableArray<>))) return nameof(ForImmutableArray);
            return null;
        }

        private static MappingConverter<Dictionary<TKey, TValue>, KeyValuePair<TKey, TValue>[]>
            ForDictionary<TKey, TValue>()
            where TKey : notnull =>
            new(write: table => [.. ValidateCollection(table, table.Comparer)], read: entries => new(entries));

        private static MappingConverter<HashSet<T>, T[]> ForSet<T>() =>
            new(write: set => [.. ValidateCollection(set, set.Comparer)], read: items => [.. items]);

        private static MappingConverter<ImmutableArray<T>, T[]?> ForImmutableArray<T>() =>
            new(ImmutableCollectionsMarshal.AsArray, ImmutableCollectionsMarshal.AsImmutableArray);

        private static TCollection ValidateCollection<TCollection, TKey>(
            TCollection collection, IEqualityComparer<TKey> comparer)
            where TCollection : class
        {
            CheckNotDerived(collection, typeof(TCollection));
            return comparer.Equals(EqualityComparer<TKey>.Default) || comparer.Equals(StringComparer.Ordinal)
                ? collection
                : throw new InvalidDataException($"a {TypeNames.Of(typeof(TCollection))} would lose its comparer");
        }
    }

    /// <summary>Writes the values of one type as those of another.</summary>
    private sealed class MappingConverter<T, TWritten>(Func<T, TWritten> write, Func<TWritten, T> read)
        : JsonConverter<T>
    {
        public override void Write(Utf8JsonWriter json, T value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(json, write(value), options);

        public override T Read(ref Utf8JsonReader json, Type type, JsonSerializerOptions options) =>
            read(JsonSerializer.Deserialize<TWritten>(ref json, options)!);
    }

    /// <summary>
    /// Writes a string with half a surrogate pair, which UTF-8 cannot hold, as an array of numbers.
    /// </summary>
    private sealed class LosslessStringConverter : JsonConverter<string>
    {
        public override void Write(Utf8JsonWriter json, string text, JsonSerializerOptions options)
        {
            // EnumerateRunes turns half a surrogate pair into the replacement character.
            if (Ascii.IsValid(text) || !text.EnumerateRunes().Contains(Rune.ReplacementChar))
                json.WriteStringValue(text);
            else
                JsonSerializer.Serialize(json, text.ToCharArray(), options);
        }

        public override string Read(ref Utf8JsonReader json, Type type, JsonSerializerOptions options) =>
            json.TokenType == JsonTokenType.String
                ? json.GetString()!
                : new string(JsonSerializer.Deserialize<char[]>(ref json, options));
    }
}
