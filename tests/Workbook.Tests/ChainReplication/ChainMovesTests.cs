using Workbook.ChainReplication;
using Workbook.Sim;

namespace Workbook.Tests.ChainReplication;

public sealed class ChainMovesTests
{
    [Theory]
    [InlineData(false, "c2 reads “new” at s2")]
    [InlineData(true, "c2 reads “old” at s3")]
    public void A_read_goes_to_the_chosen_server_only_in_a_weak_chain(bool queriesAtTail, string caption)
    {
        var chain = new ChainCluster(rules: ChainRules.All with { QueryAtTail = queriesAtTail });
        chain.Put("x", "old").RunFor(10.Milliseconds()).DrawStepsFromNow();
        chain.SlowOneWay("s2", "s3", 20.Milliseconds());
        chain.Do("c1", client => client.Put("x", "new")).RunFor(5.Milliseconds());

        var value = chain.GetAt("s2", "x", "c2");

        Assert.Equal(queriesAtTail ? "old" : "new", value);
        var captions = chain.Run.Trace.Records.Select(record => chain.Run.View.Explains(record));
        Assert.Contains($"{caption}.", captions);
    }

    [Fact]
    public void A_read_at_an_unknown_server_names_the_servers()
    {
        var error = Assert.Throws<ArgumentException>(() => new ChainCluster().GetAt("s9", "x", "c2"));

        Assert.Contains("s1, s2, s3", error.Message, StringComparison.Ordinal);
    }
}
