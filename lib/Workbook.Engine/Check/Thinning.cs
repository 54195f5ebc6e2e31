namespace Workbook.Check;

/// <summary>Takes away what is not needed (delta debugging, Zeller and Hildebrandt 2002).</summary>
internal static class Thinning
{
    /// <summary>Leaves groups out, large ones first, as long as that can be done.</summary>
    /// <param name="kept">The items. In the end it holds only those that are needed.</param>
    /// <param name="leaveOut">Tries to leave a group out, and returns whether that worked.</param>
    /// <param name="stop">
    /// Called before each group; true stops with the items that are left.
    /// </param>
    public static void Thin<T>(List<T> kept, Func<IReadOnlyList<T>, bool> leaveOut, Func<bool> stop)
    {
        for (var size = kept.Count; size > 0;)
        {
            var before = kept.Count;
            for (var from = 0; from < kept.Count;)
            {
                if (stop()) return;
                var group = kept.GetRange(from, Math.Min(size, kept.Count - from));
                if (leaveOut(group)) kept.RemoveRange(from, group.Count);
                else from += group.Count;
            }

            // Repeat the last pass, because removing one item can make another unnecessary.
            if (size > 1 || kept.Count == before) size = Math.Min(size / 2, kept.Count);
        }
    }
}
