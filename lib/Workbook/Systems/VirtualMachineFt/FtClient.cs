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
    /// <summary>The name of a new request in the history.</summary>
    internal const string IncrementFunction = "increment";

    /// <summary>The name of a repeated request in the history.</summary>
    internal const string RepeatFunction = "repeat";

    private const int RequestsPerBoot = 1_000_000;

    private NodeId _server = servers[0];
    private IReadOnlyList<int> _packet = [];
    private HistoryRecorder.Call _call;
    private TaskCompletionSource _answerArrival = new();
    private TimerHandle? _retryTimer;

    /// <summary>The number of requests since the client booted.</summary>
    public int Requests { get; private set; }

    /// <summary>Whether it waits for an answer.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>The last answer.</summary>
    public int Answer { get; private set; }

    /// <summary>The number of duplicate answers that the client has dropped.</summary>
    public int DuplicateAnswers { get; private set; }

    /// <summary>
    /// Sends a request, and resends it until it is answered.
    /// </summary>
    /// <param name="data">
    /// The words that follow the client's number and the request's number; at most 6.
    /// </param>
    /// <exception cref="InvalidOperationException">An earlier request is still open.</exception>
    public void StartRequest(params IReadOnlyList<int> data)
    {
        if (IsWaiting)
            throw new InvalidOperationException($"{Self} has a request open: call Request, which waits for its turn.");

        // Programs remember the number of a client's last request. Numbers keep growing after a
        // reboot, or the next request would look like a duplicate.
        Requests++;
        var earlierBoots = (int)(Incarnation - 1);
        var requestNumber = (earlierBoots * RequestsPerBoot) + Requests;
        BeginCall(IncrementFunction, [number, requestNumber, .. data]);
    }

    /// <summary>
    /// Makes a request as soon as the previous one is answered, and waits for the answer.
    /// </summary>
    public Task<int> Request() => Request([]);

    internal async Task<int> Request(IReadOnlyList<int> data)
    {
        while (IsWaiting) await _answerArrival.Task;
        StartRequest(data);
        await _answerArrival.Task;
        return Answer;
    }

    /// <summary>
    /// Resends the last request, as if its answer had been lost. The answer must be the same.
    /// Returns null if the client has made no request since it booted.
    /// </summary>
    public async Task<int?> RepeatRequest()
    {
        while (IsWaiting) await _answerArrival.Task;
        if (Requests == 0) return null;
        BeginCall(RepeatFunction, _packet);
        await _answerArrival.Task;
        return Answer;
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is Advertise) _server = from;

        // A packet holds the client's number, the request's number, and then the answer or data.
        if (message is not Packet { Words: [_, var request, var answer, ..] }) return;

        var isForLastRequest = Requests > 0 && request == _packet[1];
        if (!isForLastRequest) return;
        if (!IsWaiting)
        {
            DuplicateAnswers++;
            return;
        }

        IsWaiting = false;
        Answer = answer;
        _retryTimer?.Cancel();
        _call.Return(FormattableString.Invariant($"{answer}"));
        _answerArrival.SetResult();
    }

    private void BeginCall(string function, IReadOnlyList<int> packet)
    {
        IsWaiting = true;
        _packet = packet;
        _answerArrival = new TaskCompletionSource();
        _call = history.Invoke(Self.Name, function);
        SendWithRetries();
    }

    private void SendWithRetries()
    {
        Send(_server, new Packet(_packet));
        var askedServer = _server;
        _retryTimer = After(options.RetryAfter, () =>
        {
            // No answer came. Try the next computer, unless another has advertised itself
            // meanwhile.
            if (_server == askedServer) _server = SuccessorOf(askedServer);
            SendWithRetries();
        });
    }

    private NodeId SuccessorOf(NodeId server)
    {
        var index = servers.ToList().IndexOf(server);
        return servers[(index + 1) % servers.Count];
    }
}
