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
    public static VersionStructure PredictStructure(
        IReadOnlyDictionary<string, VersionStructure> latest,
        IReadOnlyList<Declared> pending,
        UpdateCertificate certificate)
    {
        var vector = VersionVector.None;
        foreach (var (owner, structure) in latest) vector = vector.With(owner, structure.Vector[owner]);
        foreach (var operation in pending)
        {
            vector = vector.Increment(operation.Certificate.User);
            if (operation.Certificate.Group is { } changedGroup && !IsInDirectory(operation, latest))
                vector = vector.Increment(changedGroup);
        }

        vector = vector.Increment(certificate.User);
        if (certificate.Group is { } group) vector = vector.Increment(group);

        var references = pending.Select(operation => new PendingOperation(
            operation.Certificate.User, operation.Certificate.Number, SundrKeys.HashOf(operation.Expected.Text)));
        return new(certificate.User, vector, [.. references], ImmutableDictionary<string, string>.Empty);
    }

    /// <summary>
    /// Whether another member has already put this pending change into the group's directory.
    /// </summary>
    public static bool IsInDirectory(Declared operation, IReadOnlyDictionary<string, VersionStructure> latest) =>
        latest.TryGetValue(operation.Certificate.Group!, out var group)
        && group.Vector[operation.Certificate.User] >= operation.Certificate.Number;

    /// <summary>The pending changes that the group's newest directory still lacks.</summary>
    internal static List<UpdateCertificate> FindUnappliedChanges(VersionList versions, string group) => versions.Pending
        .Where(operation => operation.Certificate.Group == group && !IsInDirectory(operation, versions.Latest))
        .Select(operation => operation.Certificate)
        .ToList();

    /// <summary>Returns this state with a newly declared operation added.</summary>
    public SundrState With(UpdateCertificate certificate)
    {
        var expectedStructure = PredictStructure(Latest, Pending, certificate);
        return this with { Pending = Pending.Add(new Declared(certificate, expectedStructure)) };
    }

    /// <summary>Returns this state with a newly signed version structure added.</summary>
    public SundrState With(VersionStructure structure)
    {
        var latest = Latest.SetItem(structure.User, structure);
        foreach (var group in structure.Tables.Keys.Where(owner => owner != structure.User))
        {
            // A slow member may commit late. Its older directory must not replace a newer one.
            if (!latest.TryGetValue(group, out var directory) || structure.Vector[group] > directory.Vector[group])
                latest = latest.SetItem(group, structure);
        }

        var pending = Pending.RemoveAll(operation => operation.Certificate.User == structure.User);
        return this with { Latest = latest, Pending = pending };
    }

    /// <summary>
    /// Merges two states, and takes the newer structure of each user. A server that wants to undo a
    /// fork must show this state.
    /// </summary>
    public SundrState JoinWith(SundrState other)
    {
        var latest = Latest;
        foreach (var (owner, structure) in other.Latest)
        {
            var isUpToDate = latest.ContainsKey(owner) && latest[owner].Vector[owner] >= structure.Vector[owner];
            if (!isUpToDate) latest = latest.SetItem(owner, structure);
        }

        var pendingUsers = Pending.Select(operation => operation.Certificate.User);
        var newOperations = other.Pending.Where(operation => !pendingUsers.Contains(operation.Certificate.User));
        var newLines = other.Log.Except(Log);
        return this with { Log = [.. Log, .. newLines], Latest = latest, Pending = [.. Pending, .. newOperations] };
    }
}
