using System.Text.RegularExpressions;
using Workbook.Check;
using Workbook.Tests.Conventions;
using Workbook.Trials;

namespace Workbook.Tests.Trials;

/// <summary>Recordings as files, their verdicts, and the evidence that a yes needs.</summary>
public sealed class RecordingTests
{
    private const string Written = "call c1 1-2 ok write x 1\n";
    private const string Read = "call c1 30-31 ok read x = 1\n";

    [Theory]
    [InlineData("", "No call was answered.")]
    [InlineData("call c1 1- unknown write x 1", "No call was answered.")]
    [InlineData(Written, "Clients only wrote")]
    [InlineData(Written + Read + "fault 10-20 s paused", "No client made a call while s was paused.")]
    [InlineData(Written + Read + "fault 40-50 s down", "No read was answered while s was down")]
    [InlineData(Written + Read + "fault 40- s down\ncall c1 60-61 ok write x 2", "No read was answered")]
    [InlineData("call c1 1-2 failed write x 1\ncall c1 3-4 ok read x", "No write was acknowledged")]
    [InlineData("call c1 1-2 unknown write x 1\n" + Read, "No write was acknowledged")]
    [InlineData(Written + "call c1 3-4 ok read y", "No read saw a write.")]
    [InlineData("call c1 1-9 ok add s 1\ncall c2 3-4 ok read s = \"[]\"", "No read saw a write.")]
    [InlineData("call c1 1-9 ok increment n\ncall c2 3-4 ok read n = 0", "No read saw a write.")]
    [InlineData("fault 0-0.5 s down\n" + Written + Read, "No write was acknowledged before or while s was down")]
    [InlineData(Written + Read + "fault 40-50 s down\ncall c1 60-61 ok read y", "No read saw a write while")]
    [InlineData(Written + Read + "fault 10- s \"cut off\" idle", "No bytes waited")]
    public void A_yes_without_evidence_is_unknown(string lines, string reason)
    {
        var verdict = Parse(lines).JudgeLinearizable();

        Assert.Equal((Verdict.Unknown, "This trial proves nothing"), (verdict.Verdict, verdict.Headline));
        Assert.StartsWith(reason, verdict.Reason);
        Assert.Contains(reason, verdict.ToMimeBundle().Html);
    }

    [Theory]
    [InlineData("fault 10-20 s down",
        "While s was down, clients made no calls. 1 call read the data during or after this fault.")]
    [InlineData("fault 10-20 s paused\ncall c2 9-15 failed read x",
        "While s was paused, clients got answers to 0 of 1 call.")]
    [InlineData("fault 10- \"a → b\" cut", "While a → b was cut, clients got answers to 1 of 1 call.")]
    public void A_yes_says_how_many_answers_came_during_each_fault(string lines, string evidence)
    {
        var verdict = Parse(Written + Read + lines).JudgeLinearizable();

        Assert.Equal(Verdict.Yes, verdict.Verdict);
        Assert.Contains(evidence, verdict.ToString());
    }

    [Fact]
    public void A_no_shows_its_counterexample_without_counts()
    {
        var verdict = Parse(Written + Read + "fault 40-50 s down\ncall c1 60-61 ok read x").JudgeLinearizable();
        var shown = verdict.ToMimeBundle();

        Assert.Equal(Verdict.No, verdict.Verdict);
        Assert.DoesNotContain($"{verdict.Evidence.Faults[0]}", shown.Html + shown.Plain);
    }

    [Fact]
    public void Servers_and_links_are_neither_drawn_nor_counted_as_clients()
    {
        var recording = Parse(Written + Read + "fault 5- \"r1 → r2\" cut\nfault 10-20 r1 down");

        var svg = recording.JudgeLinearizable().Drawing().ToSvg();

        Assert.Contains("Timeline of 1 client (c1), 2 operations.", svg);
        Assert.Contains("#wb-cast-server", svg);
        Assert.DoesNotMatch("#wb-cast-person-[23]", svg);
    }

    [Theory]
    [InlineData("call c2 30-31 ok read x", "x = 1 was acknowledged, but a later read returned nothing. ")]
    [InlineData("call c2 5-6 ok write x 2\n" + Read, "x = 2 was acknowledged, but a later read returned the older")]
    public void A_lost_write_is_told_without_notation_first(string lines, string words) =>
        Assert.StartsWith($"The write of {words}", Parse(Written + lines).JudgeLinearizable().Reason);

    [Theory]
    [InlineData("[1, 2]", Verdict.Yes)]
    [InlineData("[2]", Verdict.No)]
    public void A_set_shows_a_lost_element_as_the_guide_says(string all, Verdict expected) => Assert.Equal(
        expected,
        Parse($"call c1 1-2 ok add s 1\ncall c1 3-4 ok add s 2\ncall c1 5-6 ok read s = \"{all}\"")
            .JudgeLinearizable(Model.Set).Verdict);

