using System.Collections.Immutable;
using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>
/// A server's lies, put together from everything that users have ever signed or declared. The liar
/// usually tries a lie on the users' own checks before it tells it. So users rarely stop, and a
/// gap in their checks is soon found.
/// </summary>
/// <param name="config">The keys, the groups and the rules.</param>
/// <param name="random">Decides the lies.</param>
internal sealed class SundrLiar(SundrConfig config, IReadOnlyList<string> users, Rng random)
{
    private const int MaxAttempts = 8;

    /// <summary>The probability of each kind of lie. Most kinds are off in most runs.</summary>
    private readonly Dictionary<Lie, double> _chanceByLie =
        Enum.GetValues<Lie>().ToDictionary(lie => lie, lie => PickChance(lie, random));

    private enum Lie
    {
        /// <summary>A reply is sent although the user's checks may refuse it.</summary>
        UncheckedReply,

        /// <summary>A user's newest operations are left out.</summary>
        HiddenOperations,

        /// <summary>A signed operation is shown as pending.</summary>
        HiddenSignature,

        /// <summary>An earlier certificate takes a pending operation's place.</summary>
        ReplayedCertificate,

        /// <summary>A pending operation is listed last.</summary>
        WrongOrder,

        /// <summary>A pending operation is said to sign another structure.</summary>
        WrongStructure,

        /// <summary>A group's older directory is shown.</summary>
        OldDirectory,
    }

    /// <summary>Builds a state that never existed from whole earlier states.</summary>
    public static SundrState MixPastStates(SundrServer server, string user, Rng random)
    {
        var state = random.Pick(server.PastStates);
        if (random.Chance(0.3)) state = state.JoinWith(random.Pick(server.PastStates));
        if (random.Chance(0.3)) state = state with { Log = random.Pick(server.PastStates).Log };
        if (random.Chance(0.3))
        {
            var declarations = server.PastStates
                .SelectMany(pastState => pastState.Pending)
                .Where(declaration => declaration.Certificate.User != user)
                .ToList();
            if (declarations.Count > 0) state = state.With(random.Pick(declarations).Certificate);
        }

        // A user refuses a state at once if its own last signature is missing.
        if (random.Chance(0.8) && server.LastStructureOf(user) is { } ownStructure)
            state = state with { Latest = state.Latest.SetItem(user, ownStructure) };
        return state;
    }

    /// <summary>The state that a user sees next, or null if it keeps the one that it has.</summary>
    public SundrState? ChooseState(SundrServer server, string user)
    {
        if (ShouldTell(Lie.UncheckedReply))
            return random.Chance(0.5) ? MixPastStates(server, user, random) : InventState(server, user);

        var lastStructure = server.LastStructureOf(user);
        var lastNumber = lastStructure?.Vector[user] ?? 0;
        var nextRead = new UpdateCertificate(user, lastNumber + 1, Change: null);
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var state = InventState(server, user);
            var check = new ReplyCheck(config, user, new VersionList(state.Latest, state.Pending));
            if (check.FindLie(lastStructure, nextRead) is null) return state;
        }

        return null;
    }

    /// <summary>The server and the store also alter their replies.</summary>
    public void AlterReplies(Simulation run)
    {
        var forger = new ReplyForger(config, random.Fork("altered"));
        forger.InterceptReplies(run);
    }

    private static double PickChance(Lie lie, Rng random)
    {
        var isRare = lie is Lie.UncheckedReply or Lie.HiddenOperations;
        return isRare ? random.Pick([0, 0, 0, 0.03]) : random.Pick([0, 0.1, 0.6]);
    }

    /// <summary>
    /// Builds a false state for a user. Each other user's operations appear as signed up to some
    /// point. The next ones appear as pending, and the rest are hidden.
    /// </summary>
    private SundrState InventState(SundrServer server, string user)
    {
        var state = new SundrState { Log = ChooseLog(server, user) };
        var allStructures = server.SignedStructures;
        var visibleStructures = new List<VersionStructure>();
        var declarations = new List<Declared>();
        foreach (var signer in users)
        {
            var structures = allStructures.Where(structure => structure.User == signer).ToList();
            var visibleCount = structures.Count;
            var signedCount = structures.Count;
            if (signer != user)
            {
                // The signer may have declared one more operation than it has signed.
                visibleCount = structures.Count + 1 - PickStepsBack(Lie.HiddenOperations);
                var maxSignedCount = Math.Min(structures.Count, visibleCount);
                signedCount = Math.Max(0, maxSignedCount - PickStepsBack(Lie.HiddenSignature));
            }

            visibleStructures.AddRange(structures.Take(signedCount));
            if (signedCount > 0) state = state.With(structures[signedCount - 1]);
            for (var number = signedCount + 1; number <= visibleCount; number++)
            {
                if (!server.Declarations.ContainsKey((signer, number))) break;
                var shownNumber = Math.Max(1, number - PickStepsBack(Lie.ReplayedCertificate));
                declarations.Add(server.Declarations[(signer, shownNumber)]);
            }
        }

        state = ChooseDirectories(state, visibleStructures);
        return AddPendingOperations(state, declarations);
    }

    /// <summary>Gives each group its newest directory, or an older one.</summary>
    private SundrState ChooseDirectories(SundrState state, List<VersionStructure> structures)
    {
        var latest = state.Latest;
        foreach (var group in config.MembersByGroup.Keys)
        {
            var stepsBack = PickStepsBack(Lie.OldDirectory);
            var directory = structures
                .Where(structure => structure.Tables.ContainsKey(group))
                .OrderBy(structure => structure.Vector[group])
                .SkipLast(stepsBack)
                .LastOrDefault();
            latest = latest.Remove(group);
            if (directory is not null) latest = latest.Add(group, directory);
        }

        return state with { Latest = latest };
    }

    private SundrState AddPendingOperations(SundrState state, List<Declared> declarations)
    {
        foreach (var declaration in declarations.OrderBy(PickSortKey))
        {
            state = ShouldTell(Lie.WrongStructure)
                ? state.With(declaration.Certificate)
                : state with { Pending = state.Pending.Add(declaration) };
        }

        return state;
    }

    /// <summary>The sums of the vectors give the true order, because vectors only grow.</summary>
    private int PickSortKey(Declared declaration) =>
        ShouldTell(Lie.WrongOrder) ? int.MaxValue : declaration.Expected.Vector.Numbers.Values.Sum();

    /// <summary>A log that some user sees, and that has this user's last line.</summary>
    private ImmutableList<LogEntry> ChooseLog(SundrServer server, string user)
    {
        var ownLastLine = server.StateFor(user).Log.LastOrDefault(line => line.User == user);
        var logs = users.Select(other => server.StateFor(other).Log)
            .Where(log => ownLastLine is null || log.Contains(ownLastLine));
        return ShouldTell(Lie.HiddenOperations) ? random.Pick([.. logs]) : logs.MaxBy(log => log.Count)!;
    }

    private bool ShouldTell(Lie lie) => random.Chance(_chanceByLie[lie]);

    /// <summary>The number of steps by which a lie goes back; 0 if it is not told.</summary>
    private int PickStepsBack(Lie lie) => ShouldTell(lie) ? random.Pick([1, 1, 2]) : 0;
}
