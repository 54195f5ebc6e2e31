using Workbook.Sim;

namespace Workbook.Gfs;

// The master re-replicates lost copies (§4.3), and collects garbage (§4.4).
public sealed partial class GfsMaster
{
    /// <summary>
    /// The master runs at most two clones per five servers (§6.2.5), so that repair leaves
    /// bandwidth for clients.
    /// </summary>
    private const double ClonesPerServer = 0.4;

    private int _runningClones;

    private async Task MaintainPeriodically()
    {
        while (true)
        {
            await Sleep(options.HeartbeatInterval);
            var expiredFiles = _log.Files.Where(file => Now - file.Value.DeletedAt >= options.KeepDeleted).ToList();
            foreach (var (path, _) in expiredFiles) _log.Remove(path);

            // Just after a boot, a server that has not reported yet may still be alive.
            if (Now - _bootedAt >= options.FailureTimeout) StartClones();
        }
    }

    /// <summary>Priority goes to the fewest copies, and then to live files (§4.3).</summary>
    private void StartClones()
    {
        var underReplicatedChunks =
            from file in _log.Files.Values
            from handle in file.Chunks.Distinct()
            let copies = CurrentReplicasOf(handle).Count
            where copies > 0 && copies < options.Replicas && !_busyChunks.Contains(handle)
            let isDeleted = file.DeletedAt is not null
            orderby copies, isDeleted
            select handle;
        var maxClones = Math.Max(1, ClonesPerServer * _lastHeartbeatByServer.Count);
        foreach (var handle in underReplicatedChunks.Distinct().ToList())
        {
            if (_runningClones >= maxClones) return;

            var replicas = CurrentReplicasOf(handle);
            var targets = RankServersByLoad().Where(server => !replicas.Contains(server)).ToList();
            if (targets.Count > 0) Spawn(() => CloneReplica(handle, targets[0]));
        }
    }

    /// <summary>Mutations stop during a clone, because the new copy would miss them.</summary>
    private async Task CloneReplica(long handle, NodeId target)
    {
        _runningClones++;
        _busyChunks.Add(handle);
        var replicas = rules.QuietWhileCloning ? await RevokeAndRaiseVersion(handle) : CurrentReplicasOf(handle);
        if (replicas.Count > 0 && !replicas.Contains(target))
        {
            var version = VersionOf(handle);
            var order = new CloneChunk(handle, version, From: Random.Pick(replicas), _incarnationByServer[target]);
            var isDone = await Call(target, order, 2 * options.RpcTimeout) is not null;
            if (isDone)
            {
                _chunks[handle].VersionByServer[target.Name] = version;
                FinishedClones++;
            }
        }

        _busyChunks.Remove(handle);
        _runningClones--;
    }

    /// <summary>Drops a faulty replica, unless it is the last one.</summary>
    private async Task ExcludeReplica(Failing replica)
    {
        var (handle, faultyServer) = replica;
        if (!_chunks.TryGetValue(handle, out var chunk)) return;

        var isAlreadyStale = chunk.VersionByServer.GetValueOrDefault(faultyServer.Name) < VersionOf(handle);
        if (isAlreadyStale) return;

        var isLastReplica = CurrentReplicasOf(handle).TrueForAll(server => server == faultyServer);
        if (isLastReplica || _busyChunks.Contains(handle)) return;

        _busyChunks.Add(handle);
        await RevokeAndRaiseVersion(handle, excludedServer: faultyServer);
        _busyChunks.Remove(handle);
    }

    /// <summary>Garbage (§4.4): an orphaned chunk, or a stale replica that is not needed.</summary>
    private bool IsGarbage(HeldChunk chunk)
    {
        if (!_chunks.ContainsKey(chunk.Handle) || _busyChunks.Contains(chunk.Handle)) return false;
        if (!IsInAFile(chunk.Handle)) return true;

        var isStale = chunk.Version < VersionOf(chunk.Handle);
        return isStale && CurrentReplicasOf(chunk.Handle).Count >= options.Replicas;
    }

    /// <summary>Whether a file names the chunk, even a deleted file that can be restored.</summary>
    internal bool IsInAFile(long handle) => _log.CountReferences(handle) > 0;
}
