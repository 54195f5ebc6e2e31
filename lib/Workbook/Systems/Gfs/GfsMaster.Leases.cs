using Workbook.Sim;

namespace Workbook.Gfs;

// Leases (§3.1). A new lease, a snapshot and a clone all need a chunk that nobody is changing, so
// each begins with RevokeAndRaiseVersion.
public sealed partial class GfsMaster
{
    /// <summary>Figure 2, steps 1 and 2: names the primary, or grants a lease first.</summary>
    private async Task<Message> FindPrimary(FindLeaseHolder request)
    {
        if (RefuseIfUnwritable(request) is { } refusal) return refusal;

        var file = _log.Files.GetValueOrDefault(request.File) ?? new GfsFile([]);
        var index = request.Index ?? Math.Max(0, file.Chunks.Count - 1);
        if (index > file.Chunks.Count) return RefuseGap(request.File, file);
        if (index == file.Chunks.Count) return await AllocateChunk(request.File, file, index, copyOf: null);

        var handle = file.Chunks[index];
        if (_busyChunks.Contains(handle)) return RefuseBusyFile(request.File);

        // A snapshot shares this chunk, so it is copied before the first write (§3.4).
        if (_log.CountReferences(handle) > 1) return await AllocateChunk(request.File, file, index, copyOf: handle);
        return await FindOrGrantLease(request, index, handle);
    }

    private async Task<Message> FindOrGrantLease(FindLeaseHolder request, int index, long handle)
    {
        // A replica holds the lease.
        var chunk = _chunks[handle];
        var hasPrimaryFailed = request.FailedVersion == new HeldChunk(handle, VersionOf(handle));
        if (chunk.Primary is { } primary && Now < chunk.LeaseEnd && !hasPrimaryFailed)
            return new ChunkLocation(index, handle, VersionOf(handle), chunk.Replicas, primary);

        // Otherwise the chunk gets a new version (§4.5), and an up-to-date replica gets the lease.
        _busyChunks.Add(handle);
        var replicas = await RevokeAndRaiseVersion(handle);
        var reply = replicas.Count > 0
            ? await GrantNewLease(index, handle, replicas)
            : RefuseUnavailable(request.File, index, handle);
        _busyChunks.Remove(handle);
        return reply;
    }

    private async Task<Message> GrantNewLease(int index, long handle, IReadOnlyList<NodeId> replicas)
    {
        var chunk = _chunks[handle];
        var primary = Random.Pick(replicas);

        // A chunk has at most one primary, so the old lease must have ended (§3.1).
        AssertInvariant(chunk.Primary is null);
        IReadOnlyList<NodeId> secondaries = [.. replicas.Where(server => server != primary)];
        var lease = new GrantLease(handle, VersionOf(handle), secondaries, options.Lease);
        var isGranted = await Call(primary, lease, options.RpcTimeout) is not null;

        // The master counts the lease from the reply, so the primary started counting earlier. A
        // grant without a reply may still arrive; then only the version stops that primary.
        chunk.Replicas = replicas;
        chunk.Primary = primary;
        chunk.LeaseEnd = isGranted ? Now + options.Lease : default;
        chunk.LatestLeaseEnd = Now + options.LongestLease;
        return isGranted
            ? new ChunkLocation(index, handle, lease.Version, replicas, primary)
            : new Refused(GfsError.NotNow, $"{primary} was to lead, and does not answer.");
    }

    /// <summary>
    /// Extends a busy primary's lease without a new version. The primary counts the new lease from
    /// when it sent its heartbeat, so it stops before the master believes the lease over.
    /// </summary>
    private bool TryExtendLease(HeldChunk lease, NodeId server)
    {
        if (!_chunks.TryGetValue(lease.Handle, out var chunk) || chunk.Primary != server) return false;
        if (VersionOf(lease.Handle) != lease.Version) return false;
        if (_busyChunks.Contains(lease.Handle) || Now >= chunk.LeaseEnd) return false;

        chunk.LeaseEnd = Now + options.Lease;
        chunk.LatestLeaseEnd = Now + options.LongestLease;
        return true;
    }

    /// <summary>
    /// Stops all mutations of a chunk, and raises its version, so that a replica that does not
    /// answer becomes stale. Returns the up-to-date replicas.
    /// </summary>
    private async Task<IReadOnlyList<NodeId>> RevokeAndRaiseVersion(long handle, NodeId? excludedServer = null)
    {
        var chunk = _chunks[handle];

        // The master revokes the old lease. Without an answer, it waits until that expires (§3.1).
        var isRevoked = false;
        if (chunk.Primary is { } primary)
        {
            var revoke = new RevokeLease(handle, VersionOf(handle));
            isRevoked = await Call(primary, revoke, 2 * options.RpcTimeout) is not null;
        }

        if (!isRevoked && rules.OutwaitOldLease && chunk.LatestLeaseEnd > Now)
        {
            LeasesOutwaited++;
            await Sleep(chunk.LatestLeaseEnd - Now);
        }

        chunk.Primary = null;
        chunk.LeaseEnd = default;
        chunk.LatestLeaseEnd = default;
        List<NodeId> replicas = [.. CurrentReplicasOf(handle).Where(server => server != excludedServer)];
        return rules.NewVersionPerLease
            ? await AssignNewVersion(handle, replicas, (_, version) => new RaiseVersion(handle, version))
            : replicas;
    }

