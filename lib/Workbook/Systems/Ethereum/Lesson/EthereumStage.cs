using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;
using static Workbook.Ethereum.EthereumProperties;
using static Workbook.Ethereum.EthereumCaptions;

namespace Workbook.Ethereum;

/// <summary>Lecture 21's stage: four nodes run the same bank, and one of them attacks it.</summary>
public sealed class EthereumStage() : SystemStage<EthereumCluster, EthereumRules>(EthereumRules.Table)
{
    internal const string Alice = "alice";
    internal const string Mallory = "mallory";

    /// <summary>The bank's own rule: it sets a balance to 0 before it pays.</summary>
    internal const string ZeroBeforePaying = "ZeroBeforePaying";

    /// <summary>High enough, in wei, that a fee shows in a balance with two decimals.</summary>
    internal const ulong GasPrice = 1_000_000_000_000;

    // The addresses of the three contracts.
    internal static readonly Address Bank = new(101);
    internal static readonly Address Thief = new(102);
    internal static readonly Address Loop = new(103);

    private readonly List<UInt256> _forgedHashes = [];
    private EthereumCaptions _captions = null!;
    private EthereumStagePicture _picture = null!;
    private bool _hasPaidForFailure;

    protected internal override string Title => "Can a contract be robbed?";

    protected internal override string FreePlayPrompt =>
        "Call the bank's program, and mine the call into a block. Then help mallory attack the bank and the nodes.";

    protected internal override string Introduction =>
        "This bank is a program, a smart contract. Each node keeps a copy of it and of everybody's ether (money).";

    protected internal override IEnumerable<StageScenario> Scenarios => EthereumStageScenarios.All;

    protected internal override Scoreboard Score => _picture.DrawScoreboard(Violation);

    protected internal override StageView Picture => _picture.GetPicture(Violation);

    protected internal override string VisibleMachines => "alice mallory m1 m2";

    protected internal override string PeopleAtMachines => "alice Alice, mallory Mallory";

    protected internal override string LinkedGroups => "alice mallory m1 m2";

