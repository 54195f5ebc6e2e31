using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Check;

/// <summary>The part of a long history that one posts when something is wrong.</summary>
public sealed class CounterexampleTests
{
    /// <summary>
    /// Two thousand writes and reads of two registers by four clients; one read sees what two
    /// writes have replaced.
    /// </summary>
    private static readonly string Log = string.Concat(Enumerable.Range(0, 1_000)
        .SelectMany(number => new[]
        {
            (number % 4, "invoke", "write", $"[{number % 2} {number}]"),
            (number % 4, "ok", "write", $"[{number % 2} {number}]"),
            (4, "invoke", "read", $"[{number % 2} nil]"),
            (4, "ok", "read", $"[{number % 2} {(number == 700 ? 696 : number)}]"),
        })
        .Select(entry =>
            $"INFO  jepsen.util - {entry.Item1}\t:{entry.Item2}\t:{entry.Item3}\t{entry.Item4}\n"));

    [Fact]
    public void A_stale_read_among_thousands_needs_two_writes_in_the_format_that_was_read()
    {
        const string smallest = """
            INFO  jepsen.util - 0	:invoke	:write	[0 696]
            INFO  jepsen.util - 0	:ok	:write	[0 696]
            INFO  jepsen.util - 2	:invoke	:write	[0 698]
            INFO  jepsen.util - 2	:ok	:write	[0 698]
            INFO  jepsen.util - 4	:invoke	:read	[0 nil]
            INFO  jepsen.util - 4	:ok	:read	[0 696]

            """;
        Assert.Equal(smallest, Smallest(Log));
        Assert.Equal(Edn(smallest), Smallest(Edn(Log)));
        Assert.Equal(Edn(smallest), Smallest($"[{Edn(Log).Replace("\n", " ")}]"));
        Assert.Equal(Json(smallest), Smallest(Json(Log)));
        Assert.Equal(Json(smallest), Smallest($"[{Json(Log).TrimEnd().Replace("\n", ",")}]"));
        var operations = History.Parse(Log).ToJson();
        Assert.Equal(
            3,
            Smallest(operations).Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Intersect(operations.Split('\n'))
                .Count());
    }

    [Fact]
    public void An_excerpt_of_a_drawing_keeps_the_bars_in_their_columns() => Assert.Equal(
        "C1: |-Wx1-|-Wx2-|\nB:                 |-Rx1-|\n",
        Smallest("C1: |-Wx1-|-Wx2-| |-Wy7-|\n# nothing\nB:  |-Wy1-|        |-Rx1-|  # late\n"));

    [Fact]
    public void An_excerpt_of_a_drawing_keeps_a_bar_that_never_returns()
    {
        const string drawing = "A: |-Wx1---\nB:   |-Rx1-|\n";
        var history = History.Parse(drawing);

        Assert.Equal(drawing, history.Excerpt(drawing, history.Operations));
    }

    [Fact]
    public void Transactions_keep_what_their_circle_needs()
    {
        var others = string.Concat(Enumerable.Range(5, 200)
            .Select(number => $"T{number}: r z {number - 1}, w z {number}\n"));
        var text = $"initially z 4 # so\nT1: w x 1, w y 1\n{others}T2: r x 1, r y 0\nT3: r x 1\n";
        var history = TransactionHistory.Parse(text);
        var verdict = history.IsSerializable();

        Assert.Equal("G-single read skew", verdict.Anomaly);
        Assert.Equal(
            "initially z 4 # so\nT1: w x 1, w y 1\nT2: r x 1, r y 0\n", history.Excerpt(text, verdict.Shrink()));
        Assert.Equal("c1: put(x,1) put(y,1)\nc2: get(y)=1 get(x)=-",
            CausalHistory.Parse("c3: Wz1 Rz1\nc1: Wx1 Wy1 Wy2\nc2: Rz1 Ry1 Rx- Rz1").Shrink().ToString());
    }

    [Fact]
    public void Transactions_in_events_are_told_apart_on_one_line()
    {
        const string text =
            "[{:process 0, :type :ok, :value [[:w :z 3]]} {:process 1, :type :ok, :value [[:r :x 7]]} {:process 2, :type :ok, :value [[:r :z 3]]}]";
        var history = TransactionHistory.Parse(text);
        Assert.Equal(
            "{:process 1, :type :ok, :value [[:r :x 7]]}\n",
            history.Excerpt(text, history.IsSerializable().Shrink()));
    }

    /// <summary>
    /// The smallest part is wrong too, and not because a write is missing: it keeps the write of
    /// each value that it reads.
    /// </summary>
    [Fact]
    public void The_smallest_part_is_not_wrong_for_a_new_reason()
    {
        var wrong = 0;
        for (var seed = 0; seed < Seeds.Count(1_000); seed++)
        {
            var history = Draw(new Rng((ulong)seed));
            var verdict = history.IsLinearizable();
            if (verdict.Verdict != Verdict.No) continue;
            wrong++;
            var smallest = verdict.Shrink();
            Assert.Equal(Verdict.No, new History(smallest).IsLinearizable(verdict.Model).Verdict);
            Assert.True(smallest.Count < history.Operations.Count, $"seed {seed}: {history}");
            Assert.All(smallest.Where(read => read.Function == "read"), read =>
                Assert.True(
                    !IsWritten(read, history.Operations) || IsWritten(read, smallest),
                    $"seed {seed}: {string.Join(' ', smallest)}"));
        }

        Assert.True(wrong > Seeds.Count(1_000) / 4);
    }

    private static bool IsWritten(Operation read, IEnumerable<Operation> operations) =>
        operations.Any(write => write.Function == "write" && write.Argument == read.Result);

    private static History Draw(Rng random)
    {
        var free = new long[4];
        return new(Enumerable.Range(0, 30).Select(number =>
        {
            var client = random.Next(free.Length);
            var invoked = free[client] + random.Next(1, 10);
            free[client] = invoked + random.Next(1, 10);
            var operation = new Operation($"c{client}", "write", invoked, free[client]) { Argument = $"{number}" };
            return random.Chance(0.5) ? operation : operation with
            { Function = "read", Argument = null, Result = $"{Math.Max(0, number - random.Next(1, 6))}" };
        }));
    }

    private static string Smallest(string text)
    {
        var history = History.Parse(text);
        return history.Excerpt(text, history.IsLinearizable().Shrink());
    }

    private static string Edn(string log) => Events(log, "{{:process {0}, :type {1}, :f {2}, :value {3}}}");

    private static string Json(string log) => Events(
        log.Replace(":", "").Replace("[0 ", "[0, ").Replace("[1 ", "[1, ").Replace("nil", "null"),
        "{{\"process\": {0}, \"type\": \"{1}\", \"f\": \"{2}\", \"value\": {3}}}");

    private static string Events(string log, string format) =>
        string.Concat(log.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => string.Format(format, [.. line[(line.IndexOf('-') + 2)..].Split('\t')]) + "\n"));
}
