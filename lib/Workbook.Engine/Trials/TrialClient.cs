using System.Collections.Concurrent;
using System.Data.Common;
using System.Net.Sockets;
using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Trials;

/// <summary>
/// A client in a <see cref="Trial"/>. It makes one call at a time. A call is recorded before it is
/// sent and its answer after it arrives, so a slow machine can hide a violation but not invent one.
/// </summary>
public sealed class TrialClient
{
    // These are SQLSTATE codes. The first two characters of a code are its class.
    private const string SerializationFailure = "40001";
    private const string DeadlockDetected = "40P01";
    private const string ConstraintViolationClass = "23";

    private readonly Trial _trial;
    private readonly ConcurrentDictionary<(NodeId Node, string Port), TrialAddress> _proxyByPort = [];
    private readonly CancellationToken _trialEnd;

    internal TrialClient(string name, Trial trial, CancellationToken trialEnd)
    {
        Name = name;
        Random = trial.Random.Fork(name);
        _trial = trial;
        _trialEnd = trialEnd;
    }

    /// <summary>The client's name: c1, c2 and so on.</summary>
    public string Name { get; }

    /// <summary>This client's own random numbers, from the trial's seed.</summary>
    public Rng Random { get; }

    /// <summary>True until the trial is disposed.</summary>
    public bool IsRunning => !_trialEnd.IsCancellationRequested;

    /// <summary>The longest wait for an answer; 1 s if not set.</summary>
    public TimeSpan Timeout { get; set; } = 1.Seconds();

    /// <summary>
    /// The pause after a failed call, so that failures don't flood the history; 20 ms if not set.
    /// </summary>
    public TimeSpan Retry { get; set; } = 20.Milliseconds();

    /// <summary>
    /// Tells if an exception proves that the operation was <em>not</em> done. By default these do:
    /// a refused connection, a serialization failure, a deadlock and a broken constraint. Add only
    /// what you are sure of, because one wrong guess invents a violation.
    /// </summary>
    public Func<Exception, bool> IsRefusal { get; set; } = IsKnownRefusal;

    /// <summary>This client's own address for a node's port. Its link can be cut alone.</summary>
    /// <exception cref="ArgumentException">The trial has no such node.</exception>
    public TrialAddress Address(NodeId node, string port = "") => _proxyByPort.GetOrAdd((node, port), _ =>
    {
        var portNumber = _trial.GetKnownNode(node).Port(port);
        return _trial.Network.OpenProxy(Name, node, portNumber);
    });

    /// <summary>An HTTP client for a node. The trial disposes of it.</summary>
    /// <exception cref="ArgumentException">The trial has no such node.</exception>
    public HttpClient Http(NodeId node) => _trial.Network.CreateHttpClient(Address(node));

    /// <summary>
    /// Reads a key. The function returns null if the key has no value yet. An
    /// <see cref="HttpRequestException"/> with status 404 means the same.
    /// </summary>
    /// <returns>The value; null also if the read failed.</returns>
    public Task<string?> Read(string key, Func<Task<string?>> read) => Call("read", key, argument: null, read);

    /// <summary>
    /// Writes a number that nobody else writes, so every read shows which write it saw. The
    /// function must throw unless the write was acknowledged. Its exception is recorded in
    /// <see cref="Trial.Failures"/>, and is not thrown again.
    /// </summary>
    public Task Write(string key, Func<string, Task> write)
    {
        var value = _trial.Recorder.NextValue();
        return Call("write", key, value, async () =>
        {
            var writeTask = write(value);
            await writeTask;

            // HttpClient.PutAsync does not throw for status 500, which is no acknowledgment.
            if (writeTask is Task<HttpResponseMessage> request)
            {
                var response = await request;
                response.EnsureSuccessStatusCode();
                response.Dispose();
            }

            return null;
        });
    }

