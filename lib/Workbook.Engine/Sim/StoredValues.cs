using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Workbook.Sim;

/// <summary>
/// Checks the values that are stored as JSON, as <see cref="StoredShape"/> checks their types. JSON
/// reads back only the declared type, so it would lose a subclass or a collection's comparer.
/// </summary>
internal static class StoredValues
{
    /// <summary>Makes JSON check each value of a type before it writes the value.</summary>
    internal static void AddChecks(JsonTypeInfo shape)
    {
        if (shape.Kind == JsonTypeInfoKind.None || shape.Type.IsValueType || shape.Type.IsArray) return;
        if (shape.Kind != JsonTypeInfoKind.Object)
            shape.OnSerializing += new CollectionCheck(shape.Type).Check;
        else if (!shape.Type.IsSealed)
            shape.OnSerializing += value => RefuseSubclass(value.GetType(), shape.Type);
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
        private const BindingFlags NonPublic = BindingFlags.Instance | BindingFlags.NonPublic;

        private readonly ConcurrentDictionary<Type, Action<object>?> _checkByType = [];

        /// <summary>
        /// Whether the member is declared as read-only. It then needs no comparer to stay sorted:
        /// JSON keeps the order of its items, and nobody can add more.
        /// </summary>
        private bool IsReadOnly => declared.Name.StartsWith("IReadOnly", StringComparison.Ordinal)
            || declared.Name == typeof(IEnumerable<>).Name;

        public void Check(object collection)
        {
            var type = collection.GetType();
            if (!_checkByType.TryGetValue(type, out var check))
            {
                check = MakeCheck(type);
                _checkByType[type] = check;
            }

            check?.Invoke(collection);
        }

        private Action<object>? MakeCheck(Type actual)
        {
            if (actual != declared && !StoredShape.IsBuiltIn(actual)) throw CreateTypeError(actual);

            var comparerProperty = actual.GetProperty("Comparer") ?? actual.GetProperty("KeyComparer");
            if (comparerProperty is not null) return MakeComparerCheck(actual, comparerProperty);

            // A read-only wrapper uses the comparer of the collection inside.
            var innerProperty = actual.GetProperty("Dictionary", NonPublic)
                ?? actual.GetProperty("Set", NonPublic);
            if (innerProperty is null) return null;
            return wrapper => Check(innerProperty.GetValue(wrapper)!);
        }

        private Action<object>? MakeComparerCheck(Type actual, PropertyInfo property)
        {
            if (property.PropertyType.GenericTypeArguments is not [var keyType]) return null;
            if (declared.Name == typeof(ICollection<>).Name)
                throw new LostValueException($"its {StoredShape.NameOf(actual)} would be read as a list, "
                    + "which allows duplicates. Declare a HashSet or a Dictionary");

            var isSorted = property.PropertyType.GetGenericTypeDefinition() == typeof(IComparer<>);
            if (isSorted && declared.IsInterface && !IsReadOnly) throw CreateTypeError(actual);

            var comparerType = isSorted ? typeof(Comparer<>) : typeof(EqualityComparer<>);
            var defaultProperty = comparerType.MakeGenericType(keyType).GetProperty(nameof(Comparer.Default))!;
            var defaultComparer = defaultProperty.GetValue(null);

            // In a program without cultures (InvariantGlobalization), the default order is ordinal.
            var isDefaultOrdinal = Comparer<string>.Default.Compare("B", "a") < 0;
            var allowsOrdinal = !isSorted || IsReadOnly || isDefaultOrdinal;
            var getter = MethodInvoker.Create(property.GetMethod!);
            return collection =>
            {
                var comparer = getter.Invoke(collection);
                if (Equals(comparer, defaultComparer)) return;
                if (allowsOrdinal && StringComparer.Ordinal.Equals(comparer)) return;
                throw new LostValueException("its comparer is not stored. "
                    + "Store a plain list or dictionary, and build the collection from that");
            };
        }

        private LostValueException CreateTypeError(Type actual) => new(
            $"its {StoredShape.NameOf(actual)} would be read as a plain {StoredShape.NameOf(declared)}. "
                + "Store a plain list or dictionary, and keep anything else beside it");
    }
}

/// <summary>
/// A value would not come back as it was. JSON adds the value's path, such as <c>$.Log</c>.
/// </summary>
internal sealed class LostValueException(string reason) : JsonException(reason)
{
    /// <param name="root">The name of the type or member at which the path begins.</param>
    public ArgumentException ToRefusal(string root) => StoredShape.CreateError(root + Path?.TrimStart('$'), Message);
}
