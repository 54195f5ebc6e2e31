namespace Workbook.Sundr;

/// <summary>
/// The checks that a server's reply must pass before a user signs anything (§3.3.2, §3.4.2). Each
/// returns the lie that it finds, or null.
/// </summary>
/// <param name="config">The keys, the groups and the rules.</param>
/// <param name="user">The user who checks.</param>
/// <param name="reply">The server's reply.</param>
internal sealed class ReplyCheck(SundrConfig config, string user, VersionList reply)
{
    /// <summary>The signed structures, and those that pending operations are to sign.</summary>
    private readonly VersionStructure[] _structures =
        [.. reply.Latest.Values, .. reply.Pending.Select(declaration => declaration.Expected)];

    /// <param name="lastStructure">The user's last signed structure, if any.</param>
    /// <param name="certificate">The user's operation, or null if it has declared none.</param>
    public string? FindLie(VersionStructure? lastStructure, UpdateCertificate? certificate)
    {
        var rules = config.Rules;
        var lie = CheckSignatures() ?? CheckNumbers();
        if (rules.RememberOwnLast) lie ??= CheckOwnStructure(lastStructure);
        if (rules.RequireTotalOrder) lie ??= CheckOrder(certificate) ?? CheckPendingOrder() ?? CheckGroups();
        if (rules.NamePendingOperations) lie ??= CheckPendingHashes();
        return lie;
    }

    private string? CheckSignatures()
    {
        foreach (var (owner, structure) in reply.Latest)
        {
            var coversOwner = owner == structure.User || structure.Tables.ContainsKey(owner);
            if (!config.Keys.IsSigned(structure) || !coversOwner) return $"{structure.User} has not signed this";
            if (config.FindPermissionError(structure.User, owner) is { } error) return error;
        }

        foreach (var (certificate, _) in reply.Pending)
        {
            if (!config.Keys.IsSigned(certificate)) return $"{certificate.User} has not declared this";
            var owner = certificate.Group ?? certificate.User;
            if (config.FindPermissionError(certificate.User, owner) is { } error) return error;
        }

        return null;
    }

    /// <summary>
    /// Each other user has at most one pending operation, which follows its newest signed one.
    /// Otherwise an old certificate would count as a new operation.
    /// </summary>
    private string? CheckNumbers()
    {
        HashSet<string> seenUsers = [user];
        foreach (var (certificate, expectedStructure) in reply.Pending)
        {
            var signer = certificate.User;
            var number = certificate.Number;
            var isNewSigner = seenUsers.Add(signer);
            if (!isNewSigner || number != SignedCountOf(signer) + 1 || expectedStructure.Vector[signer] != number)
                return $"{signer}-{number} is not {signer}'s next operation";
        }

        return null;
    }

    private string? CheckOwnStructure(VersionStructure? lastStructure) =>
        lastStructure is null || reply.Latest.GetValueOrDefault(user)?.Signature == lastStructure.Signature
            ? null
            : $"its own last vector, {lastStructure.Vector}, is missing";

    /// <summary>All vectors form one order, and the user's next vector comes last in it.</summary>
    private string? CheckOrder(UpdateCertificate? certificate)
    {
        foreach (var (index, structure) in _structures.Index())
        {
            var rival = _structures.Take(index).FirstOrDefault(other => !other.Vector.IsComparableTo(structure.Vector));
            if (rival is not null) return DescribeConflict(rival, structure);
        }

        if (certificate is not null)
        {
            var nextStructure = SundrState.PredictStructure(reply.Latest, reply.Pending, certificate);
            var rival = Array.Find(_structures, other => !other.Vector.IsWithin(nextStructure.Vector));
            return rival is null ? null : DescribeConflict(rival, nextStructure);
        }

        return null;

        static string DescribeConflict(VersionStructure first, VersionStructure second) =>
            $"{first.User}'s {first.Vector} and {second.User}'s {second.Vector} conflict";
    }

    /// <summary>
    /// The list's order decides which of two pending writes wins, so it must be the vectors' order.
    /// </summary>
    private string? CheckPendingOrder()
    {
        foreach (var (earlier, later) in reply.Pending.Zip(reply.Pending.Skip(1)))
        {
            var laterUser = later.Certificate.User;
            var laterNumber = later.Certificate.Number;
            if (earlier.Expected.Vector[laterUser] >= laterNumber)
                return $"{earlier.Certificate.User} has seen {laterUser}-{laterNumber}, which is listed as later";
        }

        return null;
    }

    /// <summary>
    /// Our addition: every change to a group's directory that somebody has seen is either in the
    /// newest directory or still pending. The paper compares only vectors, which lets one change
    /// take another change's number.
    /// </summary>
    private string? CheckGroups()
    {
        foreach (var group in config.MembersByGroup.Keys)
        {
            var pendingChanges = SundrState.FindUnappliedChanges(reply, group);
            foreach (var structure in _structures)
            {
                var seenPendingCount = pendingChanges.Count(change => change.Number <= structure.Vector[change.User]);
                if (structure.Vector[group] > SignedCountOf(group) + seenPendingCount)
                    return $"{structure.User} has seen more changes in {group} than there are";
            }
        }

        return null;
    }

    /// <summary>
    /// Each operation that a structure names as pending has the outcome that the structure's signer
    /// expected.
    /// </summary>
    private string? CheckPendingHashes()
    {
        foreach (var structure in _structures)
        {
            // Older operations can't be checked, because the list no longer has their structures.
            var recentOperations = structure.Pending
                .Where(operation => operation.Number >= SignedCountOf(operation.User));
            foreach (var operation in recentOperations)
            {
                var outcome = Array.Find(_structures, other =>
                    other.User == operation.User && other.Vector[operation.User] == operation.Number);
                if (outcome is null || SundrKeys.HashOf(outcome.Unsigned.Text) != operation.Hash)
                    return $"{structure.User} was told that {operation.User} had seen something else";
            }
        }

        return null;
    }

    /// <summary>The number of signed operations of a user, or of changes in a group.</summary>
    private int SignedCountOf(string owner) => reply.Latest.GetValueOrDefault(owner)?.Vector[owner] ?? 0;
}
