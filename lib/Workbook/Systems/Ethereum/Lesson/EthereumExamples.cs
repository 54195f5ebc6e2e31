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
    public static Figure Casino(int rounds = 60)
    {
        var world = new EthereumCluster(nodes: 1);
        var casino = world.Alice.Deploy(Contracts.Casino);
        var cheat = world.Mallory.Deploy(Contracts.Cheat);
        world.Alice.Call(casino, "fill", pay: 500.Ethers());
        var (bob, mallory) = (new List<double>(), new List<double>());
        for (var round = 0; round < rounds; round++)
        {
            world.Submit(world.Bob.Prepare(casino, "play", pay: 1.Ethers()));
            world.Mallory.Call(cheat, "attack", casino, pay: 1.Ethers());
            bob.Add(Gain(world.Bob));
            mallory.Add(Gain(world.Mallory));
        }

        var blocks = Enumerable.Range(1, rounds).Select(round => (double)round).ToList();
        return new Figure("A player who knows the result never loses")
            .XAxis("block")
            .YAxis("won so far", "ether")
            .Line(blocks, bob, "bob always bets")
            .Line(blocks, mallory, "mallory sees the result before betting")
            .Note(blocks[rounds / 2], mallory[rounds / 2], "she never loses a bet");

        static double Gain(Wallet player) => ((double)(System.Numerics.BigInteger)player.Balance / 1e18) - 1000;
    }

    /// <summary>bob borrows 50 ether from a stranger within a single transaction.</summary>
    /// <param name="returns">Whether bob repays the loan.</param>
    public static CallTree FlashLoan(bool returns)
    {
        var world = new EthereumCluster(nodes: 1);
        var lender = world.Alice.Deploy(Contracts.Lender);
        world.Alice.Pay(lender, 50.Ethers());
        var borrower = world.Bob.Deploy(Contracts.Borrower);
        var loan = world.Bob.Prepare(borrower, "borrow", lender, 50.Ethers(), returns ? 50.Ethers() : default);
        var outcome = returns ? "bob repays the loan." : "bob repays nothing, so the lender reverts the whole loan.";
        return Told(world, loan, () =>
            $"{outcome} The lender has {Ether.Text(world.State.BalanceOf(lender.Address))}, "
                + $"and bob's contract has {Ether.Text(world.State.BalanceOf(borrower.Address))}.");
    }

    /// <summary>
    /// A contract writes 1 to its storage, and then calls a contract that runs out of gas.
    /// </summary>
    /// <param name="catches">Whether the caller continues after the call fails.</param>
    public static CallTree CalleeFails(bool catches)
    {
        var world = new EthereumCluster(nodes: 1);
        var (caller, loop) = (world.Alice.Deploy(Contracts.Caller), world.Alice.Deploy(Contracts.Loop));
        var call = world.Alice.Prepare(caller, catches ? "careful" : "careless", loop);
        return Told(world, call, () => $"The caller's storage holds {world.Call(caller, "read")}");
    }

    /// <summary>Tries four versions of a counter behind one proxy contract.</summary>
    public static Table Upgrade()
    {
        var world = new EthereumCluster(nodes: 1);
        var proxy = world.Alice.Deploy(Contracts.Proxy);
        var rows = new List<(string What, string First, string Second)>();
        Use(Contracts.Counter(slot: 1, step: 1), "counts by 1, in slot 1");
        Use(Contracts.Counter(slot: 1, step: 2), "counts by 2, in slot 1");
        Use(Contracts.Counter(slot: 0, step: 1), "counts in slot 0, where the address is");
        Use(Contracts.Counter(slot: 1, step: 1), "is the first one again");
        return Table.Of(
            "Four versions behind one proxy",
            rows,
            ("this version", row => row.What),
            ("first call", row => row.First),
            ("second call", row => row.Second));

        void Use(Contract counter, string what)
        {
            var counts = new DeployedContract(counter, proxy.Address);
            world.Alice.Call(counts, "upgrade", world.Alice.Deploy(counter));
            rows.Add((what, Count(counts), Count(counts)));
        }

        string Count(DeployedContract counts)
        {
            var receipt = world.Alice.Call(counts, "count");
            return receipt.Output.Length == 0 ? "no answer"
                : UInt256.Read(receipt.Output) is { BitLength: < 32 } number ? number.ToString()
                : "an address plus 1";
        }
    }

    /// <summary>
    /// mallory copies alice's waiting request for a name, with a higher gas price.
    /// </summary>
    public static Table FrontRunning()
    {
        var world = new EthereumCluster(nodes: 1);
        EthereumAttacks.AskForGold(world, isCommitted: false);
        var block = world[world.Nodes[0]].Tree.Head.Chain.First(block => block.Block.Transactions.Count > 1);
        return Table.Of(
            "The order in the block",
            block.Block.Transactions.Zip(block.Receipts),
            ("who", row => world.NameOf(row.First.Sender()!.Value)),
            ("asks for", _ => "gold"),
            ("gas price", row => $"{row.First.MaxFee / 1_000_000_000} gwei"),
            ("gets it", row => row.Second.Succeeded));
    }

    /// <summary>
    /// Sends a transaction, and returns its call tree with a caption that describes the outcome.
    /// </summary>
    private static CallTree Told(EthereumCluster world, Transaction transaction, Func<string> then)
    {
        var tree = world.Calls(transaction);
        world.Send(transaction);
        tree.Caption = then();
        return tree;
    }
}
