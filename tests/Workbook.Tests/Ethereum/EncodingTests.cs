using System.Text;
using Workbook.Ethereum;

namespace Workbook.Tests.Ethereum;

/// <summary>RLP and tries. ethereumjs 10.1.3 computed the expected roots.</summary>
public sealed class EncodingTests
{
    [Theory]
    [InlineData(0, "c180")]
    [InlineData(1, "c1")]
    [InlineData(54, "f7b6")]
    [InlineData(55, "f838b7")]
    [InlineData(56, "f83ab838")]
    [InlineData(300, "f9012fb9012c")]
    public void Bytes_in_a_list_follow_both_their_lengths(int length, string prefix)
    {
        byte[] encoded = [.. Convert.FromHexString(prefix), .. new byte[length]];

        Assert.Equal(encoded, Rlp.List(new byte[length]).ToBytes());
        Assert.Equal(new byte[length], Assert.Single(Rlp.Parse(encoded).Items).Bytes);
    }

    [Theory]
    [InlineData("", false, "56e81f171bcc55a6")]
    [InlineData("raft", false, "a4312f296cc5415b")]
    [InlineData("a b", false, "883eb182565d92e2")]
    [InlineData("log logs lock lease leader", false, "5bd0720b8f10c57d")]
    [InlineData("linearizability linearizable line paxos", false, "2abea188f0c5c33f")]
    [InlineData("log logs lock lease leader", true, "0d6178bd935a6e61")]
    public void A_trie_has_the_same_root_as_in_another_client(string keys, bool isSecure, string root)
    {
        var entries = keys.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(key => (Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(key + key)));

        Assert.StartsWith(root, Convert.ToHexStringLower(new MerkleTrie(entries, isSecure).Root.ToBytes()));
    }

    [Fact]
    public void A_state_has_the_same_root_as_in_another_client()
    {
        var state = new WorldState().SetAccount(new(1), 1000, 2).SetAccount(new(2), 0, 1, new Code([0x5f]), [(1, 300)]);

        Assert.StartsWith("0d0a9206953d830f", Convert.ToHexStringLower(state.Root.ToBytes()));
    }
}
