using Workbook.Bitcoin;
using Workbook.Notebooks;

namespace Workbook.Blockstack;

/// <summary>
/// Checks the exercises of lecture 20. Each check says what is wrong, not just that something is.
/// </summary>
public static class BlockstackExercises
{
    /// <summary>
    /// Exercise 1: how many confirmations should servers wait for, so that a pool with 30 % of the
    /// hash power undoes a name less than once in a hundred attempts?
    /// </summary>
    public static ExerciseResult CheckConfirmations(int confirmations)
    {
        if (confirmations < 0) return ExerciseResult.NotYet("Give 0 or more.");

        const double poolShare = 0.3;
        var chance = DoubleSpendRace.ExactSuccess(poolShare, confirmations);
        var percent = BlockstackFigures.FormatPercent(chance);
        if (chance >= 0.01) return ExerciseResult.NotYet($"The pool undoes it in {percent} of all cases.");
        if (confirmations >= NameTable.RecentBlocks)
            return ExerciseResult.NotYet(
                $"Safe, but an operation's consensus hash is at least {confirmations} blocks old when it is mined, "
                + $"and {NameTable.RecentBlocks} are allowed. That leaves no time to wait for a miner.");
        return ExerciseResult.Right($"{percent}. And the consensus hash is still recent enough.");
    }

    /// <summary>Exercise 2: the bytes that register a name, without a zone file.</summary>
    /// <param name="name">The name to register.</param>
    /// <param name="bytes">The bytes of the register operation.</param>
    public static ExerciseResult CheckRegister(string name, params byte[] bytes)
    {
        if (NameOperation.ErrorOf(name) is { } error) return ExerciseResult.NotYet(error);
        var expected = new NameOperation(NameOperationKind.Register) { Name = name }.ToBytes();
        for (var index = 0; index < Math.Min(expected.Length, bytes.Length); index++)
        {
            if (bytes[index] != expected[index])
                return ExerciseResult.NotYet($"Byte {index} is {bytes[index]:x2}, and should be {expected[index]:x2}.");
        }

        if (bytes.Length != expected.Length)
            return ExerciseResult.NotYet(
                $"There are {bytes.Length} bytes. The name is padded to {NameOperation.MaxNameLength} bytes, "
                + $"so there should be {expected.Length}.");
        return ExerciseResult.Right("Every name server would read these bytes as your registration.");
    }

    /// <summary>
    /// Test yourself: whose key signs a tick in the to-do list: <c>"owner"</c>, <c>"to-do list"</c>
    /// or <c>"storage"</c>?
    /// </summary>
    public static ExerciseResult CheckTickKey(string key) => key switch
    {
        "to-do list" => ExerciseResult.Right(
            "The owner's key signs the profile once. The profile lists the app's key, which signs the ticks."),
        "owner" => ExerciseResult.NotYet("Then every app would need that key, and could give your name away."),
        "storage" => ExerciseResult.NotYet("Then the provider could tick your items."),
        _ => ExerciseResult.NotYet("Answer with “owner”, “to-do list” or “storage”."),
    };
}
