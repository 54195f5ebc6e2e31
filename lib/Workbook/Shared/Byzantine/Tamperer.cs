using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Workbook.Sim;

namespace Workbook.Byzantine;

/// <summary>
/// Makes lies out of genuine messages, for any protocol. It changes one field or list, at any
/// depth, and often takes the new value from another message. The original stays as it is.
/// </summary>
/// <remarks>
/// It works like a fuzzer that knows its input's structure. It walks down a random path of the
/// message, and then mutates a value, or splices in a <em>donor</em>: a part of an earlier message.
/// It looks into records, arrays, and read-only lists and dictionaries. It replaces other values
/// whole. A field becomes null only if it was null in another message.
/// </remarks>
/// <param name="random">Picks the changes.</param>
internal sealed class Tamperer(Rng random)
{
    private const int MaxSeenMessages = 300;
    private const int MaxDonorAttempts = 12;

    private readonly List<object> _seenMessages = [];
    private readonly Dictionary<Type, PropertyInfo[]> _fieldsByType = [];

    /// <summary>The messages that it remembers, the oldest first.</summary>
    public IReadOnlyList<object> SeenMessages => _seenMessages;

    /// <summary>
    /// Finishes each changed record, the innermost first. Here a liar can give the record a new
    /// signature or proof of work.
    /// </summary>
    public Func<object, object> Seal { get; set; } = changed => changed;

    public void Remember(object message)
    {
        if (_seenMessages.Count > 0 && ReferenceEquals(_seenMessages[^1], message)) return;
        _seenMessages.Add(message);

        // When the memory is full, forget the oldest third.
        if (_seenMessages.Count > MaxSeenMessages)
            _seenMessages.RemoveRange(0, MaxSeenMessages / 3);
    }

    /// <summary>A message that it remembers, most often a recent one; or null.</summary>
    public T? Recall<T>() where T : class
    {
        var candidates = _seenMessages.OfType<T>().ToList();
        return candidates.Count > 0 ? PickRecent(candidates, random) : null;
    }

    /// <summary>A copy with one change, or sometimes two. A change may have no effect.</summary>
    public T Alter<T>(T message) where T : class
    {
        var lie = MutatePart(Part.Of(message), random);
        if (random.Chance(0.2)) lie = MutatePart(lie, random);
        return (T)lie.Value!;
    }

    /// <summary>
    /// The first of a few lies that passes a check, or null. A liar can run its victim's checks
    /// itself, so it soon finds a gap in them.
    /// </summary>
    public T? Alter<T>(T message, Func<T, bool> passes, int attempts = 6) where T : class
    {
        for (var attempt = 0; attempt < attempts; attempt++)
        {
            var lie = Alter(message);
            if (AreDifferent(Part.Of(lie), Part.Of(message)) && passes(lie)) return lie;
        }

        return null;
    }

    /// <summary>Remembers all that these nodes hear and say, and lets them lie.</summary>
    /// <param name="liars">The nodes.</param>
    /// <param name="lie">
    /// Gets the asker, its request and the true reply. Returns a false reply, or null.
    /// </param>
    public void Intercept(Simulation run, IReadOnlyList<NodeId> liars, Func<NodeId, Message, Message, Message?> lie)
    {
        var requestByCall = new Dictionary<(NodeId Asker, long Call), Message>();
        run.Network.Sending += envelope =>
        {
            var isByLiar = liars.Contains(envelope.From.Id);
            if (!isByLiar && !liars.Contains(envelope.To.Id)) return;

            Remember(envelope.Message);
            if (!envelope.IsAnswer)
                requestByCall[(envelope.From.Id, envelope.CallNumber)] = envelope.Message;
            else if (isByLiar && requestByCall.TryGetValue((envelope.To.Id, envelope.CallNumber), out var request))
                envelope.Message = lie(envelope.To.Id, request, envelope.Message) ?? envelope.Message;
        };
    }

    private static T PickRecent<T>(IReadOnlyList<T> items, Rng rng)
    {
        var distanceFromEnd = (int)rng.NextLogUniform(1, items.Count + 1);
        return items[^Math.Min(items.Count, distanceFromEnd)];
    }

    private Part MutatePart(Part part, Rng rng)
    {
        var children = PartsOf(part);
        var itemType = ItemTypeOf(part.Type);
        var isLeaf = children.Count == 0 && itemType is null;

        var spliceChance = isLeaf ? 0.5 : 0.15;
        var replacement = rng.Chance(spliceChance) ? SpliceDonor(part, rng) : null;
        if (replacement is not null) return replacement;

        if (isLeaf) return MutateLeaf(part, rng);
        if (itemType is null) return MutateRecord(part, children, rng);

        var items = MutateItems(children, itemType, rng);
        return part with { Value = CreateCollection(part.Type, items) };
    }

