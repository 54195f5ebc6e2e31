using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Ethereum.EthereumProperties;

namespace Workbook.Ethereum;

/// <summary>Scenarios on a few nodes that show why each rule is needed.</summary>
public static partial class EthereumScenarios
{
    private const int Nodes = 3;

    /// <summary>The number of kinds of false blocks.</summary>
    internal const int FalseBlocks = 9;

    /// <summary>alice pays bob one ether. bob sends her signed bytes fifty more times.</summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    public static ScenarioRun RepeatedPayment(Schedule schedule, EthereumRules? rules = null) =>
        Play(new EthereumCluster(schedule, Nodes, rules), world =>
        {
            var payment = world.Alice.Sign(world.Bob.Address, [], 1.Ethers());
            var ledger = new Ledger(world, "Balances", () => [Money(world.Alice), Money(world.Bob), Waiting(world)]);
            ledger.Step("alice signs one payment of 1 ether to bob.");
            world.Send(payment);
            ledger.Step("The payment is mined. Anyone can now copy its signed bytes.");
            var renumbered = payment with { Nonce = 1 };
            if (renumbered.Sender() == world.Alice.Address) payment = renumbered;
            var taken = Enumerable.Range(0, 50).Count(_ => Try(world, payment));
            ledger.Step($"bob sends the same bytes 50 more times, and the node accepts {taken} copies.");
            world.RunFor(EthereumCluster.Interval * 10);
            ledger.Step("More blocks are mined.");
            var paid = world[world.Nodes[0]].Tree.Head.Chain.Sum(
                block => block.Block.Transactions.Count(mined => mined.Sender() == world.Alice.Address));
            world.Run.Judge(Once, paid <= 1 ? null : $"alice signed once, but has paid {paid} times.");
        });

    /// <summary>
    /// The chain has split for good. alice pays bob on one side, and he repeats it on the other.
    /// </summary>
    /// <inheritdoc cref="RepeatedPayment"/>
    public static ScenarioRun Split(Schedule schedule, EthereumRules? rules = null) =>
        Play(new EthereumCluster(schedule, 4, rules, chainOf: ChainOf), world =>
        {
            var payment = world.Alice.Sign(world.Bob.Address, [], 10.Ethers());
            var ledger = new Ledger(world, "bob's balance", () =>
                [("chain 1", Ether.Text(world.Bob.Balance)), ("chain 2", Ether.Text(Other()))]);
            ledger.Step("The chain has split for good. Every account exists on both chains, with the same key.");
            world.Partition("n1", "n2").Submit(payment).RunFor(EthereumCluster.Interval * 10);
            ledger.Step("alice pays bob 10 ether on chain 1.");
            var moved = payment with { ChainId = 2 };
            if (moved.Sender() == world.Alice.Address) payment = moved;
            ledger.Step($"bob copies the signed payment to chain 2, which {Verdict(Try(world, payment, "n3"))} it.");
            world.RunFor(EthereumCluster.Interval * 15);
            ledger.Step("Both chains grow.");
            world.Run.Judge(OwnChain, Other() <= 1000.Ethers() ? null : "alice has now paid bob on both chains.");

            UInt256 Other() => world["n3"].State.BalanceOf(world.Bob.Address);
        });

    /// <summary>mallory calls a program that never ends.</summary>
    /// <inheritdoc cref="RepeatedPayment"/>
    public static ScenarioRun EndlessCall(Schedule schedule, EthereumRules? rules = null) =>
        Play(new EthereumCluster(schedule, Nodes, rules), world =>
        {
            var loop = world.Mallory.Deploy(Contracts.Loop);
            var ledger = new Ledger(world, "Nodes", () =>
                [.. world.Nodes.Select(node => (node.Name, world.Run[node].IsUp ? "mining" : "stuck"))]);
            ledger.Step("mallory deploys a contract with an endless loop.");
            var (call, before) = (world.Mallory.Prepare(loop, "run", gasLimit: 100_000), world.Mallory.Balance);
            world.Submit(call);
            ledger.Step("She calls it. Her transaction spreads to every node.");
            world.Run.RunUntil(() => world.Up.Count() < Nodes || world.ReceiptOf(call) is not null, 20.Minutes());
            ledger.Step($"A miner runs it, and it {(world.Up.Count() < Nodes ? "never ends" : "runs out of gas")}.");
            world.RunFor(EthereumCluster.Interval * 20);
            ledger.Step("The other nodes run the same call.");
            world.Run.Judge(Ends, world.Up.Any() ? null : "Every node is stuck in the loop, so no more blocks come.");
            if (world.Up.Count() < Nodes || world.ReceiptOf(call) is null) return;
            var paid = before - world.Mallory.Balance;
            world.Run.Judge(PaidFor, paid == call.MaxFee * call.GasLimit ? null
                : $"Every node did {call.GasLimit:N0} gas of work, but mallory has paid {Ether.Text(paid)} for it.");
        });

