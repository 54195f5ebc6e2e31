using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Workbook.Sim;

/// <summary>
/// Gives a receiver a message as it was when it was sent. A real network copies all of a message.
/// This copies only the parts that can change, so an immutable message stays the same object.
/// </summary>
/// <param name="runsQueries">If false, the copy of a query is a query on copied data.</param>
internal sealed class MessageCopier(bool runsQueries)
{
    /// <summary>It costs less to look at fewer objects again than to remember them.</summary>
    private const int FewestObjectsToRemember = 32;

    /// <summary>Spares the walk along a whole chain or log, each time that it is sent.</summary>
    private static readonly ConditionalWeakTable<object, object?> KnownImmutable = [];

    /// <summary>Two references to one object stay that, and a cycle ends.</summary>
    private readonly Dictionary<object, object> _copiesByOriginal = new(ReferenceEqualityComparer.Instance);

    /// <summary>The copies that still hold the parts of their originals.</summary>
    private readonly Stack<object> _shallowCopies = [];

    private readonly Stack<(object Table, Type Item)> _hashTables = [];

    /// <summary>The message itself if nothing in it can change; otherwise a copy.</summary>
    /// <exception cref="ArgumentException">A part of the message can't be copied.</exception>
    public static Message Copy(Message message) =>
        CanChange(message) ? (Message)new MessageCopier(runsQueries: true).CopyAll(message) : message;

    /// <summary>
    /// The same for records of any type, which must not change meanwhile. A part that they share
    /// is copied once, so records that refer to each other cost no more than others.
    /// </summary>
    /// <inheritdoc cref="Copy"/>
    public static IEnumerable<T> CopyRecords<T>(IEnumerable<T> records)
    {
        var copier = new MessageCopier(runsQueries: false);
        foreach (var record in records)
            yield return record is object value && CanChange(value) ? (T)copier.CopyAll(value) : record;
    }

    private static bool CanChange(object value)
    {
        var layout = MessageLayout.Of(value);
        if (layout.IsImmutable || layout.IsWritable) return layout.IsWritable;

        // Most messages are decided by their own fields, which spares the tables of a search.
        var needsSearch = false;
        foreach (var field in layout.Fields)
        {
            if (field.GetValue(value) is not { } part) continue;
            var inner = MessageLayout.Of(part);
            if (inner.IsWritable && !layout.IsFrozen) return true;
            needsSearch |= !inner.IsImmutable;
        }

        return needsSearch && HoldsWritablePart(value);
    }

    private static bool HoldsWritablePart(object value)
    {
        HashSet<object> seen = new(ReferenceEqualityComparer.Instance);
        Stack<object?> pending = new([value]);
        while (pending.TryPop(out var part))
        {
            if (part is null || MessageLayout.Of(part) is not { IsImmutable: false } layout) continue;
            if (layout.IsWritable) return true;
            if (KnownImmutable.TryGetValue(part, out _) || !seen.Add(part)) continue;

            foreach (var field in layout.Fields)
            {
                var inner = field.GetValue(part);
                if (layout.IsFrozen && inner is Array items)
                {
                    foreach (var item in items) pending.Push(item);
                }
                else
                {
                    pending.Push(inner);
                }
            }
        }

        if (seen.Count < FewestObjectsToRemember) return false;
        foreach (var part in seen) KnownImmutable.TryAdd(part, null);
        return false;
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = nameof(MemberwiseClone))]
    private static extern object Clone(object original);

    private static object? CallGeneric(string name, Type item, object argument) => typeof(MessageCopier)
        .GetMethod(name, BindingFlags.Static | BindingFlags.NonPublic)!.MakeGenericMethod(item)
        .Invoke(null, BindingFlags.DoNotWrapExceptions, binder: null, [argument], culture: null);

    private static T[] RunQuery<T>(IEnumerable<T> query) => [.. query];

    /// <summary>The copy of a key may have another hash code than its original.</summary>
    private static void Rehash<T>(ICollection<T> table)
    {
        if (table.All(table.Contains)) return;
        if (table.IsReadOnly) throw Refuse("a read-only table whose keys can change", "use numbers or text as keys");

        T[] items = [.. table];
        table.Clear();
        foreach (var item in items) table.Add(item);
    }

    private static ArgumentException Refuse(string part, string advice) =>
        new($"A message or a record that holds {part} can't be copied: {advice}.");

    private object CopyAll(object value)
    {
        var copy = CopyChangeable(value);
        while (_shallowCopies.TryPop(out var part)) CopyParts(part);
        while (_hashTables.TryPop(out var next)) CallGeneric(nameof(Rehash), next.Item, next.Table);
        return copy;
    }

    private object? CopyValue(object? value) => value is not null && CanChange(value) ? CopyChangeable(value) : value;

    private object CopyChangeable(object value)
    {
        if (_copiesByOriginal.TryGetValue(value, out var earlierCopy)) return earlierCopy;

        var layout = MessageLayout.Of(value);
        if (layout.IsBuilder) throw Refuse("a builder", "call ToImmutable() on it");

        var copy = runsQueries && layout.QueryItem is { } item
            ? CallGeneric(nameof(RunQuery), item, value)!
            : Clone(value);
        _copiesByOriginal[value] = copy;
        if (layout.HashTableItem is { } entry) _hashTables.Push((copy, entry));

        // Its holder stores a struct by value, so a struct must be complete now.
        if (copy is ValueType) CopyParts(copy);
        else _shallowCopies.Push(copy);
        return copy;
    }

    private void CopyParts(object copy)
    {
        var layout = MessageLayout.Of(copy);
        if (copy is Array array && !layout.HasImmutableItems) CopyItems(array);
        foreach (var field in layout.Fields)
        {
            var part = CopyValue(field.GetValue(copy));
            if (part is IEnumerable && !field.FieldType.IsInstanceOfType(part))
                throw Refuse("a query", "call ToList() on it");
            field.SetValue(copy, part);
        }
    }

    private void CopyItems(Array array)
    {
        if (array is object?[] items)
        {
            for (var index = 0; index < items.Length; index++) items[index] = CopyValue(items[index]);
            return;
        }

        var indices = new int[array.Rank];
        for (var place = 0; place < array.Length; place++)
        {
            for (int dimension = 0, rest = place; dimension < array.Rank; dimension++)
                (rest, indices[dimension]) = Math.DivRem(rest, array.GetLength(dimension));
            array.SetValue(CopyValue(array.GetValue(indices)), indices);
        }
    }
}
