using Workbook.Data;
using Workbook.MapReduce.Real;

namespace Workbook.MapReduce;

public abstract partial class Job
{
    /// <summary>
    /// Runs the job over files, on this machine. The output folder appears only once it is
    /// complete; a job that fails, is canceled or is killed leaves no folder.
    /// </summary>
    /// <param name="files">
    /// Files, folders, or patterns such as <c>books/*.txt</c>; see <see cref="TextFiles"/>. Map
    /// tasks are numbered in their order.
    /// </param>
    /// <param name="output">
    /// The output folder, new or empty. By default it is a temporary folder, which is removed when
    /// this process exits.
    /// </param>
    /// <param name="reducers">The number of reduce tasks and output files, R.</param>
    /// <param name="options">Workers, split size, progress and so on.</param>
    /// <param name="encoding">A name such as <c>windows-1252</c>. The default is UTF-8.</param>
    /// <exception cref="MapReduceException">Something about the job, its input or its output is
    /// wrong; the message says what to do.</exception>
    /// <exception cref="OperationCanceledException">The job was canceled.</exception>
    public JobResult Run(
        IEnumerable<string> files,
        string? output = null,
        int reducers = 8,
        RunOptions? options = null,
        string? encoding = null)
    {
        ArgumentNullException.ThrowIfNull(files);
        var input = new TextInput(MapReduceException.Create, encoding);
        output ??= TemporaryOutput.NewFolder();
        return new RealRun(this, input, files, output, reducers, options ?? new()).Run();
    }

    /// <summary>Runs the job over a file, a folder or a pattern, on this machine.</summary>
    public JobResult Run(
        string path, string? output = null, int reducers = 8, RunOptions? options = null, string? encoding = null) =>
        Run([path], output, reducers, options, encoding);

    /// <summary>
    /// Runs the job as a sequential program over files: the oracle. All of the input and all pairs
    /// are held in memory.
    /// </summary>
    /// <param name="files">Files, folders or patterns, in order.</param>
    /// <param name="reducers">The number of output files, R.</param>
    /// <param name="encoding">A name such as <c>windows-1252</c>. The default is UTF-8.</param>
    /// <exception cref="MapReduceException">A file is missing or cannot be read.</exception>
    public SequentialResult RunSequentially(IEnumerable<string> files, int reducers = 1, string? encoding = null)
    {
        var input = new TextInput(MapReduceException.Create, encoding);
        var inputs = files.SelectMany(input.Find).Select(file => new InputFile(file, input.Read(file)));
        return RunSequentially(inputs, reducers);
    }

    /// <summary>Runs the job as a sequential program over a file, a folder or a pattern.</summary>
    public SequentialResult RunSequentially(string path, int reducers = 1, string? encoding = null) =>
        RunSequentially([path], reducers, encoding);
}
