using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Ethereum;

/// <summary>The scenarios of an <see cref="EthereumStage"/>. A message takes 0.3 seconds.</summary>
internal static class EthereumStageScenarios
{
    private const string DepositScript = "1ms alice deposit 3; 600ms m1 mine";
    private const string AttackScript = "1500ms mallory rob bank";

    public static IReadOnlyList<StageScenario> All { get; } = [Robbery];

    private static StageScenario Robbery => new("The bank is robbed",
    [
        new("This bank is a program.",
            "Such a program is a **smart contract**. It lives in a blockchain, and it can own coins, called "
            + "**ether**. Each of these four nodes keeps a copy of it.")
        {
            Script = $"seed 1; without {EthereumStage.ZeroBeforePaying}",
        },
        new("Every node runs the deposit.",
            "The miner m1 puts Alice's call into a block. Every node runs that block, and gets a state with the same "
            + "hash. Alice pays a fee for the work, which is counted in **gas**.")
        {
            ButtonLabel = "Deposit 3 ether",
            EquivalentPictureMove = "alice deposit 3",
            Script = DepositScript,
            Until = 1200.Milliseconds(),
        },
        new("Mallory writes a program, too.",
            "The bank's “withdraw” pays first, and then sets the balance to 0. Mallory's program "
            + "deposits 1 ether and withdraws it. Whenever it is paid, it calls “withdraw” again.")
        {
            ButtonLabel = "Send Mallory's call",
            EquivalentPictureMove = "mallory rob bank",
            Script = AttackScript,
            Until = 2.Seconds(),
        },
        new("The bank pays four times.",
            "Each “withdraw” begins inside the one before, while Mallory's balance is still 1. This bug is "
            + "**reentrancy**. No node objects, because the program does exactly what it says.")
        {
            ButtonLabel = "Mine the call",
            Guess = new(
                "The bank holds 3 ether. Mallory's program deposits 1 more, withdraws, and withdraws again "
                + "whenever it is paid. How much does it get?",
                ["1 ether", "2 ether", "4 ether"], "4 ether"),
            EquivalentPictureMove = "m2 mine",
            Script = "2100ms m2 mine",
            Until = 2700.Milliseconds(),
        },
        new("The second “withdraw” fails.",
            "The rule: **set the balance to 0 first, and then pay**. Now Mallory gets only her own ether back. But "
            + "this is a new bank: nobody can change a contract that is already in the chain.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {DepositScript}; {AttackScript}; 2100ms m2 mine",
            SkipTo = 1400.Milliseconds(),
            Until = 2700.Milliseconds(),
        },
    ]);
}
