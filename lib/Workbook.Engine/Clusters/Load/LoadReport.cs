using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>The requests of one kind that were answered.</summary>
/// <param name="Kind">The kind, as <see cref="Route.Kind"/> has it.</param>
/// <param name="Rate">Requests per second.</param>
/// <param name="Median">The median time from request to answer.</param>
/// <param name="P99">The 99th percentile of that time.</param>
public sealed record RequestStatistics(string Kind, double Rate, TimeSpan Median, TimeSpan P99);

/// <summary>
/// The result of a <see cref="ClosedLoop"/>: throughput, latency, and the load on each server.
/// </summary>
[TypeFormatterSource]
public sealed class LoadReport : IDisplay
{
    private readonly List<AnsweredRequest> _answered;
    private readonly IReadOnlyList<LoadServer> _servers;
    private readonly TimeSpan _from;

    internal LoadReport(
        List<AnsweredRequest> answered, IReadOnlyList<LoadServer> servers, TimeSpan from, TimeSpan length) =>
        (_answered, _servers, _from, Length) = (answered, servers, from, length);

    /// <summary>The duration of the measurement.</summary>
    public TimeSpan Length { get; }

    /// <summary>The number of answered requests.</summary>
    public int Count => _answered.Count;

    /// <summary>Requests per second.</summary>
    public double Rate => Count / Length.TotalSeconds;

    /// <summary>The kinds of requests, by name.</summary>
    public IReadOnlyList<RequestStatistics> Kinds => [.. ByKind().Select(Measured)];

    /// <summary>The servers that were asked, by name.</summary>
    public IReadOnlyList<NodeId> Servers => [.. _servers.Select(server => server.Id)];

    /// <summary>The requests of one kind.</summary>
    /// <exception cref="ArgumentException">None of that kind was answered.</exception>
    public RequestStatistics this[string kind] =>
        ByKind().Where(group => group.Key == kind).Select(Measured).SingleOrDefault()
            ?? throw new ArgumentException(
                $"No “{kind}” was answered; there are {Words.List(Kinds.Select(load => $"“{load.Kind}”"))}.",
                nameof(kind));

    /// <summary>The share of the time in which a server was busy, 0 to 1.</summary>
    /// <exception cref="ArgumentException">Nobody asked that server.</exception>
    public double Busy(NodeId server) => _servers.FirstOrDefault(asked => asked.Id == server) is { } known
        ? known.BusyShare(_from, Length)
        : throw new ArgumentException(
            $"Nobody asked “{server}”; the servers are {Words.List(Servers.Select(id => id.Name))}.", nameof(server));

    /// <summary>The report for a part of the run.</summary>
    /// <param name="from">The start of the part, counted from the start of the run.</param>
    /// <param name="to">The end of the part, also counted from the start of the run.</param>
    /// <exception cref="ArgumentException">The part is empty or was not measured.</exception>
    public LoadReport Between(TimeSpan from, TimeSpan to) => from >= _from && to > from && to <= _from + Length
        ? new(
            [.. _answered.Where(request => request.Answered.SinceStart > from && request.Answered.SinceStart <= to)],
            _servers,
            from,
            to - from)
        : throw new ArgumentException(
            $"Measured was from {Words.Time(_from)} to {Words.Time(_from + Length)}; {Words.Time(from)} to {Words.Time(to)} is no part of it.");

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Below(
        Table.Of(
            "Answered", Kinds, ("", kind => kind.Kind), ("a second", kind => kind.Rate),
            ("median", kind => kind.Median), ("99 % within", kind => kind.P99)),
        Table.Of(
            "Servers",
            _servers,
            ("", server => server.Id),
            ("busy, %", server => Math.Round(100 * server.BusyShare(_from, Length)))));

    /// <summary>The tables as text.</summary>
    public override string ToString() => ToMimeBundle().Plain;

    private IEnumerable<IGrouping<string, AnsweredRequest>> ByKind() =>
        _answered.GroupBy(request => request.Kind).OrderBy(kind => kind.Key, StringComparer.Ordinal);

    private RequestStatistics Measured(IGrouping<string, AnsweredRequest> kind)
    {
        var times = kind.Select(request => request.Answered - request.Sent).Order().ToList();
        return new(kind.Key, times.Count / Length.TotalSeconds, Within(0.5), Within(0.99));

        TimeSpan Within(double share) => times[(int)Math.Ceiling(share * times.Count) - 1];
    }
}
