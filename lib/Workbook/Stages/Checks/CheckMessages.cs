using System.Text.RegularExpressions;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>
/// The messages of a check's run. A message that says something new has a label. Its repeats are
/// dots, and endless repeats are left out.
/// </summary>
internal sealed partial class CheckMessages
{
    private const int LabelsPerStream = 8;
    private const int DotsInARow = 12;
    private const int ShownRetries = 2;
    private const int LabelsBeforeViolation = 3;
    private const int MaxUnderWay = 60;
    private const int MaxFlights = 800;
    private const int LongestLabel = 28;
    private const int LongestText = 100;

    private readonly Simulation _run;
    private readonly Dictionary<(Node From, Node To, Type Type), (string? Text, int Labels, int Dots)> _streams = [];
    private readonly Dictionary<long, StageFlight> _underWay = [];
    private readonly Dictionary<StageFlight, string> _texts = [];
    private readonly List<StageFlight> _retries = [];

    public CheckMessages(Simulation run)
    {
        _run = run;
        run.Network.Sending += LaunchMessage;
    }

    public List<StageFlight> Flights { get; } = [];

    /// <summary>The time at which the picture first had no room for a message.</summary>
    public TimeSpan? FloodBegins { get; private set; }

    public void LandMessage(TraceRecord record)
    {
        if (_underWay.Remove(record.MessageId, out var flight))
            flight.End(record.Time, isLost: record.Kind == TraceKind.Dropped);
    }

    public void FollowFlights()
    {
        foreach (var flight in _underWay.Values) flight.Follow(_run.Now);
    }

    /// <summary>After a fault, or a client's answer, the same message is news again.</summary>
    public void ForgetRepeats(string? client = null)
    {
        foreach (var key in _streams.Keys.ToList())
        {
            if (client is null || key.From.Id.Name == client || key.To.Id.Name == client) _streams.Remove(key);
        }
    }

    /// <summary>The message that breaks a property is often a repeat.</summary>
    public void LabelLast()
    {
        var arrived = Flights.Where(flight => flight is { Ended: not null, IsLost: false }).OrderBy(GetLastTime);
        foreach (var flight in arrived.TakeLast(LabelsBeforeViolation)) flight.Label = ShortenText(_texts[flight]);
    }

    public TimeSpan FindLastNews() => Flights.Where(flight => flight.Label != "")
        .Concat(_retries).Select(GetLastTime).DefaultIfEmpty().Max();

    /// <summary>These sentences have room for more of a message than its label has.</summary>
    public IEnumerable<(TimeSpan At, string Text)> DescribeArrivals() =>
        from flight in Flights
        where flight.Label != "" && flight.Ended is not null
        orderby GetLastTime(flight)
        let verb = flight.IsLost ? "never gets" : "gets"
        let message = flight.Delivery
        select (GetLastTime(flight), $"{message.To.Id} {verb} {_texts[flight]} from {message.From.Id}.");

    private static TimeSpan GetLastTime(StageFlight flight) => (flight.Ended ?? flight.Sent).SinceStart;

    private void LaunchMessage(Delivery delivery)
    {
        if (delivery.From == delivery.To) return;
        if (_underWay.Count == MaxUnderWay || Flights.Count == MaxFlights)
        {
            FloodBegins ??= _run.Now.SinceStart;
            return;
        }

        var key = (delivery.From, delivery.To, delivery.Message.GetType());
        var (last, labels, dots) = _streams.GetValueOrDefault(key);
        if (labels == LabelsPerStream && dots >= DotsInARow) return;
        var text = DescribeMessage(delivery.Message);
        var isNews = text != "" && text != last && labels < LabelsPerStream;
        _streams[key] = isNews ? (text, labels + 1, 0) : (text, labels, dots + 1);
        if (!isNews && dots >= DotsInARow) return;
        var flight = new StageFlight(delivery, isNews ? ShortenText(text) : "", _run.Now);
        Flights.Add(flight);
        _underWay[delivery.MessageId] = flight;
        _texts[flight] = Words.Cut(text, LongestText);
        if (!isNews && dots < ShownRetries) _retries.Add(flight);
    }

    private string DescribeMessage(Message message)
    {
        try
        {
            return _run.View.Shows(message) ? _run.View.Label(message) ?? "" : "";
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            // This runs inside the sender, which must not fail because of a reader's label.
            return message.GetType().Name;
        }
    }

    private static string ShortenText(string text) =>
        text.Length <= LongestLabel ? text : Words.Cut(MemberName().Replace(text, ""), LongestLabel);

    [GeneratedRegex(@"(?<=\(|, )[a-z]\w* ")]
    private static partial Regex MemberName();
}
