using System.Text.Json;
using Workbook.Data;
using Workbook.MapReduce.Real;

namespace Workbook.MapReduce;

public abstract partial class Job
{
    /// <summary>
    /// Runs one task for a scheduler such as Apache Spark: see <c>data/spark/mapreduce.py</c>. A
    /// program ends with <c>return job.RunTask(args);</c>. The tasks are those of <c>Run</c>, so
    /// they read the same input and write the same output.
    /// </summary>
    /// <param name="arguments">
    /// <c>plan FOLDER FILE…</c> writes the file <c>plan</c> into the folder: R, and then one line
    /// per map task. <c>map FOLDER m</c> expects task m's line of the plan in the file
    /// <c>splits</c>, and writes <c>mr-m-r</c> for each r. <c>reduce FOLDER r</c> reads
    /// <c>mr-m-r</c> for each m, and writes <c>mr-out-r</c>.
    /// </param>
    /// <param name="reducers">The number of reduce tasks and output files, R; at least 1.</param>
    /// <param name="encoding">A name such as <c>windows-1252</c>. The default is UTF-8.</param>
    /// <returns>The exit code: 0, or 1 with one sentence on standard error.</returns>
    public int RunTask(string[] arguments, int reducers = 8, string? encoding = null)
    {
        try
        {
            CheckReducers(reducers);
            DispatchTask(arguments, reducers, new TextInput(MapReduceException.Create, encoding));
            return 0;
        }
        catch (Exception error) when (error is MapReduceException or IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine(error.Message);
            return 1;
        }
    }

    private void DispatchTask(string[] arguments, int reducers, TextInput input)
    {
        switch (arguments)
        {
            case ["plan", var folder, .. var files]:
                var tasks = InputFiles.PlanMapTasks(input, files, splitSize: null, Environment.ProcessorCount);
                var lines = tasks.Select(task => JsonSerializer.Serialize(task));
                var plan = string.Join('\n', lines.Prepend($"{reducers}"));
                File.WriteAllText(Path.Combine(folder, "plan"), plan);
                break;
            case ["map", var folder, var number] when int.TryParse(number, out var map):
                var json = File.ReadAllText(Path.Combine(folder, "splits"));
                var splits = JsonSerializer.Deserialize<Split[]>(json)!;
                new DiskTasks(this, input, reducers, folder, folder).RunMap(map, splits, CancellationToken.None);
                break;
            case ["reduce", var folder, var number] when int.TryParse(number, out var reduce):
                var maps = Directory.GetFiles(folder, $"mr-*-{reduce}").Length;
                new DiskTasks(this, input, reducers, folder, folder).RunReduce(reduce, maps, CancellationToken.None);
                break;
            default:
                throw new MapReduceException(
                    "This program runs tasks for Spark: start "
                    + "`SPARK_LOCAL_IP=127.0.0.1 spark-submit mapreduce.py PROGRAM FILES OUTPUT`.");
        }
    }
}
