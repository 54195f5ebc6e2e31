using Workbook.Data;
using Workbook.MapReduce.Tasks;

namespace Workbook.MapReduce.Real;

/// <summary>
/// Runs tasks over files, which are named as in the lab. Map task m writes <c>mr-m-r</c> for each
/// reduce task r, and reduce task r writes <c>mr-out-r</c>. No other program sees these files
/// before the job publishes its output folder (§3.3).
/// </summary>
internal sealed class DiskTasks(Job job, TextInput input, int reducers, string intermediate, string finished)
{
    /// <summary>A reduce task with more files than this merges them in rounds.</summary>
    private const int MergeWidth = 128;

    private const int BufferBytes = 64 << 10;

    /// <summary>See <see cref="JobResult.PairsFolder"/>.</summary>
    public string PairsFolder { get; } = TemporaryOutput.NewFolder();

    public TaskCounters Map(int map, IReadOnlyList<Split> splits, CancellationToken cancel) => job.RunMap(
        splits.Select(input.Lines),
        reducers,
        partitionSeed: 0,
        reduce => File.Create(Intermediate($"mr-{map}-{reduce}"), BufferBytes),
        cancel);

    public TaskCounters Reduce(int reduce, int maps, CancellationToken cancel)
    {
        var files = Enumerable.Range(0, maps).Select(map => Intermediate($"mr-{map}-{reduce}")).ToList();
        for (var round = 0; files.Count > MergeWidth; round++)
        {
            files = [.. files.Chunk(MergeWidth)
                .Select((group, number) => Merge(group, Intermediate($"mr-merged-{round}-{number}-{reduce}")))];
        }

        using var output = File.Create(Path.Combine(finished, $"mr-out-{reduce}"));
        Directory.CreateDirectory(PairsFolder);
        using var pairs = new SegmentWriter(File.Create(Path.Combine(PairsFolder, $"{reduce}"), BufferBytes));
        return Consume(files, segments => job.RunReduce(segments, output, pairs, cancel));
    }

    private static string Merge(IReadOnlyList<string> files, string merged) => Consume(files, segments =>
    {
        using var writer = new SegmentWriter(File.Create(merged, BufferBytes));
        writer.Write(new KeyMerge(segments));
        return merged;
    });

    /// <summary>Opens the files for a function, and deletes them when it has returned.</summary>
    private static T Consume<T>(IReadOnlyList<string> files, Func<IReadOnlyList<Stream>, T> use)
    {
        var streams = new List<Stream>();
        try
        {
            streams.AddRange(files.Select(file => new FileStream(
                file, FileMode.Open, FileAccess.Read, FileShare.Read, BufferBytes, FileOptions.DeleteOnClose)));
            return use(streams);
        }
        finally
        {
            streams.ForEach(stream => stream.Dispose());
        }
    }

    private string Intermediate(string name) => Path.Combine(intermediate, name);
}
