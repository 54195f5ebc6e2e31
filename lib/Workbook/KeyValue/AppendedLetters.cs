using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>
/// The buttons of a stage on which x starts as “A” and each append adds the next letter. A reader
/// can then see at a glance that a write is missing, or was executed twice.
/// </summary>
internal sealed class AppendedLetters
{
    public const string Key = "x", First = "A";

    private string _sent = First;
    private string _done = First;

    /// <summary>The first get that missed an append which was done before the get began.</summary>
    public Violation? Missed { get; private set; }

    /// <summary>Whether a get has missed an append that was done while the get was open.</summary>
    public bool IsOvertaken { get; private set; }

    /// <summary>A request with its number, or an answer.</summary>
    public static string Label(Message message) => message switch
    {
        Append append => $"#{append.Sequence} append {append.Value}",
        Get get => $"#{get.Sequence} get {get.Key}",
        _ => StoreWords.Of(message),
    };

    /// <summary>A duplicate table: the number of each client's last request.</summary>
    public static IEnumerable<Chip> Chips(IReadOnlyDictionary<string, Session> sessions) =>
        sessions.Select(session => new Chip($"{session.Key} #{session.Value.Sequence}"));

    public IEnumerable<ClientOperation> Buttons(NodeId client) =>
    [
        new(client, "append", process => AppendNext((StoreClient)process)),
        new(client, "get x", process => Read((StoreClient)process)) { IsRead = true },
    ];

    /// <summary>The letters that clients know to be done, and that a value lacks.</summary>
    public string Lacking(string? value) => string.Concat(_done.Except(value ?? ""));

    /// <summary>Finds a letter that a server's x holds more often than it was appended.</summary>
    public Violation? Doubled(NodeId server, string? value) =>
        value is [.., var last] && value.AsSpan().Count(last) > _sent.AsSpan().Count(last)
            ? new(StoreJudge.ExactlyOnce, $"A client appended {last} once, but {server} now has x = “{value}”.")
            : null;

    private async Task<string> AppendNext(StoreClient client)
    {
        var letter = $"{(char)('A' + _sent.Length % 26)}";
        _sent += letter;
        await client.Append(Key, letter);
        _done += letter;
        return $"{letter} is done";
    }

    private async Task<string> Read(StoreClient client)
    {
        var doneBefore = _done;
        var reply = await client.Get(Key);
        var answer = StoreWords.Of(reply);
        if (Lacking(reply.Value) is not [var letter, ..]) return answer;
        var harm = $"{client.Self} reads {answer}, although the write of {letter} was done before {client.Self} asked.";
        if (doneBefore.Contains(letter)) Missed ??= new(Guarantee.Linearizability, harm);
        else IsOvertaken = true;
        return answer;
    }
}
