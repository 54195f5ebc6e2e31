namespace Workbook.Check;

/// <summary>An operation as a search sees it.</summary>
/// <param name="IsRequired">Whether it must be done before it returns; an optional one may be done
/// at any time after it was invoked, or never.</param>
/// <param name="Invoked">The time at which the search considers it invoked.</param>
internal readonly record struct Entry(Operation Operation, bool IsRequired, long Invoked)
{
    /// <summary>The operation as it is.</summary>
    public static Entry Of(Operation operation) => new(operation, operation.Outcome == Outcome.Ok, operation.Invoked);
}

/// <summary>
/// The operations of one object, prepared for a search. They are numbered by invocation, and their
/// returns cut time into moments. An open operation has a slot, which is reused after it returns.
/// So the set of done operations needs only one bit per open operation, however long the history
/// is.
/// </summary>
/// <remarks>
/// Moment m is the time just before the m-th return. An operation with an unknown outcome has no
/// return: it is optional, stays open forever, and gets a slot after all others. At equal times,
/// invocations come before returns, so those operations are concurrent.
/// </remarks>
internal sealed class Timeline
{
    /// <summary>The moment at which an optional operation has to be done.</summary>
    public const int NoMoment = int.MaxValue;

    private const int None = -1;

    public Timeline(IEnumerable<Entry> entries, StateSpace space)
    {
        (Entries, ClassOf) = SortByInvocation([.. entries], space);
        IsReadOnly = Array.ConvertAll(ClassOf, space.IsReadOnly);
        ReturningAt = SortByReturn();
        ReturnMomentOf = new int[Count];
        Array.Fill(ReturnMomentOf, NoMoment);
        for (var moment = 0; moment < MomentCount; moment++) ReturnMomentOf[ReturningAt[moment]] = moment;
        InvokedBefore = new int[MomentCount];
        for (int moment = 0, invoked = 0; moment < MomentCount; InvokedBefore[moment++] = invoked)
        {
            while (invoked < Count && Entries[invoked].Invoked <= Entries[ReturningAt[moment]].Operation.Returned)
                invoked++;
        }

        (SlotOf, PreviousSlotHolder) = (new int[Count], new int[Count]);
        RequiredSlotCount = AssignSlots();
        PreviousOptionalInClass = LinkOptionalOperations();
    }

    /// <summary>The operations by invocation, without those that cannot matter.</summary>
    public Entry[] Entries { get; }

    public int Count => Entries.Length;

    /// <summary>The meaning of each operation.</summary>
    public int[] ClassOf { get; }

    /// <summary>Whether each operation leaves every state as it is.</summary>
    public bool[] IsReadOnly { get; }

    /// <summary>The number of returns.</summary>
    public int MomentCount => ReturningAt.Length;

    /// <summary>By moment: the operation that returns then.</summary>
    public int[] ReturningAt { get; }

    /// <summary>By moment: how many operations were invoked before it.</summary>
    public int[] InvokedBefore { get; }

    /// <summary>The moment at which each operation returns.</summary>
    public int[] ReturnMomentOf { get; }

    /// <summary>The slot of each operation.</summary>
    public int[] SlotOf { get; }

    /// <summary>The operation that had the slot of each operation before it.</summary>
    public int[] PreviousSlotHolder { get; }

    /// <summary>
    /// The number of slots for operations that return. The slots of optional ones follow.
    /// </summary>
    public int RequiredSlotCount { get; }

    /// <summary>The total number of slots.</summary>
    public int SlotCount { get; private set; }

    /// <summary>
    /// The optional operation of the same meaning that was invoked last before each optional
    /// operation.
    /// </summary>
    public int[] PreviousOptionalInClass { get; }

    private static (Entry[] Entries, int[] Meanings) SortByInvocation(Entry[] entries, StateSpace space)
    {
        var end = long.MinValue;
        foreach (var entry in entries)
        {
            if (entry.IsRequired) end = Math.Max(end, entry.Operation.Returned);
        }

        // An optional operation can't matter if it changes nothing, or was invoked after the last
        // return.
        var kept = new Entry[entries.Length];
        var meanings = new int[entries.Length];
        var count = 0;
        foreach (var entry in entries)
        {
            var meaning = space.InternClass(entry.Operation);
            if (entry.IsRequired || (entry.Invoked <= end && !space.IsReadOnly(meaning) && space.MayEnableOthers(meaning)))
                (kept[count], meanings[count++]) = (entry, meaning);
        }

        var order = SortIndexes(count, (left, right) => IntervalOf(kept[left]).CompareTo(IntervalOf(kept[right])));
        return (Array.ConvertAll(order, index => kept[index]), Array.ConvertAll(order, index => meanings[index]));
    }

    private static (long, long) IntervalOf(Entry entry) => (entry.Invoked, entry.Operation.Returned);

    private int[] SortByReturn()
    {
        var requiredOperations = new List<int>(Count);
        for (var index = 0; index < Count; index++)
        {
            if (Entries[index].IsRequired) requiredOperations.Add(index);
        }

        return Array.ConvertAll(
            SortIndexes(requiredOperations.Count, (left, right) =>
                Entries[requiredOperations[left]].Operation.Returned.CompareTo(Entries[requiredOperations[right]].Operation.Returned)),
            place => requiredOperations[place]);
    }

    /// <summary>
    /// A stable sort of the numbers below the count. They are usually sorted already.
    /// </summary>
    private static int[] SortIndexes(int count, Comparison<int> compare)
    {
        var numbers = new int[count];
        var isInOrder = true;
        for (var number = 0; number < count; number++)
        {
            numbers[number] = number;
            isInOrder &= number == 0 || compare(number - 1, number) <= 0;
        }

        if (!isInOrder)
            Array.Sort(
                numbers, (left, right) => compare(left, right) is var order and not 0 ? order : left.CompareTo(right));
        return numbers;
    }

    private int AssignSlots()
    {
        var freeSlots = new Stack<int>();
        var holderOfSlot = new List<int>();
        var optionalOperations = new List<int>();
        for (int moment = 0, invoked = 0; moment < MomentCount; moment++)
        {
            for (; invoked < InvokedBefore[moment]; invoked++)
            {
                PreviousSlotHolder[invoked] = None;
                if (ReturnMomentOf[invoked] == NoMoment)
                {
                    optionalOperations.Add(invoked);
                    continue;
                }

                if (!freeSlots.TryPop(out var slot))
                {
                    slot = holderOfSlot.Count;
                    holderOfSlot.Add(None);
                }

                (SlotOf[invoked], PreviousSlotHolder[invoked], holderOfSlot[slot]) = (slot, holderOfSlot[slot], invoked);
            }

            freeSlots.Push(SlotOf[ReturningAt[moment]]);
        }

        for (var place = 0; place < optionalOperations.Count; place++) SlotOf[optionalOperations[place]] = holderOfSlot.Count + place;
        SlotCount = holderOfSlot.Count + optionalOperations.Count;
        return holderOfSlot.Count;
    }

    private int[] LinkOptionalOperations()
    {
        var before = new int[Count];
        var lastInClass = new Dictionary<int, int>();
        for (var index = 0; index < Count; index++)
        {
            before[index] = None;
            if (ReturnMomentOf[index] != NoMoment) continue;
            before[index] = lastInClass.GetValueOrDefault(ClassOf[index], None);
            lastInClass[ClassOf[index]] = index;
        }

        return before;
    }
}
