using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>
/// The clients' history on a <see cref="KeyValueStage"/>. A bar lasts from a request's first
/// attempt to its answer. The picture has its own clock, which advances only at calls and answers.
/// So the bars show the true order of events, but long waits take no room.
/// </summary>
/// <param name="letters">The appends and gets behind the clients' buttons.</param>
internal sealed class RequestBars(IReadOnlyList<NodeId> clients, AppendedLetters letters)
{
    private const int WindowWidth = 11;
    private const int EventGap = 1;
    private const int MinBarLength = 3;

    private readonly List<Bar> _bars = [];
    private double _now;

    /// <summary>The clients' buttons. Each click adds a bar, which ends with the answer.</summary>
    public IEnumerable<ClientOperation> Buttons => clients.SelectMany(letters.CreateButtons)
        .Select(button => button with { Do = client => RunWithBar(button, client) });

    /// <summary>The letters that clients have tried to append.</summary>
    public IEnumerable<string> SentLetters =>
        _bars.Select(bar => bar.Request).OfType<Append>().Select(append => append.Value);

    /// <summary>Whether the latest get has its answer.</summary>
    public bool AreGetsOver => _bars.FindLast(bar => bar.IsGet) is { Answer: not null };

    /// <summary>The end of a long text.</summary>
    public static string Shorten(string text) => text.Length > 4 ? $"…{text[^3..]}" : text;

    /// <summary>The name under which a client has made its latest request, if any.</summary>
    public string IdOf(NodeId client)
    {
        var lastBar = _bars.FindLast(bar => bar.Client == client && bar.Request is not null);
        return lastBar?.Request?.ClientId ?? client.Name;
    }

    /// <summary>Notes a client's attempts, and its crash.</summary>
    public void Observe(TraceRecord record)
    {
        var openBars = _bars.FindAll(bar => bar.Client == record.Node && bar.End is null);
        if (record.Event is NodeCrashed)
        {
            foreach (var bar in openBars)
            {
                _now += EventGap;
                bar.End = _now;
            }
        }

        if (record is { Kind: TraceKind.Sent, Message: KeyValueRequest request } && openBars.Count > 0)
            RecordAttempt(openBars[0], request);
    }

    /// <param name="doubledLetter">The letter that x holds twice, if any.</param>
    public TimelineView Draw(string? doubledLetter)
    {
        var sentBars = _bars.FindAll(bar => bar.Request is not null);
        var ringedBars = FindBarsToRing(sentBars, doubledLetter);

        // The window shows the latest events, and reaches back to every ringed bar.
        var roomForOpenBars = sentBars.Exists(bar => bar.End is null) ? MinBarLength : 0;
        var end = Math.Max(WindowWidth, _now + roomForOpenBars);
        var start = end - WindowWidth;
        foreach (var bar in ringedBars) start = Math.Min(start, bar.Start);

        var visibleBars = sentBars.FindAll(bar => (bar.End ?? end) > start);
        var retries = visibleBars.Where(bar => bar.RetriedAt > start).Select(DrawRetry);
        return new(end, [.. clients.Select(DrawLane)]) { Start = start, IsSlim = true, Marks = [.. retries] };

        TimeLane DrawLane(NodeId client, int place)
        {
            var bands = visibleBars.Where(bar => bar.Client == client)
                .Select(bar => DrawBand(bar) with { Hue = place, IsRinged = ringedBars.Contains(bar) });
            return new(client.Name, place == 0 ? "person" : "person-2") { Bands = [.. bands] };
        }
    }

    private void RecordAttempt(Bar bar, KeyValueRequest request)
    {
        bar.Attempts++;
        if (bar.Attempts == 1)
        {
            _now += EventGap;
            bar.Request = request;
            bar.Start = _now;
        }
        else if (bar.Attempts == 2)
        {
            _now += MinBarLength;
            bar.RetriedAt = _now;
        }
    }

    /// <summary>A stale get with the append that it missed, or else a doubled append.</summary>
    private List<Bar> FindBarsToRing(List<Bar> sentBars, string? doubledLetter)
    {
        var lastGet = sentBars.Where(bar => bar.IsGet).MaxBy(bar => bar.End);
        if (letters.StaleRead is null || lastGet is null)
            return sentBars.FindAll(bar => bar.Request is Append append && append.Value == doubledLetter);

        var missedAppend = sentBars.Find(bar => bar.End < lastGet.Start && IsAppendMissing(bar, lastGet.Answer));
        return missedAppend is null ? [lastGet] : [lastGet, missedAppend];
    }

    private static TimePoint DrawRetry(Bar bar) =>
        new(bar.Client.Name, bar.RetriedAt) { Text = $"sent {bar.Attempts} times", Hue = Hue.Gray };

    private static bool IsAppendMissing(Bar bar, string? value) =>
        bar is { Request: Append append, Answer: not null } && value?.Contains(append.Value) != true;

    private TimeBand DrawBand(Bar bar)
    {
        var value = bar.Answer?.Trim('“', '”');
        var answer = value is null ? "?" : $"“{Shorten(value)}”";
        var append = bar.Request as Append;
        var text = append is null ? $"get: {answer}" : $"append {append.Value}";
        var shortText = append is null ? answer : $"+{append.Value}";
        var finality = bar switch
        {
            { End: null } => Finality.Tentative,
            { Answer: null } => Finality.Lost,
            _ => Finality.Final,
        };
        return new(bar.Start, bar.End ?? _now + MinBarLength, text, shortText) { Finality = finality };
    }

    private async Task<string> RunWithBar(ClientOperation button, Process client)
    {
        var bar = new Bar(client.Self, button.IsRead);
        _bars.Add(bar);
        bar.Answer = await button.Do(client);

        var earliestEnd = Math.Max(bar.Start, bar.RetriedAt) + MinBarLength;
        _now = Math.Max(_now + EventGap, earliestEnd);
        bar.End = _now;
        return bar.Answer;
    }

    /// <summary>One click. Its request waits until the client's earlier ones are done.</summary>
    private sealed class Bar(NodeId client, bool isGet)
    {
        public NodeId Client => client;

        public bool IsGet => isGet;

        public KeyValueRequest? Request { get; set; }

        public string? Answer { get; set; }

        public int Attempts { get; set; }

        public double Start { get; set; }

        /// <summary>The time of the second attempt; 0 without one.</summary>
        public double RetriedAt { get; set; }

        public double? End { get; set; }
    }
}
