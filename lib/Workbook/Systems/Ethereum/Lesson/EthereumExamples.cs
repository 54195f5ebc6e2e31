using Workbook.Draw;

namespace Workbook.Ethereum;

/// <summary>The lecture's examples of contracts, ready to run.</summary>
public static class EthereumExamples
{
    /// <summary>
    /// bob bets one ether again and again, while mallory plays through a program that looks at the
    /// number first.
    /// </summary>
    /// <param name="rounds">The number of rounds that each of them plays.</param>
    public static Figure PlotCasinoGains(int rounds = 60)
    {
        var world = new EthereumCluster(nodes: 1);
        var casino = world.Alice.Deploy(Contracts.Casino);
        var cheat = world.Mallory.Deploy(Contracts.Cheat);
        world.Alice.Call(casino, "fill", pay: 500.Ethers());

        var bobGains = new List<double>();
        var malloryGains = new List<double>();
        for (var round = 0; round < rounds; round++)
        {
            world.Submit(world.Bob.Prepare(casino, "play", pay: 1.Ethers()));
            world.Mallory.Call(cheat, "attack", casino, pay: 1.Ethers());
            bobGains.Add(GainOf(world.Bob));
            malloryGains.Add(GainOf(world.Mallory));
        }

        var blocks = Enumerable.Range(1, rounds).Select(round => (double)round).ToList();
        return new Figure("A player who knows the result never loses")
            .XAxis("block")
            .YAxis("won so far", "ether")
            .Line(blocks, bobGains, "bob always bets")
            .Line(blocks, malloryGains, "mallory sees the result before betting")
            .Note(blocks[rounds / 2], malloryGains[rounds / 2], "she never loses a bet");

        static double GainOf(Wallet player) => Ether.FromWei(player.Balance) - EthereumCluster.InitialEther;
    }

    /// <summary>bob borrows 50 ether from a stranger within a single transaction.</summary>
    /// <param name="repays">Whether bob repays the loan.</param>
    public static CallTree TraceFlashLoan(bool repays)
    {
        var world = new EthereumCluster(nodes: 1);
        var lender = world.Alice.Deploy(Contracts.Lender);
        world.Alice.Pay(lender, 50.Ethers());

        var borrower = world.Bob.Deploy(Contracts.Borrower);
        var repayment = repays ? 50.Ethers() : UInt256.Zero;
        var loan = world.Bob.Prepare(borrower, "borrow", lender, 50.Ethers(), repayment);

        var outcome = repays ? "bob repays the loan." : "bob repays nothing, so the lender reverts the whole loan.";
        return SendAndTrace(world, loan, () =>
            $"{outcome} The lender has {Ether.Format(world.State.BalanceOf(lender.Address))}, "
                + $"and bob's contract has {Ether.Format(world.State.BalanceOf(borrower.Address))}.");
    }

    /// <summary>
    /// A contract writes 1 to its storage, and then calls a contract that runs out of gas.
    /// </summary>
    /// <param name="catches">Whether the caller continues after the call fails.</param>
    public static CallTree TraceFailingCallee(bool catches)
    {
        var world = new EthereumCluster(nodes: 1);
        var caller = world.Alice.Deploy(Contracts.Caller);
        var loop = world.Alice.Deploy(Contracts.Loop);
        var call = world.Alice.Prepare(caller, catches ? "careful" : "careless", loop);
        return SendAndTrace(world, call, () => $"The caller's storage holds {world.Call(caller, "read")}");
    }

    /// <summary>Tries four versions of a counter behind one proxy contract.</summary>
    public static Table TabulateUpgrades()
    {
        var world = new EthereumCluster(nodes: 1);
        var proxy = world.Alice.Deploy(Contracts.Proxy);
        var rows = new List<(string Version, string FirstAnswer, string SecondAnswer)>();
        TestVersion(Contracts.CreateCounter(slot: 1, step: 1), "counts by 1, in slot 1");
        TestVersion(Contracts.CreateCounter(slot: 1, step: 2), "counts by 2, in slot 1");
        TestVersion(Contracts.CreateCounter(slot: 0, step: 1), "counts in slot 0, where the address is");
        TestVersion(Contracts.CreateCounter(slot: 1, step: 1), "is the first one again");
        return Table.Of(
            "Four versions behind one proxy",
            rows,
            ("this version", row => row.Version),
            ("first call", row => row.FirstAnswer),
            ("second call", row => row.SecondAnswer));

        void TestVersion(Contract counter, string description)
        {
            var proxiedCounter = new DeployedContract(counter, proxy.Address);
            var implementation = world.Alice.Deploy(counter);
            world.Alice.Call(proxiedCounter, "upgrade", implementation);

            var firstAnswer = CallCounter(proxiedCounter);
            var secondAnswer = CallCounter(proxiedCounter);
            rows.Add((description, firstAnswer, secondAnswer));
        }

        string CallCounter(DeployedContract proxiedCounter)
        {
            var receipt = world.Alice.Call(proxiedCounter, "count");
            if (receipt.Output.Length == 0) return "no answer";

            var number = UInt256.Read(receipt.Output);
            // A huge result means that the counter has incremented the address in the proxy's slot
            // 0.
            return number.BitLength < 32 ? number.ToString() : "an address plus 1";
        }
    }

    /// <summary>
    /// mallory copies alice's waiting request for a name, with a higher gas price.
    /// </summary>
    public static Table TabulateFrontRunning()
    {
        var world = new EthereumCluster(nodes: 1);
        EthereumAttacks.FrontRunRegistration(world, isCommitted: false);

        var block = world.FirstNode.Tree.Head.Chain.First(block => block.Block.Transactions.Count > 1);
        IEnumerable<(Transaction Request, Receipt Receipt)> rows = block.Block.Transactions.Zip(block.Receipts);
        return Table.Of(
            "The order in the block",
            rows,
            ("who", row => world.NameOf(row.Request.RecoverSender()!.Value)),
            ("asks for", _ => "gold"),
            ("gas price", row => $"{row.Request.MaxFee / Ether.WeiPerGwei} gwei"),
            ("gets it", row => row.Receipt.Succeeded));
    }

    /// <summary>
    /// Sends a transaction, and returns its call tree with a caption that describes the outcome.
    /// </summary>
    private static CallTree SendAndTrace(EthereumCluster world, Transaction transaction, Func<string> describeOutcome)
    {
        var tree = world.TraceCalls(transaction);
        world.Send(transaction);
        tree.Caption = describeOutcome();
        return tree;
    }
}
