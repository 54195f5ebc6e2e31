using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

/// <summary>
/// A client of the virtual machine. It finds the computer that serves by trying each in turn, or
/// from the announcement of a backup that goes live.
/// </summary>
/// <param name="number">The number by which programs know the client, from 1.</param>
/// <param name="servers">The computers, in the order in which it tries them.</param>
/// <param name="options">The timeouts.</param>
public sealed partial class FtClient(int number, IReadOnlyList<NodeId> servers, FtOptions options) : Process
{
    private const int RequestsPerBoot = 1_000_000;

    private NodeId _server = servers[0];
    private IReadOnlyList<int> _packet = [];
    private TaskCompletionSource<int> _answer = new();
    private TimerHandle? _retryTimer;

    /// <summary>The number of requests since the client booted.</summary>
    public int Requests { get; private set; }

    /// <summary>The number of duplicate answers that the client has dropped.</summary>
    public int DuplicateAnswers { get; private set; }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is Advertise) _server = from;

        // A packet holds the client's number, the request's number, and then the answer or data.
        if (message is not Packet { Words: [_, var request, var answer, ..] }) return;

        var isForLastRequest = Requests > 0 && request == _packet[1];
        if (!isForLastRequest) return;
        if (_answer.Task.IsCompleted)
        {
            DuplicateAnswers++;
            return;
        }

        _retryTimer?.Cancel();
        _answer.SetResult(answer);
    }

    private Task<int> SendNewRequest(IReadOnlyList<int> data)
    {
        // Programs remember the number of a client's last request. Numbers keep growing after a
        // reboot, or the next request would look like a duplicate.
        Requests++;
        var earlierBoots = (int)(Incarnation - 1);
        var requestNumber = (earlierBoots * RequestsPerBoot) + Requests;
        _packet = [number, requestNumber, .. data];
        return SendLastRequest();
    }

    private Task<int> SendLastRequest()
    {
        _answer = new TaskCompletionSource<int>();
        SendWithRetries();
        return _answer.Task;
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
