using System.Text.RegularExpressions;
using Workbook.Check;
using Workbook.Trials;

namespace Workbook.Tests.Trials;

/// <summary>Each change that <c>workbook check</c> advises leads to a verdict at once.</summary>
public sealed class CheckAdviceTests
{
    private const string ReadsFirst = """
        {:type :invoke, :f :read, :value [[:r :x nil]], :process 0}
        {:type :ok, :f :read, :value [[:r :x nil]], :process 0}
        {:type :invoke, :f :txn, :value [[:w :x 1]], :process 1}
        {:type :ok, :f :txn, :value [[:w :x 1]], :process 1}
        """;

    private const string Read = "0\t:invoke\t:read\tnil\n0\t:ok\t:read\t";
    private const string Write = "\n0\t:invoke\t:write\t7\n0\t:ok\t:write\t7\n";
    private const string Unnamed = "0\t:invoke\t:write\t[[:w 1 1]]\n0\t:ok\t:write\t[[:w 1 1]]\n";
    private const string Recorded = "recorded 2026-01-31\n";
    private const string Call = "call c1 0-1 ok write x 1\n";
    private const string Transaction = "transaction T1 c2 0-1: w x 1\n";

    [Theory]
    [InlineData(ReadsFirst, null, "yes (2 transactions")]
    [InlineData(Read + "[[:r 1 nil]]\n" + Unnamed, null, "yes (2 transactions")]
    [InlineData(Unnamed + Read + "[[:w 1 1]]", "register", "yes (2 operations")]
    public void A_value_marks_a_transaction_unless_the_model_is_an_object(string text, string? model, string says) =>
        Assert.StartsWith(says, Answer(text, model));

    [Theory]
    [InlineData(ReadsFirst)]
    [InlineData(Unnamed)]
    [InlineData("T1 0-1: w x 1\nT2 2-3: r x 0")]
    [InlineData("c1: |-Wx1-| |-Rx1-|")]
    [InlineData("c1: Wx1 Ry-")]
    [InlineData("0\t:invoke\t:enqueue\t1\n0\t:ok\t:enqueue\t1")]
    [InlineData(Read + "#{1}")]
    [InlineData(Read + "{0 5, 1 5}")]
    [InlineData(Recorded + Call)]
    [InlineData(Recorded + Transaction)]
    [InlineData(Recorded + Call + Transaction)]
    public void An_advised_model_gives_a_verdict(string text)
    {
        string?[] models =
            [null, "sequential", "causal", .. HistoryAnswer.IsolationLevels, .. Model.All.Select(model => model.Name)];
        var advice = models.Select(model => Answer(text, model))
            .SelectMany(answer => Regex.Matches(answer, @"--model( (?<name>[\w-]+)( or (?<name>[\w-]+))?)?"))
            .SelectMany(match => match.Groups["name"].Captures.Select(name => name.Value).DefaultIfEmpty())
            .ToHashSet();

        Assert.NotEmpty(advice);
        Assert.All(advice, model => Assert.Matches("^(yes|no|unknown)", Answer(text, model)));
    }

    [Fact]
    public void No_model_is_advised_if_none_fits() =>
        Assert.DoesNotContain("--model", Answer("0\t:invoke\t:echo\t1\n0\t:ok\t:echo\t1", "serializable"));

    [Theory]
    [InlineData(Read + "0" + Write, "0", "0")]
    [InlineData(Read + "\"$5\"" + Write, "'$5'", "$5")]
    [InlineData(Read + "\"it's\"" + Write, @"'it'\''s'", "it's")]
    [InlineData("T1: r x 5, w x 6", "5", "5")]
    [InlineData("T1: r x \"y 5\", w x 6", "'\"y 5\"'", "\"y 5\"")]
    public void An_advised_start_gives_a_yes(string text, string typed, string start)
    {
        Assert.EndsWith($"try --initially {typed}.", Answer(text, null));
        Assert.StartsWith("yes", Answer(text, null, start));
    }

    [Fact]
    public void Sorting_the_events_or_removing_their_times_gives_a_verdict()
    {
        const string write = "{:process 0 :type :invoke :f :write :value 1 :time 3}\n"
            + "{:process 0 :type :ok :f :write :value 1 :time 4}\n";
        const string read = "{:process 1 :type :invoke :f :read :value nil :time 1}\n"
            + "{:process 1 :type :ok :f :read :value nil :time 2}\n";

        Assert.Matches("^error .*sort .*remove ", Answer(write + read, null));
        Assert.StartsWith("yes", Answer(read + write, null));
        Assert.StartsWith("no", Answer(Regex.Replace(write + read, @" :time \d", ""), null));
    }

    private static string Answer(string text, string? model, string? start = null)
    {
        try
        {
            var answer = HistoryAnswer.PrepareCheck(text, "history", model, start)(new());
            return answer.Refusal is { } refusal ? $"error {refusal}" : $"{answer}";
        }
        catch (InvalidDataException error)
        {
            return $"error {error.Message}";
        }
    }
}
