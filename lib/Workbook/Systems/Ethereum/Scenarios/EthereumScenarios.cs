using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Ethereum.EthereumProperties;

namespace Workbook.Ethereum;

/// <summary>Scenarios on a few nodes that show why each rule is needed.</summary>
public static partial class EthereumScenarios
{
    private const int NodeCount = 3;

    /// <summary>The number of different flaws that <see cref="MineFalseBlock"/> can make.</summary>
    internal const int FalseBlockKinds = 9;

    /// <summary>alice pays bob one ether. bob sends her signed bytes fifty more times.</summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    public static ScenarioRun RepeatedPayment(Schedule schedule, EthereumRules? rules = null) =>
        Play(new EthereumCluster(schedule, NodeCount, rules), world =>
        {
            var payment = world.Alice.Sign(world.Bob.Address, data: [], 1.Ethers());
            var tracker = new ValueTracker(world, "Balances", () =>
                [DescribeBalance(world.Alice), DescribeBalance(world.Bob), DescribePool(world)]);
            tracker.AddFrame("alice signs one payment of 1 ether to bob.");

            world.Send(payment);
            tracker.AddFrame("The payment is mined. Anyone can now copy its signed bytes.");

            // bob would also change the nonce, if the signature did not cover it.
            var renumberedPayment = payment with { Nonce = 1 };
            if (renumberedPayment.RecoverSender() == world.Alice.Address) payment = renumberedPayment;
            var acceptedCopies = 0;
            for (var copy = 0; copy < 50; copy++)
            {
                if (TrySubmit(world, payment)) acceptedCopies++;
            }

            tracker.AddFrame($"bob sends the same bytes 50 more times, and the node accepts {acceptedCopies} copies.");

            world.RunFor(EthereumCluster.Interval * 10);
            tracker.AddFrame("More blocks are mined.");

            var transactions = world.FirstNode.Tree.Head.ChainTransactions;
            var payments = transactions.Count(transaction => transaction.RecoverSender() == world.Alice.Address);
            world.Run.Judge(NoReplay, payments <= 1 ? null : $"alice signed once, but has paid {payments} times.");
        });

    /// <summary>
    /// The chain has split for good. alice pays bob on one side, and he repeats it on the other.
    /// </summary>
    /// <inheritdoc cref="RepeatedPayment"/>
    public static ScenarioRun Split(Schedule schedule, EthereumRules? rules = null) =>
        Play(new EthereumCluster(schedule, nodes: 4, rules, chainOf: ChainOf), world =>
        {
            var payment = world.Alice.Sign(world.Bob.Address, data: [], 10.Ethers());
            var tracker = new ValueTracker(world, "bob's balance", () =>
                [("chain 1", Ether.Format(world.Bob.Balance)), ("chain 2", Ether.Format(ReadBalanceOnChain2()))]);
            tracker.AddFrame("The chain has split for good. Every account exists on both chains, with the same key.");

            world.Partition("n1", "n2").Submit(payment).RunFor(EthereumCluster.Interval * 10);
            tracker.AddFrame("alice pays bob 10 ether on chain 1.");

            // bob would also change the chain id, if the signature did not cover it.
            var paymentForChain2 = payment with { ChainId = 2 };
            if (paymentForChain2.RecoverSender() == world.Alice.Address) payment = paymentForChain2;
            var isAccepted = TrySubmit(world, payment, "n3");
            tracker.AddFrame($"bob copies the signed payment to chain 2, which {DescribeVerdict(isAccepted)} it.");

            world.RunFor(EthereumCluster.Interval * 15);
            tracker.AddFrame("Both chains grow.");

            var isReplayed = ReadBalanceOnChain2() > EthereumCluster.InitialEther.Ethers();
            world.Run.Judge(NoCrossChainReplay, isReplayed ? "alice has now paid bob on both chains." : null);

            UInt256 ReadBalanceOnChain2() => world["n3"].State.BalanceOf(world.Bob.Address);
        });

