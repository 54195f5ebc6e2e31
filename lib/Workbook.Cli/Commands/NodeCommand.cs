using System.CommandLine;
using Workbook.Live;

namespace Workbook.Cli.Commands;

/// <summary>
/// <c>workbook node …</c>: runs one node of the library for real, as a process on this machine.
/// </summary>
internal static class NodeCommand
{
    public static Command Create() => new("node", "Run one of the library's nodes as a separate process.")
    {
        ZooKeeperCommand.Create(),
        RpcCommands.CreateServer(),
        RpcCommands.CreateClient(),
    };

    /// <summary>Runs a node, and reports any failure in one sentence on standard error.</summary>
    internal static async Task<int> RunAsync(Func<Task<int>> runNode, string interruptMessage)
    {
        try
        {
            return await runNode();
        }
        catch (Exception error) when (error is LiveNodeException
            or IOException or ArgumentException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync(error.Message);
            return ExitCodes.Failed;
        }
        catch (OperationCanceledException)
        {
            await Console.Error.WriteLineAsync(interruptMessage);
            return ExitCodes.Interrupted;
        }
    }
}
