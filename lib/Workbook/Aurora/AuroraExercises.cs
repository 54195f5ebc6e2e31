using Workbook.Parts;

namespace Workbook.Aurora;

/// <summary>
/// Checks the exercises about Aurora. Each check says what is wrong, not just that something is.
/// </summary>
public static class AuroraExercises
{
    /// <summary>
    /// Exercise 1: five copies; how many must write, and how many must be read, so that a read
    /// finds every write and two dead copies stop nothing?
    /// </summary>
    /// <param name="write">How many copies must have a write.</param>
    /// <param name="read">How many copies a read asks.</param>
    public static ExerciseResult CheckQuorum(int write, int read)
    {
        const int copies = 5;
        if (write is < 1 or > copies || read is < 1 or > copies)
            return ExerciseResult.NotYet("There are five copies: give numbers from 1 to 5.");
        if (write + read <= copies)
            return ExerciseResult.NotYet(
                $"{write} copies may have the write while a read asks {read} others, and misses it.");
        if (write > copies - 2)
            return ExerciseResult.NotYet($"With two dead copies {copies - 2} are left, and a write wants {write}.");
        return read > copies - 2
            ? ExerciseResult.NotYet($"With two dead copies {copies - 2} are left, and a read wants {read}.")
            : ExerciseResult.Right("Any two sets of three out of five copies overlap.");
    }

    /// <summary>
    /// Exercise 2: records 1 2 3* 4 6* are on four copies, 5 is on none; a star ends a
    /// mini-transaction. Where does a recovery cut the log?
    /// </summary>
    /// <param name="last">The last record that counts.</param>
    public static ExerciseResult CheckEnd(long last) => last switch
    {
        3 => ExerciseResult.Right("Record 4 is there, but its mini-transaction is incomplete."),
        4 => ExerciseResult.NotYet(
            "Nothing is missing up to 4. But its mini-transaction goes on: half of it would stay."),
        6 => ExerciseResult.NotYet("5 is missing, and record 6 may depend on it."),
        5 => ExerciseResult.NotYet("5 is on no copy at all."),
        _ => ExerciseResult.NotYet("More than that is there: recovery keeps all that it safely can."),
    };
}
