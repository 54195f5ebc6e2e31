using System.Collections.Immutable;

namespace Workbook.Sundr;

/// <summary>
/// Everything that a server has been told. A state is immutable, so a lying server can show any of
/// its earlier states again.
/// </summary>
public sealed record SundrState
{
    /// <summary>The straw man's log (§3.1).</summary>
    public ImmutableList<LogEntry> Log { get; init; } = [];

    /// <summary>
    /// The version structure list: the newest signature for each user and for each group's
    /// directory.
    /// </summary>
    public ImmutableSortedDictionary<string, VersionStructure> Latest { get; init; } =
        ImmutableSortedDictionary.Create<string, VersionStructure>(StringComparer.Ordinal);

    /// <summary>
    /// What is declared and not yet signed, in the order in which it came: the pending version
    /// list.
    /// </summary>
    public ImmutableList<Declared> Pending { get; init; } = [];

    /// <summary>
    /// What a user will sign who is shown this (§3.4.2). Everybody can compute it: the server, the
    /// user, and those who are shown its operation before it has signed.
    /// </summary>
    public static VersionStructure Expect(
        IReadOnlyDictionary<string, VersionStructure> latest,
        IReadOnlyList<Declared> pending,
        UpdateCertificate certificate)
    {
        var vector = latest.Aggregate(VersionVector.None, (sum, one) => sum.With(one.Key, one.Value.Vector[one.Key]));
        foreach (var one in pending)
        {
            vector = vector.Next(one.Certificate.User);
            if (one.Certificate.Group is { } changed && !IsContained(one, latest)) vector = vector.Next(changed);
        }

        vector = vector.Next(certificate.User);
        if (certificate.Group is { } group) vector = vector.Next(group);
        var named = pending.Select(one => new PendingOperation(
            one.Certificate.User, one.Certificate.Number, SundrKeys.HashOf(one.Expected.Text)));
        return new(certificate.User, vector, [.. named], ImmutableDictionary<string, string>.Empty);
    }

    /// <summary>
    /// Whether somebody who was done earlier has put it into the group's directory already.
    /// </summary>
    public static bool IsContained(Declared one, IReadOnlyDictionary<string, VersionStructure> latest) =>
        latest.TryGetValue(one.Certificate.Group!, out var group) && one.Expected.Vector.IsWithin(group.Vector);

    /// <summary>The same after somebody has declared what it will do.</summary>
    public SundrState With(UpdateCertificate certificate) =>
        this with { Pending = Pending.Add(new(certificate, Expect(Latest, Pending, certificate))) };

    /// <summary>Returns this state with a newly signed version structure added.</summary>
    public SundrState With(VersionStructure signed)
    {
        var latest = Latest.SetItem(signed.User, signed);
        foreach (var group in signed.Tables.Keys.Where(one => one != signed.User))
        {
            // Slow members may be done late: the directory is never taken back to theirs.
            if (!latest.TryGetValue(group, out var old) || signed.Vector[group] > old.Vector[group])
                latest = latest.SetItem(group, signed);
        }

        return this with { Latest = latest, Pending = Pending.RemoveAll(one => one.Certificate.User == signed.User) };
    }

    /// <summary>
    /// The newest of two states, user by user: what a server would have to show who wants to undo a
    /// fork.
    /// </summary>
    public SundrState JoinedWith(SundrState other) => this with
    {
        Log = [.. Log, .. other.Log.Except(Log)],
        Latest = other.Latest.Aggregate(Latest, (all, one) =>
            all.TryGetValue(one.Key, out var own) && own.Vector[one.Key] >= one.Value.Vector[one.Key] ? all
                : all.SetItem(one.Key, one.Value)),
        Pending =
        [
            .. Pending,
            .. other.Pending.Where(one => Pending.TrueForAll(own => own.Certificate.User != one.Certificate.User)),
        ],
    };
}
