using System.CommandLine;
using Workbook.MapReduce.Real;

namespace Workbook.Cli.Commands;

/// <summary>
/// <c>workbook node job</c>: starts a coordinator and its workers as separate processes, and
/// replaces any worker that dies.
/// </summary>
internal static class NodeJobCommand
{
    private static readonly TimeSpan TimeToEnd = TimeSpan.FromSeconds(1);

    private static readonly Option<int> Workers = new("--workers")
    {
        Description = "The number of workers.",
        HelpName = "N",
        DefaultValueFactory = _ => 3,
    };

    public static Command Create()
    {
        var command = new Command(
            "job", "Run a MapReduce job with local processes. Try killing a worker to see what happens.")
        {
            Workers,
        };
        foreach (var symbol in CoordinatorCommand.JobSymbols)
        {
            if (symbol is Option option) command.Add(option);
            if (symbol is Argument argument) command.Add(argument);
        }

        command.SetAction((arguments, cancellation) => NodeCommand.RunAsync(
            () => RunAsync(arguments, cancellation), "Interrupted; there is no output."));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellation)
    {
        await using var cluster = await LocalCluster.StartAsync(
            new LocalClusterOptions(ThisProgram(), CoordinatorCommand.Spelled(arguments))
            {
                Workers = arguments.GetValue(Workers),
                Worker = CoordinatorCommand.AppsOption(arguments),
                Log = Console.WriteLine,
            },
            cancellation);
        try
        {
            var exitCode = await cluster.Ended.WaitAsync(cancellation);

            // Workers exit by themselves. But one that started too late to hear of the job's end
            // would wait a long time, so limit the wait.
            await Task.WhenAny(cluster.AllEnded(), Task.Delay(TimeToEnd, cancellation));
            return exitCode;
        }
        catch (OperationCanceledException)
        {
            // Ctrl+C also interrupts the coordinator. Give it time to clean up.
            await Task.WhenAny(cluster.Ended, Task.Delay(TimeToEnd, CancellationToken.None));
            throw;
        }
    }

    private static IReadOnlyList<string> ThisProgram()
    {
        var program = Environment.ProcessPath!;
        return Path.GetFileNameWithoutExtension(program) == "dotnet"
            ? [program, typeof(NodeJobCommand).Assembly.Location]
            : [program];
    }
}