    /// <summary>
    /// mallory has only 1,000 wei left, but asks all nodes to do two million gas of work.
    /// </summary>
    /// <inheritdoc cref="RepeatedPayment"/>
    public static ScenarioRun EmptyPurse(Schedule schedule, EthereumRules? rules = null) =>
        Play(new EthereumCluster(schedule, Nodes, rules), world =>
        {
            var mallory = world.Mallory;
            var loop = mallory.Deploy(Contracts.Loop);
            var ledger = new Ledger(world, "Balances", () => [Money(mallory), Waiting(world)]);
            ledger.Step("mallory deploys a contract that burns all the gas it gets.");
            mallory.Pay(world.Bob, mallory.Balance - (mallory.GasPrice * 21_000) - 1000, gasLimit: 21_000);
            ledger.Step("She moves nearly all of her money to another account.");
            var call = mallory.Prepare(loop, "run", gasLimit: 2_000_000);
            ledger.Step($"She sends a call whose gas she can't afford. The node {Verdict(Try(world, call))} it.");
            world.RunFor(EthereumCluster.Interval * 10);
            ledger.Step("More blocks are mined.");
            world.Run.Judge(PaidFor, world.ReceiptOf(call) is not { } receipt ? null
                : $"Every node did {receipt.GasUsed:N0} gas of work, but mallory had only 1,000 wei to pay for it.");
        });

    /// <summary>
    /// alice has 1,000 tokens, and sends 10. Her gas covers only the first half of the transfer.
    /// </summary>
    /// <inheritdoc cref="RepeatedPayment"/>
    public static ScenarioRun HalfTransfer(Schedule schedule, EthereumRules? rules = null) =>
        Play(new EthereumCluster(schedule, Nodes, rules), world =>
        {
            var token = world.Alice.Deploy(Contracts.Token);
            var ledger = new Ledger(world, "Tokens", () =>
                [("alice", Tokens(world.Alice)), ("bob", Tokens(world.Bob)), Waiting(world)]);
            ledger.Step("A token's transfer has two steps: subtract from the sender, then add to the receiver.");
            world.Alice.Call(token, "mint", 1000);
            ledger.Step("alice gets 1,000 tokens.");
            var transfer = world.Alice.Prepare(token, "transfer", world.Bob, 10, gasLimit: 35_000);
            world.Submit(transfer);
            ledger.Step("She sends 10 tokens to bob, with only enough gas for the first step.");
            world.Await(transfer);
            var (alice, bob) = (Tokens(world.Alice), Tokens(world.Bob));
            ledger.Step($"The call runs out of gas, and the subtraction {(alice == "1000" ? "is undone" : "stays")}.");
            world.Run.Require((alice, bob) != ("990", "10"), "The gas was enough for both steps.");
            world.Run.Judge(Atomic, (alice, bob) == ("1000", "0") ? null
                : $"Of 1,000 tokens, alice now has {alice} and bob has {bob}.");

            string Tokens(Wallet holder) => world.Call(token, "balanceOf", holder);
        });

