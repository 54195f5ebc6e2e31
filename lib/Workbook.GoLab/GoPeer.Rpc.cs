using System.Text;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.GoLab;

// RPCs. The simulator sees the paper's messages, and Go's own bytes travel beside them.
internal sealed partial class GoPeer
{
    private readonly SortedDictionary<int, Rpc> _outgoingById = [];
    private readonly Dictionary<int, (Rpc Call, Sender From)> _incomingById = [];
    private readonly Queue<Action> _outbox = [];
    private int _lastRequestId;

    protected override void Receive(Message message, Sender from)
    {
        var (call, data) = PayloadOf(message);
        if (ReferenceEquals(message, call.Request))
        {
            call.HasArrived = true;
            _lastRequestId++;
            _incomingById[_lastRequestId] = (call, from);
            _go.Inputs.Enqueue(Encoding.UTF8.GetBytes(call.Method));
            _go.Inputs.Enqueue(data);
            RunEvent(() => _go.Step(GoEvent.Request, _lastRequestId));
        }
        else if (call.Caller == this && call.Timeout.IsPending)
        {
            RunEvent(() => FinishCall(call, data));
        }
    }

    private void DefineNetwork()
    {
        Harness.Run.Network.Dropped += OnDropped;
        _go.Imports.DefineFunction<int, int, int, int, int, int, long>("lab", "request", QueueRequest);
        _go.Imports.DefineFunction<int, int, int, long>("lab", "reply", QueueReply);
    }

    private void QueueRequest(
        int id, int receiver, int methodAddress, int methodLength, int dataAddress, int dataLength, long arguments)
    {
        var method = _go.ReadText(methodAddress, methodLength);
        var fields = _values.Read(arguments);
        var request = GoMessages.RecognizeRequest(method, fields, Self)
            ?? WrapUnknownMessage(method, fields, dataLength);
        if (request is AppendEntries && fields.Find(field => field.Value is true).Name is { } flag)
            Harness.Monitor?.GiveUp($"Figure 2 does not say what {flag} means in {method}");

        var timeout = After(Random.Next(3.Seconds(), 7.Seconds()), FailCall);
        var call = new Rpc(this, id, Harness.Servers[receiver], method, request, arguments, timeout);
        _outgoingById[id] = call;

        if (IsTraced) Note($"calls {method} on {call.To}: {GoMessages.FormatFields(fields)}");
        Harness.ForeignPayloads.Add(request, new Payload(call, _go.ReadBytes(dataAddress, dataLength)));
        _outbox.Enqueue(() => Send(call.To, request));

        void FailCall() => RunEvent(() => FinishCall(_outgoingById[id], reply: []));
    }

    private void QueueReply(int id, int dataAddress, int dataLength, long result)
    {
        var (call, from) = _incomingById[id];
        var fields = _values.Read(result);
        _incomingById.Remove(id);
        var reply = GoMessages.RecognizeReply(call.Request, fields, LastDeliveredIndex)
            ?? WrapUnknownMessage($"the reply to {call.Method}", fields, dataLength);

        if (IsTraced) Note($"replies to {from}: {GoMessages.FormatFields(fields)}");
        Harness.ForeignPayloads.Add(reply, new Payload(call, _go.ReadBytes(dataAddress, dataLength)));
        _outbox.Enqueue(() => from.Reply(reply));
    }

    private GoMessage WrapUnknownMessage(string name, Fields fields, int bytes)
    {
        var names = string.Join(", ", fields.Select(field => field.Name));
        run.Obstacle ??= $"the fields of {name} ({names}) differ from those of Figures 2 and 13";
        Harness.Monitor?.GiveUp();
        return new(GoMessages.FindTerm(fields) ?? 0, name, bytes);
    }

    private void SendMessages()
    {
        if (_incomingById.Count > 0) Harness.Monitor?.GiveUp("an RPC handler sometimes has to wait");
        while (_outbox.TryDequeue(out var send)) send();
    }

    /// <summary>
    /// Solutions rely on how the course's calls fail: at once when a message is lost, and after up
    /// to 7 s when the other server is out of reach.
    /// </summary>
    private void OnDropped(Message message)
    {
        var call = PayloadOf(message).Call;
        if (!call.Timeout.IsPending || call.Caller != this) return;

        var isLost = call.HasArrived || (Harness.Run[call.To].IsUp && Harness.Run.Network.Connects(Self, call.To));
        call.Timeout.Restart(Random.Next(TimeSpan.Zero, isLost ? 27.Milliseconds() : 7.Seconds()));
    }

    /// <summary>Lets a Call return. Without a reply, it returns false.</summary>
    private void FinishCall(Rpc call, byte[] reply)
    {
        // Nobody has seen this request. So a slow goroutine could have encoded it only now.
        var needsCheck = run.EntriesChangedAt is null && !call.HasArrived;
        if (needsCheck && call.Request is AppendEntries { Entries.Count: > 0 } request)
        {
            var currentEntries = GoMessages.FindEntries(_values.Read(call.Arguments));
            if (currentEntries?.SequenceEqual(request.Entries) == false) run.EntriesChangedAt = Now;
        }

        call.Timeout.Cancel();
        _outgoingById.Remove(call.Id);
        _go.Inputs.Enqueue(reply);
        _go.Step(GoEvent.Reply, call.Id);
    }

    private Payload PayloadOf(Message message) => Harness.ForeignPayloads.TryGetValue(message, out var payload)
        ? (Payload)payload
        : throw new InvalidOperationException($"No Go server has sent {message}.");

    private sealed record Payload(Rpc Call, byte[] Data);

    private sealed record Rpc(
        GoPeer Caller, int Id, NodeId To, string Method, RaftMessage Request, long Arguments, TimerHandle Timeout)
    {
        public bool HasArrived { get; set; }
    }
}
