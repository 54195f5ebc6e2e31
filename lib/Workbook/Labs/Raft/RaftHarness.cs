using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Workbook.Raft;
using Workbook.Sim;
using static Workbook.Labs.ScriptedNetwork;

namespace Workbook.Labs;

/// <summary>
/// The harness of lab 2: a group of Raft peers, a service above each that records applied commands,
/// and the labs' checks. After every event, it checks that no index has two commands, and that
/// commands are applied once and in order.
/// </summary>
public sealed class RaftHarness : GroupHarness
{
    private const int SnapshotInterval = 10;

    private static readonly TimeSpan LongestElection = 5 * ElectionTimeout;

    private readonly Func<IReadOnlyList<NodeId>, RaftPeer> _make;
    private readonly Func<RaftHarness, Task> _script;

    private readonly HashSet<string> _given = new(StringComparer.Ordinal);
    private readonly List<(string Command, NodeId By)> _agreed = [];
    private readonly Dictionary<NodeId, long> _applied = [];
    private readonly Dictionary<NodeId, Instant> _bootedAt = [];
    private readonly Dictionary<long, string> _snapshots = [];
    private readonly Dictionary<NodeId, ForeignPeer> _foreign = [];
    private int _from;

    /// <summary>A harness whose servers have not booted yet.</summary>
    internal RaftHarness(
        HarnessOptions setting,
        int servers,
        Func<IReadOnlyList<NodeId>, RaftPeer> make,
        Func<RaftHarness, Task> script,
        bool snapshots)
        : base(setting, servers)
    {
        (_make, _script, Snapshots) = (make, script, snapshots);

        // If the test's own check finds the failure, no earlier message is to blame.
        Run.View = Run.View with { IsFatal = record => record.Time == Run.Now };
    }

    /// <summary>Whether the services take a snapshot after every tenth command (lab 2D).</summary>
    public bool Snapshots { get; }

    /// <summary>
    /// Each message of a <see cref="ForeignPeer"/> in that peer's own form. A field for it would
    /// keep Raft's messages off real sockets.
    /// </summary>
    internal ConditionalWeakTable<Message, object> Payloads => field ??= [];

    private RaftMonitor? RaftMonitor => (RaftMonitor?)Monitor;

    /// <summary>Gives the server a command. A server that is down is not called.</summary>
    public (long Index, long Term, bool IsLeader) Start(NodeId server, string command)
    {
        _given.Add(command);
        RaftMonitor?.Starting(server, command);
        var started = Ask(server, peer => peer.Start(command));
        RaftMonitor?.Started(server, command, started.Index, started.IsLeader);
        if (started is { IsLeader: true, Index: < 1 })
        {
            Fail(
                "Impossible index",
                $"{server} leads and gave “{Short(command)}” the index {started.Index}; indices begin at 1.",
                isCertain: true);
        }

        return started;
    }

    private protected override RuleMonitor NewMonitor() => new RaftMonitor(this);

    private protected override Replica Make(NodeId server)
    {
        var peer = Made(_make(Servers), "peer");
        if (_foreign.Remove(server, out var crashed)) crashed.End();
        if (peer is ForeignPeer foreign) (_foreign[server], foreign.Harness) = (foreign, this);
        else if (Setting.GuardMessages && peer is not RaftServer) Traffic.Guard();
        return new Replica(peer, new LabService(this, server));
    }

    private protected override void Release()
    {
        foreach (var peer in _foreign.Values) peer.End();
    }

    /// <inheritdoc/>
    protected override Task Script() => _script(this);

    // The labs' checks on leaders and terms.

    /// <summary>No connected server may think that it leads.</summary>
    public void CheckNoLeader()
    {
        foreach (var server in Connected)
        {
            var (term, isLeader) = GetState(server);
            if (isLeader)
                Fail("Leader of a minority",
                    $"{server} says that it leads term {term}, but it can reach too few servers to have been elected in it, or to lead on.");
        }
    }

