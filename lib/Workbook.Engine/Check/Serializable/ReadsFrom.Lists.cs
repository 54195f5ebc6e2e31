using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Workbook.Check;

/// <summary>Lists show in which order they grew.</summary>
internal sealed partial class ReadsFrom
{
    private void ReadList(ref RecordAccess access, RecordState record, TransactionOperation read)
    {
        var reader = access.Transaction;
        var list = read.ElementSpan;
        if (!TryExtendVersionOrder(reader, access.Key, record, read)) return;
        var before = list.Length - record.OwnAppends.Count;
        if (before < 0 || !list[before..].SequenceEqual(CollectionsMarshal.AsSpan(record.OwnAppends)!))
        {
            ImpossibleRead = new(
                "impossible",
                $"{NameOf(reader)} read {read.Key} = {read.ShortValue}, which does not end with what it had itself appended, {string.Join(' ', record.OwnAppends.Select(Texts.Quoted))}.",
                [reader]);
        }
        else if (record.LastReadLength >= 0 && record.LastReadLength != before)
        {
            ImpossibleRead = new(
                "impossible",
                $"{NameOf(reader)} read {read.Key} twice, and somebody else had appended to it in between.",
                [reader]);
        }
        else if (record.LastReadLength < 0)
        {
            access.VersionRead = before;
        }

        record.LastReadLength = list.Length;
        record.OwnAppends.Clear();
    }

    /// <summary>
    /// Of any two lists read, one must be a prefix of the other. Returns false if it is not.
    /// </summary>
    private bool TryExtendVersionOrder(int reader, int key, RecordState record, TransactionOperation read)
    {
        var list = read.ElementSpan;
        var longest = record.LongestList;
        var common = Math.Min(list.Length, longest.Length);
        var same = list[..common].SequenceEqual(longest.AsSpan(0, common)) ? common : list.CommonPrefixLength(longest);
        for (var place = same; place < list.Length; place++)
        {
            ref var writers = ref CollectionsMarshal.GetValueRefOrNullRef(_writersByValue, (key, list[place]));
            if (Unsafe.IsNullRef(ref writers))
            {
                return Fails(
                    $"{NameOf(reader)} read {read.Key} = {read.ShortValue}, but nobody appended {Texts.Quoted(list[place])}.",
                    reader);
            }

            if (writers.Count > 1) throw CreateAmbiguityError(reader, key, list[place], false);
            if (same < common ? list[..place].Contains(list[place]) : writers.ListPosition > 0)
            {
                return Fails(
                    $"{NameOf(reader)} read {read.Key} = {read.ShortValue}, in which {Texts.Quoted(list[place])} stands twice.",
                    reader);
            }

            if (same < common)
            {
                var other = new TransactionOperation(TransactionFunction.Read, record.Name) { Elements = longest };
                return Fails(
                    $"{NameOf(record.LongestReader)} read {read.Key} = {other.ShortValue} and {NameOf(reader)} read {read.ShortValue}: "
                        + "no list grows into both (incompatible order).", record.LongestReader, reader);
            }

            writers.ListPosition = place + 1;
            record.Writers.Add(writers.First);
            TryObserveWriter(reader, writers.First, read);
        }

        if (list.Length > longest.Length) (record.LongestList, record.LongestReader) = ((string[])read.Elements!, reader);
        return true;
    }

    /// <summary>Makes the checks that need all reads.</summary>
    private void CheckListReads()
    {
        foreach (var access in Accesses)
        {
            var record = Records[access.Key];
            if (!record.IsList || access.VersionRead <= 0) continue;
            var writer = record.Writers[access.VersionRead - 1];
            var newest = record.LongestList[access.VersionRead - 1];
            if (writer == access.Transaction)
            {
                Fails($"{NameOf(writer)} read {newest} in {record.Name} before it had itself appended it.", writer);
            }
            else if (IntermediateRead is null
                && _finalWrites[(access.Key, writer)] != newest
                && _transactions[writer].Outcome != TransactionOutcome.Aborted)
            {
                ReportIntermediateRead(
                    access.Transaction,
                    writer,
                    access.Key,
                    new(TransactionFunction.Read, record.Name) { Elements = record.LongestList[..access.VersionRead] });
            }
        }

        foreach (var transaction in _repeatedAppenders.Where(HasCommitted).Order()) CheckAppendOrder(transaction);
    }

    /// <summary>
    /// A transaction's elements must appear in the order in which it appended them, without gaps.
    /// </summary>
    private void CheckAppendOrder(int transaction)
    {
        var places = new Dictionary<string, (int Place, string? Value)>();
        foreach (var append in _transactions[transaction].Operations.Where(
            operation => operation.Function == TransactionFunction.Append))
        {
            var place = _writersByValue[(_keyByName[append.Key], append.Value)].ListPosition;
            // An element that nobody read comes after all that were read.
            if (place == 0) place = int.MaxValue;
            if (places.TryGetValue(append.Key, out var before) && before.Place > place)
            {
                var first = Texts.Quoted(before.Value);
                var second = Texts.Quoted(append.Value);
                Fails(
                    $"{NameOf(transaction)} appended {first} to {append.Key} and then {second}, but {second} was read without {first} before it.",
                    transaction);
            }

            places[append.Key] = (place, append.Value);
        }
    }

    private bool Fails(string sentence, params int[] transactions)
    {
        ImpossibleRead ??= new("impossible", sentence, transactions);
        return false;
    }
}