    /// <summary>mallory calls a program that never ends.</summary>
    /// <inheritdoc cref="RepeatedPayment"/>
    public static ScenarioRun EndlessCall(Schedule schedule, EthereumRules? rules = null) =>
        Play(new EthereumCluster(schedule, NodeCount, rules), world =>
        {
            var loop = world.Mallory.Deploy(Contracts.Loop);
            var tracker = new ValueTracker(world, "Nodes", () =>
                [.. world.Nodes.Select(node => (node.Name, world.Run[node].IsUp ? "mining" : "stuck"))]);
            tracker.AddFrame("mallory deploys a contract with an endless loop.");

            var call = world.Mallory.Prepare(loop, "run", gasLimit: 100_000);
            var balanceBefore = world.Mallory.Balance;
            world.Submit(call);
            tracker.AddFrame("She calls it. Her transaction spreads to every node.");

            world.Run.RunUntil(() => IsAnyNodeStuck() || world.ReceiptOf(call) is not null, 20.Minutes());
            var outcome = IsAnyNodeStuck() ? "never ends" : "runs out of gas";
            tracker.AddFrame($"A miner runs it, and it {outcome}.");

            world.RunFor(EthereumCluster.Interval * 20);
            tracker.AddFrame("The other nodes run the same call.");

            var isFrozen = !world.LiveNodes.Any();
            world.Run.Judge(Termination, isFrozen ? "Every node is stuck in the loop, so no more blocks come." : null);
            if (IsAnyNodeStuck() || world.ReceiptOf(call) is null) return;

            var fee = balanceBefore - world.Mallory.Balance;
            var isPaidInFull = fee == call.MaxFee * call.GasLimit;
            var complaint =
                $"Every node did {call.GasLimit:N0} gas of work, but mallory has paid {Ether.Format(fee)} for it.";
            world.Run.Judge(PaidWork, isPaidInFull ? null : complaint);

            bool IsAnyNodeStuck() => world.LiveNodes.Count() < NodeCount;
        });

    /// <summary>
    /// mallory has only 1,000 wei left, but asks all nodes to do two million gas of work.
    /// </summary>
    /// <inheritdoc cref="RepeatedPayment"/>
    public static ScenarioRun EmptyPurse(Schedule schedule, EthereumRules? rules = null) =>
        Play(new EthereumCluster(schedule, NodeCount, rules), world =>
        {
            var mallory = world.Mallory;
            var loop = mallory.Deploy(Contracts.Loop);
            var tracker = new ValueTracker(world, "Balances", () => [DescribeBalance(mallory), DescribePool(world)]);
            tracker.AddFrame("mallory deploys a contract that burns all the gas it gets.");

            const int RemainingWei = 1000;
            var fee = mallory.GasPrice * Transaction.BaseGas;
            mallory.Pay(world.Bob, mallory.Balance - fee - RemainingWei, gasLimit: Transaction.BaseGas);
            tracker.AddFrame("She moves nearly all of her money to another account.");

            var call = mallory.Prepare(loop, "run", gasLimit: 2_000_000);
            var isAccepted = TrySubmit(world, call);
            tracker.AddFrame(
                $"She sends a call whose gas she can't afford. The node {DescribeVerdict(isAccepted)} it.");

            world.RunFor(EthereumCluster.Interval * 10);
            tracker.AddFrame("More blocks are mined.");

            var complaint = world.ReceiptOf(call) is { } receipt
                ? $"Every node did {receipt.GasUsed:N0} gas of work, but mallory had only 1,000 wei to pay for it."
                : null;
            world.Run.Judge(PaidWork, complaint);
        });

