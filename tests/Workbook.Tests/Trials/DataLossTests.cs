using Workbook.Check;
using Workbook.Trials;

namespace Workbook.Tests.Trials;

/// <summary>A crash is tested only if a server that forgets everything would be caught.</summary>
public sealed class DataLossTests
{
    private const string Crash = "recorded 2026-01-31\nfault 100-200 s down\n";

    [Theory]
    [InlineData("write a 1; read a = 1", "write b 2; read b = 2", "read a = 1")]
    [InlineData("write a 1", "write a 2; read a = 2", "read a = 1")]
    [InlineData("write a 1", "write a 1; read a = 1", "cas a 2 1 = true")]
    [InlineData("append a x", "put a y; get a = y", "append a y; get a = xy")]
    [InlineData("add s 1", "add s 2; contains s 2 = true", "add s 2; read s = \"[1 2]\"")]
    [InlineData("enqueue q 1; dequeue q = 1", "enqueue q 2; dequeue q = 2", null)]
    [InlineData("enqueue q 1", "enqueue r 2; dequeue r = 2", "enqueue q 2; dequeue q = 1")]
    [InlineData("increment n", "increment m; read m = 1", "increment n; read n = 2")]
    [InlineData("acquire l; release l", "acquire l; release l", null)]
    [InlineData("acquire l", "acquire m; release m", "release l")]
    public void A_later_answer_must_depend_on_an_earlier_write(string before, string blind, string? telling)
    {
        Assert.Equal(Verdict.Unknown, Record(before, blind).JudgeLinearizable().Verdict);
        if (telling is not null) Assert.Equal(Verdict.Yes, Record(before, telling).JudgeLinearizable().Verdict);
    }

    [Theory]
    [InlineData("call c2 90-210 ok read a = 1", Verdict.Unknown)]
    [InlineData("call c2 90-95 unknown write a 2\ncall c2 210-220 ok read a = 2", Verdict.Unknown)]
    [InlineData("call c2 110-120 ok read a = 1", Verdict.Yes)]
    [InlineData("call c2 110-120 ok write a 2\ncall c2 210-220 ok read a = 2", Verdict.Yes)]
    [InlineData("call c2 210-220 ok read a = 1\nfault 225-228 s down", Verdict.Unknown)]
    public void Each_crash_needs_a_read_that_begins_after_it(string lines, Verdict expected)
    {
        const string Others = "call c1 1-2 ok write a 1\ncall c1 230-240 ok write b 2\ncall c1 250-260 ok read b = 2\n";

        Assert.Equal(expected, Recording.Parse(Crash + Others + lines).JudgeLinearizable().Verdict);
    }

    [Fact]
    public void A_crowd_of_open_writes_does_not_hide_the_read_that_tests_a_crash()
    {
        var unanswered = Enumerable.Range(0, 200).Select(number => $"call u{number} 150-160 unknown write a u{number}");
        var open = Enumerable.Range(0, 40).Select(number => $"call w{number} 205-300 ok write a w{number}");
        string[] calls = ["call c1 1-2 ok write a 1", .. unanswered, .. open, "call c1 210-220 ok read a = 1"];

        Assert.Equal(Verdict.Yes, Recording.Parse(Crash + string.Join('\n', calls)).JudgeLinearizable().Verdict);
    }

    [Theory]
    [InlineData("call c1 210-220 ok read a = 1", Verdict.Yes)]
    [InlineData("call c2 210-220 ok read a = 1", Verdict.Unknown)]
    [InlineData("call c1 210-220 ok write a 2\ncall c1 230-240 ok read a = 2", Verdict.Unknown)]
    public void Under_causal_consistency_the_reader_must_know_the_write(string lines, Verdict expected) =>
        Assert.Equal(expected, Recording.Parse($"{Crash}call c1 1-2 ok write a 1\n{lines}").JudgeCausal().Verdict);

    [Theory]
    [InlineData("r x 0, w x 1", "w y 1", "r y 1", true, Verdict.Unknown)]
    [InlineData("r x 0, w x 1", "w x 2", "r x 2", true, Verdict.Unknown)]
    [InlineData("r x 0, w x 1", "w y 1", "r x 1", true, Verdict.Yes)]
    [InlineData("r x 0, w x 1", "w y 1", "r x 1", false, Verdict.Unknown)]
    [InlineData("r x 0, w x 1", "w y 1", "r x 1, w x 2", false, Verdict.Yes)]
    [InlineData("a x 1", "a y 2", "r y [2]", true, Verdict.Unknown)]
    [InlineData("a x 1", "a x 2", "r x [1 2]", true, Verdict.Yes)]
    public void The_checker_of_transactions_must_be_able_to_refute_the_loss(
        string before, string second, string third, bool strictly, Verdict expected)
    {
        var recording = Recording.Parse($"{Crash}transaction T1 c1 1-2: {before}\n"
            + $"transaction T2 c2 210-220: {second}\ntransaction T3 c3 230-240: {third}");

        Assert.Equal(expected, recording.JudgeSerializable(strictly).Verdict);
    }

    /// <summary>One client makes these calls before and after the crash.</summary>
    private static Recording Record(string before, string after)
    {
        return Recording.Parse(Crash + ToLines(before, start: 10) + ToLines(after, start: 210));

        static string ToLines(string calls, int start) => string.Concat(calls.Split("; ").Select(
            (call, number) => $"call c1 {start + 10 * number}-{start + 10 * number + 5} ok {call}\n"));
    }
}
