using System.Runtime.CompilerServices;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// A service on Raft whose commands and snapshots are records. This class does what every such
/// service owes its clients (lecture 7). A client waits until its entry is applied, and then gets
/// the result. If this server is deposed first, it tells the client to ask another server.
/// </summary>
/// <typeparam name="TCommand">
/// The commands in the log; an abstract record if there are several kinds.
/// </typeparam>
/// <typeparam name="TState">The state in a snapshot.</typeparam>
/// <example><code>
/// record Add(long Number) : Message;
/// record Sum(long Total) : Message;
/// class Adder : ReplicatedService&lt;Add, Sum&gt;
/// {
///     protected override Sum State { get; set; } = new(0);
///     protected override void Receive(Message message, Sender from) =>
///         Propose((Add)message, from);
///     protected override Message Apply(long index, Add add) =>
///         State = new Sum(State.Total + add.Number);
///     protected override Message NotLeader() => new Sum(-1);
/// }
/// </code></example>
public abstract class ReplicatedService<TCommand, TState> : ReplicatedService
    where TCommand : class
    where TState : class
{
    /// <summary>
    /// The clients that wait for an entry, at most one per index. A client is removed exactly when
    /// it gets its reply.
    /// </summary>
    private readonly SortedDictionary<long, WaitingClient> _clientsByIndex = [];

    /// <summary>The reply to the command that was applied last.</summary>
    private Message? _lastReply;

    /// <summary>
    /// At most one poll is scheduled, and there is always one while a client waits.
    /// </summary>
    private bool _isPollScheduled;

    private sealed record WaitingClient(string Line, long Term, Sender From);

    /// <summary>The index of the last command that this service has applied.</summary>
    public long LastApplied { get; private set; }

    /// <summary>
    /// The result of all commands so far. It is read to take a snapshot, and set to restore one.
    /// </summary>
    protected abstract TState State { get; set; }

    /// <summary>
    /// A snapshot is taken when Raft's log has that many bytes (lab 3B's <c>maxraftstate</c>); null
    /// takes none.
    /// </summary>
    protected virtual long? MaxRaftState => null;

    /// <summary>
    /// The interval at which the server checks that it still leads the term in which it logged its
    /// clients' commands.
    /// </summary>
    protected virtual TimeSpan PollInterval => 100.Milliseconds();

    /// <summary>
    /// Whether the server checks that the entry applied at a client's index is that client's own,
    /// before it answers.
    /// </summary>
    protected virtual bool ChecksEntry => true;

    /// <summary>
    /// The leader to which clients are redirected; null if Raft knows none, or names this server.
    /// </summary>
    protected NodeId? OtherLeader => Raft is RaftServer raft && raft.LeaderId != Self ? raft.LeaderId : null;

    /// <summary>
    /// Executes a committed command. Every server must execute it in the same way.
    /// </summary>
    /// <returns>
    /// The reply to the client. Only the server that logged the command sends it.
    /// </returns>
    protected abstract Message Apply(long index, TCommand command);

    /// <summary>
    /// The answer to a client that has to ask another server. Its command may still be carried out,
    /// now or later.
    /// </summary>
    protected abstract Message NotLeader();

    /// <summary>
    /// Whether the command carries its client's name and its request's number. An equal command
    /// from another leader is then a retry, and its result answers a client that waits here.
    /// </summary>
    protected virtual bool NamesItsRequest(TCommand command) => false;

    /// <summary>A short label for a command, for pictures of the log.</summary>
    protected virtual string Label(TCommand command) => RecordText.Of(command);

    /// <summary>Puts a command into the log, if this server leads.</summary>
    /// <returns>The same as <see cref="RaftPeer.Start(string)"/>.</returns>
    protected (long Index, long Term, bool IsLeader) Propose(TCommand command) => Raft.Start(SerializeCommand(command));

    /// <summary>
    /// Puts a client's command into the log, and leaves the client waiting until it is applied.
    /// </summary>
    protected void Propose(TCommand command, Sender from)
    {
        var line = SerializeCommand(command);
        var (index, term, isLeader) = Raft.Start(line);
        if (!isLeader)
        {
            from.Reply(NotLeader());
        }
        else if (index <= LastApplied)
        {
            // In a group of one, the command is applied before Start returns.
            from.Reply(_lastReply!);
        }
        else
        {
            // A client that waits at the same index is from an earlier term, and its entry is gone.
            if (_clientsByIndex.Remove(index, out var oldClient)) oldClient.From.Reply(NotLeader());
            _clientsByIndex.Add(index, new WaitingClient(line, term, from));
            SchedulePoll();
        }
    }

    /// <inheritdoc/>
    protected internal sealed override void Applied(long index, string command)
    {
        LastApplied = index;
        _lastReply = Apply(index, ParseCommand(command));
        if (_clientsByIndex.Remove(index, out var client))
        {
            var getsResult = !ChecksEntry || IsEntryOf(client, index, command);
            if (!getsResult) DisplacedClients++;
            client.From.Reply(getsResult ? _lastReply : NotLeader());
        }

        if (MaxRaftState is { } maxBytes && Raft.LogBytes >= maxBytes) Raft.Snapshot(index, RecordText.Of(State));
    }

    /// <inheritdoc/>
    protected internal sealed override void Restored(long index, string state)
    {
        LastApplied = index;
        Restores++;
        State = RecordText.Parse<TState>(state);

        // The snapshot may cover a waiting client's command, but it does not hold the result.
        RedirectClients(_clientsByIndex.Where(client => client.Key <= index));
    }

    /// <inheritdoc/>
    protected internal sealed override string Label(string command) => Label(ParseCommand(command));

    /// <summary>
    /// Two clients may send equal commands, so the text alone proves nothing. But an index and a
    /// term identify an entry (§5.3). A reader's Raft tells only its current term, which proves the
    /// entry's term as long as it has not changed.
    /// </summary>
    private bool IsEntryOf(WaitingClient client, long index, string command)
    {
        if (client.Line != command) return false;
        var term = Raft is RaftServer raft ? raft.Log.TermAt(index) : Raft.GetState().Term;
        return term == client.Term || NamesItsRequest(ParseCommand(command));
    }

    private const int CacheSize = 256;

    // The simulated network passes objects by reference, so every server gets the very string that
    // the leader serialized. This cache finds the command by that string's identity, which saves
    // parsing it. Text that was read from a disk is a new string, and is parsed.
    [ThreadStatic]
    private static (string Line, TCommand Command)[]? _parseCache;

    private static string SerializeCommand(TCommand command)
    {
        var line = RecordText.Of(command);
        ref var slot = ref GetCacheSlot(line);
        slot = (line, command);
        return line;
    }

    private static TCommand ParseCommand(string line)
    {
        ref var slot = ref GetCacheSlot(line);
        if (!ReferenceEquals(slot.Line, line)) slot = (line, RecordText.Parse<TCommand>(line));
        return slot.Command;
    }

    private static ref (string Line, TCommand Command) GetCacheSlot(string line)
    {
        _parseCache ??= new (string, TCommand)[CacheSize];
        return ref _parseCache[(uint)RuntimeHelpers.GetHashCode(line) % CacheSize];
    }

    /// <summary>
    /// A deposed leader sends its clients away, because their commands may never be applied.
    /// </summary>
    private void PollLeadership()
    {
        _isPollScheduled = false;
        var (currentTerm, isLeader) = Raft.GetState();
        RedirectClients(_clientsByIndex.Where(client => !isLeader || client.Value.Term != currentTerm));
        if (_clientsByIndex.Count > 0) SchedulePoll();
    }

    private void SchedulePoll()
    {
        if (_isPollScheduled) return;
        _isPollScheduled = true;
        After(PollInterval, PollLeadership);
    }

    private void RedirectClients(IEnumerable<KeyValuePair<long, WaitingClient>> clients)
    {
        foreach (var (index, client) in clients.ToArray())
        {
            _clientsByIndex.Remove(index);
            client.From.Reply(NotLeader());
        }
    }

    // Counters for scenarios and tests

    /// <summary>The number of clients that are waiting for an answer.</summary>
    public int WaitingClients => _clientsByIndex.Count;

    /// <summary>
    /// The number of clients that were sent away since the boot because another entry was applied
    /// at their index.
    /// </summary>
    public int DisplacedClients { get; private set; }

    /// <summary>The number of snapshots that this service has restored since the boot.</summary>
    public int Restores { get; private set; }
}
