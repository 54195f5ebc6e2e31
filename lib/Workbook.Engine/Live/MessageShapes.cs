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
        if (info.Type.IsDefined(typeof(InProcessAttribute), inherit: false))
            throw new NotSupportedException($"{info.Type} holds data that cannot leave its process.");

        // These are the same checks against lost data as for values that a node stores on disk.
        StoredValues.AddChecks(info);

        // A nullable value is written as its underlying type.
        if (info.Kind != JsonTypeInfoKind.Object || Nullable.GetUnderlyingType(info.Type) is not null) return;
        RemoveComputedProperties(info);
    }

    private static void RemoveComputedProperties(JsonTypeInfo info)
    {
        for (var index = info.Properties.Count - 1; index >= 0; index--)
        {
            var isComputed = info.Properties[index] is { Set: null, AssociatedParameter: null };
            if (isComputed) info.Properties.RemoveAt(index);
        }
    }
}