    private Part MutateLeaf(Part leaf, Rng rng)
    {
        var nearbyValue = PickNearbyValue(leaf.Value, rng);
        if (nearbyValue is not null) return leaf with { Value = nearbyValue };
        return SpliceDonor(leaf, rng) ?? leaf;
    }

    private Part MutateRecord(Part record, List<Part> fields, Rng rng)
    {
        // A message may keep its fields and change its type, as when a prepare becomes a commit.
        var changesKind = rng.Chance(0.1) && record.Type.IsAbstract;
        var otherKind = changesKind ? FindDonor(IsOtherKind, rng) : null;
        if (otherKind is null)
        {
            var index = PickFieldIndex(fields, rng);
            fields[index] = MutatePart(fields[index], rng);
        }

        var template = otherKind ?? record;
        var copy = CopyWithFields(template.Value!, fields);
        return record with { Value = Seal(copy) };

        bool IsOtherKind(Part donor)
        {
            if (!record.Type.IsInstanceOfType(donor.Value)) return false;
            if (donor.Value.GetType() == record.Value!.GetType()) return false;

            var donorShape = PartsOf(donor).Select(field => (field.Name, field.Type));
            return donorShape.SequenceEqual(fields.Select(field => (field.Name, field.Type)));
        }
    }

    /// <summary>A field with parts has more places for a lie, so it is twice as likely.</summary>
    private int PickFieldIndex(List<Part> fields, Rng rng)
    {
        var weightedIndexes = new List<int>();
        foreach (var (index, field) in fields.Index())
        {
            weightedIndexes.Add(index);
            var hasParts = PartsOf(field).Count > 1 || field.Value is ICollection { Count: > 0 };
            if (hasParts) weightedIndexes.Add(index);
        }

        return rng.Pick(weightedIndexes);
    }

    private List<Part> MutateItems(List<Part> items, Type itemType, Rng rng)
    {
        if (items.Count == 0 || rng.Chance(0.15))
        {
            if (rng.Chance(0.7)) InsertDonor(items, itemType, rng);
            return items;
        }

        var otherIndex = rng.Next(items.Count);
        var index = rng.Chance(0.7) ? rng.Next(items.Count) : items.Count - 1;

        // Half of the twelve cases rearrange the list, and the others go on into its items.
        switch (rng.Next(12))
        {
            case 0:
                items.Clear();
                break;
            case 1:
                items.RemoveAt(index);
                break;
            case 2:
                items.RemoveRange(index, items.Count - index);
                break;
            case 3:
                items.Insert(otherIndex, items[index]);
                break;
            case 4:
                items[index] = items[index] with { Value = items[otherIndex].Value };
                break;
            case 5:
                (items[index], items[otherIndex]) = (items[otherIndex], items[index]);
                break;
            case 6 or 7:
                // Equal seeds change all items alike, so the votes of a certificate still match.
                var seed = rng.NextUInt64();
                return items.ConvertAll(item => MutatePart(item, new Rng(seed)));
            default:
                items[index] = MutatePart(items[index], rng);
                break;
        }

        return items;
    }

    private void InsertDonor(List<Part> items, Type itemType, Rng rng)
    {
        var donor = FindDonor(part => itemType.IsInstanceOfType(part.Value), rng);
        if (donor is null) return;

        var index = rng.Next(items.Count + 1);
        items.Insert(index, donor);
    }

    private static object? PickNearbyValue(object? value, Rng rng)
    {
        // Most steps are off by one, and a few are far off.
        var step = rng.Pick([-1, -1, 1, 1, 1, 100]);
        return value switch
        {
            bool flag => !flag,
            string text => rng.Pick(["", text + "x", text[..Math.Max(0, text.Length - 1)]]),
            TimeSpan time => time + (step * rng.Pick([1.Milliseconds(), 1.Hours(), 24.Hours()])),
            byte number => (byte)(number + step),
            int number => number + step,
            uint number => (uint)(number + step),
            long number => rng.Chance(0.25) ? -number : number + step,
            ulong number => number + (ulong)step,
            _ => null,
        };
    }

    /// <summary>Takes the value of the same field elsewhere, or any value of its type.</summary>
    private Part? SpliceDonor(Part part, Rng rng)
    {
        // A list's item and a whole message have no field name.
        var needsSameField = part.Name != "" && rng.Chance(0.7);
        var donor = FindDonor(IsSuitable, rng);
        return donor is null ? null : part with { Value = donor.Value };

        bool IsSuitable(Part candidate)
        {
            if (Equals(candidate.Value, part.Value)) return false;
            if (needsSameField)
            {
                if (candidate.Name != part.Name || candidate.Type != part.Type) return false;

                // A field of another record may allow null where this one does not.
                return candidate.Value is not null || candidate.DeclaringType == part.DeclaringType;
            }

            var wantedType = part.Value?.GetType() ?? part.Type;
            return candidate.Value?.GetType() == wantedType;
        }
    }

