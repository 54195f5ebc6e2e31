using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>
/// The consistency server (§3.3, §3.4): it keeps what users have signed, and shows it to them. It
/// is honest until it is told to lie; then each user may be shown a state of its own.
/// </summary>
/// <param name="design">Which of the three designs.</param>
/// <param name="rules">The precautions.</param>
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
        /// Who waits for its turn, where one works at a time; the first one has it.
        /// </summary>
        public List<(string User, int Number, Action Answer)> Turns { get; } = [];

        /// <summary>What each user was told last: who asks again is told the same.</summary>
        public Dictionary<string, (int Number, Shown Shown)> Told { get; } = [];
    }

    /// <summary>Every state that it has ever had, the first one included.</summary>
    public List<SundrState> Past { get; } = [new()];

    /// <summary>All that users have signed, in the order in which it came.</summary>
    public IReadOnlyList<VersionStructure> Signatures => [.. _signed.Values];

    /// <summary>
    /// Chooses what a user is shown next, for a server that lies all the time; null where it does
    /// not. Null is “what it would see anyway”.
    /// </summary>
    public Func<string, SundrState?>? Liar { get; set; }

    /// <summary>The state that the server currently shows to a user.</summary>
    public SundrState ShownTo(string user) => ForkOf(user).State;

    /// <summary>The user who has locked the log that this user is shown; null for nobody.</summary>
    internal string? LockHolder(string user) => ForkOf(user).Turns is [var first, ..] ? first.User : null;

    /// <summary>
    /// From now on these users are shown this state, and what they do themselves, and nothing else.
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
                    Keep(acquire);
                    from.Reply(new SignedLog(ForkOf(acquire.User).State.Log));
                });
                break;
            case Update { Certificate: var certificate }:
                Wait(certificate.User, certificate.Number, () => from.Reply(Tell(certificate)));
                break;
            case Look look:
                Lie(look.User);
                var (shown, own) = (ForkOf(look.User).State, look.User);
                from.Reply(new Shown(shown.Latest, [.. shown.Pending.Where(one => one.Certificate.User != own)]));
                break;
            case AppendToLog or Commit or Release:
                Keep(message);
                Apply(message);
                from.Reply(new Done());
                break;
            case FetchPending wanted:
                if (_signed.TryGetValue((wanted.User, wanted.Number), out var signed)) from.Reply(new Signed(signed));
                else _asking.Add((wanted, from.Caller));
                break;
        }
    }

    /// <summary>Whoever asks a liar may be shown something else from then on.</summary>
    private void Lie(string user)
    {
        if (Liar?.Invoke(user) is { } other) Show(other, user);
    }

    private Fork ForkOf(string user) => _forks.GetValueOrDefault(user, _first);

    /// <summary>In two of the designs one user works at a time.</summary>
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

        var place = turns.FindIndex(one => one.User == user);
        if (place < 0) turns.Add((user, number, answer));
        else if (turns[place].Number <= number) turns[place] = (user, number, answer);
        if (turns[0].User == user) answer();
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
        var place = turns.FindIndex(one => one.User == user);
        if (place < 0) return;
        turns.RemoveAt(place);
        if (place == 0 && turns.Count > 0) turns[0].Answer();
    }

    private Shown Tell(UpdateCertificate certificate)
    {
        var fork = ForkOf(certificate.User);
        if (fork.Told.TryGetValue(certificate.User, out var told) && told.Number == certificate.Number)
            return told.Shown;
        Keep(new Update(certificate));
        return Declare(certificate);
    }

    private Shown Declare(UpdateCertificate certificate)
    {
        var fork = ForkOf(certificate.User);
        var others =
            fork.State with { Pending = fork.State.Pending.RemoveAll(one => one.Certificate.User == certificate.User) };
        var shown = new Shown(others.Latest, others.Pending);
        fork.Told[certificate.User] = (certificate.Number, shown);
        Past.Add(fork.State = others.With(certificate));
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
                foreach (var (_, from) in _asking.Where(one => (one.Wanted.User, one.Wanted.Number) == (user, number)))
                    Reply(from, new Signed(structure));
                _asking.RemoveAll(one => (one.Wanted.User, one.Wanted.Number) == (user, number));
                End(user, number);
                break;
        }
    }

    /// <summary>
    /// §5.3: what was answered must be there after a power failure, or an honest server looks like
    /// a liar.
    /// </summary>
    private void Keep(Message message)
    {
        new Journal<Message>(Disk).Append([message], rules.FlushBeforeReplying);
        if (!rules.FlushBeforeReplying) After(20.Milliseconds(), Disk.Flush);
    }
}

/// <summary>
/// Keeps texts by their hashes (§5.2). It has no say in which of them is the newest.
/// </summary>
public sealed class BlockStore : Process
{
    private readonly Dictionary<string, string> _instead = [];

    /// <summary>From now on it gives one text for another.</summary>
    public void Swap(string text, string forThis) => _instead[SundrKeys.HashOf(forThis)] = text;

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case Store store:
                foreach (var text in store.Blocks)
                    Disk.Write(SundrKeys.HashOf(text), System.Text.Encoding.UTF8.GetBytes(text));
                Disk.Flush();
                from.Reply(new Done());
                break;
            case Retrieve { Hash: var hash } when Disk.Read(hash) is { } bytes:
                from.Reply(new Block(_instead.GetValueOrDefault(hash) ?? System.Text.Encoding.UTF8.GetString(bytes)));
                break;
        }
    }
}
