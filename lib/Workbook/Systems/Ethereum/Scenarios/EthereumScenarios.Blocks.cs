using Workbook.Check;
using Workbook.Sim;
using static Workbook.Ethereum.EthereumProperties;

namespace Workbook.Ethereum;

/// <summary>Scenarios that check the work of a single node, block by block.</summary>
public static partial class EthereumScenarios
{
    /// <summary>
    /// A node is offered every kind of false block, and blocks that reward uncles which deserve
    /// nothing. It must refuse them all, and accept the oldest and the youngest true uncle.
    /// </summary>
    /// <inheritdoc cref="RepeatedPayment"/>
    public static ScenarioRun WrongClaims(Schedule schedule, EthereumRules? rules = null) =>
        Play(new EthereumCluster(schedule, 1, rules), world =>
        {
            world.RunFor(1.Seconds());
            var tree = world["n1"].Tree;
            for (var block = 0; block < 9; block++) world.Invoke<EthereumNode>("n1", node => node.FindBlock());
            for (var kind = 0; kind < FalseBlocks; kind++)
                Refuse("breaks the rules", FalseBlock(world["n1"], kind, world.Mallory));
            var (oldest, youngest) = (Uncle(6), Uncle(1));
            Refuse("has an uncle that is too old", With(Uncle(7)));
            Refuse("has its own sibling as an uncle", With(Uncle(0)));
            Refuse("has its parent as an uncle", With(tree.Head.Block.Header));
            Refuse("has one uncle twice", With(youngest, youngest));
            Refuse("has three uncles", With(oldest, Uncle(2), youngest));
            Refuse("has an uncle with a false number", With(Mined(oldest with { Number = youngest.Number })));
            Refuse("has an uncle from another chain", With(Mined(youngest with { Parent = 1 })));
            Refuse("has an uncle without a proof of work", With(Enumerable.Range(1, 1000)
                .Select(nonce => youngest with { Nonce = (ulong)nonce }).First(lazy => !Block.IsLow(lazy.Hash))));
            if (tree.Add(With(oldest, youngest)) is { } why)
                world.Run.Judge(new Violation(OneChain, $"n1 refuses a valid block: {why}.") { IsLiveness = true });
            Refuse("rewards an uncle again", With(youngest));
            world.RunFor(1.Minutes());

            void Refuse(string lie, Block block) =>
                world.Run.Judge(ValidBlocks, tree.Add(block) is null ? $"n1 accepts a block that {lie}." : null);

            BlockHeader Uncle(int age)
            {
                var parent = tree.Head.Chain.ElementAt(age);
                return Mined(new(parent.Block.Hash, parent.Number + 1) { Coinbase = world.Mallory.Address });
            }

            // The state root is right, so only the uncles can be wrong.
            Block With(params BlockHeader[] uncles)
            {
                var (header, state) = (tree.Mine(new BlockHeader(default, 0), []).Header, tree.Head.State.Copy());
                foreach (var (miner, reward) in BlockModel.Rewards(header, uncles))
                    state.SetBalance(miner, state.BalanceOf(miner) + reward);
                header = header with { StateRoot = state.Root, Uncles = [.. uncles.Select(uncle => uncle.Hash)] };
                return Block.Find(header, [], uncles);
            }

            static BlockHeader Mined(BlockHeader header) => Block.Find(header, [], []).Header;
        });

    /// <summary>
    /// One block holds a payment, a call that succeeds, and a call that sends money and fails. Each
    /// sender must pay exactly for its gas, and for the money that has arrived.
    /// </summary>
    /// <inheritdoc cref="RepeatedPayment"/>
    public static ScenarioRun PaidCalls(Schedule schedule, EthereumRules? rules = null) =>
        Play(new EthereumCluster(schedule, 1, rules), world =>
        {
            var board = world.Alice.Deploy(Contracts.Billboard);
            var before = world.State;
            (Wallet Sender, Transaction Sent, bool Succeeds)[] calls =
            [
                (world.Alice, world.Alice.Sign(new Address(1000), [], 1.Ethers()), true),
                (world.Bob, world.Bob.Prepare(board, "write", "bread", pay: 5), true),
                (world.Mallory, world.Mallory.Prepare(board, "write", "cake", pay: 3), false),
            ];
            foreach (var call in calls) world.Submit(call.Sent);
            foreach (var (sender, sent, succeeds) in calls)
            {
                var receipt = world.Await(sent);
                var due = (sent.MaxFee * (ulong)receipt.GasUsed) + (succeeds ? sent.Value : default);
                var paid = before.BalanceOf(sender.Address) - sender.Balance;
                world.Run.Judge(PaidFor, receipt.Succeeded == succeeds && receipt.GasUsed >= 21_000 && paid == due
                    ? null : $"{sender.Name} has paid {paid} wei, and the receipt says “{receipt}”.");
            }

            world.Run.Judge(Atomic, world.Call(board, "read") == "bread" ? null : "The billboard is not bob's.");
        });
}
