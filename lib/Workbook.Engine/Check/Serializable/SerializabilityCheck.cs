using System.Globalization;
using Workbook.Draw;

namespace Workbook.Check;

public sealed partial class TransactionHistory
{
    /// <summary>
    /// Checks whether the committed transactions would have read the same values in some serial
    /// order. The search can reach its limits, and say <em>unknown</em>, if transactions write
    /// registers that they have not read.
    /// </summary>
    /// <param name="limits">The search's limits; 30 seconds by default.</param>
    /// <exception cref="ArgumentException">A value was read that two transactions wrote to the same
    /// record, and nothing says whose was seen.</exception>
    public Serializability IsSerializable(SearchLimits? limits = null) =>
        new SerializabilityCheck(this, false, limits ?? new()).Run();

    /// <summary>
    /// Checks for strict serializability: the serial order must also respect real time, so a
    /// transaction that ended before another began comes first.
    /// </summary>
    /// <param name="limits">The search's limits; 30 seconds by default.</param>
    /// <exception cref="ArgumentException">A value was read that two transactions wrote to the same
    /// record, and nothing says whose was seen.</exception>
    public Serializability IsStrictlySerializable(SearchLimits? limits = null) =>
        new SerializabilityCheck(this, true, limits ?? new()).Run();
}

/// <summary>
/// One check of one history. It matches reads with writes, derives constraints, and finds an order
/// or the anomaly that forbids one.
/// </summary>
internal sealed class SerializabilityCheck(TransactionHistory history, bool isStrict, SearchLimits limits)
{
    private const PrecedenceKind Write =
        PrecedenceKind.WriteWrite, Read = PrecedenceKind.WriteRead, Overwrite = PrecedenceKind.ReadWrite;

    public Serializability Run()
    {
        var readings = new Readings(history);
        if (readings.Refusal is { } refusal)
            return new(Verdict.Unknown, history, isStrict) { IsRefused = true, Reason = refusal };
        if (!history.Transactions.Any(transaction => transaction.Outcome == TransactionOutcome.Committed))
            return new(Verdict.Unknown, history, isStrict) { Reason = HistoryGaps.NoCommit };
        if ((readings.Impossible ?? readings.Aborted ?? readings.Intermediate) is { } misreading)
        {
            return No(misreading.Anomaly, misreading.Sentence) with
            {
                Core = [.. misreading.Transactions.Distinct().Select(index => history.Transactions[index])],
                Nowhere = misreading.Nowhere,
            };
        }

        var known = new Precedences(history, readings, isStrict);
        if (known.Reigns.Count > 0)
        {
            if (HasCircle(known.Graph, Write | Read | Overwrite | PrecedenceKind.RealTime))
                return Explained(known, known.Graph, readings);
            if (!isStrict && InRealTime(readings) is { } order) return order;
        }

        var search = new SerialOrder(known.Graph, known.Reigns, limits);
        return search.Find() switch
        {
            SearchEnd.Found => Yes(known, search),
            SearchEnd.NoOrder => Explained(
                known, search.Supposed.Count == 0 ? known.Graph : known.Graph.With(search.Supposed), readings),
            SearchEnd.OutOfSteps => Undecided(
                $"took all of its {limits.Steps.ToString("N0", CultureInfo.InvariantCulture)} steps and had not decided"),
            _ => Undecided($"did not end within {Words.Time(limits.Time)}"),
        };
    }

    /// <summary>
    /// Tries an order that respects real time first. It is a serial order too, and real time leaves
    /// little to search.
    /// </summary>
    private Serializability? InRealTime(Readings readings)
    {
        var known = new Precedences(history, readings, inRealTime: true);
        if (HasCircle(known.Graph, Write | Read | Overwrite | PrecedenceKind.RealTime)) return null;
        var search = new SerialOrder(known.Graph, known.Reigns, limits with { Time = limits.Time / 2 });
        return search.Find() == SearchEnd.Found ? Yes(known, search) : null;
    }

    /// <summary>
    /// The first anomaly of the list that the graph has; those that need no clock come first.
    /// </summary>
    private Serializability Explained(Precedences known, PrecedenceGraph graph, Readings readings)
    {
        var circles = new Circles(graph);
        return Find(0) ?? Find(PrecedenceKind.RealTime) ?? throw new InvalidOperationException(
            "There is no order, and no circle either: the checker contradicts itself.");

        Serializability? Find(PrecedenceKind time)
        {
            var everything = Write | Read | Overwrite | time;
            if (!HasCircle(graph, everything)) return null;
            if (HasCircle(graph, Write | time))
                return Circle("G0", "write cycle", circles.Shortest(Write, Write | time, true)!);
            if (HasCircle(graph, Write | Read | time))
                return Circle(
                    "G1c", "circular information", circles.Shortest(Write | Read, Write | Read | time, true)!);
            if (known.LostUpdate() is var (first, second, key) && time == 0)
                return Circle(
                    "lost update", "", [new(first, second, Overwrite, key), new(second, first, Overwrite, key)]);
            if (circles.Shortest(Overwrite, Write | Read | time, false) is { } single)
                return Circle("G-single", "read skew", single);
            var several = circles.Shortest(Overwrite, everything, true)!;
            return Circle("G2-item", several.Count == 2 ? "write skew" : "", several);

            Serializability Circle(string name, string says, List<Edge> edges)
            {
                var words = new PrecedenceWords(history, known, readings);
                var cycle = edges.ConvertAll(words.Say);
                return No(time == 0 ? $"{name} {says}".TrimEnd() : $"{name} in real time", string.Join(' ', cycle)) with
                {
                    Cycle = cycle,
                    Core = [.. cycle.Select(step => step.First)],
                };
            }
        }
    }

    private static bool HasCircle(PrecedenceGraph graph, PrecedenceKind kinds) =>
        graph.Tangles(kinds).AsSpan().ContainsAnyExcept(0);

    private Serializability Yes(Precedences known, SerialOrder search) => new(Verdict.Yes, history, isStrict)
    {
        Order = [.. search.Order.Select(node => history.Transactions[known.Transactions[node]])],
    };

    private Serializability No(string anomaly, string reason) =>
        new(Verdict.No, history, isStrict) { Anomaly = anomaly, Reason = reason };

    private Serializability Undecided(string what) => new(Verdict.Unknown, history, isStrict)
    {
        Reason = $"The search for an order of the values that were written to registers unread {what}.",
    };
}
