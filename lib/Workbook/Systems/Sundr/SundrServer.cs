using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>
/// The consistency server (§3.3, §3.4). It stores the structures that users sign, and shows them to
/// other users. It is honest until a scenario makes it lie. Then it can show each user a different
/// state.
/// </summary>
/// <param name="design">The design, out of the paper's three.</param>
/// <param name="rules">The rules in force.</param>
public sealed class SundrServer(SundrDesign design, SundrRules rules) : Process
{
    private readonly Dictionary<string, Fork> _forkByUser = [];
    private readonly OrderedDictionary<(string User, int Number), VersionStructure> _structures = [];
    private readonly List<(FetchPending Request, Caller From)> _waitingReaders = [];

    /// <summary>The number of each user's last finished operation. It never decreases.</summary>
    private readonly Dictionary<string, int> _finishedNumbers = [];

    /// <summary>Every user sees this fork until the server lies to that user.</summary>
    private readonly Fork _mainFork = new(new SundrState());

    private sealed record LockRequest(string User, int Number, Action Answer);

    private sealed class Fork(SundrState state)
    {
        public SundrState State { get; set; } = state;

        /// <summary>
        /// The queue for the lock, in the designs where one user works at a time. The first user
        /// holds the lock.
        /// </summary>
        public List<LockRequest> LockQueue { get; } = [];

        /// <summary>The last reply to each user. A user who retries gets the same reply.</summary>
        public Dictionary<string, (int Number, VersionList Reply)> LastReplyByUser { get; } = [];
    }

    /// <summary>Every state that the server has had, including the first.</summary>
    public List<SundrState> PastStates { get; } = [new()];

    /// <summary>All structures that users have signed, in order of arrival.</summary>
    public IReadOnlyList<VersionStructure> SignedStructures => [.. _structures.Values];

    /// <summary>
    /// Chooses the state that a user sees next, or returns null to leave it unchanged. The property
    /// is null unless the server lies all the time.
    /// </summary>
    public Func<string, SundrState?>? Liar { get; set; }

    /// <summary>Every declared operation, with the structure that its user is to sign.</summary>
    internal Dictionary<(string User, int Number), Declared> Declarations { get; } = [];

    /// <summary>The state that the server currently shows to a user.</summary>
    public SundrState StateFor(string user) => ForkOf(user).State;

    /// <summary>The structure that arrived last from a user, on any fork.</summary>
    internal VersionStructure? LastStructureOf(string user) =>
        _structures.Values.LastOrDefault(structure => structure.User == user);

    /// <summary>
    /// The user who holds the lock on the log that this user sees, or null if it is unlocked.
    /// </summary>
    internal string? LockHolderFor(string user) => ForkOf(user).LockQueue is [var first, ..] ? first.User : null;

    /// <summary>
    /// Forks these users off: from now on they see only this state and their own operations.
    /// </summary>
    public void Show(SundrState state, params string[] users)
    {
        var fork = new Fork(state);
        foreach (var user in users)
        {
            LeaveLockQueue(user);
            _forkByUser[user] = fork;
        }

        PastStates.Add(state);
    }

    protected override bool AreAllRulesOn { get; } = rules == SundrRules.All;

