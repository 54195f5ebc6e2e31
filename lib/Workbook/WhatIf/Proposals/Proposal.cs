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
/// <param name="Edited">Those lines after the change.</param>
/// <param name="Answer">The author's answer.</param>
/// <param name="Explanation">The reason for that answer.</param>
internal sealed record Proposal(
    string Title, string Argument, Excerpt Excerpt, string Edited, Answer Answer, string Explanation)
{
    /// <summary>False if it only tests the system's scenarios, and no reader sees it.</summary>
    public bool IsAsked { get; init; } = true;

    /// <summary>The lines that differ: where they begin, the old ones, and the new ones.</summary>
    public (int FirstLine, string[] Removed, string[] Added) Difference
    {
        get
        {
            var old = Excerpt.Text.Split('\n');
            var @new = Edited.Length > 0 ? Edited.Split('\n') : [];
            var before = Shared(old, @new);
            var after = Shared(Enumerable.Reverse(old[before..]), Enumerable.Reverse(@new[before..]));
            return (Excerpt.FirstLine + before, old[before..^after], @new[before..^after]);

            static int Shared(IEnumerable<string> left, IEnumerable<string> right) =>
                left.Zip(right).TakeWhile(pair => pair.First == pair.Second).Count();
        }
    }

    /// <summary>The difference as text. A recorded verdict belongs to this text.</summary>
    public string[] Diff =>
        [.. Difference.Removed.Select(line => $"- {line}"), .. Difference.Added.Select(line => $"+ {line}")];

    public Mutant Mutant => Excerpt.ReplacedBy(Edited);
}
