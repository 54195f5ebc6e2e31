using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>The paper's figures, and the lecture's own pictures and measurements.</summary>
public static class DynamoFigures
{
    private const string Paper = "Dynamo (SOSP 2007)";

    /// <summary>
    /// Figure 8, strategy 1: the mean load divided by the highest load, on 30 nodes with N = 3 and
    /// random tokens. Each point is the average of several rings.
    /// </summary>
    public static PaperFigure Figure8()
    {
        double[] tokens = [1, 8, 32, 64, 128, 256, 512, 1024];
        return new PaperFigure(Paper, "Figure 8", "tokens and load")
        {
            Axis = "tokens per node",
            Quantity = "mean load / highest load",
            Decimals = 2,
            Reason = "The paper's axis has abstract units, which we read as 30 times the tokens per node. "
                + "We assume that all keys are equally popular.",
        }
        .Curve(
            "random tokens", tokens, tokens.Select(count => Efficiency((int)count)),
            [null, null, 0.82, 0.87, 0.91, 0.93, 0.95, 0.96]);
    }

    /// <summary>
    /// Measures some quorums on N nodes. Messages take about 1 ms, and a few take much longer. As
    /// soon as c1's put has ended, c2 gets the key at another node.
    /// </summary>
    /// <param name="quorums">N, R and W for each row.</param>
    /// <exception cref="ArgumentException">R or W is not between 1 and N.</exception>
    public static Table Quorums(params IReadOnlyList<(int N, int R, int W)> quorums) => Table.Of(
        "300 puts, each followed by a get",
        quorums.Count > 0
            ? quorums.Select(quorum => (quorum, Found: Measure(quorum)))
            : throw new ArgumentException("Give at least one row of N, R and W, such as (3, 2, 2)."),
        ("N, R, W", row => $"{row.quorum.N}, {row.quorum.R}, {row.quorum.W}"),
        ("put (ms)", row => Math.Round(row.Found.Put, 1)),
        ("get (ms)", row => Math.Round(row.Found.Get, 1)),
        ("stale gets", row => row.Found.Stale));

    /// <summary>
    /// The Merkle tree of one replica, marked where another replica's tree differs.
    /// </summary>
    public static BoxDiagram MerkleTrees()
    {
        const int Leaves = 4;
        var (mine, theirs) = TreesThatDiffer(Leaves, keys: 8);
        var compared = Compared(mine, theirs);
        var boxes = Enumerable.Range(1, 2 * Leaves - 1).Select(place =>
        {
            var level = int.Log2(place);
            var width = Leaves >> level;
            var keys = string.Join(" ", mine.KeysAt([place]).Select(stored => stored.Key));
            var box = new DiagramBox($"{place}", (place - (1 << level) + 0.5) * width - 0.5, level)
            {
                Label = $"{mine[place]}"[..4],
                Detail = keys,
            };
            return mine[place] != theirs[place] ? box with { Hue = 1, Accent = Accent.Strong, Meaning = "differs" }
                : compared.Contains(place) ? box with { Meaning = "equal" }
                : box with { Accent = Accent.Pale, Meaning = "never compared" };
        });
        var links = Enumerable.Range(2, 2 * Leaves - 2).Select(place => new DiagramLink($"{place}", $"{place / 2}"));
        return new("Two replicas differ in one key", boxes, links) { Layout = BoxLayout.Tree };
    }

    /// <summary>The number of hashes that two replicas compare, if one key differs.</summary>
    internal static int HashesCompared(int leaves)
    {
        var (mine, theirs) = TreesThatDiffer(leaves, keys: 8);
        return Compared(mine, theirs).Count;
    }

    /// <summary>Rings with few tokens vary more, so more of them are averaged.</summary>
    internal static double Efficiency(int tokens) => (
        from seed in Enumerable.Range(1, Math.Clamp(2048 / tokens, 2, 40))
        let all = DynamoCluster.Names(30).SelectMany(node => HashRing.RandomTokens(node, tokens, (ulong)seed))
        let shares = new HashRing(all).Shares(3).Values
        select shares.Average() / shares.Max()).Average();

    /// <summary>The mean times of a put and a get in ms, and the number of stale gets.</summary>
    internal static (double Put, double Get, int Stale) Measure((int N, int R, int W) quorum)
    {
        const int Rounds = 300;
        var options = new DynamoOptions { N = quorum.N, R = quorum.R, W = quorum.W, Timeout = 1.Seconds() };
        var network = new NetworkOptions { Delay = Delay.LongTail(0.5.Milliseconds(), 1.5) };
        var untraced = Schedule.FromSeed(1) with { Trace = TraceLimit.Off };
        var dynamo = new DynamoCluster(Math.Max(1, quorum.N), 2, untraced, null, options, network);
        var puts = TimeSpan.Zero;
        var gets = TimeSpan.Zero;
        var stale = 0;
        for (var round = 1; round <= Rounds; round++)
        {
            var start = dynamo.Run.Now;
            var written = dynamo.Put("x", $"{round}", "c1").Run.Now;
            if (!dynamo.Get("x", "c2", via: dynamo.Servers[^1]).Values.Contains($"{round}")) stale++;
            (puts, gets) = (puts + (written - start), gets + (dynamo.Run.Now - written));
        }

        return (puts.TotalMilliseconds / Rounds, gets.TotalMilliseconds / Rounds, stale);
    }

    private static (MerkleTree Mine, MerkleTree Theirs) TreesThatDiffer(int leaves, int keys)
    {
        return (Tree(lastCounter: 1), Tree(lastCounter: 2));

        MerkleTree Tree(int lastCounter) => new(leaves,
            from number in Enumerable.Range(1, keys)
            let dot = new Dot("A", number == keys ? lastCounter : 1)
            select new Store($"k{number}", new([new("", VectorClock.Empty, dot, "", default)])));
    }

    private static List<int> Compared(MerkleTree mine, MerkleTree theirs)
    {
        List<int> places = [MerkleTree.Root];
        for (var next = 0; next < places.Count; next++)
        {
            var place = places[next];
            if (mine[place] != theirs[place] && !mine.IsLeaf(place)) places.AddRange(MerkleTree.Children(place));
        }

        return places;
    }
}