    protected internal override TimeSpan VirtualTimePerSecond => 1.Seconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
    [
        .. PickRules(nameof(EthereumRules.ChargeGas), nameof(EthereumRules.CheckStateRoot)),
        (ZeroBeforePaying, "a thief withdraws the same deposit again and again"),
    ];

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        CreateNodeButton(Alice, DepositCall,
            node => SubmitCall(node, Bank, Contracts.Bank.EncodeCall("deposit"), ether: 3)),
        CreateNodeButton(Alice, WithdrawCall, node => SubmitCall(node, Bank, Contracts.Bank.EncodeCall("withdraw"))),
        CreateNodeButton(
            Mallory, LoopCall, node => SubmitCall(node, Loop, Contracts.Loop.EncodeCall("run"), gas: 30_000)),
        CreateNodeButton(Mallory, RobberyCall,
            node => SubmitCall(node, Thief, Contracts.Thief.EncodeCall("attack", Bank), ether: 1)),
        CreateNodeButton(Mallory, "forge block", ForgeBlock),
        CreateNodeButton("m1", "mine", MineBlock),
        CreateNodeButton("m2", "mine", MineBlock),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make somebody pay for a call that fails", () => _hasPaidForFailure)
        {
            Hint = "Which call would the bank refuse? A call runs only when it is mined.",
            Lesson = "A failed call is undone, but its fee is not. Every node has to run the call to see it fail, "
                + "and if that were free, anybody could keep all nodes busy.",
            SolutionScript = """
                seed 1
                1ms alice withdraw — alice asks for money that she never deposited.
                1000ms m1 mine — Watch her balance.
                """,
        },
        new("freeze a miner with a single call", () => Violation?.Property == Termination)
        {
            Hint = "A miner must run each call to its end before it can finish its block.",
            Lesson = "No node can tell in general whether a program will end. So each step costs gas, "
                + "the caller pays for the gas in advance, and the program stops when it is used up.",
            SolutionScript = """
                seed 1; without ChargeGas
                1ms mallory loop forever — Call a program that never ends.
                1000ms m1 mine — A miner must run the call to make its block.
                """,
            HowRulePrevents = record => HasRunContract(record, Loop)
                ? "Each step costs gas, and mallory has paid for 30,000 gas. When that was used up, her loop stopped."
                : null,
        },
        new("make an honest node accept a forged block", () => Violation?.Property == ValidStateRoot)
        {
            Hint = "Who writes the result into a block, and who checks it?",
            Lesson = "Mining decides only the order of calls, not their results. "
                + "Every real node runs every call again. That is why Ethereum needs no trust, and why it is slow.",
            SolutionScript = "seed 1; without CheckStateRoot; 1ms mallory forge block — Let mallory invent 100 ether.",
            HowRulePrevents = record => record.Event is BlockRefused
                ? "A node never believes a miner. It runs the block itself, and compares the state hashes."
                : null,
        },
        new("undo a deposit that alice has seen in a block", () => _captions.HasUndoneDeposit)
        {
            Hint = "The bank's storage is only the result of a chain. Does every miner have to know of the deposit?",
            Lesson = "A longer branch lacks the deposit, so the nodes go back and run that branch instead. The call "
                + "waits for a block again. As in Bitcoin, a result is safe only under more blocks.",
            SolutionScript = """
                seed 1
                1ms isolate m2 — Keep the news from m2.
                500ms alice deposit 3 — Only m1 can mine this call.
                1200ms m1 mine — alice sees her deposit in block 1.
                2000ms m2 mine — m2 finds another block 1.
                2500ms reconnect m2 — The branches are equally long.
                3000ms m2 mine — Break the tie.
                """,
        },
    ];

    /// <summary>
    /// The atlas of failures lists the bank's rule under its name in the rule table.
    /// </summary>
    internal override string NameInAtlas(string rule) =>
        base.NameInAtlas(rule == ZeroBeforePaying ? "balance to 0 before the call" : rule);

    /// <summary>The contracts exist from the start, and only the reader finds blocks.</summary>
    protected override EthereumCluster Boot(Schedule schedule, EthereumRules rules)
    {
        var never = TimeSpan.FromDays(30_000);
        var network = new NetworkOptions { Delay = Delay.Constant(0.3.Seconds()) };
        var world = new EthereumCluster(
            [Alice, Mallory, "m1", "m2"], interval: never, schedule, rules, network, prepare: PrepareGenesis);
        _captions = new(world, DisabledRule);
        _picture = new(world, rules, paysFirst: DisabledRule == ZeroBeforePaying);

        world.Alice.GasPrice = GasPrice;
        world.Mallory.GasPrice = GasPrice;
        world.RunFor(1.Seconds());
        world.Run.Always(() => world.Nodes.Select(FindViolation).FirstOrDefault(violation => violation is not null));
        return world;
    }

    private void PrepareGenesis(WorldState genesis)
    {
        foreach (var person in genesis.Accounts.ToList()) genesis.SetAccount(person, 10.Ethers());

        var bank = DisabledRule == ZeroBeforePaying ? Contracts.Bank : Contracts.SafeBank;
        genesis.SetAccount(Bank, balance: 0, code: bank.Code);
        genesis.SetAccount(Thief, balance: 0, code: Contracts.Thief.Code);
        genesis.SetAccount(Loop, balance: 0, code: Contracts.Loop.Code);
    }

    protected internal override string NameOfRule(string rule) => rule switch
    {
        ZeroBeforePaying => "The bank sets the balance to 0 before it pays",
        nameof(EthereumRules.ChargeGas) => "Each step of a program costs gas",
        _ => "Nodes check the miner's result",
    };

    protected internal override Shape ShapeOf(NodeId machine) =>
        machine.Name is "m1" or "m2" ? Shape.Server : Shape.Person;

    protected internal override MachineAppearance AppearanceOf(Process process)
    {
        var node = (EthereumNode)process;
        var head = node.Tree.Head;
        var hasForgedBlock = head.Chain.Any(block => _forgedHashes.Contains(block.Block.Hash));
        var emphasis = hasForgedBlock ? Emphasis.Alarm : Emphasis.None;
        var pendingChips = PendingCallsOf(node).Select(call => new Chip(NameOf(call), IsTentative: true));
        return new MachineAppearance($"block\u00a0{head.Number}", emphasis).With("", pendingChips);
    }

    /// <summary>
    /// The simulator halts a node that is in an endless loop. A real node would keep running, so it
    /// is shown as stuck and not as crashed.
    /// </summary>
    internal override MachineAppearance? AppearanceWhileDown(Node machine) =>
        machine.Halted is null ? null : new("stuck in the loop", Emphasis.Alarm);

    protected internal override string? LabelOf(Message message) => message switch
    {
        NewTransactions calls => NameOf(calls.Transactions[^1]),
        NewBlock newBlock => $"block {newBlock.Block.Header.Number}",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        _picture.ObserveEvent(record);
        return _captions.Explain(record);
    }

    internal static int HueOf(string person) => person == Alice ? 0 : 2;

    /// <summary>The sum of the balances in the bank's storage, in wei.</summary>
    internal static UInt256 BankDebtOf(WorldState state) =>
        state.StorageOf(Bank).Values.Aggregate(default(UInt256), (sum, balance) => sum + balance);

    internal static IEnumerable<Transaction> PendingCallsOf(EthereumNode node) =>
        node.Pool.Where(call => node.Tree.ReceiptOf(call.Hash) is null);

    private ClientOperation CreateNodeButton(string node, string name, Func<EthereumNode, string?> act) =>
        CreateButton<EthereumNode>(node, name, act);

    private string? SubmitCall(EthereumNode node, Address contract, byte[] input, int ether = 0, ulong gas = 300_000)
    {
        var wallet = node.Self.Name == Alice ? Cluster.Alice : Cluster.Mallory;

        // Calls run in their sender's order, so a lost one would block all later ones.
        var pendingCall = PendingCallsOf(node).FirstOrDefault(call => call.RecoverSender() == wallet.Address);
        if (pendingCall is not null)
        {
            foreach (var peer in Cluster.Nodes.Except([node.Self]))
                node.OwnHost.Send(peer, new NewTransactions([pendingCall]));
            return $"{node.Self}'s call “{NameOf(pendingCall)}” must be mined first, so she sends that one again.";
        }

        var call = wallet.Sign(contract, input, ether.Ethers(), node, gas);
        var refusal = node.Submit(call);
        return refusal is null ? null : $"{node.Self} can't afford this call and its fee.";
    }

    private string MineBlock(EthereumNode miner)
    {
        miner.FindBlock();
        _hasPaidForFailure |= miner.Tree.Head.Receipts.Any(receipt => receipt is { Succeeded: false, GasUsed: > 0 });
        return _captions.DescribeMinedBlock(miner);
    }

    private string ForgeBlock(EthereumNode node)
    {
        var account = Cluster.Mallory.Address;
        node.FindBlock(state => state.SetBalance(account, state.BalanceOf(account) + 100.Ethers()));
        _forgedHashes.Add(node.Tree.Head.Block.Hash);
        return $"mallory mines block {node.Height}, and claims that it leaves her with 100 ether more.";
    }

    private bool HasRunContract(TraceRecord record, Address contract) => record.Kind == TraceKind.State
        && Cluster[record.Node].Tree.Head.Block.Transactions.Any(call => call.To == contract);

    private Violation? FindViolation(NodeId name)
    {
        if (Run[name].Halted is not null)
            return new(
                Termination, $"{name} is stuck in the loop forever. Every miner that picks up this call will be, too.");
        if (name.Name == Mallory || Run[name].Process is not EthereumNode node) return null;
        if (_forgedHashes.Exists(block => node.Tree.Find(block) is not null))
            return new(ValidStateRoot, $"{name} has accepted a forged block, which claims that mallory is rich.");

        var cash = node.State.BalanceOf(Bank);
        var debt = BankDebtOf(node.State);
        if (cash >= debt) return null;

        // A violation ends the run, so it waits until the other nodes have run the block, too.
        if (Run.ListInFlight().Exists(delivery => delivery.Message is NewBlock)) return null;
        return new(Solvency, $"The bank owes alice {FormatEther(debt)} ether, but has {FormatEther(cash)}.");
    }
}
