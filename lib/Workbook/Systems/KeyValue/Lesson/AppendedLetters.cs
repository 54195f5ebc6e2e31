using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>
/// The buttons of a stage on which x starts as “A” and each append adds the next letter. A reader
/// can then see at a glance that a write is missing, or was executed twice.
/// </summary>
internal sealed class AppendedLetters
{
    public const string Key = "x";
    public const string FirstLetter = "A";

    private readonly List<string> _sentLetters = [FirstLetter];
    private readonly List<string> _doneLetters = [FirstLetter];

    /// <summary>The first get that missed an append which was done before the get began.</summary>
    public Violation? StaleRead { get; private set; }

    /// <summary>Whether a get has missed an append that was done while the get was open.</summary>
    public bool HasOvertakenGet { get; private set; }

    /// <summary>Labels a message. A request's label begins with its sequence number.</summary>
    public static string LabelOf(Message message) => message switch
    {
        Append append => $"#{append.Sequence} append {append.Value}",
        Get get => $"#{get.Sequence} get {get.Key}",
        _ => StoreWords.Of(message),
    };

    public IEnumerable<ClientOperation> CreateButtons(NodeId client) =>
    [
        new(client, "append", process => AppendNext((StoreClient)process)),
        new(client, "get x", process => ReadX((StoreClient)process)) { IsRead = true },
    ];

    /// <summary>The letters that a value lacks, although their appends were acknowledged.</summary>
    public string FindMissingLetters(string? value) =>
        string.Concat(_doneLetters.Where(letter => CountLetter(letter, value) == 0));

    /// <summary>Finds a letter that a server's x ends with, and holds twice.</summary>
    public Violation? FindDoubledLetter(NodeId server, string? value)
    {
        var lastLetter = _sentLetters.FindLast(letter => value.AsSpan().EndsWith(letter));
        if (lastLetter is null || CountLetter(lastLetter, value) <= 1) return null;
        return new(StoreJudge.ExactlyOnce, $"A client appended {lastLetter} once, but {server} now has x = “{value}”.");
    }

    private static int CountLetter(string letter, string? value) => value.AsSpan().Count(letter);

    /// <summary>
    /// A to Z, and then “(27)”, “(28)” and so on. The checks tell appends apart by their letters,
    /// so no letter may come twice.
    /// </summary>
    private static string LetterAt(int index)
    {
        var letter = 'A' + index;
        return letter <= 'Z' ? $"{(char)letter}" : $"({index + 1})";
    }

    private async Task<string> AppendNext(StoreClient client)
    {
        var letter = LetterAt(_sentLetters.Count);
        _sentLetters.Add(letter);
        await client.Append(Key, letter);
        _doneLetters.Add(letter);
        return $"{letter} is done";
    }

    private async Task<string> ReadX(StoreClient client)
    {
        var doneCountAtStart = _doneLetters.Count;
        var reply = await client.Get(Key);
        var answer = StoreWords.Of(reply);
        var missedIndex = _doneLetters.FindIndex(letter => CountLetter(letter, reply.Value) == 0);
        if (missedIndex < 0) return answer;
        var harm = $"{client.Self} reads {answer}, "
            + $"although the write of {_doneLetters[missedIndex]} was done before {client.Self} asked.";
        if (missedIndex < doneCountAtStart) StaleRead ??= new(Property.Linearizability, harm);
        else HasOvertakenGet = true;
        return answer;
    }
}