    /// <summary>
    /// alice has 1,000 tokens, and sends 10. Her gas covers only the first half of the transfer.
    /// </summary>
    /// <inheritdoc cref="RepeatedPayment"/>
    public static ScenarioRun HalfTransfer(Schedule schedule, EthereumRules? rules = null) =>
        Play(new EthereumCluster(schedule, NodeCount, rules), world =>
        {
            var token = world.Alice.Deploy(Contracts.Token);
            var tracker = new ValueTracker(world, "Tokens", () =>
                [("alice", TokensOf(world.Alice)), ("bob", TokensOf(world.Bob)), DescribePool(world)]);
            tracker.AddFrame("A token's transfer has two steps: subtract from the sender, then add to the receiver.");

            world.Alice.Call(token, "mint", 1000);
            tracker.AddFrame("alice gets 1,000 tokens.");

            var transfer = world.Alice.Prepare(token, "transfer", world.Bob, 10, gasLimit: 35_000);
            world.Submit(transfer);
            tracker.AddFrame("She sends 10 tokens to bob, with only enough gas for the first step.");

            world.AwaitReceipt(transfer);
            var aliceTokens = TokensOf(world.Alice);
            var bobTokens = TokensOf(world.Bob);
            var outcome = aliceTokens == "1000" ? "is undone" : "stays";
            tracker.AddFrame($"The call runs out of gas, and the subtraction {outcome}.");

            world.Run.Require((aliceTokens, bobTokens) != ("990", "10"), "The gas was enough for both steps.");
            var isUndone = aliceTokens == "1000" && bobTokens == "0";
            var complaint = $"Of 1,000 tokens, alice now has {aliceTokens} and bob has {bobTokens}.";
            world.Run.Judge(Atomicity, isUndone ? null : complaint);

            string TokensOf(Wallet holder) => world.Call(token, "balanceOf", holder);
        });

    /// <summary>
    /// The last node publishes blocks whose state root gives mallory a million ether.
    /// </summary>
    /// <inheritdoc cref="RepeatedPayment"/>
    public static ScenarioRun LyingMiner(Schedule schedule, EthereumRules? rules = null)
    {
        EthereumCluster? world = null;
        world = new EthereumCluster(
            schedule, NodeCount, rules, lie: state => state.SetBalance(world!.Mallory.Address, 1_000_000.Ethers()));
        return Play(world, _ =>
        {
            var tree = world.FirstNode.Tree;
            var tracker = new ValueTracker(world, "State root at n1", () =>
            [
                ("in the block", EthereumNode.AbbreviateHash(tree.Head.Block.Header.StateRoot)),
                ("computed", EthereumNode.AbbreviateHash(tree.Head.State.Root)),
            ]);
            MineBlock("n1");
            tracker.AddFrame("n1 mines an honest block. Its state root is the hash of all accounts.");

            MineBlock("n2");
            tracker.AddFrame("n2 mines the next block. n1 runs it, and computes the same root.");

            MineBlock("n3");
            var verdict = DescribeVerdict(isAccepted: FindForgedBlock() is not null);
            tracker.AddFrame($"n3 mines a block whose root makes mallory rich. n1 {verdict} it.");

            world.RunFor(EthereumCluster.Interval * 15);
            tracker.AddFrame("The chain grows.");

            var complaint = FindForgedBlock() is { } lie
                ? $"With the root of block {lie.Number}, mallory can prove a million ether that she never received."
                : null;
            world.Run.Judge(ValidStateRoot, complaint);

            void MineBlock(NodeId miner) =>
                world.Invoke<EthereumNode>(miner, node => node.FindBlock()).RunFor(0.6.Seconds());

            KnownBlock? FindForgedBlock() => tree.Head.Chain.LastOrDefault(
                block => block.State.Root != block.Block.Header.StateRoot);
        });
    }

