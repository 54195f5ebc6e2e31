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
    private const int MaxLabelsPerStream = 8;
    private const int MaxDotsInARow = 12;
    private const int ShownRetries = 2;
    private const int LabelsBeforeViolation = 3;
    private const int MaxUnderWay = 60;
    private const int MaxFlights = 800;
    private const int MaxLabelLength = 28;
    private const int MaxTextLength = 100;

    private readonly Simulation _run;
    private readonly Dictionary<(Node From, Node To, Type Type), MessageStream> _streams = [];
    private readonly Dictionary<long, StageFlight> _underWayById = [];
    private readonly Dictionary<StageFlight, string> _textByFlight = [];
    private readonly List<StageFlight> _retries = [];

    /// <summary>The messages of one type from one sender to one receiver.</summary>
    /// <param name="LastText">The text of the latest message.</param>
    /// <param name="Labels">The number of messages that got a label.</param>
    /// <param name="Dots">The number of messages since the last label.</param>
    private readonly record struct MessageStream(string? LastText, int Labels, int Dots);

    public CheckMessages(Simulation run)
    {
        _run = run;
        run.Network.Sending += LaunchMessage;
    }

    public List<StageFlight> Flights { get; } = [];

    /// <summary>The time at which the picture first had no room for a message.</summary>
    public TimeSpan? FloodStart { get; private set; }

    public void LandMessage(TraceRecord record)
    {
        if (_underWayById.Remove(record.MessageId, out var flight))
            flight.End(record.Time, isLost: record.Kind == TraceKind.Dropped);
    }

    public void UpdateFlights()
    {
        foreach (var flight in _underWayById.Values) flight.UpdateHold(_run.Now);
    }

    /// <summary>
    /// Lets repeated messages get labels again: those of one client after it got an answer, or all
    /// (for null) after a fault.
    /// </summary>
    public void ForgetRepeats(string? client = null)
    {
        foreach (var key in _streams.Keys.ToList())
        {
            if (client is null || key.From.Id.Name == client || key.To.Id.Name == client) _streams.Remove(key);
        }
    }

    /// <summary>
    /// Labels the last messages that arrived. The one that breaks a property is often a repeat,
    /// which would be only a dot.
    /// </summary>
    public void LabelLastArrivals()
    {
        var arrivals = Flights.Where(flight => flight is { EndedAt: not null, IsLost: false }).OrderBy(GetLastTime);
        foreach (var flight in arrivals.TakeLast(LabelsBeforeViolation))
            flight.Label = ShortenText(_textByFlight[flight]);
    }

    public TimeSpan FindLastNotableTime() => Flights.Where(flight => flight.Label != "")
        .Concat(_retries).Select(GetLastTime).DefaultIfEmpty().Max();

    /// <summary>
    /// A sentence for each labeled message that arrived or was lost, with its longer text.
    /// </summary>
    public IEnumerable<(TimeSpan At, string Text)> DescribeArrivals() =>
        from flight in Flights
        where flight.Label != "" && flight.EndedAt is not null
        orderby GetLastTime(flight)
        let verb = flight.IsLost ? "never gets" : "gets"
        let message = flight.Delivery
        select (GetLastTime(flight), $"{message.To.Id} {verb} {_textByFlight[flight]} from {message.From.Id}.");

    private static TimeSpan GetLastTime(StageFlight flight) => (flight.EndedAt ?? flight.SentAt).SinceStart;

    private void LaunchMessage(Delivery delivery)
    {
        if (delivery.From == delivery.To) return;
        if (_underWayById.Count == MaxUnderWay || Flights.Count == MaxFlights)
        {
            FloodStart ??= _run.Now.SinceStart;
            return;
        }

        var key = (delivery.From, delivery.To, delivery.Message.GetType());
        var (lastText, labels, dots) = _streams.GetValueOrDefault(key);
        if (labels == MaxLabelsPerStream && dots >= MaxDotsInARow) return;

        var text = DescribeMessage(delivery.Message);
        var getsLabel = text != "" && text != lastText && labels < MaxLabelsPerStream;
        _streams[key] = getsLabel ? new(text, labels + 1, Dots: 0) : new(text, labels, dots + 1);
        if (!getsLabel && dots >= MaxDotsInARow) return;

        var flight = new StageFlight(delivery, getsLabel ? ShortenText(text) : "", _run.Now);
        Flights.Add(flight);
        _underWayById[delivery.MessageId] = flight;
        _textByFlight[flight] = Words.Cut(text, MaxTextLength);
        if (!getsLabel && dots < ShownRetries) _retries.Add(flight);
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
        text.Length <= MaxLabelLength ? text : Words.Cut(MemberNamePattern().Replace(text, ""), MaxLabelLength);

    /// <summary>
    /// Matches the fields' names in a text such as <c>Vote(term 2, granted true)</c>.
    /// </summary>
    [GeneratedRegex(@"(?<=\(|, )[a-z]\w* ")]
    private static partial Regex MemberNamePattern();
}
