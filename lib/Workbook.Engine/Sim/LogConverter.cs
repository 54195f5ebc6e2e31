using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Workbook.Sim;

/// <summary>
/// Writes lists of immutable records, such as a log. A server saves its whole log after each new
/// entry, so most entries have been written just before, and their JSON is only copied.
/// </summary>
/// <param name="plain">The options that write each entry. The result is the same as with them.</param>
internal sealed class LogConverter(JsonSerializerOptions plain) : JsonConverterFactory
{
    /// <summary>The servers of a run take turns on one thread, and their logs differ.</summary>
    private const int LogsPerThread = 8;

    /// <summary>JSON refuses a converter for a member that it should fill, even when it only writes.</summary>
    public static void IgnorePopulating(JsonTypeInfo shape)
    {
        foreach (var member in shape.Properties) member.ObjectCreationHandling = JsonObjectCreationHandling.Replace;
    }

    public override bool CanConvert(Type type) =>
        FindEntryType(type) is { IsClass: true } entry && entry != typeof(string)
        && MessageLayout.IsAlwaysImmutable(entry);

    public override JsonConverter CreateConverter(Type type, JsonSerializerOptions options) => (JsonConverter)
        Activator.CreateInstance(typeof(Converter<,>).MakeGenericType(type, FindEntryType(type)!), plain)!;

    private static Type? FindEntryType(Type type)
    {
        if (type.IsSZArray) return type.GetElementType();
        var isList = type.IsGenericType && type.GetGenericTypeDefinition() == typeof(List<>);
        return isList ? type.GenericTypeArguments[0] : null;
    }

    private sealed class Converter<TLog, TEntry>(JsonSerializerOptions plain) : JsonConverter<TLog>
        where TLog : class
        where TEntry : class
    {
        /// <summary>The log that was written last comes last.</summary>
        [ThreadStatic]
        private static List<WrittenLog<TEntry>>? _recentLogs;

        private readonly Action<object>? _check = plain.GetTypeInfo(typeof(TLog)).OnSerializing;

        public override TLog? Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            JsonSerializer.Deserialize<TLog>(ref reader, plain);

        public override void Write(Utf8JsonWriter writer, TLog log, JsonSerializerOptions options)
        {
            _check?.Invoke(log);
            ReadOnlySpan<TEntry> entries = log as TEntry[] ?? CollectionsMarshal.AsSpan(log as List<TEntry>);
            var recentLogs = _recentLogs ??= [];
            while (recentLogs.Count < LogsPerThread) recentLogs.Add(new());

            var (nearest, sharedCount) = (recentLogs[0], 0);
            foreach (var recent in recentLogs)
            {
                var count = recent.CountShared(entries);
                if (count > sharedCount) (nearest, sharedCount) = (recent, count);
            }

            // A log that has only grown is continued. Any other takes the place of the oldest.
            var written = sharedCount == nearest.Count ? nearest : recentLogs[0];
            written.BeginWith(nearest, sharedCount);
            foreach (var entry in entries[sharedCount..]) written.Add(entry, plain);
            recentLogs.Remove(written);
            recentLogs.Add(written);
            written.WriteTo(writer);
        }
    }

    /// <summary>Some entries, and their JSON array without its closing bracket.</summary>
    private sealed class WrittenLog<TEntry>
        where TEntry : class
    {
        private readonly List<TEntry> _entries = [];
        private readonly List<int> _ends = [];
        private readonly List<byte> _json = [(byte)'['];

        public int Count => _entries.Count;

        /// <summary>The number of first entries that are the very same objects.</summary>
        public int CountShared(ReadOnlySpan<TEntry> entries)
        {
            var own = CollectionsMarshal.AsSpan(_entries);
            var count = 0;
            while (count < own.Length && count < entries.Length && ReferenceEquals(own[count], entries[count])) count++;
            return count;
        }

        /// <summary>Replaces all entries by the first ones of a log, which may be this one.</summary>
        public void BeginWith(WrittenLog<TEntry> source, int count)
        {
            CopyStart(source._json, _json, count == 0 ? 1 : source._ends[count - 1]);
            CopyStart(source._ends, _ends, count);
            CopyStart(source._entries, _entries, count);
        }

        public void Add(TEntry entry, JsonSerializerOptions options)
        {
            var json = JsonSerializer.SerializeToUtf8Bytes(entry, options);
            if (Count > 0) _json.Add((byte)',');
            _json.AddRange(json);
            _ends.Add(_json.Count);
            _entries.Add(entry);
        }

        public void WriteTo(Utf8JsonWriter writer)
        {
            _json.Add((byte)']');
            writer.WriteRawValue(CollectionsMarshal.AsSpan(_json), skipInputValidation: true);
            _json.RemoveAt(_json.Count - 1);
        }

        private static void CopyStart<T>(List<T> from, List<T> to, int count)
        {
            CollectionsMarshal.SetCount(to, count);
            if (from != to) CollectionsMarshal.AsSpan(from)[..count].CopyTo(CollectionsMarshal.AsSpan(to));
        }
    }
}
