using System.Text.RegularExpressions;

namespace Workbook.GoLab.Tests;

public sealed class ReportTests(Sample sample)
{
    [Fact]
    public void A_failure_is_explained_before_the_next_test_is_reported()
    {
        var (_, output) = sample.Play("AlwaysTruncates", 1, "TestLateAppend", "TestInitialElection");

        Assert.Matches("(?s)Replay: .*✓ A TestInitialElection", output);
    }

    [Fact]
    public void A_scripted_failure_without_a_hint_names_the_mistake_that_its_test_looks_for()
    {
        // No monitor watches an odd seed.
        var (_, output, _) = sample.Command(
            sample.Folder, "--env", "VARIANT=AlwaysTruncates", "--test", "TestLateAppend", "--seed", "1");

        Assert.Contains(ScriptedTests.MistakesByTest["TestLateAppend"], output);
    }

    [Fact]
    public void A_replay_opens_just_before_the_first_sign_of_trouble()
    {
        var (_, output) = sample.Play("AlwaysTruncates", 1, "TestLateAppend");
        var page = File.ReadAllText(Regex.Match(output, @"Replay: ([^\r\n]*)").Groups[1].Value);
        var openingIndex = int.Parse(Regex.Match(page, @"""opening"":(\d+)").Groups[1].Value);
        var replay = sample.Record("AlwaysTruncates", "TestLateAppend");

        var nextStep = replay.Steps[openingIndex + 1];

        Assert.Contains($"trouble: at {nextStep.Time.TotalSeconds:0.000} s, {nextStep.Node}", output);
    }
}
