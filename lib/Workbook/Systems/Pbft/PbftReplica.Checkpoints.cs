using Workbook.Sim;

namespace Workbook.Pbft;

// Checkpoints (§4.3) keep the log short, and let a replica that has fallen behind catch up. Every
// few numbers, each replica saves its state and sends the state's digest to all. A quorum of equal
// digests makes the checkpoint stable, and the log up to its number can be dropped.
public partial class PbftReplica
{
    /// <summary>Its own states by number, from the stable checkpoint on.</summary>
    private readonly SortedDictionary<long, Snapshot> _snapshots = [];

    /// <summary>The checkpoints that are not stable yet, by number and signer.</summary>
    private readonly SortedDictionary<long, Dictionary<NodeId, Checkpoint>> _checkpointVotes = [];

    /// <summary>The state goes to the disk first, because others may have to fetch it.</summary>
    private void TakeCheckpoint()
    {
        var values = _store.Select(entry => new StoredValue(entry.Key, entry.Value));
        var state = new Snapshot(LastExecuted, [.. values], [.. _lastAnswerByClient.Values]);
        Persist(state);

        var checkpoint = key.Sign(new Checkpoint(state.Number, state.ComputeDigest()));
        Note(new ReachedState(state.Number, checkpoint.Digest, IsFetched: false));
        Multicast(checkpoint);
        OnCheckpoint(checkpoint);
    }

    private void OnCheckpoint(Checkpoint checkpoint)
    {
        var number = checkpoint.Number;
        if (!_proofs.IsInWindow(number, StableCheckpoint)) return;

        _checkpointVotes.TryAdd(number, []);
        var votes = _checkpointVotes[number];
        votes[checkpoint.Signer] = checkpoint;

        // Wait until this replica has the checkpoint, too. It needs its log to get that far.
        if (LastExecuted < number || !votes.TryGetValue(Self, out var ownVote)) return;
        var proof = votes.Values.Where(vote => vote.Digest == ownVote.Digest).ToList();
        if (proof.Count < Quorum) return;
        AdoptStableCheckpoint(new StableCheckpoint(number, proof));
        PersistAll();
    }

    /// <summary>One sender is enough, because a quorum has signed the state's digest.</summary>
    private void OnStateTransfer(StateTransfer transfer)
    {
        var (stable, state) = transfer;
        var isStateNeeded = state?.Number == stable.Number
            && stable.Number >= StableCheckpoint.Number
            && stable.Number > LastExecuted;
        if (!isStateNeeded && stable.Number <= StableCheckpoint.Number) return;

        if (isStateNeeded)
        {
            Apply(state!);
            Note(new ReachedState(stable.Number, state!.ComputeDigest(), IsFetched: true));
        }

        AdoptStableCheckpoint(stable);
        PersistAll();
    }

    /// <summary>Raises the water marks, and drops all that the checkpoint covers.</summary>
    private void AdoptStableCheckpoint(StableCheckpoint stable)
    {
        Assert(stable.Number >= StableCheckpoint.Number);
        StableCheckpoint = stable;
        DropUpTo(stable.Number, _log);
        DropUpTo(stable.Number, _checkpointVotes);
        DropUpTo(stable.Number - 1, _snapshots);
        if (LastExecuted < stable.Number && _snapshots.TryGetValue(stable.Number, out var state))
            InstallSnapshot(state);
    }

    private void InstallSnapshot(Snapshot state)
    {
        LastExecuted = state.Number;
        _store.Clear();
        _lastAnswerByClient.Clear();
        foreach (var (name, value) in state.Values) _store[name] = value;
        foreach (var answer in state.Answers) _lastAnswerByClient[answer.ClientId] = answer;
        _pendingRequests.RemoveAll(request => IsExecuted(request.Operation!));
    }

    private static void DropUpTo<T>(long lastNumber, SortedDictionary<long, T> table)
    {
        var obsoleteNumbers = table.Keys.TakeWhile(number => number <= lastNumber).ToList();
        foreach (var number in obsoleteNumbers) table.Remove(number);
    }
}