    /// <summary>The term that all connected servers agree on.</summary>
    public long CheckTerms()
    {
        if (Connected.Select(server => GetState(server).Term).Distinct().Count() > 1)
            Fail("Terms differ", $"the connected servers are in different terms ({Terms()}).");
        var term = Connected.Select(server => GetState(server).Term).FirstOrDefault();
        if (term < 1)
            Fail("No term", $"there is a leader, and the term is {term}; the first leader's term is 1 at least.");
        return term;
    }

    // The labs' checks on commands: how many servers have applied them, and whether all agree.

    /// <summary>A server whose service takes no snapshots of its own.</summary>
    internal NodeId? KeepsItsLog { get; set; }

    /// <summary>Whether the test has given this command to some server.</summary>
    internal bool HasGiven(string command) => _given.Contains(command);

    /// <summary>The highest index that any server has applied.</summary>
    internal long Agreed => _agreed.Count;

    /// <summary>The highest index that a server has applied since its last boot.</summary>
    internal long AppliedBy(NodeId server) => _applied.GetValueOrDefault(server);

    /// <summary>
    /// The number of servers that have applied a command at that index, and that command.
    /// </summary>
    public (int Servers, string? Command) Committed(long index)
    {
        var servers = 0;
        foreach (var server in Servers)
        {
            if (_applied.GetValueOrDefault(server) >= index) servers++;
        }

        return (servers, servers > 0 ? _agreed[(int)index - 1].Command : null);
    }

    /// <summary>
    /// Gives a command to the leader, waits until enough servers have applied it, and returns its
    /// index. The test fails if that takes more than 10 s.
    /// </summary>
    /// <param name="servers">The number of servers that must apply it.</param>
    /// <param name="retry">
    /// Whether to submit the command again if it is not applied within 2 s, because its leader may
    /// have been deposed. Without a retry, the test then fails.
    /// </param>
    public async Task<long> One(string command, int servers, bool retry)
    {
        var earlier = _agreed.Count;
        for (var end = Run.Now + 10.Seconds(); Run.Now < end;)
        {
            if (TryStart(command) is not { } index)
            {
                await Sleep(50.Milliseconds());
                continue;
            }

            for (var until = Run.Now + 2.Seconds(); Run.Now < until; await Sleep(20.Milliseconds()))
            {
                if (Committed(index) is { Servers: > 0 } committed
                    && committed.Servers >= servers
                    && committed.Command == command)
                {
                    return index;
                }
            }

            if (!retry) FailToAgree(command, servers, earlier, index);
        }

        FailToAgree(command, servers, earlier, index: null);
        return 0;
    }

    /// <summary>
    /// Waits until so many servers have applied the index; the command there, or null once a server
    /// has left <paramref name="term"/>.
    /// </summary>
    public async Task<string?> Wait(long index, int servers, long? term = null)
    {
        var pause = 10.Milliseconds();
        for (var attempt = 0; attempt < 30 && Committed(index).Servers < servers; attempt++)
        {
            await Sleep(pause);
            if (pause < 1.Seconds()) pause *= 2;
            if (term is { } then && Servers.Any(server => GetState(server).Term > then)) return null;
        }

        var (have, command) = Committed(index);
        if (have < servers)
            Fail("No agreement",
                $"index {index} was applied by {have} of the {servers} servers that should have it, however long one waits.");
        return command;
    }

    /// <summary>
    /// Agrees on commands until the log ends so many entries after a snapshot, or before one if
    /// the number is negative. Returns the last index.
    /// </summary>
    internal async Task<long> FillUpToSnapshot(int servers, int beyond = 0)
    {
        while (true)
        {
            var index = await One(AnyCommand(), servers, retry: true);
            if ((index - beyond) % SnapshotInterval == SnapshotInterval - 1) return index;
        }
    }

    /// <summary>A new, unique command.</summary>
    public string AnyCommand(int length = 8)
    {
        const string Letters = "abcdefghijklmnopqrstuvwxyz";
        return string.Create(length, Random, static (text, random) =>
        {
            for (var at = 0; at < text.Length; at++) text[at] = random.Pick(Letters.ToCharArray());
        });
    }

