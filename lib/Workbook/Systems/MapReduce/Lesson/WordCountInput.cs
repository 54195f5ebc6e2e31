using System.Text;
using Workbook.Data;

namespace Workbook.MapReduce;

/// <summary>A reader's text, cut into three splits with about the same number of words.</summary>
internal sealed class WordCountInput
{
    public const int SplitCount = 3;

    /// <summary>Each keystroke runs the whole job again, so a long text is cut short.</summary>
    private const int MaxWords = 150;
    private const int MaxCharacters = 3000;

    public WordCountInput(string typedText)
    {
        var text = typedText[..Math.Min(typedText.Length, MaxCharacters)];

        // One word more than the limit reveals whether the text is too long.
        List<Range> wordRanges = [.. Prose.FindWordRanges(text).Take(MaxWords + 1)];
        WordCount = Math.Min(wordRanges.Count, MaxWords);
        IsCutShort = wordRanges.Count > MaxWords || typedText.Length > MaxCharacters;

        var tokens = new List<(string Word, string Text)>();
        foreach (var (index, word) in Prose.Words(text).Take(WordCount).Index())
        {
            var start = wordRanges[index].Start;
            var end = index + 1 < wordRanges.Count ? wordRanges[index + 1].Start : text.Length;
            tokens.Add((word, text[start..end]));
        }

        var splits = Enumerable.Range(0, SplitCount);
        TokensBySplit = [.. splits.Select(split => tokens[StartOf(split)..StartOf(split + 1)])];

        // The division rounds up, so the first split gets a word even if there is only one.
        int StartOf(int split) => (split * WordCount + SplitCount - 1) / SplitCount;
    }

    /// <summary>The number of words.</summary>
    public int WordCount { get; }

    /// <summary>Whether the end of the text is left out.</summary>
    public bool IsCutShort { get; }

    /// <summary>The words of each split, and how each was typed, with its punctuation.</summary>
    public IReadOnlyList<IReadOnlyList<(string Word, string Text)>> TokensBySplit { get; }

    /// <summary>One file per split. Each has a line, so an empty split gets a task too.</summary>
    public IReadOnlyList<InputFile> Files => [.. Enumerable.Range(0, SplitCount).Select(CreateFile)];

    private InputFile CreateFile(int split)
    {
        var text = string.Concat(TokensBySplit[split].Select(token => token.Text));
        return new($"split{split}", Encoding.UTF8.GetBytes($"{text}\n"));
    }
}
