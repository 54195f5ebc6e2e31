using Workbook.Check;
using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

/// <summary>
/// A client of the virtual machine. It finds the computer that serves by trying each in turn, or
/// from the announcement of a backup that goes live.
/// </summary>
/// <param name="number">The number by which programs know the client, from 1.</param>
/// <param name="servers">The computers, in the order in which it tries them.</param>
/// <param name="history">The recorder for the client's requests and answers.</param>
/// <param name="options">The timeouts.</param>
public sealed class FtClient(int number, IReadOnlyList<NodeId> servers, HistoryRecorder history, FtOptions options)
    : Process
{
    private const int RequestsPerBoot = 1_000_000;

    private NodeId _server = servers[0];
    private IReadOnlyList<int> _packet = [];
    private HistoryRecorder.Call _call;
    private TaskCompletionSource _answered = new();
    private TimerHandle? _retry;

    /// <summary>The number of requests since the client booted.</summary>
    public int Requests { get; private set; }

    /// <summary>Whether it waits for an answer.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>The last answer.</summary>
    public int Answer { get; private set; }

    /// <summary>The number of duplicate answers that the client has dropped.</summary>
    public int Repeated { get; private set; }

    /// <summary>
    /// Sends a request, and resends it until it is answered. The call does nothing while an earlier
    /// request is still open.
    /// </summary>
    /// <param name="data">
    /// The words that follow the client's number and the request's number; at most 6.
    /// </param>
    public void Ask(params IReadOnlyList<int> data)
    {
        if (IsWaiting) return;

        // Programs remember the number of a client's last request. Numbers keep growing after a
        // reboot, or the next request would look like a duplicate.
        Begin("increment", [number, ((int)(Incarnation - 1) * RequestsPerBoot) + ++Requests, .. data]);
    }

    /// <summary>
    /// Makes a request as soon as the previous one is answered, and waits for the answer.
    /// </summary>
    public Task<int> Request() => Request([]);

    internal async Task<int> Request(IReadOnlyList<int> data)
    {
        while (IsWaiting) await _answered.Task;
        Ask(data);
        await _answered.Task;
        return Answer;
    }

    /// <summary>
    /// Resends the last request, as if its answer had been lost. The answer must be the same.
    /// Returns null if the client has made no request since it booted.
    /// </summary>
    public async Task<int?> Repeat()
    {
        while (IsWaiting) await _answered.Task;
        if (Requests == 0) return null;
        Begin("repeat", _packet);
        await _answered.Task;
        return Answer;
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is Advertise) _server = from;
        if (message is not Packet { Words: [_, var request, var answer, ..] }) return;
        if (Requests == 0 || request != _packet[1]) return;
        if (!IsWaiting)
        {
            Repeated++;
            return;
        }

        (IsWaiting, Answer) = (false, answer);
        _retry?.Cancel();
        _call.Return(FormattableString.Invariant($"{answer}"));
        _answered.SetResult();
    }

    private void Begin(string function, IReadOnlyList<int> packet)
    {
        (IsWaiting, _packet, _answered) = (true, packet, new TaskCompletionSource());
        _call = history.Invoke(Self.Name, function);
        Try();
    }

    private void Try()
    {
        Send(_server, new Packet(_packet));
        var asked = _server;
        _retry = After(options.RetryAfter, () =>
        {
            // No answer came. Try the next computer, unless another has advertised itself
            // meanwhile.
            if (_server == asked) _server = servers[(servers.ToList().IndexOf(asked) + 1) % servers.Count];
            Try();
        });
    }
}
