using System.Text.RegularExpressions;
using Workbook.Check;

namespace Workbook.Tests.Check.Formats;

/// <summary>A history that would have to be guessed gets no yes.</summary>
public sealed partial class MisreadHistoryTests
{
    /// <summary>
    /// Each line is a function, its call's value and its answer's value. Every write is read back,
    /// so no word of these histories can change without harm.
    /// </summary>
    private static readonly string[] Samples =
    [
        "write|11|11; read|nil|11; cas|[11 12]|[11 12]; read|nil|12",
        "write|[5 11]|[5 11]; cas|[5 [11 12]]|[5 [11 12]]; read|[5 nil]|[5 12]; write|[6 13]|[6 13]; read|[6 nil]|[6 13]",
        "add|[5 11]|[5 11]; read|[5 nil]|[5 11]",
        "add|11|11; add|12|12; read|nil|[11 12]",
        "enqueue|11|11; enqueue|12|12; dequeue|nil|11; drain|nil|[12]",
        "txn|[[:w 5 11]]|[[:w 5 11]]; txn|[[:r 5 nil] [:append 6 12]]|[[:r 5 11] [:append 6 12]]; txn|[[:r 6 nil]]|[[:r 6 [12]]]",
    ];

    [Theory]
    [InlineData("add|[0 5]|[0 5]; read|[0 nil]|[5]", "line 4: the read of line 3 returns with the value [5]")]
    [InlineData("write|[0 5]|[0 5]; read|[0 nil]|5", "line 4:")]
    [InlineData("write|[0 5]|[0 5]; read|[0 nil]|[1 5]", "line 4:")]
    [InlineData("write|[0 5]|[1 5]; read|[0 nil]|[0 5]", "line 2:")]
    [InlineData("write|[0 5]|[0 5]; read|nil|[0 5]", "line 3: the value of this read has no key")]
    [InlineData("write|5|5; read|[0 nil]|5", "line 1: the value of this write has no key")]
    [InlineData("write|1|1; cas|[1 2]|[1 3]; read|nil|2", "line 4:")]
    [InlineData("write|1|1; cas|[1 2]|:mismatch; read|nil|2", "line 4:")]
    [InlineData("write|1, :key 0|1; read|nil, :key 0|1, :key 0", "line 2:")]
    [InlineData("write|1, :Key 0|1, :Key 0; read|nil, :Key 1|1, :Key 1", "line 1:")]
    [InlineData("write|1, :key 0|1, :key 0; read|nil|nil", "line 3:")]
    [InlineData("write|nil|5; read|nil|nil", "line 1:")]
    [InlineData("write|5|false; read|nil|5", "line 1:")]
    [InlineData("acquire|:a|:a; release|:b|:b", "line 1:")]
    [InlineData("acquire|nil|nil; release|nil|false", "line 3:")]
    [InlineData("increment|nil|:refused; read|nil|1", "line 1:")]
    [InlineData("add|:a|:a; read|nil|:a", "line 3:")]
    [InlineData("add|1|1; read|nil|[1 1]", "line 3:")]
    [InlineData("add|1|1; add|2|2; read|nil|{1 2}", "line 5:")]
    [InlineData("txn|[[:w :x 1]]|[[:w :x 2]]; txn|[[:r :x nil]]|[[:r :x 2]]", "line 2:")]
    [InlineData("txn|[[:w :x 1]]|[[:w :x 1]]; txn|[[:r :x nil]]|nil", "line 4:")]
    [InlineData("txn|[[:w :x 1]]|[[:w :x 1]]; txn|[[:r :x]]|[[:r :x]]", "line 4:")]
    [InlineData("txn|[[:w :x 1]], :key 1|[[:w :x 1]], :key 1; txn|[[:r :x nil]]|[[:r :x 1]]", "line 1:")]
    [InlineData("read|nil, :time 7|nil, :time 8; write|1, :time 1|1, :time 2", "line 4: by its time")]
    [InlineData("txn|[[:r 1 nil]], :time 7|[[:r 1 nil]]; txn|[[:w 1 1]], :time 1|nil, :time 2", "line 4: by its time")]
    public void An_answer_that_does_not_fit_is_refused_with_its_line(string steps, string start) =>
        Assert.StartsWith(start, Judge(Edn(steps)));

    [Theory]
    [InlineData("{:process 0, :type :invoke, :f :frob}\n{:process 0, :type :fail, :f :frob}", "line 5:")]
    [InlineData("{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :valeu 2}", "line 6:")]
    [InlineData("{:process 0, :type :invoke, :f :write, :value 2}\n{:process 0, :type :fail, :f :write, :value 3}",
        "line 6:")]
    public void A_call_that_would_be_passed_over_is_refused(string more, string start) =>
        Assert.StartsWith(start, Judge($"{Edn("write|1|1; read|nil|1")}\n{more}"));

    [Theory]
    [InlineData("jepsen.util - 0 :invoke :write 1 2\njepsen.util - 0 :ok :write 1")]
    [InlineData("jepsen.utl - 0 :invoke :write 1\njepsen.util - 1 :invoke :read nil\njepsen.util - 1 :ok :read nil")]
    [InlineData("jepsen.util - 0\t:invoke\t:read\tnil\tjepsen.util - 0\t:ok\t:read\t2")]
    [InlineData("""{"client":"a","function":"read","value":2,"invoked":1,"returned":2,"outcome":"ok"}""")]
    [InlineData("|-Wx1-| |-R1-|")]
    [InlineData("|-enqueue(q, 1)--- |-dequeue(q)-|")]
    public void Words_and_lines_are_not_skipped(string text) => Assert.StartsWith("line 1:", Judge(text));

