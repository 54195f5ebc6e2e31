using Workbook.Memcache;

namespace Workbook.Tests.Memcache;

/// <summary>The cluster judges any script.</summary>
public sealed class MemcacheVerdictTests
{
    private readonly MemcacheCluster _site = new();

    [Fact]
    public void A_forgotten_write_is_unsafe()
    {
        var disk = _site.Write("k", "new").Crash("west").Run["west"].Disk;
        foreach (var file in disk.Files()) disk.Delete(file);

        Assert.Null(_site.Play(_ => { }).Message);
        Assert.Equal(AnswerLedger.Durability.Name, _site.Play(site => site.Restart("west")).Property);
    }

    [Fact]
    public void A_write_that_is_mistaken_for_a_duplicate_is_unsafe()
    {
        _site.Run.Call("c1", "west", new Write("k", "old", false, "c1", 1));

        Assert.Equal(AnswerLedger.Durability.Name, _site.Play(site => site.Write("k", "new")).Property);
    }

    [Fact]
    public void A_read_of_another_keys_value_is_unsafe()
    {
        _site.Write("a", "new").Run.Call("c1", "X", new Replace("b", _site.Database["a"]));

        Assert.Equal(AnswerLedger.Validity.Name, _site.Play(site => site.Read("b")).Property);
    }
}
