namespace Workbook.Check;

/// <summary>
/// Reads events in Clojure's data notation: one map per line, as in Porcupine's key/value
/// histories, or one vector of maps, as in Jepsen's <c>history.edn</c>. Maps may have a tag.
/// </summary>
internal static class EdnEvents
{
    private const char NoBracket = '\0';

    public static IEnumerable<RecordedEvent> Read(string text)
    {
        var edn = new EdnReader(text);
        var closingBracket = NoBracket;
        var startLine = 0;
        while (!edn.IsAtEnd())
        {
            if (edn.SkipTag()) continue;
            var next = edn.Peek();
            if (next == '{')
            {
                yield return ReadEvent(edn);
            }
            else if (closingBracket == NoBracket && next is '[' or '(')
            {
                closingBracket = next == '[' ? ']' : ')';
                startLine = edn.Line;
                edn.SkipCharacter();
            }
            else if (next == closingBracket)
            {
                closingBracket = NoBracket;
                edn.SkipCharacter();
            }
            else
            {
                throw new HistoryFormatException(edn.Line,
                    $"'{Texts.Abbreviate(next.ToString())}' appears where an event should begin, "
                    + $"{{:process 0, :type :invoke, :f :read, :value nil}}.");
            }
        }

        if (closingBracket == NoBracket) yield break;

        var openingBracket = closingBracket == ']' ? '[' : '(';
        throw new HistoryFormatException(edn.Line,
            $"the text ends, but a '{closingBracket}' is missing for the '{openingBracket}' in line {startLine}; "
                + "was the file cut off?");
    }

    private static RecordedEvent ReadEvent(EdnReader edn)
    {
        var members = new EventMembers(edn.Line);
        var startLine = edn.Line;
        var start = edn.Position;
        edn.SkipCharacter();
        while (edn.HasNextItem('}', startLine))
        {
            LongWork.ThrowIfInterrupted();
            if (edn.Peek() == '{')
                throw new HistoryFormatException(
                    edn.Line, $"an event begins here, but that of line {startLine} has no '}}' yet.");
            var name = edn.ReadValue();
            if (name.Kind is not (DatumKind.Keyword or DatumKind.Quoted or DatumKind.Word))
                throw new HistoryFormatException(edn.Line,
                    $"the name of a member must be a keyword such as :process, "
                    + $"not '{Texts.Abbreviate(name.ToText())}'.");
            if (edn.Peek() == '}')
                throw new HistoryFormatException(edn.Line, $"the member '{Texts.Abbreviate(name.Text)}' has no value.");
            var value = edn.ReadValue(depth: 1);
            members.Add(name.Text, value, edn.Line);
        }

        edn.SkipCharacter();
        return members.ToEvent() with { Range = (start, edn.Position) };
    }
}
