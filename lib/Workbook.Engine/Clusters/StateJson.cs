using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>
/// A process's durable state as JSON. Plain JSON silently drops the members that it can't set, and
/// a server would lose them in a crash. This class refuses such a type at the first write.
/// It also refuses a subclass in the place of its base, and a collection with its own comparer.
/// </summary>
/// <example><c>Disk.Save("state", state);</c></example>
public static class StateJson
{
    private static readonly JsonSerializerOptions Options = new()
    {
        IncludeFields = true,
        Converters = { new StoredShape.NodeIdConverter() },
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { StoredValues.AddChecks } },
    };

    private static readonly JsonSerializerOptions WriteOptions = new(Options)
    {
        Converters = { new LogConverter(Options) },
        TypeInfoResolver = Options.TypeInfoResolver!.WithAddedModifier(LogConverter.IgnorePopulating),
    };

    private static readonly ConcurrentDictionary<Type, bool> CheckedTypes = [];

    /// <summary>Writes the public fields and properties of the declared type, in UTF-8.</summary>
    /// <exception cref="ArgumentException">Some member would not come back as it was.</exception>
    public static byte[] Serialize<T>(T state)
    {
        if (!CheckedTypes.ContainsKey(typeof(T)))
        {
            StoredShape.Check(typeof(T), Options);
            CheckedTypes[typeof(T)] = true;
        }

        try
        {
            return JsonSerializer.SerializeToUtf8Bytes(state, WriteOptions);
        }
        catch (LostValueException exception)
        {
            throw exception.ToRefusal(StoredShape.NameOf(typeof(T)));
        }
    }

    /// <summary>Reads the bytes that <see cref="Serialize"/> wrote for the same type.</summary>
    /// <exception cref="JsonException">The bytes are not JSON that fits the type.</exception>
    public static T? Deserialize<T>(ReadOnlySpan<byte> json) => JsonSerializer.Deserialize<T>(json, Options);

    /// <summary>Replaces a file with the state, and flushes the disk. No crash undoes it.</summary>
    /// <exception cref="ArgumentException">Some member would not come back as it was.</exception>
    /// <exception cref="IOException">The disk is full or failing.</exception>
    public static void Save<T>(this IDisk disk, string file, T state)
    {
        disk.WriteAtomically(file, Serialize(state));
        disk.Flush();
    }

    /// <summary>Reads what <see cref="Save"/> wrote; the default if there is no file.</summary>
    /// <exception cref="JsonException">The file is not JSON that fits the type.</exception>
    public static T? Load<T>(this IDisk disk, string file) =>
        disk.Read(file) is { } json ? Deserialize<T>(json) : default;
}