    private Part? FindDonor(Func<Part, bool> isSuitable, Rng rng)
    {
        if (_seenMessages.Count == 0) return null;

        List<Part> candidates = [];
        for (var attempt = 0; attempt < MaxDonorAttempts; attempt++)
        {
            var message = PickRecent(_seenMessages, rng);
            CollectCandidates(Part.Of(message));
            if (candidates.Count > 0) return rng.Pick(candidates);
        }

        return null;

        void CollectCandidates(Part part)
        {
            if (isSuitable(part)) candidates.Add(part);
            var children = PartsOf(part);

            // One item of each list is enough, and a whole proof can be large.
            if (children.Count > 0 && ItemTypeOf(part.Type) is not null) CollectCandidates(rng.Pick(children));
            else children.ForEach(CollectCandidates);
        }
    }

    /// <summary>The type of a list's items, or of a dictionary's values; otherwise null.</summary>
    private static Type? ItemTypeOf(Type type)
    {
        if (type.IsArray) return type.GetElementType();
        if (type.IsInterface && type.IsAssignableTo(typeof(IEnumerable))) return type.GenericTypeArguments[^1];
        return null;
    }

    private List<Part> PartsOf(Part part)
    {
        var value = part.Value;
        var itemType = ItemTypeOf(part.Type);
        if (value is null or string or NodeId) return [];

        if (itemType is not null && value is IDictionary dictionary)
        {
            var keys = dictionary.Keys.Cast<string>().Order(StringComparer.Ordinal);
            return [.. keys.Select(key => new Part(itemType, key, dictionary[key]))];
        }

        if (itemType is not null && value is IEnumerable items)
            return [.. items.Cast<object>().Select(item => new Part(itemType, Name: "", item))];

        return FieldsOf(value.GetType())
            .Select(field => new Part(field.PropertyType, field.Name, field.GetValue(value), field.DeclaringType))
            .ToList();
    }

    /// <summary>
    /// Compares two parts by their contents. A record's own Equals would compare its lists by
    /// reference.
    /// </summary>
    private bool AreDifferent(Part first, Part second)
    {
        if (first.Name != second.Name) return true;
        if (Equals(first.Value, second.Value)) return false;
        if (first.Value is null || second.Value is null) return true;

        var firstParts = PartsOf(first);
        var secondParts = PartsOf(second);
        var isCollection = ItemTypeOf(first.Type) is not null;
        var haveSameShape = isCollection
            ? firstParts.Count == secondParts.Count
            : firstParts.Count > 0 && first.Value.GetType() == second.Value.GetType();
        return !haveSameShape || firstParts.Zip(secondParts).Any(pair => AreDifferent(pair.First, pair.Second));
    }

    private PropertyInfo[] FieldsOf(Type type)
    {
        if (_fieldsByType.TryGetValue(type, out var fields)) return fields;

        var canBeCopied = type.IsValueType || FindCloneMethod(type) is not null;
        fields = type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(field => canBeCopied && field.CanWrite)
            .OrderBy(field => field.Name, StringComparer.Ordinal)
            .ToArray();
        _fieldsByType[type] = fields;
        return fields;
    }

    /// <summary>The method behind a record's <c>with</c>.</summary>
    private static MethodInfo? FindCloneMethod(Type type) =>
        type.GetMethod("<Clone>$", BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly);

    private object CopyWithFields(object record, List<Part> values)
    {
        // A struct has no clone method, but GetObjectValue copies it.
        var cloneMethod = FindCloneMethod(record.GetType());
        var copy = cloneMethod?.Invoke(record, parameters: null) ?? RuntimeHelpers.GetObjectValue(record);
        foreach (var (field, part) in FieldsOf(record.GetType()).Zip(values)) field.SetValue(copy, part.Value);
        return copy;
    }

    private static object CreateCollection(Type type, List<Part> items)
    {
        var isDictionary = type.GenericTypeArguments.Length == 2;
        if (isDictionary)
        {
            var dictionaryType = typeof(Dictionary<,>).MakeGenericType(type.GenericTypeArguments);
            var dictionary = (IDictionary)Activator.CreateInstance(dictionaryType)!;
            foreach (var item in items) dictionary[item.Name] = item.Value;
            return dictionary;
        }

        var array = Array.CreateInstance(ItemTypeOf(type)!, items.Count);
        foreach (var (index, item) in items.Index()) array.SetValue(item.Value, index);
        return array;
    }

    /// <summary>A value, with its declared type and its field or key, if it has one.</summary>
    private sealed record Part(Type Type, string Name, object? Value, Type? DeclaringType = null)
    {
        public static Part Of<T>(T message) => new(typeof(T), Name: "", message);
    }
}
