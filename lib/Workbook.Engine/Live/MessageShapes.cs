using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Workbook.Sim;

namespace Workbook.Live;

/// <summary>
/// Adjusts the JSON form of the types in messages. It leaves out computed members, and refuses a
/// value that would silently lose data (<see cref="StoredShape"/>).
/// </summary>
internal static class MessageShapes
{
    public static void Adjust(JsonTypeInfo info)
    {
        if (info.Type.IsDefined(typeof(InProcessAttribute), false))
            throw new NotSupportedException($"{info.Type} holds what only the process has that made it.");

        StoredValues.Guard(info);

        // A nullable value is written as its underlying type.
        if (info.Kind != JsonTypeInfoKind.Object || Nullable.GetUnderlyingType(info.Type) is not null) return;
        LeaveOutWhatIsComputed(info);
    }

    /// <summary>
    /// Throws unless that type, and all it holds, can travel. Messages in it are checked by
    /// themselves.
    /// </summary>
    /// <exception cref="NotSupportedException">
    /// The type, or something in it, can't be serialized.
    /// </exception>
    /// <exception cref="ArgumentException">Some member would not arrive as it was.</exception>
    public static void Check(JsonSerializerOptions options, NamedTypes named, Type type)
    {
        var (waiting, seen) = (new Stack<Type>([type]), new HashSet<Type> { typeof(Message) });
        while (waiting.TryPop(out var place))
        {
            var next = Nullable.GetUnderlyingType(place) ?? place;
            if (!seen.Add(next)) continue;
            if (named.CanConvert(next))
            {
                foreach (var candidate in named.For(next)) waiting.Push(candidate);
                continue;
            }

            var info = StoredShape.Check(next, options);
            foreach (var property in info.Properties) waiting.Push(property.PropertyType);
            if (info.ElementType is { } element) waiting.Push(element);
            if (info is { Kind: JsonTypeInfoKind.Object, Type.IsSealed: false } && HasHeirs(next))
                throw new NotSupportedException($"A member of type {next} might hold a subclass; make it abstract.");
        }
    }

    private static bool HasHeirs(Type type) => type.Assembly.GetTypes().Any(other => other.IsSubclassOf(type));

    private static void LeaveOutWhatIsComputed(JsonTypeInfo info)
    {
        for (var index = info.Properties.Count - 1; index >= 0; index--)
        {
            if (info.Properties[index] is { Set: null, AssociatedParameter: null }) info.Properties.RemoveAt(index);
        }
    }
}
