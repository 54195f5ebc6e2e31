using System.Buffers;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.Loader;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>
/// A record as one line of text, the form used in Raft's log and in snapshots. The line has the
/// record's name and then its constructor arguments: <c>["Put","c1",7,"x","1"]</c>. A nested record
/// includes its name only if the declared type is abstract, and so does not identify it. A record
/// that a class declares has that class in its name: <c>Coordinator.Done</c>.
/// </summary>
public static class RecordText
{
    private static readonly JsonSerializerOptions Options = new()
    {
        Converters = { new StoredShape.NodeNames(), new JsonStringEnumConverter(), new Records() },
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { StoredValues.Guard } },
        IncludeFields = true,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private static readonly ConcurrentDictionary<Type, bool> AreRecords = [];
    private static readonly ConcurrentDictionary<Type, Shape> Shapes = [];
    private static readonly ConcurrentDictionary<Type, JsonTypeInfo> CheckedTypes = [];
    private static readonly ConcurrentDictionary<(Type Place, string Name, AssemblyLoadContext? Mutant), Type> Named =
        [];
    private static readonly ConcurrentDictionary<(Assembly, Assembly), ILookup<string, Type>> Types = [];

    /// <summary>For each name in a notebook, the declaration that was written last.</summary>
    private static readonly ConcurrentDictionary<(AssemblyLoadContext? Notebook, string Name), Type> Written = [];

    /// <summary>JSON's writer asks for 4 KB at a time, which is too much for each line.</summary>
    [ThreadStatic]
    private static ArrayBufferWriter<byte>? s_spare;

    // Running a cell again defines its records again, and their names must then mean the new types.
    static RecordText() => AppDomain.CurrentDomain.AssemblyLoad += (_, _) => Named.Clear();

    /// <summary>Writes a record as one line of text.</summary>
    /// <param name="record">A record; a list or dictionary of them will do as well.</param>
    /// <exception cref="ArgumentException">Some member would not come back as it was.</exception>
    public static string Of(object record) => Of(record, record.GetType(), ShortName(record.GetType()));

    /// <summary>
    /// Writes a record that will be read as this type, which may be its base. Two protocols may
    /// both have a <c>Promise</c>, so the name of a derived record has its namespace.
    /// </summary>
    internal static string OfKind(Type place, object record)
    {
        var type = record.GetType();
        if (type == place) return Of(record);
        if (IsRecord(place)) return Of(record, place, FullName(type));
        if (Options.GetTypeInfo(place).ElementType is not null) return Of(record, place, place.Name);
        throw new ArgumentException(
            $"A {type.Name} would not come back from a log of {place.Name}: derive it from an abstract record.");
    }

    /// <summary>Leaves out the class around a cell's types, such as Submission#3.</summary>
    private static string ShortName(Type type) =>
        type.DeclaringType is { } outer && !outer.Name.Contains('#') ? $"{ShortName(outer)}.{type.Name}" : type.Name;

    /// <summary>Without a namespace it begins with a dot, so it is never a short name.</summary>
    private static string FullName(Type type) => type.IsGenericType
        ? throw new ArgumentException($"{type.Name} would not come back from the log: give it no type parameters.")
        : $"{type.Namespace}.{ShortName(type)}";

    private static string Of(object record, Type place, string name)
    {
        // A getter may write a record, too, so the buffer is taken away while it is in use.
        (var line, s_spare) = (s_spare ?? new ArrayBufferWriter<byte>(), null);
        using (var json = new Utf8JsonWriter(
            line, new JsonWriterOptions { Encoder = Options.Encoder, SkipValidation = true }))
        {
            if (IsRecord(place)) Write(json, record, name);
            else WriteValue(json, record, Checked(place));
        }

        var text = Encoding.UTF8.GetString(line.WrittenSpan);
        line.ResetWrittenCount();
        s_spare = line;
        return text;
    }

    /// <summary>Parses a line back into a record.</summary>
    /// <typeparam name="T">The record's type, or its base type.</typeparam>
    /// <exception cref="FormatException">It is no such record, or an ambiguous one.</exception>
    public static T Parse<T>(string line)
    {
        var json = new Utf8JsonReader(Encoding.UTF8.GetBytes(line));
        try
        {
            json.Read();
            var record = IsRecord(typeof(T))
                ? Read(ref json, typeof(T), isNamed: true)
                : JsonSerializer.Deserialize<T>(ref json, Options);
            if (record is T found && !json.Read()) return found;
        }
        catch (JsonException)
        {
            // The error below helps the author of a record more than JSON's own.
        }

        throw new FormatException(
            $"“{line}” is no {typeof(T).Name}; a record is written as its name and what its constructor takes: [\"Put\",\"c1\",7,\"x\",\"1\"].");
    }

