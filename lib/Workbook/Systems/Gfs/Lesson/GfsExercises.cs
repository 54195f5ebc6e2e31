using System.Globalization;
using Workbook.Notebooks;

namespace Workbook.Gfs;

/// <summary>
/// Checks the exercises of lecture 3. Each check says what is wrong, not just that something is.
/// </summary>
public static class GfsExercises
{
    /// <summary>
    /// The lecture's question: make client c1 read stale data. There are three servers,
    /// c1 has read <c>/log</c> from s3, and c2 has not appended anything yet. After your steps, c1
    /// continues reading.
    /// </summary>
    /// <param name="steps">Your steps, which run between c1's two reads.</param>
    public static ExerciseResult CheckStale(Action<GfsCluster> steps)
    {
        // The exercise needs a seed in which s3 is not the primary.
        var gfs = new GfsCluster(chunkservers: 3, seed: 1);
        gfs.Append("/log", "a");
        for (var seed = 2UL; gfs.PrimaryOf("/log") == "s3"; seed++)
        {
            gfs = new GfsCluster(chunkservers: 3, seed: seed);
            gfs.Append("/log", "a");
        }

        gfs.Invoke<GfsClient>("c1", reader => reader.Nearest = "s3");
        gfs.ReadRecords("/log");
        steps(gfs);

        var seenRecords = gfs.ReadRecords("/log", "c1", open: false);
        var isReaderCutOff = !gfs.Run.Network.Connects("c1", "s3");
        gfs.Heal();
        var allRecords = gfs.ReadRecords("/log", "c2");
        if (seenRecords.Count < allRecords.Count)
        {
            var staleText = string.Join(", ", seenRecords);
            var freshText = string.Join(", ", allRecords);
            return ExerciseResult.Right($"c1 reads {staleText}; a client that opens the file reads {freshText}.");
        }

        if (allRecords.Count == 1) return ExerciseResult.NotYet("Nothing was appended, so there is nothing to miss.");
        if (!gfs.Run["s3"].IsUp)
            return ExerciseResult.NotYet("s3 is down: it does not answer, so c1 went on to another server.");
        if (isReaderCutOff) return ExerciseResult.NotYet("c1 cannot reach s3 either, so it went on to another server.");
        return ExerciseResult.NotYet(
            "c1 has read everything: s3 has missed nothing, or c1 has asked the master again, "
            + "as it does when it opens a file.");
    }

    /// <summary>
    /// Exercise 1: how many pages were viewed? Two visitors saw the same page, and one of the
    /// records was appended twice because a reply was lost.
    /// </summary>
    /// <param name="count">Your function, which counts the page views.</param>
    public static ExerciseResult CheckReader(Func<IReadOnlyList<GfsRecord>, int> count)
    {
        GfsRecord[] records = [new("c1.1", "/home"), new("c1.1", "/home"), new("c2.1", "/home")];
        return count(records) switch
        {
            2 => ExerciseResult.Right("There were two views. The id gives the duplicate away."),
            1 => ExerciseResult.NotYet(
                "You count 1: two visitors saw the same page, and their records have the same text."),
            3 => ExerciseResult.NotYet(
                "You count 3: a record that was sent again has another offset, but it is the same record."),
            var other => ExerciseResult.NotYet($"You count {other}; there are three records, and one is a duplicate."),
        };
    }

    /// <summary>
    /// Exercise 2: re-replicate 600 GB within 15 minutes, while leaving half of each 12.5 MB/s link
    /// for clients.
    /// </summary>
    /// <param name="clones">The number of clones that run at once, 1 or more.</param>
    /// <param name="rate">The rate of each clone in MB/s, above 0.</param>
    public static ExerciseResult CheckRepair(int clones, double rate)
    {
        const int survivingServers = 226;
        if (clones < 1 || rate <= 0) return ExerciseResult.NotYet("Then nothing is ever repaired.");
        var minutes = GfsFigures.EstimateRepairTime(chunks: 15_000, clones, rate).TotalMinutes;
        var time = string.Create(CultureInfo.InvariantCulture, $"That takes {minutes:0.0} minutes");
        if (rate > GfsFigures.NicBandwidth) return ExerciseResult.NotYet("A link carries 12.5 MB/s.");
        if (rate > GfsFigures.NicBandwidth / 2)
            return ExerciseResult.NotYet(
                $"{time}, but a server that copies a chunk has less than half of its link left for clients.");
        if (clones > survivingServers)
            return ExerciseResult.NotYet("There are 226 servers left, and each makes one clone at a time.");
        return minutes > 15
            ? ExerciseResult.NotYet($"{time}.")
            : ExerciseResult.Right($"{time}, and clients keep half of each link.");
    }
}
