namespace Workbook.Check;

/// <summary>Removes needless items (delta debugging, Zeller and Hildebrandt 2002).</summary>
/// <remarks>
/// A pass divides the items into groups of one size, and tries to remove each group. The first
/// group is the whole list, and each further pass halves the size. The search ends when no single
/// item can be removed.
/// </remarks>
internal static class DeltaDebugging
{
    /// <param name="items">The items. In the end it holds only those that are needed.</param>
    /// <param name="tryRemove">Tries to leave a group out, and returns whether that worked.</param>
    /// <param name="shouldStop">
    /// Called before each group; true stops with the items that are left.
    /// </param>
    public static void Minimize<T>(List<T> items, Func<IReadOnlyList<T>, bool> tryRemove, Func<bool> shouldStop)
    {
        var groupSize = items.Count;
        while (groupSize > 0)
        {
            var countBefore = items.Count;
            var start = 0;
            while (start < items.Count)
            {
                LongWork.ThrowIfInterrupted();
                if (shouldStop()) return;
                var group = items.GetRange(start, Math.Min(groupSize, items.Count - start));
                if (tryRemove(group)) items.RemoveRange(start, group.Count);
                else start += group.Count;
            }

            // Repeat the last pass, because removing one item can make another unnecessary.
            var repeatsLastPass = groupSize == 1 && items.Count != countBefore;
            if (!repeatsLastPass) groupSize = Math.Min(groupSize / 2, items.Count);
        }
    }
}
