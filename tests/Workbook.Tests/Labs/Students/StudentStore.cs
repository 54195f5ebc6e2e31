using Workbook.Clusters;
using Workbook.Labs;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Labs.Students;

/// <summary>Some keys, and the number of each client's latest write.</summary>
internal sealed record Shelf(Dictionary<string, string> Data, Dictionary<string, long> Seen)
{
    public bool HasSeen(KeyValueRequest request) => request.Sequence <= Seen.GetValueOrDefault(request.ClientId);

    public KeyValueReply Execute(KeyValueRequest request, bool skipsDuplicates = true)
    {
        var (value, reply) = request.Apply(Data.GetValueOrDefault(request.Key));
        if (request is Get || (skipsDuplicates && HasSeen(request))) return reply;
        (Data[request.Key], Seen[request.ClientId]) = (value!, request.Sequence);
        return reply;
    }
}

/// <summary>Keeps a duplicate table small, which no store may do.</summary>
internal sealed class TableCleaner(bool dropsIdleClients, bool dropsSurplusClients)
{
    private readonly Dictionary<string, Instant> _lastHeard = [];

    public void Clean(Dictionary<string, long> seen, string client, Instant now)
    {
        _lastHeard[client] = now;
        if (dropsSurplusClients && seen.Count > 100) seen.Remove(seen.Keys.MinBy(_lastHeard.GetValueOrDefault)!);
        if (!dropsIdleClients) return;
        foreach (var (idleClient, _) in _lastHeard.Where(entry => now - entry.Value > 60.Seconds()))
            seen.Remove(idleClient);
    }
}

/// <summary>A service that answers a client when the index of its request is applied.</summary>
internal abstract class StudentService(Message askAnother, Mutant mutant) : ReplicatedService
{
    private readonly Dictionary<long, (string Command, Sender From)> _waiting = [];

    protected internal sealed override void Applied(long index, string command)
    {
        var reply = Execute(index, command);
        if (!_waiting.Remove(index, out var client) || reply is null) return;
        var isMine = mutant switch
        {
            Mutant.TrustsTheIndex => true,
            Mutant.TrustsItsRole => Raft.GetState().IsLeader,
            _ => client.Command == command,
        };
        client.From.Reply(isMine ? reply : askAnother);
    }

    protected abstract Message? Execute(long index, string command);

    protected void Submit(object request, Sender from)
    {
        var command = RecordText.Of(request);
        if (Raft.Start(command) is not (var index, _, true)) from.Reply(askAnother);
        else if (mutant == Mutant.AddsWaiterTwice) _waiting.Add(index, (command, from));
        else _waiting[index] = (command, from);
    }
}

