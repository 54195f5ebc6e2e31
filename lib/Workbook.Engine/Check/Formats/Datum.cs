namespace Workbook.Check;

internal enum DatumKind
{
    Nil,

    /// <summary>A number, a symbol, <c>true</c> or <c>false</c>.</summary>
    Word,

    /// <summary>A text in quotes.</summary>
    Quoted,

    /// <summary>A keyword, without its colon.</summary>
    Keyword,

    /// <summary>An ordered collection.</summary>
    List,

    /// <summary>An unordered collection.</summary>
    Set,

    /// <summary>Keys and values in turn.</summary>
    Map,
}

/// <summary>
/// A value of EDN or JSON. Numbers are kept as text, because histories hold only text.
/// </summary>
internal readonly record struct Datum(DatumKind Kind, string Text, Datum[]? Items = null)
{
    /// <summary>
    /// The maximum nesting depth. No history needs more, and the limit stops hostile input from
    /// overflowing the stack.
    /// </summary>
    public const int MaxDepth = 64;

    public static readonly Datum Nil = new(DatumKind.Nil, "");

    public bool IsNil => Kind == DatumKind.Nil;

    /// <summary>A list of two, such as <c>[key value]</c>.</summary>
    public bool IsPair => Kind == DatumKind.List && Items!.Length == 2;

    /// <summary>
    /// The value as a history holds it: null for nil, a string without its quotes, or a collection
    /// in brackets. Items with blanks or punctuation are quoted.
    /// </summary>
    /// <remarks>Sets and maps are sorted, so that equal ones have the same text.</remarks>
    public string? ToText() => Kind switch
    {
        DatumKind.Nil => null,
        DatumKind.List => $"[{string.Join(' ', FormatItems())}]",
        DatumKind.Set => "#{" + JoinSorted(FormatItems()) + "}",
        DatumKind.Map => "{" + JoinSorted(FormatMapEntries()) + "}",
        _ => Text,
    };

    private IEnumerable<string> FormatItems() => Items!.Select(FormatItem);

    private IEnumerable<string> FormatMapEntries() => FormatItems().Chunk(2).Select(entry => string.Join(' ', entry));

    private static string FormatItem(Datum item)
    {
        if (item.IsNil) return "nil";
        return item.Items is null ? Texts.Quote(item.Text) : item.ToText()!;
    }

    private static string JoinSorted(IEnumerable<string> texts) =>
        string.Join(' ', texts.Order(StringComparer.Ordinal));
}
