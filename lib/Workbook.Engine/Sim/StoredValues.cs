using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Workbook.Sim;

/// <summary>
/// The part of <see cref="StoredShape"/>'s rule that only a value can show. JSON reads back the
/// declared type, so it loses a subclass, and a collection's comparer.
/// </summary>
internal static class StoredValues
{
    /// <summary>Makes JSON check each value of a type before it writes the value.</summary>
    internal static void Guard(JsonTypeInfo shape)
    {
        if (shape.Kind == JsonTypeInfoKind.None || shape.Type.IsValueType || shape.Type.IsArray) return;
        if (shape.Kind != JsonTypeInfoKind.Object) shape.OnSerializing += new CollectionCheck(shape.Type).Check;
        else if (!shape.Type.IsSealed) shape.OnSerializing += value => RefuseSubclass(value.GetType(), shape.Type);
    }

    private static void RefuseSubclass(Type actual, Type declared)
    {
        if (actual == declared) return;
        throw new LostValueException(
            $"its {actual.Name} would be read as a plain {declared.Name}. Use one record for all kinds, "
                + $"or put [JsonDerivedType(typeof({actual.Name}), \"{actual.Name}\")] on {declared.Name}");
    }

    /// <summary>Checks the collections in members of one declared type.</summary>
    private sealed class CollectionCheck(Type declared)
    {
        private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;

        private readonly ConcurrentDictionary<Type, Action<object>?> _checks = [];

        /// <summary>Such a member comes back in its order, and nobody can add to it.</summary>
        private bool IsReadOnly => declared.Name.StartsWith("IReadOnly", StringComparison.Ordinal)
            || declared.Name == typeof(IEnumerable<>).Name;

        public void Check(object collection)
        {
            var type = collection.GetType();
            if (!_checks.TryGetValue(type, out var check)) check = _checks[type] = MakeCheck(type);
            check?.Invoke(collection);
        }

        private Action<object>? MakeCheck(Type actual)
        {
            if (actual != declared && !StoredShape.IsBuiltIn(actual)) throw OtherType(actual);
            if ((actual.GetProperty("Comparer") ?? actual.GetProperty("KeyComparer")) is { } comparer)
                return MakeComparerCheck(actual, comparer);

            // A read-only wrapper uses the comparer of the collection inside.
            var inner = actual.GetProperty("Dictionary", Hidden) ?? actual.GetProperty("Set", Hidden);
            return inner is null ? null : wrapper => Check(inner.GetValue(wrapper)!);
        }

        private Action<object>? MakeComparerCheck(Type actual, PropertyInfo property)
        {
            if (property.PropertyType.GenericTypeArguments is not [var key]) return null;
            var isSorted = property.PropertyType.GetGenericTypeDefinition() == typeof(IComparer<>);
            if (isSorted && declared.IsInterface && !IsReadOnly) throw OtherType(actual);
            var usual = (isSorted ? typeof(Comparer<>) : typeof(EqualityComparer<>))
                .MakeGenericType(key).GetProperty(nameof(Comparer.Default))!.GetValue(null);
            // In a program without cultures (InvariantGlobalization), the default order is ordinal.
            var allowsOrdinal = !isSorted || IsReadOnly || Comparer<string>.Default.Compare("B", "a") < 0;
            var getter = MethodInvoker.Create(property.GetMethod!);
            return collection =>
            {
                var comparer = getter.Invoke(collection);
                if (Equals(comparer, usual) || (allowsOrdinal && StringComparer.Ordinal.Equals(comparer))) return;
                throw new LostValueException("its comparer is not stored. "
                    + "Store a plain list or dictionary, and build the collection from that");
            };
        }

        private LostValueException OtherType(Type actual) => new(
            $"its {StoredShape.NameOf(actual)} would be read as a plain {StoredShape.NameOf(declared)}. "
                + "Store a plain list or dictionary, and keep anything else beside it");
    }
}

/// <summary>A value breaks the rule. JSON adds the path to it, such as <c>$.Log</c>.</summary>
internal sealed class LostValueException(string why) : JsonException(why)
{
    /// <param name="root">The name of the type or member at which the path begins.</param>
    public ArgumentException ToRefusal(string root) => StoredShape.Refusal(root + Path?.TrimStart('$'), Message);
}
