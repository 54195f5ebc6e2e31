using Workbook.Notebooks;

namespace Workbook.Ethereum;

/// <summary>
/// Checks the exercises of lecture 21 by running what the reader has written. Each check says what
/// is wrong, not just that something is.
/// </summary>
public static class EthereumExercises
{
    /// <summary>Test yourself: a bank that nobody can drain, but that still pays out.</summary>
    /// <param name="source">The contract's text.</param>
    public static ExerciseResult CheckBank(string source)
    {
        try
        {
            var world = new EthereumCluster(nodes: 1);
            var bank = world.Alice.Deploy(Assembly.Parse("Bank", source));
            var deposit = world.Alice.Call(bank, "deposit", pay: 10.Ethers());
            if (!deposit.Succeeded)
                return ExerciseResult.NotYet("alice cannot deposit her money any more: deposit() fails.");

            var thief = world.Mallory.Deploy(Contracts.Thief);
            world.Mallory.Call(thief, "attack", bank, pay: 1.Ethers());
            var thiefBalance = world.State.BalanceOf(thief.Address);
            if (thiefBalance > 1.Ethers())
            {
                return ExerciseResult.NotYet(
                    $"mallory deposited 1 ether, and now has {Ether.Format(thiefBalance)}. "
                        + "Her second call comes before her balance is 0, so every check says yes.");
            }

            var balanceBefore = world.State.BalanceOf(bank.Address);
            var withdrawal = world.Alice.Call(bank, "withdraw");
            if (!withdrawal.Succeeded)
                return ExerciseResult.NotYet("Now alice does not get her money either: withdraw() fails.");

            var payout = balanceBefore - world.State.BalanceOf(bank.Address);
            if (payout != 10.Ethers())
                return ExerciseResult.NotYet(
                    $"alice has 10 ether in the bank, and gets {Ether.Format(payout)}: "
                        + "her balance is 0 already when it is paid out. Keep the sum somewhere.");

            var secondWithdrawal = world.Alice.Call(bank, "withdraw");
            return secondWithdrawal.Succeeded
                ? ExerciseResult.NotYet("alice can take her money out twice.")
                : ExerciseResult.Right("alice gets her 10 ether, once, and mallory gets only her own deposit.");
        }
        catch (Exception exception) when (exception is FormatException or ArgumentException or EthereumException)
        {
            return ExerciseResult.NotYet(exception.Message);
        }
    }

    /// <summary>
    /// Exercise 1: which values must a commitment hash, so that nobody can steal the name?
    /// </summary>
    /// <param name="parts">Some of "name", "secret" and "owner".</param>
    public static ExerciseResult CheckCommitment(params IReadOnlyList<string> parts)
    {
        ArgumentNullException.ThrowIfNull(parts);
        if (parts.Except(["name", "secret", "owner"]).FirstOrDefault() is { } unknownPart)
            return ExerciseResult.NotYet($"Take some of \"name\", \"secret\" and \"owner\", not \"{unknownPart}\".");

        if (!parts.Contains("name"))
            return ExerciseResult.NotYet("Then alice can wait, and choose the name when others have shown theirs.");
        if (!parts.Contains("secret"))
            return ExerciseResult.NotYet("Good names are few. mallory hashes them all, and finds alice's.");
        if (!parts.Contains("owner"))
            return ExerciseResult.NotYet("mallory has seen the hash, and sent the same. "
                + "When alice shows name and secret, mallory does so, too, and pays more.");
        return ExerciseResult.Right("mallory can copy the hash, but it is good for alice only. "
            + "And without the secret she cannot make her own in time.");
    }

    /// <summary>Exercise 2: what is the most gas that <c>Token.transfer</c> can need?</summary>
    public static ExerciseResult CheckTransferGas(long gas)
    {
        var world = new EthereumCluster(nodes: 1);
        var token = world.Alice.Deploy(Contracts.Token);
        world.Alice.Call(token, "mint", UInt256.MaxValue);
        var maxGas = world.Alice.Call(token, "transfer", world.Bob, UInt256.MaxValue - 1).GasUsed;

        if (gas < 50_970) return ExerciseResult.NotYet("10 tokens for somebody who had none needed 50,970 already.");
        if (gas < maxGas)
            return ExerciseResult.NotYet("10 tokens are a small number. "
                + "Look at the bytes of a larger one: each that is not 0 costs 12 gas more.");
        if (gas > maxGas + 1000)
            return ExerciseResult.NotYet("That is enough, and unused gas is refunded. But a lower limit would do.");
        return ExerciseResult.Right($"{maxGas:N0}: a new holder, and an amount of 32 bytes none of which is 0.");
    }
}