/// <summary>Lab 3's server as a student writes it.</summary>
internal sealed class StudentServer(long? most, Mutant mutant)
    : StudentService(new KeyValueReply(Err.WrongLeader), mutant)
{
    private readonly Mutant _mutant = mutant;
    private readonly TableCleaner _cleaner =
        new(mutant == Mutant.ForgetsIdleClients, mutant == Mutant.KeepsHundredClients);

    private Shelf _shelf = new([], []);

    private Shelf Saved => _mutant switch
    {
        Mutant.SnapshotsOnlyData => _shelf with { Seen = [] },
        Mutant.SnapshotsRecentClients => _shelf with { Seen = _shelf.Seen.TakeLast(100).ToDictionary() },
        _ => _shelf,
    };

    protected internal override void Restored(long index, string state)
    {
        if (_mutant != Mutant.RestoresOnlyAtBoot || _shelf.Data.Count == 0) _shelf = RecordText.Parse<Shelf>(state);
    }

    protected override void Receive(Message message, Sender from)
    {
        var request = (KeyValueRequest)message;
        var isAnsweredAtOnce = Raft.GetState().IsLeader && _mutant switch
        {
            Mutant.RepliesAtOnce => Raft.Start(RecordText.Of(request)).IsLeader,
            Mutant.ReadsLocally => request is Get,
            Mutant.DuplicatesCheckedOnArrival => _shelf.HasSeen(request),
            _ => false,
        };
        if (_mutant == Mutant.WritesOnArrival && Raft.GetState().IsLeader && request is not Get)
            _shelf.Data[request.Key] = request.Apply(_shelf.Data.GetValueOrDefault(request.Key)).Value!;
        if (isAnsweredAtOnce) from.Reply(request.Apply(_shelf.Data.GetValueOrDefault(request.Key)).Reply);
        else Submit(request, from);
    }

    protected override Message? Execute(long index, string command)
    {
        if (_mutant == Mutant.LeavesDuplicatesUnanswered && _shelf.HasSeen(RecordText.Parse<KeyValueRequest>(command)))
            return null;
        if (Raft.LogBytes >= most && _mutant == Mutant.SnapshotsBeforeApplying)
            Raft.Snapshot(index, RecordText.Of(_shelf));
        if (_mutant == Mutant.AppliesOnlyAsLeader && !Raft.GetState().IsLeader)
            return new KeyValueReply(Err.WrongLeader);
        var request = RecordText.Parse<KeyValueRequest>(command);
        var reply = _shelf.Execute(request, skipsDuplicates: IsFiltered(request));
        _cleaner.Clean(_shelf.Seen, request.ClientId, Now);
        if (_mutant == Mutant.ForgetsClientAtGet && request is Get) _shelf.Seen.Remove(request.ClientId);
        if (_mutant == Mutant.LateGetLowersTable && request is Get) _shelf.Seen[request.ClientId] = request.Sequence;
        if (_mutant == Mutant.KeepsEveryRequest) _shelf.Seen[command] = index;
        if (Raft.LogBytes >= most && _mutant != Mutant.NeverSnapshots) Raft.Snapshot(index, RecordText.Of(Saved));
        return reply;
    }

    private bool IsFiltered(KeyValueRequest request) => _mutant switch
    {
        Mutant.NoDuplicateTable or Mutant.DuplicatesCheckedOnArrival => false,
        Mutant.SkipsOnlyEqualNumbers => request.Sequence == _shelf.Seen.GetValueOrDefault(request.ClientId),
        Mutant.RepeatsPuts => request is not Put,
        _ => true,
    };
}

/// <summary>Lab 3's clerk as a student writes it.</summary>
internal sealed class StudentClerk(IReadOnlyList<NodeId> servers, Mutant mutant) : Clerk
{
    private long _sequence;
    private int _leader;

    private string Id => mutant == Mutant.SharesClientId ? "clerk" : Self.Name;

    public override Task<string> Get(string key) => Ask(number => new Get(Id, number, key));

    public override Task Put(string key, string value) => Ask(number => new Put(Id, number, key, value));

    public override Task Append(string key, string value) => Ask(number => new Append(Id, number, key, value));

    private async Task<string> Ask(Func<long, KeyValueRequest> request)
    {
        if (mutant == Mutant.SendsNoWrites && request(0) is not Workbook.Clusters.Get) return "";
        if (mutant == Mutant.KeepsOneNumber) _sequence = 0;
        for (_sequence++; ; _leader = (_leader + 1) % servers.Count)
        {
            var reply = await Call<KeyValueReply>(servers[_leader], request(_sequence), 250.Milliseconds());
            if (reply is { Err: not Err.WrongLeader }) return reply.Value ?? "";
            if (reply is not null && mutant == Mutant.TakesRefusalForAnswer) return "";
            if (reply is null && mutant == Mutant.StaysWithSilentServer) _leader += servers.Count - 1;
            if (reply is null && mutant == Mutant.StartsOverAtSilentServer) _leader = -1;
            if (mutant == Mutant.RenumbersRetries) _sequence++;
            await Sleep(20.Milliseconds());
        }
    }
}