    /// <summary>
    /// The last node publishes blocks whose state root gives mallory a million ether.
    /// </summary>
    /// <inheritdoc cref="RepeatedPayment"/>
    public static ScenarioRun LyingMiner(Schedule schedule, EthereumRules? rules = null)
    {
        EthereumCluster? world = null;
        world = new EthereumCluster(
            schedule, Nodes, rules, lie: state => state.SetBalance(world!.Mallory.Address, 1_000_000.Ethers()));
        return Play(world, _ =>
        {
            var tree = world[world.Nodes[0]].Tree;
            var ledger = new Ledger(world, "State root at n1", () =>
            [
                ("in the block", EthereumNode.Short(tree.Head.Block.Header.StateRoot)),
                ("computed", EthereumNode.Short(tree.Head.State.Root)),
            ]);
            Mine("n1");
            ledger.Step("n1 mines an honest block. Its state root is the hash of all accounts.");
            Mine("n2");
            ledger.Step("n2 mines the next block. n1 runs it, and computes the same root.");
            Mine("n3");
            ledger.Step($"n3 mines a block whose root makes mallory rich. n1 {Verdict(Lie() is not null)} it.");
            world.RunFor(EthereumCluster.Interval * 15);
            ledger.Step("The chain grows.");
            world.Run.Judge(TrueState, Lie() is not { } lie ? null
                : $"With the root of block {lie.Number}, mallory can prove a million ether that she never received.");

            void Mine(NodeId miner) =>
                world.Invoke<EthereumNode>(miner, node => node.FindBlock()).RunFor(0.6.Seconds());

            KnownBlock? Lie() => tree.Head.Chain.LastOrDefault(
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
        Play(new EthereumCluster(schedule, Nodes), world =>
        {
            var bank = world.Alice.Deploy(isSafe ? Contracts.SafeBank : Contracts.Bank);
            var thief = world.Mallory.Deploy(Contracts.Thief);
            var ledger = new Ledger(world, "Balances", () => [Money(world, bank), Money(world, thief)]);
            ledger.Step($"The bank sets a customer's balance to 0 {(isSafe ? "before" : "after")} it pays out.");
            world.Alice.Call(bank, "deposit", pay: 10.Ethers());
            ledger.Step("alice deposits 10 ether.");
            var attack = world.Mallory.Prepare(thief, "attack", bank, pay: 1.Ethers());
            world.Frame(
                "mallory's contract deposits 1 ether and withdraws it. Whenever it is paid, it calls withdraw again.",
                world.Calls(attack).Nesting());
            world.Send(attack);
            ledger.Step("All of this happens in one transaction.");
            var left = world.State.BalanceOf(bank.Address);
            world.Run.Judge(
                Solvent, left >= 10.Ethers() ? null : $"The bank owes alice 10 ether, but has {Ether.Text(left)}.");
        });

    /// <summary>
    /// mallory bets one ether at a time, and tries to predict the casino's random number.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="isLater">
    /// Whether the casino takes its number from a block after the bet.
    /// </param>
    public static ScenarioRun Casino(Schedule schedule, bool isLater) =>
        Play(new EthereumCluster(schedule, Nodes), world =>
        {
            var casino = world.Alice.Deploy(isLater ? Contracts.LaterCasino : Contracts.Casino, pay: 0);
            world.Alice.Call(casino, "fill", pay: 100.Ethers());
            var (won, lost) = (0, 0);
            var ledger = new Ledger(world, "mallory's bets", () =>
                [("won", $"{won}"), ("lost", $"{lost}"), Money(world, casino)]);
            ledger.Step(
                $"The casino takes its random number from {(isLater ? "a later block" : "the block of the bet")}.");
            Bet(isLater ? "mallory has to bet blindly." : "mallory's contract reads that number before it bets.");
            Bet("She tries four more times.");
            Bet("She stops after twelve attempts.");
            world.Run.Judge(FairOdds, lost > 0 ? null : $"mallory has won {Words.Count(won, "bet")} and lost none.");

            void Bet(string sentence)
            {
                var bets = isLater
                    ? EthereumAttacks.PlayLater(world, casino, 4)
                    : EthereumAttacks.Cheat(world, casino, 4);
                (won, lost) = (won + bets.Won, lost + bets.Lost);
                ledger.Step(sentence);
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
        Play(new EthereumCluster(schedule, Nodes), world =>
        {
            var owner = EthereumAttacks.AskForGold(world, isCommitted);
            world.Run.Judge(
                FirstCome,
                owner == world.Alice.Address ? null : "alice asked first, but mallory owns the name.");
        });

    private static ulong ChainOf(int node) => node <= 2 ? 1UL : 2;

    private static ScenarioRun Play(EthereumCluster world, Action<EthereumCluster> story) =>
        world.Play(story) with { IsSafety = false };

    private static (string, string) Money(Wallet owner) => (owner.Name, Ether.Text(owner.Balance));

    private static (string, string) Money(EthereumCluster world, DeployedContract owner) =>
        (owner.Contract.Name, Ether.Text(world.State.BalanceOf(owner.Address)));

    private static (string, string) Waiting(EthereumCluster world) =>
        ("waiting", Words.Count(world[world.Nodes[0]].Pool.Count, "transaction"));

    private static string Verdict(bool isAccepted) => isAccepted ? "accepts" : "refuses";

    /// <summary>Submits a transaction, and returns whether the node accepted it.</summary>
    private static bool Try(EthereumCluster world, Transaction transaction, NodeId? node = null)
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
        var world = new EthereumCluster(
            EthereumCluster.Numbered(random.Next(2, 5)), EthereumCluster.Interval, schedule, rules, network: null,
            prepare: first => EthereumWorkload.AddContracts(first).With(EthereumLiar.Account, 1000.Ethers()));
        var liar = new EthereumLiar(world, random);
        var workload = new EthereumWorkload(world, random.Fork("workload"));
        world.Run.Always(() => workload.Broken).Operations = [.. workload.Operations, .. world.Nodes.Select(
            name => new ClientOperation(name, "cheat", process => liar.Cheat((EthereumNode)process)))];
        world.Run.SometimesInTheEnd("a block has an uncle", () => world.Up.Any(
            node => world[node].Tree.Head.Chain.Any(known => known.Block.Uncles.Count > 0)));
        var played = HardScenario.Play(world, new Swarm(Request: 1.Seconds(), Timeout: 2 * EthereumCluster.Interval));
        return played.WithViolation(liar.FindForgery());
    }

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
