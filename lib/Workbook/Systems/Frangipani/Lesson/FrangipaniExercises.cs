using Workbook.Notebooks;

namespace Workbook.Frangipani;

/// <summary>
/// Checks the exercises of lecture 12. Each check says what is wrong, not just that something is.
/// </summary>
public static class FrangipaniExercises
{
    /// <summary>
    /// Exercise 1: a dead workstation's log has versions 5, 6 and 7 of a directory, and Petal has
    /// version 6. Which are replayed?
    /// </summary>
    public static ExerciseResult CheckReplay(params IReadOnlyList<int> versions)
    {
        var unknownVersions = versions.Where(version => version is not (5 or 6 or 7)).ToList();
        if (unknownVersions.Count > 0)
            return ExerciseResult.NotYet($"There is no version {unknownVersions[0]} in the log.");
        if (versions.Contains(5)) return ExerciseResult.NotYet("Version 5 would undo what came with 6.");
        if (versions.Contains(6))
            return ExerciseResult.NotYet(
                "Version 6 is there already. Recovery skips every record that is not newer than the disk.");
        return versions.Contains(7)
            ? ExerciseResult.Right("Recovery replays only the versions that the disk lacks.")
            : ExerciseResult.NotYet("Then the last change is lost, although it was logged.");
    }

    /// <summary>
    /// Messages can be in flight for 8 s, and leases are renewed every 10 s. Choose the
    /// length of the lease, and how long before it expires a workstation stops writing.
    /// </summary>
    /// <param name="lease">The lease, in s.</param>
    /// <param name="margin">The margin, in s.</param>
    public static ExerciseResult CheckMargin(double lease, double margin)
    {
        const double maxMessageDelay = 8;
        const double renewalInterval = 10;
        if (margin <= maxMessageDelay)
            return ExerciseResult.NotYet(
                $"A message that is sent {margin:0.#} s before the end may come after it, when others have the locks.");
        if (lease <= margin + renewalInterval)
            return ExerciseResult.NotYet(
                "Before each renewal a healthy workstation would have to stop writing for a while.");
        return ExerciseResult.Right("Late messages still come in time, and a healthy workstation never has to wait.");
    }
}
