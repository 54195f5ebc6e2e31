using System.Collections.Immutable;
using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>
/// A server's lies, put together from everything that users have ever signed or declared. The liar
/// usually tries a lie on the users' own checks before it tells it. So users go on for long, and a
/// gap in their checks is soon found.
/// </summary>
/// <param name="world">The keys, the groups and the rules.</param>
/// <param name="users">The users.</param>
/// <param name="dice">Decides the lies.</param>
internal sealed class SundrLiar(SundrWorld world, IReadOnlyList<string> users, Rng dice)
{
    private const int MostTries = 12;

    /// <summary>The probability that one part of a reply is false.</summary>
    private readonly double _often = dice.NextLogUniform(0.03, 0.5);

    /// <summary>The probability that a lie is told untried.</summary>
    private readonly double _careless = dice.Pick([0, 0.01, 0.1]);

    /// <summary>Builds a state that never existed from whole earlier states.</summary>
    public static SundrState Mixed(SundrServer server, string user, Rng dice)
    {
        var state = dice.Pick(server.Past);
        if (dice.Chance(0.3)) state = state.JoinedWith(dice.Pick(server.Past));
        if (dice.Chance(0.3)) state = state with { Log = dice.Pick(server.Past).Log };
        if (dice.Chance(0.3) && server.Past.SelectMany(past => past.Pending)
            .Where(open => open.Certificate.User != user)
            .ToList() is { Count: > 0 } declared)
        {
            state = state.With(dice.Pick(declared).Certificate);
        }

        // A user refuses a state at once if its own last signature is missing.
        return dice.Chance(0.8) && server.Signatures.LastOrDefault(signed => signed.User == user) is { } own
            ? state with { Latest = state.Latest.SetItem(user, own) } : state;
    }

    /// <summary>The state that a user sees next, or null if it keeps the one that it has.</summary>
    public SundrState? Choose(SundrServer server, string user)
    {
        if (dice.Chance(_careless)) return dice.Chance(0.5) ? Mixed(server, user, dice) : MadeUp(server, user);
        var last = server.Signatures.LastOrDefault(signed => signed.User == user);
        var read = new UpdateCertificate(user, (last?.Vector[user] ?? 0) + 1, null);
        return Enumerable.Range(0, MostTries).Select(_ => MadeUp(server, user)).FirstOrDefault(
            state => new ShownCheck(world, user, new(state.Latest, state.Pending)).FindLie(last, read) is null);
    }

    /// <summary>Shows each user's work up to some point, and its next step as pending.</summary>
    private SundrState MadeUp(SundrServer server, string user)
    {
        var (all, seen) = (server.Signatures, server.ShownTo(user));
        var counts = users.ToDictionary(other => other, Count);
        var state = new SundrState { Log = LogFor(server, user) };
        List<VersionStructure> signed = [.. all.Where(known => known.Vector[known.User] <= counts[known.User])];
        foreach (var own in signed.GroupBy(structure => structure.User)) state = state.With(own.Last());
        foreach (var group in world.Members.Keys)
        {
            var tables = signed.Where(structure => structure.Tables.ContainsKey(group))
                .OrderBy(structure => structure.Vector[group]).ToList();
            if (tables.ElementAtOrDefault(tables.Count - 1 - Back()) is { } table)
                state = state with { Latest = state.Latest.SetItem(group, table) };
        }

        var pending = users.Where(other => other != user)
            .SelectMany(other => Enumerable.Repeat((other, counts[other] + 1 - Back()), IsFalse() ? dice.Next(3) : 1))
            .Select(server.Declarations.GetValueOrDefault).OfType<Declared>()
            .OrderBy(open => IsFalse() ? dice.Next(2) * int.MaxValue : open.Expected.Vector.Numbers.Values.Sum());
        foreach (var open in pending)
            state = IsFalse() ? state.With(open.Certificate) : state with { Pending = state.Pending.Add(open) };
        return state;

        int Count(string other)
        {
            var newest = all.Count(structure => structure.User == other);
            return other == user || !IsFalse() ? newest
                : dice.Chance(0.5) ? newest - 1
                : (seen.Latest.GetValueOrDefault(other)?.Vector[other] ?? 0) + dice.Next(-1, 2);
        }
    }

    /// <summary>A log that some user sees, and that has this user's last line.</summary>
    private ImmutableList<LogEntry> LogFor(SundrServer server, string user)
    {
        var own = server.ShownTo(user).Log.LastOrDefault(line => line.User == user);
        var logs = users.Select(other => server.ShownTo(other).Log).Where(log => own is null || log.Contains(own));
        return IsFalse() ? dice.Pick([.. logs]) : logs.MaxBy(log => log.Count)!;
    }

    private bool IsFalse() => dice.Chance(_often);

    private int Back() => IsFalse() ? dice.Next(1, 3) : 0;
}