    /// <summary>Heals all faults; then all servers must come to agree.</summary>
    public async Task FinalAgreement()
    {
        EndFaults();
        await One("the last command", Servers.Count, retry: true);
    }

    internal void Booted(NodeId server)
    {
        RaftMonitor?.Booted(server);
        (_applied[server], _bootedAt[server]) = (0, Run.Now);
    }

    internal void Applied(NodeId server, long index, string command)
    {
        RaftMonitor?.Applied(server, index, command);
        var last = _applied[server];
        if (index < 1)
        {
            Report("Impossible index", $"{server} applied index {index} (“{Short(command)}”); indices begin at 1.");
        }
        else if (index <= last)
        {
            Report("Applied twice",
                $"{server} applied index {index} (“{Short(command)}”) after it had applied everything up to {last}: each index comes once.");
        }
        else if (index != last + 1)
        {
            Report("Out of order",
                $"{server} applied index {index} (“{Short(command)}”) right after index {last}: indices come one after the other, from 1.");
        }
        else if (!HasGiven(command))
        {
            Report("Unknown command",
                $"{server} applied “{Short(command)}” at index {index}, which nobody has asked for.");
        }
        else if (index <= _agreed.Count && _agreed[(int)index - 1] is var (known, by) && known != command)
        {
            Report("Different commands",
                $"{server} applied “{Short(command)}” at index {index}, where {by} applied “{Short(known)}”.");
        }
        else
        {
            if (index > _agreed.Count) _agreed.Add((command, server));
            _applied[server] = index;
            if (!Snapshots || server == KeepsItsLog || index % SnapshotInterval != SnapshotInterval - 1) return;
            RaftMonitor?.Snapshotting(server, index);
            Peer(server)!.Snapshot(index, SnapshotAt(index));
        }
    }

    /// <summary>The server's service takes a snapshot now, of all that it has applied.</summary>
    internal void TakeSnapshot(NodeId server)
    {
        var index = AppliedBy(server);
        RaftMonitor?.Snapshotting(server, index);
        Run[server].Host!.Enter(() => Peer(server)!.Snapshot(index, SnapshotAt(index)));
    }

    internal void Restored(NodeId server, long index, string state)
    {
        RaftMonitor?.Restored(server, index);
        var last = _applied[server];
        if (!_snapshots.TryGetValue(index, out var made))
        {
            Report("Unknown snapshot", $"{server} was handed a snapshot up to index {index}, where none was taken.");
        }
        else if (made != state)
        {
            Report("Unknown snapshot",
                $"{server} was handed a snapshot up to index {index} that is not the one taken there.");
        }
        else if (index < last)
        {
            Report("Back in time",
                $"{server} had applied everything up to {last}, and was handed the older snapshot up to {index}.");
        }
        else
        {
            if (Run.Now > _bootedAt[server]) Reach("a snapshot from the leader");
            _applied[server] = index;
        }
    }

    private string SnapshotAt(long index)
    {
        if (!_snapshots.TryGetValue(index, out var state))
            _snapshots[index] = state =
                JsonSerializer.Serialize(_agreed.Take((int)index).Select(agreed => agreed.Command));

        return state;
    }

    private long? TryStart(string command)
    {
        for (var attempts = 0; attempts < Servers.Count; attempts++)
        {
            var server = Servers[_from = (_from + 1) % Servers.Count];
            if (IsConnected(server) && Start(server, command) is { IsLeader: true } started) return started.Index;
        }

        return null;
    }