    [Fact]
    public void A_long_history_is_drawn_as_its_core_with_the_fault()
    {
        var reads = Enumerable.Range(100, 300).Select(time => $"call c2 {time}-{time}.5 ok read x = 1\n");
        const string loss = "fault 500-510 s down\ncall c3 600-601 ok read x\nfault 700- t down";
        var verdict = Parse(Written + string.Concat(reads) + loss).JudgeLinearizable();

        Assert.Equal(Verdict.No, verdict.Verdict);
        Assert.InRange(verdict.Drawing().Bars.Count, 3, 5);
        Assert.Equal(("s", "down"), (verdict.Drawing().Bars[^1].Client, verdict.Drawing().Bars[^1].Label));
    }

    [Fact]
    public void A_narrow_picture_keeps_the_faults_and_does_not_count_them_as_operations()
    {
        var recording = Recording.Load(Repository.FullPath("data/histories/redis-lost.txt"));

        var html = recording.JudgeLinearizable().ToMimeBundle().Html;

        Assert.Matches("(?s)the 2 of 5 operations that matter.*>down<", html);
    }

    [Theory]
    [InlineData("ok", Verdict.No, 2)]
    [InlineData("unknown", Verdict.Yes, 0)]
    public void A_client_must_see_its_own_write_only_if_it_was_acknowledged(string outcome, Verdict expected, int core)
    {
        const string other = "call c2 1-2 ok write y 2\ncall c2 3-4 ok read y = 2\n";
        var verdict = Parse($"{other}call c1 1-2 {outcome} write x 1\ncall c1 3-4 ok read x").JudgeCausal();

        Assert.Equal(expected, verdict.Verdict);
        Assert.Equal(core, verdict.Drawing().Bars.Count(bar => bar.StandsOut));
    }

    [Fact]
    public void A_failed_assertion_names_the_reason_the_picture_and_the_recording()
    {
        var folder = Directory.CreateTempSubdirectory();
        var verdict = Parse(Written + "call c2 3-4 ok read x").JudgeLinearizable();

        var message = Assert.Throws<TrialException>(() => verdict.AssertYes(folder.FullName)).Message;

        Assert.Contains(verdict.Reason, message);
        Assert.Contains("<svg", File.ReadAllText(Regex.Match(message, "Picture: (.*)").Groups[1].Value));
        var again = Recording.Load(Regex.Match(message, "Recording: (.*)").Groups[1].Value).JudgeLinearizable();
        Assert.Equal(verdict.ToMimeBundle(), again.ToMimeBundle());
        folder.Delete(recursive: true);
    }

    [Fact]
    public void Awkward_values_and_open_calls_survive_the_file()
    {
        string?[] values = [null, "", "nil", "=", "a b", "\"", "\\", "[", "two\nlines", "# é", "a\u00a0", "\f"];
        var calls = values.Select((value, time) =>
            new Operation("c1", "cas", time * 2, (time * 2) + 1) { Key = value, Expected = value, Result = value })
            .Append(new("c2", "write", 1, Operation.Never) { Argument = "1", Outcome = Outcome.Unknown });
        var reads = values.Select(value => new TransactionOperation(TransactionFunction.Read, "x", value));
        RecordedTransaction[] transactions =
        [
            new("T1", "c1", 1, 2) { Outcome = TransactionOutcome.Aborted },
            new("T2", "c1", 3, 4) { Operations = [.. reads] },
            new("T3", "c1", 5, 6),
            new("T4", "c1", 7, Operation.Never) { Outcome = TransactionOutcome.Unknown },
        ];
        var saved = new Recording(new(calls), new(transactions), [new("a → b", "cut", new(5))], new(2026, 1, 31));

        var loaded = Recording.Parse(saved.ToText());

        Assert.Equal(saved.History.Operations, loaded.History.Operations);
        Assert.Equal(saved.Faults, loaded.Faults);
        Assert.Equal(saved.ToText(), loaded.ToText());
        Assert.Equal(transactions[1].Operations, loaded.Transactions.Transactions[1].Operations);
    }

    [Theory]
    [InlineData("call c1 2-1 ok read x")]
    [InlineData("call c1 1-2 fine read x")]
    [InlineData("call c1 1- ok read x")]
    [InlineData("fault soon s down")]
    [InlineData("transaction T1 c1 1-2: q x")]
    public void A_wrong_line_is_named(string line) =>
        Assert.StartsWith("line 2: ", Assert.Throws<HistoryFormatException>(() => Parse(line)).Message);

    [Fact]
    public void The_example_of_the_guide_is_the_code_that_is_compiled()
    {
        var source = Repository.Text("tests/Workbook.Tests/Trials/ShopTests.cs");
        var example = Regex.Replace(source, "namespace .*\n\n//.*\npublic abstract ", "public ");

        Assert.Contains($"```csharp\n{example}```", Repository.Text("data/guides/own-protocol.md"));
    }

    [Fact]
    public void The_set_of_the_guide_is_the_code_that_is_compiled()
    {
        var source = Repository.Text("tests/Workbook.Tests/Trials/SetExample.cs");
        var body = string.Concat(Regex.Matches(source, "(?m)^ {8}.*").Select(line => line.Value.Trim()));
        var guide = Repository.Lines("lib/Workbook.Engine/Trials/README.md").Select(line => line.Text.Trim());

        Assert.Contains("Model.Set", body);
        Assert.Contains(body, string.Concat(guide));
    }

    private static Recording Parse(string lines) => Recording.Parse($"recorded 2026-01-31\n{lines}");
}