    private static void Write(Utf8JsonWriter json, object record, string? name)
    {
        var shape = Shapes.GetOrAdd(record.GetType(), static type => new Shape(type));
        if (name is not null && shape.InNotebook is { } key && Written.GetValueOrDefault(key) != record.GetType())
        {
            Written[key] = record.GetType();
            Named.Clear();
        }

        json.WriteStartArray();
        if (name is not null) json.WriteStringValue(name);
        shape.WriteMembers(json, record);
        json.WriteEndArray();
    }

    private static void WriteValue(Utf8JsonWriter json, object? value, JsonTypeInfo type, string? member = null)
    {
        try
        {
            JsonSerializer.Serialize(json, value, type);
        }
        catch (LostValueException lost)
        {
            throw lost.ToRefusal(member ?? StoredShape.NameOf(type.Type));
        }
    }

    private static object Read(ref Utf8JsonReader json, Type place, bool isNamed)
    {
        if (json.TokenType != JsonTokenType.StartArray) throw new JsonException();
        if (isNamed && (!json.Read() || json.TokenType != JsonTokenType.String)) throw new JsonException();
        var type = isNamed
            ? Named.GetOrAdd(
                (place, json.GetString()!, AssemblyLoadContext.CurrentContextualReflectionContext),
                static wanted => Find(wanted.Place, wanted.Name, wanted.Mutant))
            : place;
        var shape = Shapes.GetOrAdd(type, static type => new Shape(type));
        if (type != place && shape.InNotebook is { } key && Written.GetValueOrDefault(key, type) != type)
            throw new FormatException(
                $"{key.Name} was declared again, so it may mean two types: run the cells that use it again, too.");
        return shape.Read(ref json);
    }

    /// <summary>
    /// Finds the newest matching record type of that name. A later cell may define it, so it may be
    /// in another assembly than its base. A mutant's records count only while that mutant runs.
    /// </summary>
    private static Type Find(Type place, string name, AssemblyLoadContext? mutant)
    {
        if (!place.IsAbstract && ShortName(place) == name) return place;
        Assembly[] newestFirst = [.. AppDomain.CurrentDomain.GetAssemblies().Reverse()];
        // The cells of earlier notebooks in this process have another load context.
        var notebook = newestFirst.Where(IsCell).Select(AssemblyLoadContext.GetLoadContext).FirstOrDefault();
        var dot = name.LastIndexOf('.');
        var found = newestFirst
            .Where(assembly => !IsCell(assembly) || AssemblyLoadContext.GetLoadContext(assembly) == notebook)
            .Where(assembly => !CodePlace.IsMutant(assembly) || AssemblyLoadContext.GetLoadContext(assembly) == mutant)
            .OrderByDescending(CodePlace.IsMutant)
            .ThenByDescending(IsCell)
            .SelectMany(assembly => Types.GetOrAdd((assembly, place.Assembly), TypesByName)[name[(dot + 1)..]]
                // A cell's record may derive from a base whose assembly the cell never mentions.
                .Union(Written.Values.Where(type => type.Assembly == assembly)))
            .Where(type => !type.IsAbstract && !type.IsGenericType && place.IsAssignableFrom(type))
            .ToList();
        if (found.Find(type => FullName(type) == name) is { } exact) return exact;
        found.RemoveAll(type => ShortName(type) != name);
        var first = found.FirstOrDefault() ?? throw new JsonException();
        var rival = found.Find(type => type.Namespace != first.Namespace
            && CodePlace.IsMutant(type.Assembly) == CodePlace.IsMutant(first.Assembly));
        return rival is null ? first : throw new FormatException(
            $"{name} may mean {Said(first)} or {Said(rival)}: parse it as one of these, or rename one.");

        static string Said(Type type) => type.Namespace is null ? $"your own {ShortName(type)}" : FullName(type);

        static bool IsCell(Assembly assembly) => !assembly.IsDynamic && assembly.FullName!.StartsWith('ℛ');
    }

    /// <summary>The types of an assembly, if any of them can derive from a type at home.</summary>
    private static ILookup<string, Type> TypesByName((Assembly Searched, Assembly Home) pair)
    {
        var (searched, home) = (pair.Searched, pair.Home.GetName().Name);
        var isNear = searched == pair.Home || searched.GetReferencedAssemblies().Any(used => used.Name == home);
        // A kernel may be built with one copy of the engine, and load another for its cells.
        var isKernel = searched == Assembly.GetEntryAssembly()
            && AssemblyLoadContext.GetLoadContext(searched) != AssemblyLoadContext.GetLoadContext(pair.Home);
        return (isNear && !isKernel ? searched.GetTypes() : []).ToLookup(type => type.Name);
    }