    [DoesNotReturn]
    private void FailToAgree(string command, int servers, int earlier, long? index)
    {
        // Some tests give the same command twice, so the earlier entries don't count.
        var place = _agreed.FindIndex(earlier, agreed => agreed.Command == command) + 1;
        var have = place < 1 ? [] : Servers.Where(server => _applied.GetValueOrDefault(server) >= place).ToList();
        var leader = Connected.Where(server => GetState(server).IsLeader)
            .Select(server => $"{server} leads")
            .DefaultIfEmpty("no connected server leads")
            .First();
        var time = index is null ? "10 s" : "2 s";
        var who = have.Count == 0 ? "nobody" : $"only {Names(have)}";
        var applied = $"{Names(have)} applied “{Short(command)}” at index {place}";
        var fact = have.Count < servers
                ? $"{servers} servers should have applied “{Short(command)}” within {time}, but {who} applied it"
            : index is null ? $"{applied}, but each attempt took over 2 s, or Start gave another index"
            : index == place ? $"{applied}, but that took too long: the limit is 2 s"
            : $"{applied}, but Start gave index {index}";
        Fail("No agreement", $"{fact} ({leader}; connected: {Names(Connected)}).");
    }

    private static string Short(string? command) =>
        command is null ? "null" : command.Length > 20 ? command[..20] + "…" : command;

    // Messages that come late, or again. The harness picks them by sender and receiver, so that a
    // reader's Raft may have messages of its own.

    /// <summary>
    /// Holds a candidate's votes back until its next election, of which nobody else hears.
    /// </summary>
    internal async Task DeliverVotesLate()
    {
        var network = Run.Network;
        network.Hold(held => IsAnswer(held) && IsConnected(held.To));
        if (await Until(() => network.Held.Count > 0, LongestElection))
        {
            var candidate = network.Held[0].To;
            var votes = network.Held.Where(held => held.To == candidate).ToList();
            var term = GetState(candidate).Term;
            network.Hold(held => held.From == candidate || held.To == candidate);
            await Until(() => GetState(candidate).Term > term, 2 * ElectionTimeout);
            votes.ForEach(network.Release);
            await Sleep(10.Milliseconds());
            if (GetState(candidate) is (var led, true) && led > term)
                Fail("Late votes are counted",
                    $"{candidate} leads term {led}, but the only votes that it got were from term {term}.",
                    isCertain: true);
        }

        network.ReleaseAll();
    }

    /// <summary>
    /// Holds all messages back until so many servers have asked for votes. Returns the first
    /// request on each link, or nothing if the servers take too long.
    /// </summary>
    internal async Task<List<HeldMessage>> HoldUntilCandidates(int count)
    {
        var held = Run.Network.Held;
        Run.Network.Hold(_ => true);
        return await Until(() => held.DistinctBy(request => request.From).Count() >= count, LongestElection)
            ? [.. held.DistinctBy(request => (request.From, request.To))]
            : [];
    }

    /// <summary>The last request that the leader sends to each follower within a second.</summary>
    internal async Task<List<HeldMessage>> Heartbeats(NodeId leader)
    {
        var sent = await Overhear(() => Sleep(ElectionTimeout));
        return [.. sent.Where(message => message.From == leader && !IsAnswer(message))
            .Reverse()
            .DistinctBy(message => message.To)];
    }

    /// <summary>Delivers a server's copies of earlier requests. Its replies are lost.</summary>
    internal async Task Repeat(IEnumerable<HeldMessage> sent, NodeId server)
    {
        Disconnect(server);
        foreach (var request in sent.Where(message => message.To == server && !IsAnswer(message)))
            Run.Network.Repeat(request);
        await Sleep(5.Milliseconds());
        Connect(server);
    }

    /// <summary>
    /// Delivers copies of requests again and again. Their receivers must refuse them, and must
    /// still start an election.
    /// </summary>
    /// <param name="what">A description of the requests, for the failure's sentence.</param>
    internal async Task RepeatUntilElection(IReadOnlyList<HeldMessage> requests, string what)
    {
        var term = Connected.Select(server => GetState(server).Term).DefaultIfEmpty().Max();
        for (var end = Run.Now + LongestElection; Run.Now < end; await Sleep(100.Milliseconds()))
        {
            if (requests.Count == 0 || Connected.Select(GetState).Any(state => state.IsLeader || state.Term > term))
                return;
            foreach (var request in requests.Where(request => IsConnected(request.To))) Run.Network.Repeat(request);
        }

        Fail("No timer runs out",
            $"nobody has started an election for 5 s, although nobody leads. {Names(Connected)} got only {what}, and those must not restart a timer.");
    }
}
