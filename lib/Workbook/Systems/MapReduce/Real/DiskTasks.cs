using Workbook.Data;
using Workbook.MapReduce.Tasks;

namespace Workbook.MapReduce.Real;

/// <summary>
/// Runs tasks over files, which are named as in the lab. Map task m writes <c>mr-m-r</c> for each
/// reduce task r, and reduce task r writes <c>mr-out-r</c>. No other program sees these files
/// before the job publishes its output folder (§3.3).
/// </summary>
internal sealed class DiskTasks(
    Job job, TextInput input, int reducers, string intermediateFolder, string outputFolder)
{
    /// <summary>A reduce task with more files than this merges them in rounds.</summary>
    private const int MaxFilesPerMerge = 128;

    private const int BufferBytes = 64 << 10;

    /// <summary>
    /// Holds the results once more in binary form, to be read back as typed pairs.
    /// </summary>
    public string PairsFolder { get; } = TemporaryOutput.NewFolder();

    public TaskCounters RunMap(int map, IReadOnlyList<Split> splits, CancellationToken cancel) => job.RunMap(
        splits.Select(input.OpenLines),
        reducers,
        partitionSeed: 0,
        reduce => File.Create(IntermediatePathOf($"mr-{map}-{reduce}"), BufferBytes),
        cancel);

    public TaskCounters RunReduce(int reduce, int maps, CancellationToken cancel)
    {
        var files = Enumerable.Range(0, maps).Select(map => IntermediatePathOf($"mr-{map}-{reduce}")).ToList();
        for (var round = 0; files.Count > MaxFilesPerMerge; round++)
        {
            var mergedFiles = new List<string>();
            foreach (var (number, group) in files.Chunk(MaxFilesPerMerge).Index())
            {
                var path = IntermediatePathOf($"mr-merged-{round}-{number}-{reduce}");
                mergedFiles.Add(MergeFiles(group, path));
            }

            files = mergedFiles;
        }

        using var output = File.Create(Path.Combine(outputFolder, $"mr-out-{reduce}"));
        Directory.CreateDirectory(PairsFolder);
        using var pairs = new SegmentWriter(File.Create(Path.Combine(PairsFolder, $"{reduce}"), BufferBytes));
        return ConsumeFiles(files, segments => job.RunReduce(segments, output, pairs, CheckKey, cancel));

        void CheckKey(ByteString key) => job.CheckPartition(key, reduce, reducers);
    }

    private static string MergeFiles(IReadOnlyList<string> files, string target) => ConsumeFiles(files, segments =>
    {
        using var writer = new SegmentWriter(File.Create(target, BufferBytes));
        writer.Write(new KeyMerge(segments));
        return target;
    });

    /// <summary>Opens the files for a function, and deletes them when it has returned.</summary>
    private static T ConsumeFiles<T>(IReadOnlyList<string> files, Func<IReadOnlyList<Stream>, T> use)
    {
        var streams = new List<Stream>();
        try
        {
            foreach (var file in files) streams.Add(OpenForLastRead(file));
            return use(streams);
        }
        finally
        {
            streams.ForEach(stream => stream.Dispose());
        }
    }

    private static FileStream OpenForLastRead(string file) =>
        new(file, FileMode.Open, FileAccess.Read, FileShare.Read, BufferBytes, FileOptions.DeleteOnClose);

    private string IntermediatePathOf(string name) => Path.Combine(intermediateFolder, name);
}
