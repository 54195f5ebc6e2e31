namespace Workbook.Ethereum;

/// <summary>mallory's attacks on the name registry and on the casinos.</summary>
internal static class EthereumAttacks
{
    /// <summary>alice registers the name "gold", and mallory tries to get it first.</summary>
    /// <returns>The name's owner in the end.</returns>
    public static Address FrontRunRegistration(EthereumCluster world, bool isCommitted)
    {
        var alice = world.Alice;
        var mallory = world.Mallory;
        var registry = alice.Deploy(isCommitted ? Contracts.CommittedNames : Contracts.Names);
        byte[] preimage =
        [
            .. Contract.ToWord("gold").ToBytes(),
            .. Contract.ToWord("secret").ToBytes(),
            .. alice.Address.Word.ToBytes(),
        ];
        if (isCommitted) alice.Call(registry, "commit", Keccak256.Hash(preimage));

        var tracker = new ValueTracker(world, "The name “gold”", () =>
            [("owner", world.NameOf(ReadOwner()) ?? "nobody"), DescribeOffer(alice), DescribeOffer(mallory)]);
        tracker.AddFrame(
            isCommitted ? "alice first commits to a hash of her request." : "The name is free for anyone.");

        var request = alice.Prepare(registry, "register", "gold", "secret");
        world.Submit(request);
        tracker.AddFrame("alice asks for it. Everyone can read her transaction while it waits for a block.");

        mallory.GasPrice = alice.GasPrice * 2;
        world.Submit(mallory.Sign(registry.Address, request.Data));
        tracker.AddFrame("mallory copies the request, and offers twice the gas price.");

        world.AwaitReceipt(request);
        tracker.AddFrame("The miner runs the better-paying transaction first.");
        return ReadOwner();

        Address ReadOwner() => new(UInt256.Read(world.QueryContract(registry, "ownerOf", "gold")));

        (string, string) DescribeOffer(Wallet sender)
        {
            var transaction = world.FirstNode.Pool.FirstOrDefault(
                candidate => candidate.RecoverSender() == sender.Address);
            var offer = transaction is null ? "nothing" : $"{transaction.MaxFee / Ether.WeiPerGwei} gwei";
            return ($"{sender.Name} offers", offer);
        }
    }

    /// <summary>
    /// mallory's contract tries this many rounds, and bets only when it will win.
    /// </summary>
    public static (int Won, int Lost) BetOnlyToWin(EthereumCluster world, DeployedContract casino, int rounds)
    {
        var cheat = world.Mallory.Deploy(Contracts.Cheat);
        var wins = 0;
        var losses = 0;
        for (var round = 0; round < rounds; round++)
        {
            var balanceBefore = world.State.BalanceOf(casino.Address);
            var receipt = world.Mallory.Call(cheat, "attack", casino, pay: 1.Ethers());
            if (!receipt.Succeeded) continue;

            if (world.State.BalanceOf(casino.Address) < balanceBefore) wins++;
            else losses++;
        }

        return (wins, losses);
    }

    /// <summary>
    /// mallory plays at a casino that draws its number after the bet, so she can't predict it.
    /// </summary>
    public static (int Won, int Lost) BetBlindly(EthereumCluster world, DeployedContract casino, int rounds)
    {
        var wins = 0;
        var losses = 0;
        for (var round = 0; round < rounds; round++)
        {
            world.Mallory.Call(casino, "play", pay: 1.Ethers());
            var balanceBefore = world.State.BalanceOf(casino.Address);
            world.RunForBlocks(2);
            world.Mallory.Call(casino, "settle");
            if (world.State.BalanceOf(casino.Address) < balanceBefore) wins++;
            else losses++;
        }

        return (wins, losses);
    }
}
