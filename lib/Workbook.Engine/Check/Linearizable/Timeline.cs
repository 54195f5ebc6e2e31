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
/// So the set of linearized operations needs only one bit per open operation, however long the
/// history is.
/// </summary>
/// <remarks>
/// Moment m is the time just before the m-th return. An operation with an unknown outcome has no
/// return: it is optional, stays open forever, and gets a slot after all others. At equal times,
/// invocations come before returns, so those operations are concurrent.
/// </remarks>
internal sealed class Timeline
{
    /// <summary>The return moment of an optional operation, which never returns.</summary>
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
        InvokedBefore = CountInvocationsPerMoment();

        SlotOf = new int[Count];
        PreviousSlotHolder = new int[Count];
        RequiredSlotCount = AssignSlots();
        PreviousOptionalInClass = LinkOptionalOperations();
    }

    /// <summary>The operations by invocation, without those that cannot matter.</summary>
    public Entry[] Entries { get; }

    public int Count => Entries.Length;

    /// <summary>The id of each operation's <see cref="OperationClass"/>.</summary>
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

    /// <summary>For each operation: the operation that held its slot before it.</summary>
    public int[] PreviousSlotHolder { get; }

    /// <summary>
    /// The number of slots for operations that return. The slots of optional ones follow.
    /// </summary>
    public int RequiredSlotCount { get; }

    /// <summary>The total number of slots.</summary>
    public int SlotCount { get; private set; }

    /// <summary>
    /// For each optional operation: the last optional one of its class that was invoked before it.
    /// </summary>
    public int[] PreviousOptionalInClass { get; }

    /// <summary>The operations with these numbers.</summary>
    public IReadOnlyList<Operation> ToOperations(ReadOnlySpan<int> numbers) =>
        [.. numbers.ToArray().Select(number => Entries[number].Operation)];

    private static (Entry[] Entries, int[] Classes) SortByInvocation(Entry[] entries, StateSpace space)
    {
        var lastReturn = long.MinValue;
        foreach (var entry in entries)
        {
            if (entry.IsRequired) lastReturn = Math.Max(lastReturn, entry.Operation.Returned);
        }

        var keptEntries = new List<Entry>(entries.Length);
        var classes = new List<int>(entries.Length);
        foreach (var entry in entries)
        {
            var classId = space.InternClass(entry.Operation);
            if (!entry.IsRequired && !CanMatter(entry, classId)) continue;
            keptEntries.Add(entry);
            classes.Add(classId);
        }

        var order = SortIndexes(keptEntries.Count, CompareIntervals);
        var sortedEntries = Array.ConvertAll(order, index => keptEntries[index]);
        var sortedClasses = Array.ConvertAll(order, index => classes[index]);
        return (sortedEntries, sortedClasses);

        bool CanMatter(Entry optionalEntry, int classId) =>
            optionalEntry.Invoked <= lastReturn && !space.IsReadOnly(classId) && space.MayEnableOthers(classId);

        int CompareIntervals(int left, int right) =>
            IntervalOf(keptEntries[left]).CompareTo(IntervalOf(keptEntries[right]));
    }

    private static (long, long) IntervalOf(Entry entry) => (entry.Invoked, entry.Operation.Returned);

    private int[] SortByReturn()
    {
        var requiredOperations = new List<int>(Count);
        for (var index = 0; index < Count; index++)
        {
            if (Entries[index].IsRequired) requiredOperations.Add(index);
        }

        var order = SortIndexes(requiredOperations.Count, CompareReturns);
        return Array.ConvertAll(order, index => requiredOperations[index]);

        int CompareReturns(int left, int right) =>
            ReturnTimeOf(requiredOperations[left]).CompareTo(ReturnTimeOf(requiredOperations[right]));
    }

    private long ReturnTimeOf(int operation) => Entries[operation].Operation.Returned;

    private int[] CountInvocationsPerMoment()
    {
        var counts = new int[MomentCount];
        var invokedCount = 0;
        for (var moment = 0; moment < MomentCount; moment++)
        {
            var time = ReturnTimeOf(ReturningAt[moment]);
            while (invokedCount < Count && Entries[invokedCount].Invoked <= time) invokedCount++;
            counts[moment] = invokedCount;
        }

        return counts;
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
            if (number > 0 && compare(number - 1, number) > 0) isInOrder = false;
        }

        if (!isInOrder) Array.Sort(numbers, CompareStably);
        return numbers;

        int CompareStably(int left, int right)
        {
            var order = compare(left, right);
            return order != 0 ? order : left.CompareTo(right);
        }
    }

    /// <summary>Gives each operation a slot, and returns the number of required slots.</summary>
    private int AssignSlots()
    {
        var freeSlots = new Stack<int>();
        var holderOfSlot = new List<int>();
        var optionalOperations = new List<int>();
        for (var moment = 0; moment < MomentCount; moment++)
        {
            var firstNewOperation = moment == 0 ? 0 : InvokedBefore[moment - 1];
            for (var operation = firstNewOperation; operation < InvokedBefore[moment]; operation++)
            {
                PreviousSlotHolder[operation] = None;
                if (ReturnMomentOf[operation] == NoMoment)
                {
                    optionalOperations.Add(operation);
                    continue;
                }

                if (!freeSlots.TryPop(out var slot))
                {
                    slot = holderOfSlot.Count;
                    holderOfSlot.Add(None);
                }

                SlotOf[operation] = slot;
                PreviousSlotHolder[operation] = holderOfSlot[slot];
                holderOfSlot[slot] = operation;
            }

            freeSlots.Push(SlotOf[ReturningAt[moment]]);
        }

        foreach (var (index, operation) in optionalOperations.Index()) SlotOf[operation] = holderOfSlot.Count + index;
        SlotCount = holderOfSlot.Count + optionalOperations.Count;
        return holderOfSlot.Count;
    }

    private int[] LinkOptionalOperations()
    {
        var previousOf = new int[Count];
        var lastInClass = new Dictionary<int, int>();
        for (var index = 0; index < Count; index++)
        {
            previousOf[index] = None;
            if (ReturnMomentOf[index] != NoMoment) continue;
            previousOf[index] = lastInClass.GetValueOrDefault(ClassOf[index], None);
            lastInClass[ClassOf[index]] = index;
        }

        return previousOf;
    }
}