    /// <inheritdoc/>
    protected override void Start()
    {
        foreach (var message in new Journal<Message>(Disk).Read()) Apply(message);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case Acquire acquire:
                AnswerInTurn(acquire.User, acquire.Number, () =>
                {
                    AssertHoldsLock(acquire.User);
                    Persist(acquire);
                    from.Reply(new SignedLog(ForkOf(acquire.User).State.Log));
                });
                break;
            case Update { Certificate: var certificate }:
                AnswerInTurn(certificate.User, certificate.Number, () => from.Reply(DeclareOnce(certificate)));
                break;
            case GetVersions request:
                ConsultLiar(request.User);
                var state = ForkOf(request.User).State;
                var otherOperations = state.Pending.Where(operation => operation.Certificate.User != request.User);
                from.Reply(new VersionList(state.Latest, [.. otherOperations]));
                break;
            case AppendToLog or Commit or Release:
                Persist(message);
                Apply(message);
                from.Reply(new Done());
                break;
            case FetchPending fetch when _structures.TryGetValue((fetch.User, fetch.Number), out var structure):
                from.Reply(new Signed(structure));
                break;
            case FetchPending fetch when fetch.Number <= _finishedNumbers.GetValueOrDefault(fetch.User):
                // The writer has caught the server lying, and will never sign.
                var emptyStructure = new VersionStructure(
                    fetch.User, VersionVector.None, Pending: [], Tables: new Dictionary<string, string>());
                from.Reply(new Signed(emptyStructure));
                break;
            case FetchPending fetch:
                _waitingReaders.Add((fetch, from.Caller));
                break;
        }
    }

    /// <summary>Lets a lying server switch the user to another state.</summary>
    private void ConsultLiar(string user)
    {
        if (Liar?.Invoke(user) is { } falseState) Show(falseState, user);
    }

    private Fork ForkOf(string user) => _forkByUser.GetValueOrDefault(user, _mainFork);

    /// <summary>
    /// Answers a request when it is the user's turn. In two of the designs, one user works at a
    /// time.
    /// </summary>
    private void AnswerInTurn(string user, int number, Action answer)
    {
        if (number <= _finishedNumbers.GetValueOrDefault(user)) return;
        ConsultLiar(user);
        var queue = ForkOf(user).LockQueue;
        if (design == SundrDesign.Concurrent)
        {
            answer();
            return;
        }

        var index = queue.FindIndex(request => request.User == user);
        var newRequest = new LockRequest(user, number, answer);
        if (index < 0) queue.Add(newRequest);
        else if (queue[index].Number <= number) queue[index] = newRequest;
        if (queue[0].User == user) answer();
    }

    /// <summary>In the designs with a lock, only its holder gets an answer (§3.1, §3.3).</summary>
    private void AssertHoldsLock(string user)
    {
        if (design != SundrDesign.Concurrent) AssertInvariant(LockHolderFor(user) == user);
    }

    private void FinishOperation(string user, int number)
    {
        _finishedNumbers[user] = Math.Max(number, _finishedNumbers.GetValueOrDefault(user));

        // A late message of an earlier operation must not end the user's next turn.
        var hasNewerRequest = ForkOf(user).LockQueue.Exists(request => request.User == user && request.Number > number);
        if (!hasNewerRequest) LeaveLockQueue(user);
    }

    private void LeaveLockQueue(string user)
    {
        var queue = ForkOf(user).LockQueue;
        var index = queue.FindIndex(request => request.User == user);
        if (index < 0) return;
        queue.RemoveAt(index);
        if (index == 0 && queue.Count > 0) queue[0].Answer();
    }

    private VersionList DeclareOnce(UpdateCertificate certificate)
    {
        AssertHoldsLock(certificate.User);
        var fork = ForkOf(certificate.User);
        if (fork.LastReplyByUser.TryGetValue(certificate.User, out var lastExchange)
            && lastExchange.Number == certificate.Number)
        {
            return lastExchange.Reply;
        }

        Persist(new Update(certificate));
        return Declare(certificate);
    }

    private VersionList Declare(UpdateCertificate certificate)
    {
        var fork = ForkOf(certificate.User);
        var pending = fork.State.Pending.RemoveAll(operation => operation.Certificate.User == certificate.User);
        var visibleState = fork.State with { Pending = pending };
        var reply = new VersionList(visibleState.Latest, visibleState.Pending);
        fork.LastReplyByUser[certificate.User] = (certificate.Number, reply);
        SetState(fork, visibleState.With(certificate));
        Declarations[(certificate.User, certificate.Number)] = fork.State.Pending[^1];
        return reply;
    }

    private void Apply(Message message)
    {
        switch (message)
        {
            case Acquire acquire:
                // Only a reboot replays this. It restores the lock's holder, and sends no reply.
                AnswerInTurn(acquire.User, acquire.Number, () => { });
                break;
            case Release release:
                FinishOperation(release.User, release.Number);
                break;
            case AppendToLog append:
                AppendEntry(append.Entry);
                FinishOperation(append.Entry.User, append.Number);
                break;
            case Update { Certificate: var certificate }:
                Declare(certificate);
                break;
            case Commit { Structure: var structure }:
                CommitStructure(structure);
                break;
        }
    }

    private void AppendEntry(LogEntry entry)
    {
        var fork = ForkOf(entry.User);
        var log = fork.State.Log;
        if (!log.Contains(entry)) SetState(fork, fork.State with { Log = log.Add(entry) });
    }

    private void CommitStructure(VersionStructure structure)
    {
        var user = structure.User;
        var number = structure.Vector[user];
        var fork = ForkOf(user);
        var isNew = _structures.TryAdd((user, number), structure);
        if (isNew) SetState(fork, fork.State.With(structure));

        var fetch = new FetchPending(user, number);
        foreach (var reader in _waitingReaders.Where(reader => reader.Request == fetch))
            Reply(reader.From, new Signed(structure));
        _waitingReaders.RemoveAll(reader => reader.Request == fetch);
        FinishOperation(user, number);
    }

    private void SetState(Fork fork, SundrState state)
    {
        fork.State = state;
        PastStates.Add(state);
    }

    /// <summary>
    /// Persists a request before the reply (§5.3). Otherwise an honest server looks like a liar
    /// after a power failure.
    /// </summary>
    private void Persist(Message message)
    {
        new Journal<Message>(Disk).Append([message], rules.FlushBeforeReplying);
        if (!rules.FlushBeforeReplying) After(20.Milliseconds(), Disk.Flush);
    }
}

/// <summary>
/// Stores blocks by their hashes (§6.1). It does not decide which block is the newest.
/// </summary>
public sealed class BlockStore : Process
{
    private readonly Dictionary<string, string> _forgeryByHash = [];

    /// <summary>Makes the store return one text in place of another from now on.</summary>
    public void SubstituteBlock(string text, string original) => _forgeryByHash[SundrKeys.HashOf(original)] = text;

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case Store store:
                foreach (var text in store.Blocks)
                    Disk.WriteAtomically(SundrKeys.HashOf(text), System.Text.Encoding.UTF8.GetBytes(text));
                Disk.Flush();
                from.Reply(new Done());
                break;
            case Retrieve { Hash: var hash } when Disk.Read(hash) is { } bytes:
                var contents = _forgeryByHash.GetValueOrDefault(hash) ?? System.Text.Encoding.UTF8.GetString(bytes);
                from.Reply(new Block(contents));
                break;
        }
    }
}
