using Workbook.Litmus;
using Workbook.Sim;

namespace Workbook.Tests.Litmus;

/// <summary>
/// With all rules on, no run of any system shows an outcome that its paper forbids.
/// </summary>
[Slow]
public sealed class ForbiddenOutcomeTests
{
    /// <summary>The runs before this one may be serial.</summary>
    private const int FirstRun = 256;

    public static TheoryData<string, bool, bool> Conditions
    {
        get
        {
            TheoryData<string, bool, bool> conditions = new() { { "Spanner", false, true }, { "Spanner", true, true } };
            foreach (var system in LitmusSystem.All)
            {
                conditions.Add(system.Name, false, false);
                conditions.Add(system.Name, true, false);
            }

            return conditions;
        }
    }

    [Theory]
    [MemberData(nameof(Conditions))]
    public void No_run_of_a_classic_test_or_a_random_program_is_forbidden(string name, bool failures, bool wrongClocks)
    {
        var system = LitmusSystem.FromName(name);
        var hasTransactions = system.Verbs.Contains(LitmusVerb.Begin);
        var classics = (hasTransactions ? ClassicTest.WithTransactions : ClassicTest.All)
            .Select(test => (Test: LitmusTest.Parse(test.Programs), Runs: Seeds.Count(hasTransactions ? 5 : 12)));
        var drawn = Enumerable.Range(1, Seeds.Count(hasTransactions ? 6 : 20)).Select(seed => new Rng((ulong)seed))
            .Select(random => hasTransactions
                ? RandomPrograms.WithTransactions(random)
                : RandomPrograms.ForStore(random, system.Verbs));
        var computing = drawn.Select((test, seed) => RandomPrograms.WithFormulas(new Rng((ulong)seed), test));
        var (runs, answered) = (0, 0);
        foreach (var (test, count) in classics.Concat(drawn.Concat(computing).Select(test => (test, 6))))
        {
            // A list would stop once it is complete, so the test makes the runs itself.
            var search = new LitmusSearch(new(system, test) { Failures = failures, WrongClocks = wrongClocks });
            for (var left = count; left > 0; left--)
            {
                var number = FirstRun + runs++;
                if (search.Play(number) is not { Outcome: { } text } run) continue;
                answered++;
                var listed = search.CandidateOutcomes.FirstOrDefault(outcome => outcome.Text == text);
                Assert.True(
                    (listed is null ? search.Model.ExplainWhyForbidden(test, run.Results) : listed.Reason) is null,
                    $"{search.Question}: run {number} of “{test}” shows “{text}”.");
            }
        }

        Assert.True(answered > runs / 3, $"Only {answered} of {runs} runs had an outcome.");
    }
}
