using Workbook.Data;
using Workbook.MapReduce.Real;

namespace Workbook.MapReduce;

public abstract partial class Job
{
    /// <summary>
    /// Runs the job over files, on this machine's cores. The output folder appears only once it is
    /// complete; a job that fails, is cancelled or is killed leaves no folder.
    /// </summary>
    /// <param name="files">The input files. Map tasks are numbered in their order.</param>
    /// <param name="output">
    /// The output folder, new or empty. By default it is a temporary folder, which is removed when
    /// this process exits.
    /// </param>
    /// <param name="reducers">The number of reduce tasks and output files, R.</param>
    /// <param name="options">Workers, split size, progress and so on.</param>
    /// <exception cref="MapReduceException">Something about the job, its input or its output is
    /// wrong; the message says what to do.</exception>
    /// <exception cref="OperationCanceledException">The job was cancelled.</exception>
    public JobResult Run(IEnumerable<string> files, string? output = null, int reducers = 8, RunOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(files);
        return new RealRun(
            this, [.. files], output ?? TemporaryOutput.NewFolder(), reducers, options ?? new RunOptions()).Run();
    }

    /// <summary>
    /// Runs the job as a sequential program over files: the oracle. All of the input and all pairs
    /// are held in memory.
    /// </summary>
    /// <param name="files">The input files, in order.</param>
    /// <param name="reducers">The number of output files, R.</param>
    /// <exception cref="MapReduceException">A file is missing or cannot be read.</exception>
    public SequentialResult RunSequentially(IEnumerable<string> files, int reducers = 1) =>
        RunSequentially(files.Select(file => new InputFile(file, ReadAll(file))), reducers);

    private static byte[] ReadAll(string file) =>
        InputFiles.Text.Read(Split.Whole(file, InputFiles.Text.LengthOf(file)));
}
