using System.Text.RegularExpressions;
using System.Threading.Channels;
using Workbook.Draw;
using Workbook.Files;

namespace Workbook.Rpc;

/// <summary>
/// Runs the same server and client as local processes that talk over TCP (<c>workbook node
/// rpc-server</c>, <c>rpc-client</c>).
/// </summary>
public static class RpcProcesses
{
    // This is far more than a process needs to start. Only a failure waits this long.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Kills the server while c1 appends <c>a</c> to an empty key. The server executes the append,
    /// but its replies are lost, so c1 keeps retrying. The server is killed (<c>kill -9</c>),
    /// restarts from its disk and answers. Then c1 reads the key. This runs twice: with the replies
    /// saved on the server's disk, and with the replies only in memory.
    /// </summary>
    /// <exception cref="PlatformNotSupportedException">
    /// This platform cannot start programs, as in a browser.
    /// </exception>
    public static async Task<Table> KillServer()
    {
        string[] processNames = ["server", "server, killed and started again", "client", "client"];
        var runs = await Task.WhenAll(KillServer(durableTable: true), KillServer(durableTable: false));
        return Table.Of(
            "What the processes say",
            Enumerable.Range(0, processNames.Length),
            ("process", row => processNames[row]),
            ("replies on the disk", row => runs[0][row]),
            ("replies in memory", row => runs[1][row]));
    }

    /// <summary>
    /// Returns four lines: the server's first action, its first action after the restart, and the
    /// client's two answers.
    /// </summary>
    internal static async Task<IReadOnlyList<string>> KillServer(bool durableTable)
    {
        // A server prints each action in quotes at the end of a line, and a client each answer.
        const string notePattern = "“(.*)”$";
        const string answerPattern = "^client: ((append|get) .*)$";
        var disk = Directory.CreateTempSubdirectory("workbook-server-");
        var processes = new List<NodeProcess>();
        List<string> serverArgs = ["rpc-server", "--folder", disk.FullName];
        if (!durableTable) serverArgs.Add("--replies-in-memory");

        try
        {
            // With “--cut c1”, the server's replies to c1 are lost.
            var (firstServer, firstServerLines) = StartNode("server", notePattern, [.. serverArgs, "--cut", "c1"]);
            var address = await firstServer.ReadFirstLine(CancellationToken.None).WaitAsync(Timeout)
                ?? throw new IOException("The server did not start.");

            string[] clientArgs = ["rpc-client", "--server", address, "--name", "c1", "append", "k", "a", "get", "k"];
            var (_, clientLines) = StartNode("client", answerPattern, clientArgs);
            var actionBeforeKill = await ReadLine(firstServerLines);
            firstServer.Kill();
            await firstServer.Ended;

            var port = address.Split(':')[^1];
            var (_, secondServerLines) = StartNode("server", notePattern, [.. serverArgs, "--listen", port]);
            var actionAfterRestart = await ReadLine(secondServerLines);
            var appendAnswer = await ReadLine(clientLines);
            var getAnswer = await ReadLine(clientLines);
            return [actionBeforeKill, actionAfterRestart, appendAnswer, getAnswer];
        }
        finally
        {
            foreach (var process in processes)
            {
                process.Kill();
                await process.Ended;
                process.Dispose();
            }

            BusyFiles.Discard(disk.FullName);
        }

        // The channel gets the pattern's first group from each line that matches.
        (NodeProcess Process, ChannelReader<string> Lines) StartNode(string name, string pattern, string[] arguments)
        {
            var lines = Channel.CreateUnbounded<string>();
            var process = new NodeProcess(name, [.. NodeProcess.WorkbookCommand, "node", .. arguments], text =>
            {
                var match = Regex.Match(text, pattern);
                if (match.Success) lines.Writer.TryWrite(match.Groups[1].Value);
            });
            processes.Add(process);
            return (process, lines.Reader);
        }

        static Task<string> ReadLine(ChannelReader<string> lines) => lines.ReadAsync().AsTask().WaitAsync(Timeout);
    }
}
