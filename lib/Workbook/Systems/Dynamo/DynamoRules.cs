namespace Workbook.Dynamo;

/// <summary>
/// The rules of Dynamo and its shopping cart, all switched on. Switch one off and look for a run
/// that goes wrong.
/// </summary>
public sealed partial record DynamoRules
{
    /// <summary>All rules switched on.</summary>
    public static readonly DynamoRules All = new();

    /// <summary>
    /// A node keeps all versions that conflict (§4.4). Otherwise the last writer wins, and an
    /// acknowledged write is lost.
    /// </summary>
    public bool KeepSiblings { get; init; } = true;

    /// <summary>
    /// Each version has a dot: its coordinator's name and counter, kept apart from the clock that
    /// its writer had read. The paper has a single clock instead. With that, the second of two puts
    /// at one coordinator erases the first.
    /// </summary>
    public bool DotPerWrite { get; init; } = true;

    /// <summary>
    /// A fallback node takes the place of a replica that does not answer (§4.6). Otherwise a put
    /// fails, although enough nodes are running.
    /// </summary>
    public bool SloppyQuorum { get; init; } = true;

    /// <summary>
    /// A fallback node passes its copy on to the replica (§4.6). Otherwise the replicas never get
    /// the write.
    /// </summary>
    public bool HandOffHints { get; init; } = true;

    /// <summary>
    /// A get updates the replicas that it finds behind (§5). Otherwise they stay stale until
    /// anti-entropy comes by.
    /// </summary>
    public bool ReadRepair { get; init; } = true;

    /// <summary>
    /// Replicas compare their keys in the background (§4.7). Otherwise a key that nobody reads can
    /// stay stale forever.
    /// </summary>
    public bool AntiEntropy { get; init; } = true;

    /// <summary>
    /// A preference list skips the tokens of nodes that it already has (§4.3). Otherwise all copies
    /// may be on one disk.
    /// </summary>
    public bool DistinctNodes { get; init; } = true;

    /// <summary>
    /// A key belongs to the next nodes on a ring (§4.2). Otherwise its hash modulo the number of
    /// nodes decides, and a new node moves most keys.
    /// </summary>
    public bool ConsistentHashing { get; init; } = true;

    /// <summary>
    /// A node has many random tokens (§4.2). Otherwise it has one, and some nodes get far more than
    /// their share of the keys.
    /// </summary>
    public bool VirtualNodes { get; init; } = true;

    /// <summary>
    /// Every node also gossips with a well-known node (§4.8.2). Otherwise two rings may never hear
    /// of each other.
    /// </summary>
    public bool Seeds { get; init; } = true;

    /// <summary>
    /// A cart remembers which adds were removed (Shapiro and others, §3.3.5). Otherwise it is the
    /// paper's cart, and a merge brings a removed item back.
    /// </summary>
    public bool ObservedRemove { get; init; } = true;
}
