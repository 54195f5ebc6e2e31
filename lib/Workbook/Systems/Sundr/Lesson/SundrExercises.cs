using Workbook.Check;
using Workbook.Notebooks;

namespace Workbook.Sundr;

/// <summary>
/// Checks the exercises of lecture 18. Each check says what is wrong, not just that something is.
/// </summary>
public static class SundrExercises
{
    /// <summary>
    /// The signatures of exercise 1: could an honest server have shown them together?
    /// </summary>
    public static IReadOnlyList<VersionVector> SignedVectors { get; } =
    [
        VersionVector.Parse("1,0,0,0"),
        VersionVector.Parse("1,1,0,0"),
        VersionVector.Parse("1,0,1,0"),
        VersionVector.Parse("2,2,1,1"),
    ];

    /// <summary>
    /// Exercise 1: which two of the users' signatures (U1's is the first) are incompatible?
    /// </summary>
    /// <param name="user">The number of one user, 1 to 4.</param>
    /// <param name="other">The number of the other user.</param>
    public static ExerciseResult CheckIncompatiblePair(int user, int other)
    {
        if (Math.Min(user, other) < 1 || Math.Max(user, other) > 4 || user == other)
            return ExerciseResult.NotYet("Give two different users, 1 to 4.");
        var first = SignedVectors[user - 1];
        var second = SignedVectors[other - 1];
        if (first.IsComparableTo(second))
        {
            return ExerciseResult.NotYet(
                $"U{user} signed {first} and U{other} signed {second}. Those are compatible; try another pair.");
        }

        return ExerciseResult.Right($"U{user} has seen nothing of U{other}, and U{other} nothing of U{user}. "
            + "No honest server could have shown U4 both.");
    }

    /// <summary>
    /// Exercise 2: break fork consistency for W and R without being caught, while the rule <see
    /// cref="SundrRules.NamePendingOperations"/> is off.
    /// </summary>
    /// <param name="attack">A script with the users' operations and the server's lies.</param>
    public static ExerciseResult CheckLie(Action<SundrCluster> attack)
    {
        var weakerRules = SundrRules.All with { NamePendingOperations = false };
        var clusterWithoutRule = new SundrCluster(users: "W R", rules: weakerRules);
        PlayAttack(clusterWithoutRule);
        foreach (var user in clusterWithoutRule.Users)
        {
            var client = clusterWithoutRule.User(user);
            if (client.DetectedLie is not null)
                return ExerciseResult.NotYet($"{client.Self} has found out: {client.DetectedLie}.");
        }

        var forkCheck = clusterWithoutRule.History.IsForkConsistent();
        if (forkCheck.Verdict != Verdict.No)
        {
            return ExerciseResult.NotYet($"Nobody has noticed, but that was no more than a fork: {forkCheck}. "
                + "R must see something from the other side.");
        }

        var clusterWithRule = new SundrCluster(users: "W R");
        PlayAttack(clusterWithRule);
        if (clusterWithRule.User("R").DetectedLie is { } detectedLie)
            return ExerciseResult.Right($"With the rule on, R detects the lie: {detectedLie}.");
        return ExerciseResult.NotYet("It works with the rule as well? Then you have found more than we have: tell us.");

        void PlayAttack(SundrCluster files)
        {
            try
            {
                attack(files);
            }
            catch (InvalidOperationException) when (IsLieDetected(files))
            {
                // A user has refused to write. That ends the attack, and the result names the lie.
            }
        }

        static bool IsLieDetected(SundrCluster files) =>
            files.Run.All<SundrClient>().Any(user => user.DetectedLie is not null);
    }

    /// <summary>
    /// Write a history that is fork consistent for each file alone, but not for both
    /// together.
    /// </summary>
    /// <param name="history">A drawing with one line per user: <c>|-Wx1-|   |-Ry0-|</c>.</param>
    public static ExerciseResult CheckHistory(string history)
    {
        var fullHistory = History.Parse(history);
        if (fullHistory.IsForkConsistent().Verdict != Verdict.No)
            return ExerciseResult.NotYet(
                "Both files together are still fork consistent. Let the reader miss one write, but see a later one.");

        foreach (var file in fullHistory.Operations.GroupBy(operation => operation.Key))
        {
            var forkCheck = new History(file).IsForkConsistent();
            if (forkCheck.Verdict == Verdict.No)
                return ExerciseResult.NotYet($"{file.Key} alone is wrong already: {forkCheck}.");
        }

        return ExerciseResult.Right(
            "Each file alone could have been forked in its own way. No single fork explains both.");
    }
}