    /// <summary>
    /// alice has 10 ether in a bank. mallory deposits 1, and withdraws it again while the first
    /// withdrawal is still running.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="isSafe">Whether the bank sets the balance to 0 before it pays.</param>
    public static ScenarioRun Drain(Schedule schedule, bool isSafe) =>
        Play(new EthereumCluster(schedule, NodeCount), world =>
        {
            var bank = world.Alice.Deploy(isSafe ? Contracts.SafeBank : Contracts.Bank);
            var thief = world.Mallory.Deploy(Contracts.Thief);
            var tracker = new ValueTracker(world, "Balances", () =>
                [DescribeBalance(world, bank), DescribeBalance(world, thief)]);
            var order = isSafe ? "before" : "after";
            tracker.AddFrame($"The bank sets a customer's balance to 0 {order} it pays out.");

            world.Alice.Call(bank, "deposit", pay: 10.Ethers());
            tracker.AddFrame("alice deposits 10 ether.");

            var attack = world.Mallory.Prepare(thief, "attack", bank, pay: 1.Ethers());
            world.AddFrame(
                "mallory's contract deposits 1 ether and withdraws it. Whenever it is paid, it calls withdraw again.",
                world.TraceCalls(attack).DrawNesting());
            world.Send(attack);
            tracker.AddFrame("All of this happens in one transaction.");

            var bankBalance = world.State.BalanceOf(bank.Address);
            var complaint = $"The bank owes alice 10 ether, but has {Ether.Format(bankBalance)}.";
            world.Run.Judge(Solvency, bankBalance >= 10.Ethers() ? null : complaint);
        });

    /// <summary>
    /// mallory bets one ether at a time, and tries to predict the casino's random number.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="isLater">
    /// Whether the casino takes its number from a block after the bet.
    /// </param>
    public static ScenarioRun Casino(Schedule schedule, bool isLater) =>
        Play(new EthereumCluster(schedule, NodeCount), world =>
        {
            var casino = world.Alice.Deploy(isLater ? Contracts.LaterCasino : Contracts.Casino, pay: 0);
            world.Alice.Call(casino, "fill", pay: 100.Ethers());
            var wins = 0;
            var losses = 0;
            var tracker = new ValueTracker(world, "mallory's bets", () =>
                [("won", $"{wins}"), ("lost", $"{losses}"), DescribeBalance(world, casino)]);
            var source = isLater ? "a later block" : "the block of the bet";
            tracker.AddFrame($"The casino takes its random number from {source}.");

            PlaceBets(isLater ? "mallory has to bet blindly." : "mallory's contract reads that number before it bets.");
            PlaceBets("She tries four more times.");
            PlaceBets("She stops after twelve attempts.");
            world.Run.Judge(FairOdds, losses > 0 ? null : $"mallory has won {Words.Count(wins, "bet")} and lost none.");

            void PlaceBets(string sentence)
            {
                var bets = isLater
                    ? EthereumAttacks.BetBlindly(world, casino, rounds: 4)
                    : EthereumAttacks.BetOnlyToWin(world, casino, rounds: 4);
                wins += bets.Won;
                losses += bets.Lost;
                tracker.AddFrame(sentence);
            }
        });

    /// <summary>
    /// alice asks for the name "gold". mallory copies the waiting request, and offers a higher gas
    /// price.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="isCommitted">
    /// Whether a user must commit to a hash before asking for a name.
    /// </param>
    public static ScenarioRun FrontRunning(Schedule schedule, bool isCommitted) =>
        Play(new EthereumCluster(schedule, NodeCount), world =>
        {
            var owner = EthereumAttacks.FrontRunRegistration(world, isCommitted);
            world.Run.Judge(
                FirstComeFirstServed,
                owner == world.Alice.Address ? null : "alice asked first, but mallory owns the name.");
        });

    private static ulong ChainOf(int node) => node <= 2 ? 1UL : 2;

    /// <summary>
    /// Plays a story. Clearing <c>IsSafety</c> keeps the shrinker from dropping its messages.
    /// </summary>
    private static ScenarioRun Play(EthereumCluster world, Action<EthereumCluster> story) =>
        world.Play(story) with { IsSafety = false };

    private static (string, string) DescribeBalance(Wallet owner) => (owner.Name, Ether.Format(owner.Balance));

    private static (string, string) DescribeBalance(EthereumCluster world, DeployedContract owner) =>
        (owner.Contract.Name, Ether.Format(world.State.BalanceOf(owner.Address)));

    private static (string, string) DescribePool(EthereumCluster world) =>
        ("waiting", Words.Count(world.FirstNode.Pool.Count, "transaction"));

    private static string DescribeVerdict(bool isAccepted) => isAccepted ? "accepts" : "refuses";

