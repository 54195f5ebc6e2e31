using Workbook.Check;
using Workbook.Parts;
using Workbook.Sim;
using static Workbook.Ethereum.EthereumGuarantees;

namespace Workbook.Ethereum;

/// <summary>The hard scenario.</summary>
public static partial class EthereumScenes
{
    /// <summary>
    /// The <see cref="HardScenario"/>, on two to four nodes. People pay, and nodes mine and send
    /// false blocks. No node may accept one of those.
    /// </summary>
    /// <inheritdoc cref="RepeatedPayment"/>
    public static SceneRun Hard(Schedule schedule, EthereumRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var world = new World(schedule, random.Next(2, 5), rules);
        List<Block> lies = [];
        world.Run.Operations = [.. world.Run.Operations, .. world.Nodes.Select(name => new ClientOperation(
            name, "cheat", process =>
            {
                lies.Add(FalseBlock((EthereumNode)process, random.Next(FalseBlocks), world.Mallory));
                foreach (var other in world.Nodes.Except([name])) process.OwnHost.Send(other, new NewBlock(lies[^1]));
                return Task.FromResult("sent");
            }))];
        world.Run.SometimesInTheEnd("a block has an uncle", () => world.Up.Any(
            node => world[node].Tree.Head.Chain.Any(known => known.Block.Uncles.Count > 0)));
        var played = HardScenario.Play(world, new Swarm(Request: 1.Seconds(), Timeout: 2 * World.Interval));
        var fooled = world.Up.FirstOrDefault(node => lies.Exists(lie => world[node].Tree.Find(lie.Hash) is not null));
        return fooled.Name is null ? played
            : played.Breaking(new(ValidBlocks, $"{fooled} has accepted a block that breaks the rules."));
    }

    /// <summary>The number of kinds of false blocks.</summary>
    internal const int FalseBlocks = 9;

    /// <summary>A block that the node could have mined, with one thing wrong.</summary>
    internal static Block FalseBlock(EthereumNode node, int kind, Wallet cheat)
    {
        var head = node.Tree.Head;
        var next = new BlockHeader(default, 0) { Coinbase = cheat.Address };
        var real = node.Tree.Mine(next, node.Pool);
        var header = real.Header;
        return kind switch
        {
            0 => Enumerable.Range(1, 1000).Select(step => header with { Nonce = header.Nonce + (ulong)step })
                .Select(lazy => new Block(lazy, real.Transactions, real.Uncles)).First(block => !block.IsFound),
            1 => Found(header with { Number = header.Number + 1 }),
            2 => Found(header with { TransactionsRoot = 1 }),
            3 => Found(header with { ReceiptsRoot = 1 }),
            4 => Found(header with { GasUsed = header.GasUsed + 1 }),
            5 => Found(header with { Uncles = [.. header.Uncles, head.Block.Hash] }),
            6 when header.Time > 0 => Found(header with { Time = header.Time - 1 }),
            7 => With(cheat.Sign(cheat.Address, [], 1_000_000.Ethers(), node)),
            _ => Found(header with { StateRoot = head.State.Root }),
        };

        Block Found(BlockHeader wrong) => Block.Find(wrong, real.Transactions, real.Uncles);

        Block With(Transaction unpaid) =>
            Block.Find(header with { TransactionsRoot = Block.RootOf([unpaid.ToBytes()]) }, [unpaid], real.Uncles);
    }
}
