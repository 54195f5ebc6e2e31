using Workbook.Kernel.Notebooks;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>The program <c>workbook mutate</c>, started as a reader starts it.</summary>
[Slow]
public sealed class MutateCommandTests
{
    private static readonly string Root = RepositoryRoot.Find(AppContext.BaseDirectory);

    [Fact]
    public async Task Each_mutant_gets_its_fate_and_too_few_runs_leave_a_survivor_that_makes_the_exit_code_1()
    {
        var (exitCode, output, _) = await CommandLine.RunAsync(Root, "mutate", "seats", "--runs", "1");

        Assert.Equal(1, exitCode);
        Assert.Matches(@"(?m)^[0-9a-f]{6}  caught +Seats/\w+\.cs:\d+  \w+: .+\n +.+, in \w+\.\w+, seed 0: ", output);
        Assert.Matches(@"(?m)^[0-9a-f]{6}  SURVIVED +Seats/.+\n +[01] of 1 runs reached it$", output);
        Assert.Matches(@"\nSeats: \d+ of \d+ caught, \d+ only noted; \d+ set aside, \d+ do not compile", output);
    }

    [Theory]
    [InlineData("Paxes", "There is no system Paxes; name one of Aurora, ")]
    [InlineData("Seats --only 12", "No mutant has the id 12;")]
    [InlineData("Seats --skip 9999", "The draw has no mutants;")]
    [InlineData("--count -1", "--count takes a whole number from 0 to 2147483647, not '-1'.")]
    public async Task Bad_input_gets_one_sentence(string arguments, string sentence)
    {
        var (exitCode, _, errors) = await CommandLine.RunAsync(Root, ["mutate", .. arguments.Split(' ')]);

        Assert.Equal(2, exitCode);
        Assert.Contains(sentence, errors, StringComparison.Ordinal);
    }
}