    /// <summary>Submits a transaction, and returns whether the node accepted it.</summary>
    private static bool TrySubmit(EthereumCluster world, Transaction transaction, NodeId? node = null)
    {
        try
        {
            world.Submit(transaction, node);
            return true;
        }
        catch (EthereumException)
        {
            world.RunFor(TimeSpan.FromSeconds(1));
            return false;
        }
    }

    // The hard scenario.

    /// <summary>
    /// The <see cref="HardScenario"/>, on two to four nodes. People pay, deploy and call, and nodes
    /// mine and send altered blocks and payments. No chain may have one that breaks the rules.
    /// </summary>
    /// <inheritdoc cref="RepeatedPayment"/>
    public static ScenarioRun Hard(Schedule schedule, EthereumRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var nodes = EthereumCluster.CreateNodeNames(random.Next(2, 5));
        var world = new EthereumCluster(
            nodes, EthereumCluster.Interval, schedule, rules, network: null,
            prepare: genesis => EthereumWorkload.AddContracts(genesis).SetAccount(EthereumLiar.Account, 1000.Ethers()));
        var liar = new EthereumLiar(world, random);
        var workload = new EthereumWorkload(world, random.Fork("workload"));
        var cheatOperations = world.Nodes.Select(
            name => new ClientOperation(name, "cheat", process => liar.SendLies((EthereumNode)process)));

        world.Run.Always(() => workload.Violation);
        world.Run.Operations = [.. workload.Operations, .. cheatOperations];
        world.Run.SometimesInTheEnd("a block has an uncle", () => world.LiveNodes.Any(HasUncleInChain));

        var result = HardScenario.Play(world, new Swarm(Request: 1.Seconds(), Timeout: 2 * EthereumCluster.Interval));
        return result.WithViolation(liar.FindForgery());

        bool HasUncleInChain(NodeId node) => world[node].Tree.Head.Chain.Any(block => block.Block.Uncles.Count > 0);
    }

    /// <summary>A block that the node could have mined, with one thing wrong.</summary>
    internal static Block MineFalseBlock(EthereumNode node, int kind, Wallet cheater)
    {
        var head = node.Tree.Head;
        var blankHeader = BlockHeader.CreateBlank() with { Coinbase = cheater.Address };
        var validBlock = node.Tree.MineBlock(blankHeader, node.Pool);
        var header = validBlock.Header;
        return kind switch
        {
            0 => new Block(SpoilProofOfWork(header, header.Nonce + 1), validBlock.Transactions, validBlock.Uncles),
            1 => MineWithHeader(header with { Number = header.Number + 1 }),
            2 => MineWithHeader(header with { TransactionsRoot = 1 }),
            3 => MineWithHeader(header with { ReceiptsRoot = 1 }),
            4 => MineWithHeader(header with { GasUsed = header.GasUsed + 1 }),
            5 => MineWithHeader(header with { Uncles = [.. header.Uncles, head.Block.Hash] }),
            6 when header.Time > 0 => MineWithHeader(header with { Time = header.Time - 1 }),
            // The cheater can't afford this payment.
            7 => MineWithTransaction(cheater.Sign(cheater.Address, data: [], 1_000_000.Ethers(), node)),
            _ => MineWithHeader(header with { StateRoot = head.State.Root }),
        };

        Block MineWithHeader(BlockHeader falseHeader) =>
            Block.Mine(falseHeader, validBlock.Transactions, validBlock.Uncles);

        Block MineWithTransaction(Transaction transaction)
        {
            var root = Block.RootOf([transaction.ToBytes()]);
            return Block.Mine(header with { TransactionsRoot = root }, [transaction], validBlock.Uncles);
        }
    }

    /// <summary>Tries nonces until the header's hash is too high.</summary>
    private static BlockHeader SpoilProofOfWork(BlockHeader header, ulong firstNonce) => Enumerable.Range(0, 1000)
        .Select(attempt => header with { Nonce = firstNonce + (ulong)attempt })
        .First(candidate => !Block.MeetsTarget(candidate.Hash));
}
