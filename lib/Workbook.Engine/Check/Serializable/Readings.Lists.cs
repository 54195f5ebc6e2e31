using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Workbook.Check;

/// <summary>Lists show in which order they grew.</summary>
internal sealed partial class Readings
{
    private void ReadList(ref Touch touch, Record record, TransactionOperation read)
    {
        var reader = touch.Transaction;
        var list = read.List;
        if (!Grow(reader, touch.Key, record, read)) return;
        var before = list.Length - record.Own.Count;
        if (before < 0 || !list[before..].SequenceEqual(CollectionsMarshal.AsSpan(record.Own)!))
        {
            Impossible = new(
                "impossible",
                $"{Name(reader)} read {read.Key} = {read.Brief}, which does not end with what it had itself appended, {string.Join(' ', record.Own.Select(Texts.Quoted))}.",
                [reader]);
        }
        else if (record.KnownLength >= 0 && record.KnownLength != before)
        {
            Impossible = new(
                "impossible",
                $"{Name(reader)} read {read.Key} twice, and somebody else had appended to it in between.",
                [reader]);
        }
        else if (record.KnownLength < 0)
        {
            touch.Read = before;
        }

        record.KnownLength = list.Length;
        record.Own.Clear();
    }

    /// <summary>
    /// Of any two lists read, one must be a prefix of the other. Returns false if it is not.
    /// </summary>
    private bool Grow(int reader, int key, Record record, TransactionOperation read)
    {
        var list = read.List;
        var longest = record.Longest;
        var common = Math.Min(list.Length, longest.Length);
        var same = list[..common].SequenceEqual(longest.AsSpan(0, common)) ? common : list.CommonPrefixLength(longest);
        for (var place = same; place < list.Length; place++)
        {
            ref var writers = ref CollectionsMarshal.GetValueRefOrNullRef(_writers, (key, list[place]));
            if (Unsafe.IsNullRef(ref writers))
            {
                return Fails(
                    $"{Name(reader)} read {read.Key} = {read.Brief}, but nobody appended {Texts.Quoted(list[place])}.",
                    reader);
            }

            if (writers.Count > 1) throw Twice(reader, key, list[place], false);
            if (same < common ? list[..place].Contains(list[place]) : writers.Place > 0)
            {
                return Fails(
                    $"{Name(reader)} read {read.Key} = {read.Brief}, in which {Texts.Quoted(list[place])} stands twice.",
                    reader);
            }

            if (same < common)
            {
                var other = new TransactionOperation(TransactionFunction.Read, record.Name) { Elements = longest };
                return Fails(
                    $"{Name(record.LongestReader)} read {read.Key} = {other.Brief} and {Name(reader)} read {read.Brief}: "
                        + "no list grows into both (incompatible order).", record.LongestReader, reader);
            }

            writers.Place = place + 1;
            record.Writers.Add(writers.First);
            Seen(reader, writers.First, read);
        }

        if (list.Length > longest.Length) (record.Longest, record.LongestReader) = ((string[])read.Elements!, reader);
        return true;
    }

    /// <summary>Makes the checks that need all reads.</summary>
    private void LookAtLists()
    {
        foreach (var touch in Touches)
        {
            var record = Records[touch.Key];
            if (!record.IsList || touch.Read <= 0) continue;
            var writer = record.Writers[touch.Read - 1];
            var newest = record.Longest[touch.Read - 1];
            if (writer == touch.Transaction)
            {
                Fails($"{Name(writer)} read {newest} in {record.Name} before it had itself appended it.", writer);
            }
            else if (Intermediate is null
                && _last[(touch.Key, writer)] != newest
                && _transactions[writer].Outcome != TransactionOutcome.Aborted)
            {
                Replaced(
                    touch.Transaction,
                    writer,
                    touch.Key,
                    new(TransactionFunction.Read, record.Name) { Elements = record.Longest[..touch.Read] });
            }
        }

        foreach (var transaction in _appendedSeveral.Where(Counts).Order()) LookAtAppends(transaction);
    }

    /// <summary>
    /// A transaction's elements must appear in the order in which it appended them, without gaps.
    /// </summary>
    private void LookAtAppends(int transaction)
    {
        var places = new Dictionary<string, (int Place, string? Value)>();
        foreach (var append in _transactions[transaction].Operations.Where(
            operation => operation.Function == TransactionFunction.Append))
        {
            var place = _writers[(_keys[append.Key], append.Value)].Place;
            // An element that nobody read comes after all that were read.
            if (place == 0) place = int.MaxValue;
            if (places.TryGetValue(append.Key, out var before) && before.Place > place)
            {
                var first = Texts.Quoted(before.Value);
                var second = Texts.Quoted(append.Value);
                Fails(
                    $"{Name(transaction)} appended {first} to {append.Key} and then {second}, but {second} was read without {first} before it.",
                    transaction);
            }

            places[append.Key] = (place, append.Value);
        }
    }

    private bool Fails(string sentence, params int[] transactions)
    {
        Impossible ??= new("impossible", sentence, transactions);
        return false;
    }
}