    private static JsonTypeInfo Checked(Type type, string? member = null) =>
        CheckedTypes.GetOrAdd(type, static (type, member) => StoredShape.Check(type, Options, member), member);

    private static bool IsRecord(Type type) => AreRecords.GetOrAdd(type, static type =>
        type.GetMethod(
            "PrintMembers",
            BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic,
            [typeof(StringBuilder)]) is not null);

    /// <summary>Writes and reads the members of one record type.</summary>
    private sealed class Shape
    {
        private readonly ConstructorInvoker _constructor;
        private readonly (MethodInvoker Get, JsonTypeInfo Type, bool IsOptional, object? Default)[] _members;
        private readonly string[] _names;

        public Shape(Type type)
        {
            var constructor = type.GetConstructors().MaxBy(candidate => candidate.GetParameters().Length)
                ?? throw new ArgumentException($"{type.Name} has no public constructor.");
            var parameters = constructor.GetParameters();
            StoredShape.CheckFields(
                type,
                [.. parameters.Select(parameter => type.GetProperty(parameter.Name!)).OfType<PropertyInfo>()],
                "a log keeps only a record's arguments. Let the constructor take it");
            _constructor = ConstructorInvoker.Create(constructor);
            _names = Array.ConvertAll(parameters, parameter => $"{StoredShape.NameOf(type)}.{parameter.Name}");
            _members = [.. parameters.Zip(_names, (parameter, name) =>
                (Getter(type, parameter.Name!), Checked(parameter.ParameterType, name), parameter.HasDefaultValue,
                    parameter.HasDefaultValue ? parameter.DefaultValue : null))];
            if (type.FullName!.Contains('#') && !type.IsGenericType)
                InNotebook = (AssemblyLoadContext.GetLoadContext(type.Assembly), ShortName(type));
        }

        /// <summary>The record's notebook and name; null if no cell declares it.</summary>
        public (AssemblyLoadContext? Notebook, string Name)? InNotebook { get; }

        /// <summary>Leaves out trailing members that have their default values.</summary>
        public void WriteMembers(Utf8JsonWriter json, object record)
        {
            var values = Array.ConvertAll(_members, member => member.Get.Invoke(record));
            var count = values.Length;
            while (count > 0
                && _members[count - 1].IsOptional
                && Equals(values[count - 1], _members[count - 1].Default))
            {
                count--;
            }

            for (var index = 0; index < count; index++)
            {
                // Most members are strings or numbers, and writing them directly is faster.
                if (values[index] is string text) json.WriteStringValue(text);
                else if (values[index] is long number) json.WriteNumberValue(number);
                else WriteValue(json, values[index], _members[index].Type, _names[index]);
            }
        }

        public object Read(ref Utf8JsonReader json)
        {
            var values = Array.ConvertAll(_members, member => member.Default);
            var count = 0;
            for (; json.Read() && json.TokenType != JsonTokenType.EndArray; count++)
            {
                if (count == values.Length) throw new JsonException();
                var type = _members[count].Type;
                values[count] = type.Type == typeof(string) && json.TokenType == JsonTokenType.String ? json.GetString()
                    : type.Type == typeof(long)
                        && json.TokenType == JsonTokenType.Number
                        && json.TryGetInt64(out var number) ? number
                    : JsonSerializer.Deserialize(ref json, type);
            }

            if (count < values.Length && !_members[count].IsOptional) throw new JsonException();
            return _constructor.Invoke(values.AsSpan());
        }

        private static MethodInvoker Getter(Type type, string name) =>
            MethodInvoker.Create(type.GetProperty(name)?.GetMethod
                ?? throw new ArgumentException(
                    $"{type.Name}'s constructor takes {name}, and there is no property of that name to write down."));
    }

    /// <summary>Records within records.</summary>
    private sealed class Records : JsonConverterFactory
    {
        public override bool CanConvert(Type type) => IsRecord(type);

        public override JsonConverter CreateConverter(Type type, JsonSerializerOptions options) => new Converter(type);

        private sealed class Converter(Type place) : JsonConverter<object>
        {
            public override bool CanConvert(Type type) => type == place;

            public override object Read(ref Utf8JsonReader json, Type type, JsonSerializerOptions options) =>
                RecordText.Read(ref json, place, place.IsAbstract);

            public override void Write(Utf8JsonWriter json, object record, JsonSerializerOptions options)
            {
                if (!place.IsAbstract && record.GetType() != place)
                    throw new LostValueException(
                        $"its {record.GetType().Name} would be read as a plain {place.Name}. Make that type abstract");

                var type = record.GetType();
                var name = !place.IsAbstract ? null
                    : place == typeof(Message) || type.IsGenericType ? FullName(type) : ShortName(type);
                RecordText.Write(json, record, name);
            }
        }
    }
}