    /// <summary>Records any operation of a <see cref="Model"/>.</summary>
    /// <param name="function">The operation, such as <c>add</c> or <c>cas</c>.</param>
    /// <param name="key">The object; null if there is only one.</param>
    /// <param name="argument">The value to write or add; null if there is none.</param>
    /// <param name="call">Asks the server and returns its answer.</param>
    /// <param name="expected">The value that a compare-and-set wants to find.</param>
    /// <returns>The answer; null if there was none, or the call failed.</returns>
    /// <exception cref="TrialException">The client's last call has not ended.</exception>
    public async Task<string?> Call(
        string function, string? key, string? argument, Func<Task<string?>> call, string? expected = null)
    {
        // If the code under test answers without ever waiting, a client's loop would keep its
        // thread forever. So we let other clients run first.
        await Task.Yield();
        var openCall = BeginRecording(() => _trial.Recorder.Calls.Invoke(Name, function, key, argument, expected));
        try
        {
            var result = await TrialHttp.CallAndCheckStatus(function, call).WaitAsync(Timeout);
            openCall.Return(result);
            _trial.Recorder.RecordAnswer();
            return result;
        }
        catch (Exception exception)
        {
            // A read changes nothing, so it can count as not done, whatever went wrong.
            if (FunctionNames.IsRead(function) || IsRefusal(exception)) openCall.Fail();
            else openCall.GiveUp();
            await RecordFailureAndWait(exception);
            return null;
        }
    }

    /// <summary>
    /// Records a transaction. The function reports its reads and writes, and returns after the
    /// commit. An exception is an abort if <see cref="IsRefusal"/> says so; otherwise the outcome
    /// is unknown. All registers must hold 0 at the start.
    /// </summary>
    public async Task Transaction(Func<TrialTransaction, Task> transaction)
    {
        await Task.Yield();
        var openTransaction = BeginRecording(() => _trial.Recorder.Transactions.Begin(Name));
        try
        {
            await transaction(new TrialTransaction(openTransaction, _trial.Recorder)).WaitAsync(Timeout);
            openTransaction.Commit();
            _trial.Recorder.RecordAnswer();
        }
        catch (Exception exception)
        {
            if (IsRefusal(exception)) openTransaction.Abort();
            else openTransaction.GiveUp();
            await RecordFailureAndWait(exception);
        }
    }

    /// <summary>Waits that long, or until the trial ends.</summary>
    public async Task Sleep(TimeSpan length) =>
        await Task.Delay(length, _trialEnd).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static bool IsKnownRefusal(Exception exception) => exception switch
    {
        SocketException error => error.SocketErrorCode == SocketError.ConnectionRefused,
        HttpRequestException { InnerException: SocketException cause } => IsKnownRefusal(cause),
        DbException { SqlState: SerializationFailure or DeadlockDetected } => true,
        DbException { SqlState: { } code } => code.StartsWith(ConstraintViolationClass, StringComparison.Ordinal),
        _ => false,
    };

    /// <summary>
    /// Records the start of a call. If the previous call is still open, the script has forgotten an
    /// await. It might then miss our exception, too, so we also fail the whole trial.
    /// </summary>
    private T BeginRecording<T>(Func<T> record)
    {
        try
        {
            return record();
        }
        catch (ArgumentException)
        {
            var error = new TrialException(
                $"Client {Name} began a call before its last one ended: await each call, or add more clients.");
            _trial.Fail(error);
            throw error;
        }
    }

    private Task RecordFailureAndWait(Exception exception)
    {
        _trial.Recorder.RecordFailure(exception);
        return Sleep(Retry);
    }
}

/// <summary>A transaction of a <see cref="TrialClient"/>. Tell it each read and write.</summary>
public sealed class TrialTransaction
{
    private readonly TransactionRecorder.Open _transaction;
    private readonly TrialRecorder _recorder;

    internal TrialTransaction(TransactionRecorder.Open transaction, TrialRecorder recorder)
    {
        _transaction = transaction;
        _recorder = recorder;
    }

    /// <summary>A number that nobody else writes.</summary>
    public string NextValue() => _recorder.NextValue();

    /// <summary>Records the value that a read returned.</summary>
    public void Read(string key, string? value) =>
        _transaction.AddEvenIfLate(new(TransactionFunction.Read, key, value));

    /// <summary>Records a write. Call it before you send the write.</summary>
    public void Write(string key, string? value) =>
        _transaction.AddEvenIfLate(new(TransactionFunction.Write, key, value));
}