    [Fact]
    public void Times_may_disagree_a_little_with_lines_that_show_overlaps() => Assert.StartsWith("yes", Judge(
        "{:process 9 :type :invoke :f :read}\n" + Edn("write|1, :time 2|1, :time 5; read|nil, :time 1|1, :time 4")));

    [Fact]
    public void A_drawn_delete_names_its_key() =>
        Assert.StartsWith("no", Judge("|-put(x, 1)-| |-delete(x)-| |-get(x) = 1-|"));

    [Fact]
    public void No_checker_says_yes_if_nothing_was_answered()
    {
        Operation[] calls =
        [
            new("a", "write", 1, 2) { Argument = "1", Outcome = Outcome.Failed },
            new("b", "read", 1, Operation.Never) { Outcome = Outcome.Unknown },
        ];
        Verdict[] verdicts =
        [
            new History([]).IsLinearizable().Verdict,
            new History(calls).IsLinearizable().Verdict,
            new History(calls).IsForkConsistent().Verdict,
            new TransactionHistory([]).IsStrictlySerializable().Verdict,
            TransactionHistory.Parse("T1: w x 1 aborted\nT2: w x 2 ?").IsSerializable().Verdict,
            CausalHistory.Parse("c1:").IsCausal().Verdict,
        ];

        Assert.All(verdicts, verdict => Assert.Equal(Verdict.Unknown, verdict));
    }

    [Theory]
    [InlineData("Rx->1")]
    [InlineData("Rx → 1")]
    [InlineData("Rx=>1")]
    [InlineData("Rx = 1")]
    [InlineData("Rx==1")]
    [InlineData("Rx:1")]
    [InlineData("R x 1")]
    [InlineData("Rx⟶1")]
    [InlineData("Rx1,")]
    [InlineData("Rx'1'")]
    [InlineData("Rk1->5")]
    [InlineData("Wx<-1")]
    [InlineData("Wx:=1")]
    [InlineData("get(x) -> 1")]
    [InlineData("get(x) => 1")]
    [InlineData("put(x=1)")]
    public void Punctuation_in_a_bar_never_becomes_part_of_a_value(string label) =>
        Assert.Throws<HistoryFormatException>(() => History.Parse($"|-Wx1-| |-{label}-|"));

    [Fact]
    public void An_arrow_is_no_value_in_sessions_and_transactions()
    {
        Assert.NotNull(Record.Exception(() => CausalHistory.Parse("c1: put(x,1) get(x)=>1")));
        Assert.Throws<HistoryFormatException>(() => TransactionHistory.Parse("T1: w x 1\nT2: r x ->1"));
    }

    [Fact]
    public void An_arrow_may_stand_in_quotes_or_in_a_compare_and_set() => Assert.Equal(
        Verdict.Yes, History.Parse("""|-Wx1-| |-Cx1->2-| |-Rx2-| |-Wx="->"-| |-Rx="->"-|""").IsLinearizable().Verdict);

    [Fact]
    public void No_word_of_a_history_can_be_changed_or_lost_unnoticed()
    {
        var unnoticed = new List<string>();
        foreach (var text in Samples.SelectMany(steps => (string[])[Edn(steps), Log(steps)]))
        {
            Assert.StartsWith("yes", Judge(text));
            foreach (var word in Word().Matches(text).ToList())
            {
                // A write's answer need not repeat the value.
                var line = text[(text.LastIndexOf('\n', word.Index) + 1)..].Split('\n')[0];
                var isOptional = line.Contains(":ok") && !Regex.IsMatch(line, "read|dequeue|drain|txn");
                string[] others = isOptional ? ["99", ":odd"] : ["99", ":odd", ""];
                unnoticed.AddRange(others
                    .Select(other => text.Remove(word.Index, word.Length).Insert(word.Index, other))
                    .Where(changed => Judge(changed).StartsWith("yes", StringComparison.Ordinal)));
            }
        }

        Assert.True(unnoticed.Count == 0, string.Join("\n\n", unnoticed));
    }

    private static IEnumerable<(string Type, string Function, string Value)> Events(string steps) =>
        steps.Split("; ").Select(step => step.Split('|'))
            .SelectMany(step => ((string, string, string)[])[("invoke", step[0], step[1]), ("ok", step[0], step[2])]);

    private static string Edn(string steps) => string.Join('\n', Events(steps)
        .Select(line => $"{{:process 0, :type :{line.Type}, :f :{line.Function}, :value {line.Value}}}"));

    private static string Log(string steps) => string.Join('\n', Events(steps)
        .Select(line => $"INFO jepsen.util - 0\t:{line.Type}\t:{line.Function}\t{line.Value}"));

    private static string Judge(string text)
    {
        try
        {
            if (TransactionHistory.LooksTransactional(text))
                return $"{TransactionHistory.Parse(text).IsStrictlySerializable()}";
            var verdict = History.Parse(text).IsLinearizable();
            return verdict.IsUnsupported ? verdict.Reason : $"{verdict}";
        }
        catch (HistoryFormatException refusal)
        {
            return refusal.Message;
        }
    }

    /// <summary>A number, a type, a function, or the name of a log's logger.</summary>
    [GeneratedRegex(@"\d+|(?<=(:type|:f|[0ek])\s+|\[):(?!value)\w+|jepsen\.util")]
    private static partial Regex Word();
}
