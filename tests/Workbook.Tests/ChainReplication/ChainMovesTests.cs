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
        Assert.Contains(ListCaptions(chain), sentence => sentence.Contains(caption, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    public void Equal_answers_have_a_caption_each(int secondsBefore)
    {
        var chain = new ChainCluster().RunFor(secondsBefore.Seconds()).DrawStepsFromNow();
        chain.Put("x", "1").Put("x", "1");
        chain.Get("x");
        chain.Get("x");

        var captions = ListCaptions(chain).Distinct().ToList();

        Assert.Equal(2, captions.Count(sentence => sentence.Contains("reads", StringComparison.Ordinal)));
        Assert.Equal(2, captions.Count(sentence => sentence.Contains("is done", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_read_at_an_unknown_server_names_the_servers()
    {
        var error = Assert.Throws<ArgumentException>(() => new ChainCluster().GetAt("s9", "x", "c2"));

        Assert.Contains("s1, s2, s3", error.Message, StringComparison.Ordinal);
    }

    private static IEnumerable<string> ListCaptions(ChainCluster chain) =>
        chain.Run.Trace.Records.Select(chain.Run.View.Explains).OfType<string>();
}
