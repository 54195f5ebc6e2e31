namespace Workbook.Mutants;

/// <summary>The answers that a reader chooses from.</summary>
internal enum Answer
{
    Unsafe,
    Stuck,
    Safe,
}

/// <summary>Somebody's idea for a change, in the style of an exam's question.</summary>
/// <param name="Title">The change in a few words. It does not give the answer away.</param>
/// <param name="Argument">Why the change seems right.</param>
/// <param name="Excerpt">The lines that it changes.</param>
/// <param name="EditedText">Those lines after the change.</param>
/// <param name="Answer">The author's answer.</param>
/// <param name="Explanation">The reason for that answer.</param>
internal sealed record Proposal(
    string Title, string Argument, Excerpt Excerpt, string EditedText, Answer Answer, string Explanation)
{
    /// <summary>False if it only tests the system's scenarios, and no reader sees it.</summary>
    public bool IsAsked { get; init; } = true;

    public LineDifference Difference
    {
        get
        {
            var oldLines = Excerpt.Text.Split('\n');
            var newLines = EditedText.Length > 0 ? EditedText.Split('\n') : [];
            var (prefixLength, suffixLength) = LineDifference.MeasureCommonEnds(oldLines, newLines);
            var changedRange = prefixLength..^suffixLength;
            return new(Excerpt.FirstLine + prefixLength, oldLines[changedRange], newLines[changedRange]);
        }
    }

    /// <summary>The difference as text. A recorded verdict belongs to this text.</summary>
    public string[] Diff =>
        [.. Difference.Removed.Select(line => $"- {line}"), .. Difference.Added.Select(line => $"+ {line}")];

    public Mutant Mutant => Excerpt.ToMutant(EditedText);
}

/// <summary>The lines that differ: where they begin, the old ones, and the new ones.</summary>
internal sealed record LineDifference(int FirstLine, string[] Removed, string[] Added)
{
    /// <summary>Counts the equal items at the start, and then at the end of the rest.</summary>
    public static (int PrefixLength, int SuffixLength) MeasureCommonEnds(string[] left, string[] right)
    {
        var maxLength = Math.Min(left.Length, right.Length);
        var prefixLength = 0;
        while (prefixLength < maxLength && left[prefixLength] == right[prefixLength]) prefixLength++;

        var suffixLength = 0;
        while (prefixLength + suffixLength < maxLength && left[^(suffixLength + 1)] == right[^(suffixLength + 1)])
            suffixLength++;
        return (prefixLength, suffixLength);
    }
}
