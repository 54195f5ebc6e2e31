using System.Collections.Immutable;

namespace Workbook.Sundr;

/// <summary>
/// Everything that a server has received. A state is immutable, so a lying server can show any of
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
    /// The pending version list: the operations that are declared but not yet signed, in order of
    /// arrival.
    /// </summary>
    public ImmutableList<Declared> Pending { get; init; } = [];

    /// <summary>
    /// The structure that a user will sign after seeing these lists (§3.4.2). Everybody can compute
    /// it: the server, the user, and others who see the operation while it is pending.
    /// </summary>
    public static VersionStructure Expect(
        IReadOnlyDictionary<string, VersionStructure> latest,
        IReadOnlyList<Declared> pending,
        UpdateCertificate certificate)
    {
        var vector = latest.Aggregate(
            VersionVector.None, (sum, entry) => sum.With(entry.Key, entry.Value.Vector[entry.Key]));
        foreach (var open in pending)
        {
            vector = vector.Next(open.Certificate.User);
            if (open.Certificate.Group is { } changed && !IsContained(open, latest)) vector = vector.Next(changed);
        }

        vector = vector.Next(certificate.User);
        if (certificate.Group is { } group) vector = vector.Next(group);
        var named = pending.Select(open => new PendingOperation(
            open.Certificate.User, open.Certificate.Number, SundrKeys.HashOf(open.Expected.Text)));
        return new(certificate.User, vector, [.. named], ImmutableDictionary<string, string>.Empty);
    }

    /// <summary>
    /// Whether another member has already put this pending change into the group's directory.
    /// </summary>
    public static bool IsContained(Declared open, IReadOnlyDictionary<string, VersionStructure> latest) =>
        latest.TryGetValue(open.Certificate.Group!, out var group)
        && group.Vector[open.Certificate.User] >= open.Certificate.Number;

    /// <summary>Returns this state with a newly declared operation added.</summary>
    public SundrState With(UpdateCertificate certificate) =>
        this with { Pending = Pending.Add(new(certificate, Expect(Latest, Pending, certificate))) };

    /// <summary>Returns this state with a newly signed version structure added.</summary>
    public SundrState With(VersionStructure signed)
    {
        var latest = Latest.SetItem(signed.User, signed);
        foreach (var group in signed.Tables.Keys.Where(owner => owner != signed.User))
        {
            // A slow member may commit late. Its older directory must not replace a newer one.
            if (!latest.TryGetValue(group, out var old) || signed.Vector[group] > old.Vector[group])
                latest = latest.SetItem(group, signed);
        }

        return this with { Latest = latest, Pending = Pending.RemoveAll(open => open.Certificate.User == signed.User) };
    }

    /// <summary>
    /// Merges two states, and takes the newer structure of each user. A server that wants to undo a
    /// fork must show this state.
    /// </summary>
    public SundrState JoinedWith(SundrState other) => this with
    {
        Log = [.. Log, .. other.Log.Except(Log)],
        Latest = other.Latest.Aggregate(Latest, (all, entry) =>
            all.TryGetValue(entry.Key, out var own) && own.Vector[entry.Key] >= entry.Value.Vector[entry.Key] ? all
                : all.SetItem(entry.Key, entry.Value)),
        Pending =
        [
            .. Pending,
            .. other.Pending.Where(open => Pending.TrueForAll(own => own.Certificate.User != open.Certificate.User)),
        ],
    };
}
