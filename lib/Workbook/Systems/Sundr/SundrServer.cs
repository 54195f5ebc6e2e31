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
    private readonly Dictionary<string, Fork> _forks = [];
    private readonly OrderedDictionary<(string User, int Number), VersionStructure> _signed = [];
    private readonly List<(FetchPending Wanted, Caller From)> _asking = [];
    private readonly Dictionary<string, int> _ended = [];
    private readonly Fork _first = new(new());

    private sealed class Fork(SundrState state)
    {
        public SundrState State { get; set; } = state;

        /// <summary>
        /// The queue for the lock, in the designs where one user works at a time. The first user
        /// holds the lock.
        /// </summary>
        public List<(string User, int Number, Action Answer)> Turns { get; } = [];

        /// <summary>The last reply to each user. A user who retries gets the same reply.</summary>
        public Dictionary<string, (int Number, VersionList Shown)> Told { get; } = [];
    }

    /// <summary>Every state that the server has had, including the first.</summary>
    public List<SundrState> Past { get; } = [new()];

    /// <summary>All structures that users have signed, in order of arrival.</summary>
    public IReadOnlyList<VersionStructure> Signatures => [.. _signed.Values];

    /// <summary>
    /// Chooses the state that a user sees next, or returns null to leave it unchanged. The property
    /// is null unless the server lies all the time.
    /// </summary>
    public Func<string, SundrState?>? Liar { get; set; }

    /// <summary>Every declared operation, with the structure that its user is to sign.</summary>
    internal Dictionary<(string User, int Number), Declared> Declarations { get; } = [];

    /// <summary>The state that the server currently shows to a user.</summary>
    public SundrState ShownTo(string user) => ForkOf(user).State;

    /// <summary>
    /// The user who holds the lock on the log that this user sees, or null if it is unlocked.
    /// </summary>
    internal string? LockHolder(string user) => ForkOf(user).Turns is [var first, ..] ? first.User : null;

    /// <summary>
    /// Forks these users off: from now on they see only this state and their own operations.
    /// </summary>
    public void Show(SundrState state, params string[] users)
    {
        var fork = new Fork(state);
        foreach (var user in users)
        {
            GiveTurnOn(user);
            _forks[user] = fork;
        }

        Past.Add(state);
    }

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
                Wait(acquire.User, acquire.Number, () =>
                {
                    AssertTurn(acquire.User);
                    Keep(acquire);
                    from.Reply(new SignedLog(ForkOf(acquire.User).State.Log));
                });
                break;
            case Update { Certificate: var certificate }:
                Wait(certificate.User, certificate.Number, () => from.Reply(Tell(certificate)));
                break;
            case GetVersions look:
                Lie(look.User);
                var (shown, own) = (ForkOf(look.User).State, look.User);
                from.Reply(
                    new VersionList(shown.Latest, [.. shown.Pending.Where(open => open.Certificate.User != own)]));
                break;
            case AppendToLog or Commit or Release:
                Keep(message);
                Apply(message);
                from.Reply(new Done());
                break;
            case FetchPending wanted when _signed.TryGetValue((wanted.User, wanted.Number), out var signed):
                from.Reply(new Signed(signed));
                break;
            case FetchPending wanted when wanted.Number <= _ended.GetValueOrDefault(wanted.User):
                // The writer has caught the server lying, and will never sign.
                from.Reply(new Signed(new(wanted.User, VersionVector.None, [], new Dictionary<string, string>())));
                break;
            case FetchPending wanted:
                _asking.Add((wanted, from.Caller));
                break;
        }
    }

    /// <summary>Lets a lying server switch the user to another state.</summary>
    private void Lie(string user)
    {
        if (Liar?.Invoke(user) is { } other) Show(other, user);
    }

    private Fork ForkOf(string user) => _forks.GetValueOrDefault(user, _first);

    /// <summary>
    /// Answers a request when it is the user's turn. In two of the designs, one user works at a
    /// time.
    /// </summary>
    private void Wait(string user, int number, Action answer)
    {
        if (number <= _ended.GetValueOrDefault(user)) return;
        Lie(user);
        var turns = ForkOf(user).Turns;
        if (design == SundrDesign.Concurrent)
        {
            answer();
            return;
        }

        var place = turns.FindIndex(turn => turn.User == user);
        if (place < 0) turns.Add((user, number, answer));
        else if (turns[place].Number <= number) turns[place] = (user, number, answer);
        if (turns[0].User == user) answer();
    }

    /// <summary>In the designs with a lock, only its holder gets an answer (§3.1, §3.3).</summary>
    private void AssertTurn(string user)
    {
        if (rules == SundrRules.All && design != SundrDesign.Concurrent) Assert(LockHolder(user) == user);
    }

    private void End(string user, int number)
    {
        _ended[user] = Math.Max(number, _ended.GetValueOrDefault(user));

        // A late message of an earlier operation must not end the user's next turn.
        if (!ForkOf(user).Turns.Exists(turn => turn.User == user && turn.Number > number)) GiveTurnOn(user);
    }

    private void GiveTurnOn(string user)
    {
        var turns = ForkOf(user).Turns;
        var place = turns.FindIndex(turn => turn.User == user);
        if (place < 0) return;
        turns.RemoveAt(place);
        if (place == 0 && turns.Count > 0) turns[0].Answer();
    }

    private VersionList Tell(UpdateCertificate certificate)
    {
        AssertTurn(certificate.User);
        var fork = ForkOf(certificate.User);
        if (fork.Told.TryGetValue(certificate.User, out var told) && told.Number == certificate.Number)
            return told.Shown;
        Keep(new Update(certificate));
        return Declare(certificate);
    }

    private VersionList Declare(UpdateCertificate certificate)
    {
        var fork = ForkOf(certificate.User);
        var pending = fork.State.Pending.RemoveAll(open => open.Certificate.User == certificate.User);
        var others = fork.State with { Pending = pending };
        var shown = new VersionList(others.Latest, others.Pending);
        fork.Told[certificate.User] = (certificate.Number, shown);
        Past.Add(fork.State = others.With(certificate));
        Declarations[(certificate.User, certificate.Number)] = fork.State.Pending[^1];
        return shown;
    }

    private void Apply(Message message)
    {
        switch (message)
        {
            case Acquire acquire:
                Wait(acquire.User, acquire.Number, () => { });
                break;
            case Release release:
                End(release.User, release.Number);
                break;
            case AppendToLog { Entry: var entry } append:
                var log = ForkOf(entry.User);
                if (!log.State.Log.Contains(entry))
                    Past.Add(log.State = log.State with { Log = log.State.Log.Add(entry) });
                End(entry.User, append.Number);
                break;
            case Update { Certificate: var certificate }:
                Declare(certificate);
                break;
            case Commit { Structure: var structure }:
                var (user, number) = (structure.User, structure.Vector[structure.User]);
                if (_signed.TryAdd((user, number), structure))
                    Past.Add(ForkOf(user).State = ForkOf(user).State.With(structure));
                foreach (var (_, from) in _asking.Where(waiter => waiter.Wanted == new FetchPending(user, number)))
                    Reply(from, new Signed(structure));
                _asking.RemoveAll(waiter => waiter.Wanted == new FetchPending(user, number));
                End(user, number);
                break;
        }
    }

    /// <summary>
    /// Persists a request before the reply (§5.3). Otherwise an honest server looks like a liar
    /// after a power failure.
    /// </summary>
    private void Keep(Message message)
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
    private readonly Dictionary<string, string> _instead = [];

    /// <summary>Makes the store return one text in place of another from now on.</summary>
    public void Swap(string text, string forThis) => _instead[SundrKeys.HashOf(forThis)] = text;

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
                from.Reply(new Block(_instead.GetValueOrDefault(hash) ?? System.Text.Encoding.UTF8.GetString(bytes)));
                break;
        }
    }
}
