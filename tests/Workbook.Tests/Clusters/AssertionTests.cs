using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;
using Workbook.Stages;
using Workbook.Tests.Clusters.FirstSystem;
using Workbook.Tests.Conventions;

namespace Workbook.Tests.Clusters;

/// <summary>A false assertion says where it failed.</summary>
public sealed class AssertionTests
{
    private static string Sentence(string time)
    {
        var line = Repository.Lines("tests/Workbook.Tests/Clusters/AssertionTests.cs")
            .Single(line => line.Text.TrimStart().StartsWith("Assert(", StringComparison.Ordinal));
        return $"s1: The assertion “term > 0 && term >= _term” is false in Adopt, AssertionTests.cs line {line.Number} (at {time}).";
    }

    [Fact]
    public void An_exploration_names_the_node_the_time_the_condition_and_its_line()
    {
        var found = Explore.Seeds(
            2, schedule => new TermCluster(schedule).Play(cluster => cluster.RunFor(1.Seconds())));
        Assert.Equal(2, found.Violations.Count);
        Assert.StartsWith(Sentence("30 ms"), found.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_stage_says_the_same_with_the_time_of_its_own_clock()
    {
        Assert.Equal(Sentence("20 ms"), new TermStage().Play().Message);
        Assert.Contains(Sentence("20 ms"), new TermStage().ToMimeBundle().Plain, StringComparison.Ordinal);
    }

    [Fact]
    public void A_assertion_in_a_cell_or_from_another_system_shows_no_path()
    {
        Assert.EndsWith(
            "in Adopt, line 7.", new AssertionException("x", "Adopt", "", 7).Message, StringComparison.Ordinal);
        Assert.EndsWith(
            "in Adopt, Server.cs line 7.",
            new AssertionException("x", "Adopt", @"C:\src\Server.cs", 7).Message,
            StringComparison.Ordinal);
    }

    /// <summary>A server with a bug: its term goes back after 30 ms.</summary>
    private sealed class TermServer : Process
    {
        private int _term;

        protected override void Start()
        {
            Adopt(2);
            After(30.Milliseconds(), () => Adopt(1));
        }

        protected override void Receive(Message message, Sender from)
        {
        }

        private void Adopt(int term)
        {
            Assert(term > 0
                && term >= _term);
            _term = term;
        }
    }

    private sealed class TermCluster : Cluster<TermCluster>
    {
        public TermCluster(Schedule schedule)
            : base(new Simulation(schedule)) => Run.Add("s1", () => new TermServer());
    }

    private sealed class TermStage() : SystemStage<TermCluster, PairRules>(PairRules.Table)
    {
        protected internal override string FreePlayPrompt => "Wait.";

        protected internal override string Introduction => "s1 is in term 2.";

        protected internal override string VisibleMachines => "s1";

        protected internal override TimeSpan VirtualTimePerSecond => 10.Milliseconds();

        protected internal override MachineAppearance AppearanceOf(Process process) => new("runs");

        protected override TermCluster Boot(Schedule schedule, PairRules rules) =>
            new TermCluster(schedule).RunFor(10.Milliseconds());
    }
}
