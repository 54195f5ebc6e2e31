using Workbook.Notebooks;

namespace Workbook.Spanner;

/// <summary>
/// Checks the exercises of lecture 13. Each check says what is wrong, not just that something is.
/// </summary>
public static class SpannerExercises
{
    /// <summary>
    /// What is the lowest timestamp that the coordinator may give this transaction? Two
    /// groups have prepared, at 12 and 17. When the request arrived, the coordinator's clock said 9
    /// to 15. The last timestamp it assigned was 16.
    /// </summary>
    public static ExerciseResult CheckTimestamp(int timestamp) => timestamp switch
    {
        17 => ExerciseResult.Right(
            "It is no earlier than either prepare timestamp, and later than both 15 and 16."),
        < 12 => ExerciseResult.NotYet(
            $"Both groups may have answered reads as of {timestamp}, and this would change what was read."),
        <= 15 => ExerciseResult.NotYet(
            "The coordinator has already assigned 16, and its timestamps must only grow."),
        16 => ExerciseResult.NotYet("The group that has prepared at 17 may have answered a read as of 16."),
        _ => ExerciseResult.NotYet(
            "That would be safe, too, but commit wait would take longer. Find a lower one."),
    };

    /// <summary>
    /// Exercise 1: which of the reads as of 10, 24, 25 and 30 can a replica answer? Its last log
    /// entry has timestamp 30, and it does not know the outcome of a transaction that was prepared
    /// at 25.
    /// </summary>
    public static ExerciseResult CheckSafe(params IReadOnlyList<int> times)
    {
        var unknownTimes = times.Where(time => time is not (10 or 24 or 25 or 30)).ToList();
        if (unknownTimes.Count > 0)
            return ExerciseResult.NotYet($"{unknownTimes[0]} was not asked for; 10, 24, 25 and 30 were.");
        if (times.Contains(25) || times.Contains(30))
            return ExerciseResult.NotYet(
                "The prepared transaction may be written as of 25. Reads from 25 on must wait for its outcome.");
        return times.Contains(10) && times.Contains(24)
            ? ExerciseResult.Right("The safe time ends just before the prepare timestamp.")
            : ExerciseResult.NotYet(
                "Nothing can be written any more before 25: the log is at 30, and what is prepared is not earlier than that.");
    }
}
