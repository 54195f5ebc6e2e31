using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>
/// Records one transaction of a program. The protocol may run its code several times. Only the last
/// attempt may take effect, and it ends as the program is told.
/// </summary>
internal sealed class TransactionAttempts(TransactionRecorder history, NodeId client)
{
    private TransactionRecorder.Open? _attempt;

    /// <summary>The number of attempts that the protocol has given up for a new one.</summary>
    public int RepeatCount { get; private set; }

    public async Task RunCode(string name, TransactionCalls calls, Func<Task> code)
    {
        if (_attempt is not null) RepeatCount++;
        _attempt?.Abort();
        var attempt = history.Begin(history.UnusedClientName(client.Name), name);
        _attempt = attempt;
        try
        {
            await calls.RunCode(attempt, code);
        }
        catch
        {
            attempt.Abort();
            throw;
        }
    }

    /// <param name="isCommitted">Null if the outcome is unknown.</param>
    public void End(bool? isCommitted)
    {
        if (isCommitted is null) _attempt?.GiveUp();
        else if (isCommitted.Value) _attempt?.Commit();
        else _attempt?.Abort();
    }
}
