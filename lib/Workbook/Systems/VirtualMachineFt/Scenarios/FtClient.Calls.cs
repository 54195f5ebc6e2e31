using Workbook.Check;
using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

// The calls that a program makes. They are recorded here, so no change of the protocol can hide one.
public sealed partial class FtClient
{
    /// <summary>The name of a new request in the history.</summary>
    internal const string IncrementFunction = "increment";

    /// <summary>The name of a repeated request in the history.</summary>
    internal const string RepeatFunction = "repeat";

    private readonly HistoryRecorder _history = new();
    private Task<int> _lastCall = Task.FromResult(0);

    /// <summary>Creates a client whose calls go into a history.</summary>
    /// <param name="number">The number by which programs know the client, from 1.</param>
    /// <param name="servers">The computers, in the order in which it tries them.</param>
    /// <param name="history">The recorder for the client's requests and answers.</param>
    /// <param name="options">The timeouts.</param>
    public FtClient(int number, IReadOnlyList<NodeId> servers, HistoryRecorder history, FtOptions options)
        : this(number, servers, options) => _history = history;

    /// <summary>Whether it waits for an answer.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>The last answer.</summary>
    public int Answer { get; private set; }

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
        BeginCall(IncrementFunction, () => SendNewRequest(data));
    }

    /// <summary>
    /// Makes a request as soon as the previous one is answered, and waits for the answer.
    /// </summary>
    public Task<int> Request() => Request([]);

    internal async Task<int> Request(IReadOnlyList<int> data)
    {
        while (IsWaiting) await _lastCall;
        StartRequest(data);
        return await _lastCall;
    }

    /// <summary>
    /// Resends the last request, as if its answer had been lost. The answer must be the same.
    /// Returns null if the client has made no request since it booted.
    /// </summary>
    public async Task<int?> RepeatRequest()
    {
        while (IsWaiting) await _lastCall;
        if (Requests == 0) return null;
        BeginCall(RepeatFunction, SendLastRequest);
        return await _lastCall;
    }

    private void BeginCall(string function, Func<Task<int>> protocol)
    {
        IsWaiting = true;
        var call = _history.Invoke(Self.Name, function);
        _lastCall = RecordAnswer(protocol());

        async Task<int> RecordAnswer(Task<int> answer)
        {
            Answer = await answer;
            IsWaiting = false;
            call.Return(FormattableString.Invariant($"{Answer}"));
            return Answer;
        }
    }
}
