using Workbook.Check;
using Workbook.Sim;
using static Workbook.Ethereum.EthereumProperties;

namespace Workbook.Ethereum;

/// <summary>Scenarios that check the work of a single node, block by block.</summary>
public static partial class EthereumScenarios
{
    /// <summary>A sender caps the miner's tip (EIP-1559), and must pay no more than that.</summary>
    /// <inheritdoc cref="RepeatedPayment"/>
    public static ScenarioRun CappedTip(Schedule schedule, EthereumRules? rules = null) =>
        Play(new EthereumCluster(schedule, nodes: 1, rules), world =>
        {
            var payment = world.Alice.Sign(world.Bob.Address, data: [], pay: 1.Ethers());
            var capped = payment with { Type = Transaction.DynamicFeeType, MaxTip = payment.MaxFee / 4 };
            world.Send(capped.Sign(world.Alice.Key));
            world.RunFor(1.Minutes());
        });

    /// <summary>
    /// A node is offered every kind of false block, and blocks that reward uncles which deserve
    /// nothing. It must refuse them all, and accept the oldest and the youngest true uncle.
    /// </summary>
    /// <inheritdoc cref="RepeatedPayment"/>
    public static ScenarioRun WrongClaims(Schedule schedule, EthereumRules? rules = null) =>
        Play(new EthereumCluster(schedule, nodes: 1, rules), world =>
        {
            world.RunFor(1.Seconds());
            var tree = world["n1"].Tree;
            // The chain must be long enough to have an uncle that is too old.
            for (var block = 0; block < 9; block++) world.Invoke<EthereumNode>("n1", node => node.FindBlock());
            for (var kind = 0; kind < FalseBlockKinds; kind++)
                ExpectRefusal("breaks the rules", MineFalseBlock(world["n1"], kind, world.Mallory));

            var oldest = MineUncle(age: 6);
            var youngest = MineUncle(age: 1);
            ExpectRefusal("has an uncle that is too old", MineWithUncles(MineUncle(age: 7)));
            ExpectRefusal("has its own sibling as an uncle", MineWithUncles(MineUncle(age: 0)));
            ExpectRefusal("has its parent as an uncle", MineWithUncles(tree.Head.Block.Header));
            ExpectRefusal("has one uncle twice", MineWithUncles(youngest, youngest));
            ExpectRefusal("has three uncles", MineWithUncles(oldest, MineUncle(age: 2), youngest));

            var misnumberedUncle = MineHeader(oldest with { Number = youngest.Number });
            ExpectRefusal("has an uncle with a false number", MineWithUncles(misnumberedUncle));
            var foreignUncle = MineHeader(youngest with { Parent = 1 });
            ExpectRefusal("has an uncle from another chain", MineWithUncles(foreignUncle));
            var unminedUncle = SpoilProofOfWork(youngest, firstNonce: 1);
            ExpectRefusal("has an uncle without a proof of work", MineWithUncles(unminedUncle));

            var refusal = tree.Add(MineWithUncles(oldest, youngest));
            if (refusal is not null)
            {
                var reason = $"n1 refuses a valid block: {refusal}.";
                world.Run.Judge(new Violation(Convergence, reason) { IsLiveness = true });
            }

            ExpectRefusal("rewards an uncle again", MineWithUncles(youngest));
            world.RunFor(1.Minutes());

            void ExpectRefusal(string flaw, Block block)
            {
                var isAccepted = tree.Add(block) is null;
                world.Run.Judge(ValidBlocks, isAccepted ? $"n1 accepts a block that {flaw}." : null);
            }

            BlockHeader MineUncle(int age)
            {
                var parent = tree.Head.Chain.ElementAt(age);
                return MineHeader(new(parent.Block.Hash, parent.Number + 1) { Coinbase = world.Mallory.Address });
            }

            // The state root is right, so only the uncles can be wrong.
            Block MineWithUncles(params BlockHeader[] uncles)
            {
                var header = tree.MineBlock(BlockHeader.CreateBlank(), []).Header;
                var state = tree.Head.State.Copy();
                foreach (var (miner, reward) in BlockModel.ComputeRewards(header, uncles))
                    state.SetBalance(miner, state.BalanceOf(miner) + reward);
                header = header with { StateRoot = state.Root, Uncles = [.. uncles.Select(uncle => uncle.Hash)] };
                return Block.Mine(header, [], uncles);
            }

            static BlockHeader MineHeader(BlockHeader header) =>
                Block.Mine(header, transactions: [], uncles: []).Header;
        });

    /// <summary>
    /// One block holds a payment, a call that succeeds, and a call that sends money and fails. Each
    /// sender must pay exactly for its gas, and for the money that has arrived.
    /// </summary>
    /// <inheritdoc cref="RepeatedPayment"/>
    public static ScenarioRun PaidCalls(Schedule schedule, EthereumRules? rules = null) =>
        Play(new EthereumCluster(schedule, nodes: 1, rules), world =>
        {
            var board = world.Alice.Deploy(Contracts.Billboard);
            var stateBefore = world.State;
            (Wallet Sender, Transaction Transaction, bool Succeeds)[] calls =
            [
                (world.Alice, world.Alice.Sign(new Address(1000), [], 1.Ethers()), Succeeds: true),
                (world.Bob, world.Bob.Prepare(board, "write", "bread", pay: 5), Succeeds: true),
                (world.Mallory, world.Mallory.Prepare(board, "write", "cake", pay: 3), Succeeds: false),
            ];
            foreach (var call in calls) world.Submit(call.Transaction);

            foreach (var (sender, transaction, succeeds) in calls)
            {
                var receipt = world.AwaitReceipt(transaction);
                var fee = transaction.MaxFee * (ulong)receipt.GasUsed;
                var amountDue = succeeds ? fee + transaction.Value : fee;
                var amountPaid = stateBefore.BalanceOf(sender.Address) - sender.Balance;
                var isCorrect = receipt.Succeeded == succeeds
                    && receipt.GasUsed >= Transaction.BaseGas
                    && amountPaid == amountDue;
                var complaint = $"{sender.Name} has paid {amountPaid} wei, and the receipt says “{receipt}”.";
                world.Run.Judge(PaidWork, isCorrect ? null : complaint);
            }

            var message = world.Call(board, "read");
            world.Run.Judge(Atomicity, message == "bread" ? null : "The billboard is not bob's.");
        });
}