    /// <summary>
    /// Gives a chunk a new version (§4.5). The version counts only when all servers that were told
    /// have acknowledged it. If one is silent, the others get the next number, so that a late
    /// message cannot make it look current. Each number is logged first, so that it is never
    /// reused.
    /// </summary>
    private async Task<IReadOnlyList<NodeId>> AssignNewVersion(
        long handle, IReadOnlyList<NodeId> servers, Func<NodeId, long, IRequest<Done>> createOrder)
    {
        AssertInvariant(_busyChunks.Contains(handle));

        // newVersion counts on from the highest number that any server may have heard of.
        var (version, newVersion) = _log.Versions[handle];
        while (servers.Count > 0)
        {
            newVersion++;
            if (rules.LogVersionFirst) _log.SetVersions(handle, version, newVersion);

            var calls = servers.Select(server => Call(server, createOrder(server, newVersion), options.RpcTimeout));
            var replies = await Task.WhenAll(calls);
            NodeId[] confirmedServers = [.. servers.Where((_, index) => replies[index] is not null)];
            foreach (var server in confirmedServers) _chunks[handle].VersionByServer[server.Name] = newVersion;

            var isRoundComplete = confirmedServers.Length == servers.Count;
            if (isRoundComplete || (confirmedServers.Length > 0 && !rules.CompleteVersionRound))
            {
                AssertInvariant(newVersion > VersionOf(handle));
                _log.SetVersions(handle, newVersion, newVersion);
                return confirmedServers;
            }

            // The servers that answered have the chunk, even if the first order was to create it.
            servers = confirmedServers;
            createOrder = (_, nextVersion) => new RaiseVersion(handle, nextVersion);
        }

        return [];
    }

    /// <summary>
    /// Creates a chunk at the end of a file, or replaces a chunk that a snapshot shares. In that
    /// case, each server copies the old chunk on its own disk.
    /// </summary>
    private async Task<Message> AllocateChunk(string path, GfsFile file, int index, long? copyOf)
    {
        List<NodeId> servers = copyOf is { } sourceHandle
            ? CurrentReplicasOf(sourceHandle)
            : [.. RankServersByLoad().Take(options.Replicas)];
        var hasJustBooted = Now - _bootedAt < options.FailureTimeout;
        if (servers.Count == 0 || (servers.Count < options.Replicas && hasJustBooted))
        {
            return copyOf is not null
                ? RefuseUnavailable(path, index, copyOf.Value)
                : new Refused(GfsError.NotNow, "Not enough servers have said yet that they are up.");
        }

        // The handle is logged before any server hears of it, so that it is never reused.
        var handle = _log.Versions.Count + 1L;
        _log.SetVersions(handle, version: 0, promised: 0);
        _chunks[handle] = new ChunkState();
        _busyChunks.Add(handle);

        var replicas = await AssignNewVersion(
            handle,
            servers,
            (server, version) => new CreateChunk(handle, version, copyOf, _incarnationByServer[server]));
        if (replicas.Count > 0)
        {
            var chunksBefore = file.Chunks.Take(index);
            var chunksAfter = file.Chunks.Skip(index + 1);
            _log.SetFile(path, file with { Chunks = [.. chunksBefore, handle, .. chunksAfter] });
        }

        var reply = replicas.Count > 0
            ? await GrantNewLease(index, handle, replicas)
            : new Refused(GfsError.NotNow, "No server has answered.");
        _busyChunks.Remove(handle);
        return reply;
    }

    /// <summary>
    /// Stops all mutations of a file's chunks. Returns false if one of them is busy, or has got no
    /// new version. A late copy of an old grant could then still make a primary for it.
    /// </summary>
    private async Task<bool> TryStopMutations(GfsFile file)
    {
        if (file.Chunks.Any(_busyChunks.Contains)) return false;
        _busyChunks.UnionWith(file.Chunks);
        var replicasPerChunk = await Task.WhenAll(file.Chunks.Select(handle => RevokeAndRaiseVersion(handle)));
        _busyChunks.ExceptWith(file.Chunks);
        return Array.TrueForAll(replicasPerChunk, replicas => replicas.Count > 0);
    }
}
