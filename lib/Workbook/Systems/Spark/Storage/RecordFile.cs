using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Workbook.Data;

namespace Workbook.Spark.Storage;

/// <summary>
/// The records of a partition on disk, as a JSON array. A record comes back as it was, or writing
/// it fails with a sentence that says why.
/// </summary>
internal static class RecordFile
{
    private static readonly JsonSerializerOptions Options = new()
    {
        TypeInfoResolver = new AllFields(),
        IncludeFields = true,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        MaxDepth = RecordType.MaxDepth,

        // The serializer would change some values of these types, or cannot write them.
        Converters =
        {
            new WholeText(),
            new Collections(),
            new WrittenAs<char, int>(letter => letter, code => (char)code),
            new WrittenAs<nint, long>(number => number, number => (nint)number),
            new WrittenAs<nuint, ulong>(number => number, number => (nuint)number),
            new WrittenAs<DateTime, (long Ticks, DateTimeKind Kind)>(
                time => (time.Ticks, time.Kind), time => new DateTime(time.Ticks, time.Kind)),
        },
    };

    /// <summary>Refuses a type that cannot be written, before any record is computed.</summary>
    /// <exception cref="SparkException">Some part of the type is not plain data.</exception>
    public static void CheckType<T>()
    {
        if (RecordType.FirstObjection(typeof(T), RecordType.WhyNotPlain) is { } reason) throw Refusal<T>(reason);
    }

    /// <exception cref="SparkException">A record would not come back as it is.</exception>
    public static void Write<T>(Stream file, T[] records)
    {
        try
        {
            JsonSerializer.Serialize(file, records, Options);
        }
        catch (JsonException)
        {
            throw Refusal<T>($"a record contains itself, or is nested more than {RecordType.MaxDepth} levels deep");
        }
        catch (Exception e) when (e is InvalidDataException or InvalidOperationException or ArgumentException)
        {
            throw Refusal<T>(e.Message.TrimEnd('.'));
        }
    }

    public static T[] Read<T>(Stream file) => JsonSerializer.Deserialize<T[]>(file, Options)!;

    private static SparkException Refusal<T>(string reason) => new(
        $"Values of type {TypeNames.Of(typeof(T))} cannot be written to disk: {reason}. "
            + "Map the dataset to plain data first: numbers, texts, tuples, records, and arrays of these.");

    private static void CheckNotDerived(object value, Type declared)
    {
        if (value.GetType() == declared) return;
        throw new InvalidDataException(
            $"a {TypeNames.Of(value.GetType())} would come back as its base {TypeNames.Of(declared)}");
    }

    /// <summary>
    /// Writes every field of an object. By default the serializer silently skips private state.
    /// </summary>
    private sealed class AllFields : IJsonTypeInfoResolver
    {
        private readonly DefaultJsonTypeInfoResolver _usual = new();

        public JsonTypeInfo GetTypeInfo(Type type, JsonSerializerOptions options)
        {
            var contract = JsonTypeInfo.CreateJsonTypeInfo(type, options);
            var isUsual = contract.Kind != JsonTypeInfoKind.Object
                || RecordType.Is(type, typeof(Nullable<>))
                || (type.IsValueType && RecordType.IsTuple(type));
            if (isUsual) contract = _usual.GetTypeInfo(type, options);
            else AddFields(contract);
            if (!type.IsSealed && !type.IsInterface && contract.Kind != JsonTypeInfoKind.None)
                contract.OnSerializing = value => CheckNotDerived(value, type);
            return contract;
        }

        private static void AddFields(JsonTypeInfo contract)
        {
            contract.CreateObject = () => RuntimeHelpers.GetUninitializedObject(contract.Type);
            foreach (var field in RecordType.FieldsOf(contract.Type))
            {
                var property = contract.CreateJsonPropertyInfo(field.FieldType, $"{contract.Properties.Count}");
                (property.Get, property.Set) = (field.GetValue, field.SetValue);
                contract.Properties.Add(property);
            }
        }
    }

    /// <summary>Writes dictionaries, sets and immutable arrays as plain arrays.</summary>
    private sealed class Collections : JsonConverterFactory
    {
        public override bool CanConvert(Type type) => MethodFor(type) is not null;

        public override JsonConverter CreateConverter(Type type, JsonSerializerOptions options) =>
            RecordType.Bind<Func<JsonConverter>>(typeof(Collections), MethodFor(type)!, type.GenericTypeArguments)();

        private static string? MethodFor(Type type) =>
            RecordType.Is(type, typeof(Dictionary<,>)) ? nameof(Table)
            : RecordType.Is(type, typeof(HashSet<>)) ? nameof(Set)
            : RecordType.Is(type, typeof(ImmutableArray<>)) ? nameof(Immutable)
            : null;

        private static WrittenAs<Dictionary<TKey, TValue>, KeyValuePair<TKey, TValue>[]> Table<TKey, TValue>()
            where TKey : notnull => new(table => [.. Checked(table, table.Comparer)], entries => new(entries));

        private static WrittenAs<HashSet<T>, T[]> Set<T>() =>
            new(set => [.. Checked(set, set.Comparer)], items => [.. items]);

        private static WrittenAs<ImmutableArray<T>, T[]?> Immutable<T>() =>
            new(ImmutableCollectionsMarshal.AsArray, ImmutableCollectionsMarshal.AsImmutableArray);

        private static TTable Checked<TTable, TKey>(TTable table, IEqualityComparer<TKey> comparer)
            where TTable : class
        {
            CheckNotDerived(table, typeof(TTable));
            return comparer.Equals(EqualityComparer<TKey>.Default) || comparer.Equals(StringComparer.Ordinal)
                ? table
                : throw new InvalidDataException($"a {TypeNames.Of(typeof(TTable))} would lose its comparer");
        }
    }

    /// <summary>Writes the values of one type as those of another.</summary>
    private sealed class WrittenAs<T, TWritten>(Func<T, TWritten> write, Func<TWritten, T> read) : JsonConverter<T>
    {
        public override void Write(Utf8JsonWriter json, T value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(json, write(value), options);

        public override T Read(ref Utf8JsonReader json, Type type, JsonSerializerOptions options) =>
            read(JsonSerializer.Deserialize<TWritten>(ref json, options)!);
    }

    /// <summary>
    /// Writes a string with half a surrogate pair, which UTF-8 cannot hold, as an array of numbers.
    /// </summary>
    private sealed class WholeText : JsonConverter<string>
    {
        public override void Write(Utf8JsonWriter json, string text, JsonSerializerOptions options)
        {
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
