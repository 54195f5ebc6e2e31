using Workbook.Rpc;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>One call of a clerk's <c>Get</c> or <c>Put</c>.</summary>
/// <param name="client">The client that calls.</param>
/// <param name="put">The arguments of a put; null for a get.</param>
/// <param name="invokedAt">The moment of the call.</param>
internal sealed class VersionCall(NodeId client, string key, PutVersion? put, Moment invokedAt)
{
    public NodeId Client => client;

    public string Key => key;

    public PutVersion? PutRequest => put;

    public Moment InvokedAt => invokedAt;

    public Moment? ReturnedAt { get; set; }

    /// <summary>Null until the call returns. A put has only a result.</summary>
    public VersionReply? Answer { get; set; }

    /// <summary>The client's requests during the call, and the replies to them.</summary>
    public List<Packet> Packets { get; } = [];

    /// <summary>Whether the client was told that nothing has changed.</summary>
    public bool IsRefused => Answer?.Result is VersionResult.WrongVersion or VersionResult.NoKey;

    /// <summary>The number of puts that the clerk has sent during the call.</summary>
    public int PutAttempts => Packets.Count(packet => packet.Message is PutVersion);

    /// <summary>The version that the key has surely reached when this call returns.</summary>
    public long ProvenVersion
    {
        get
        {
            if (Answer?.Result != VersionResult.Done) return 0;
            return put is null ? Answer.Version : put.Version + 1;
        }
    }

    /// <summary><c>“a”, version 1</c>, or <c>NoKey</c>.</summary>
    public string Outcome => put is null && Answer?.Result == VersionResult.Done
        ? $"“{Answer.Value}”, version {Answer.Version}"
        : Answer?.Result.ToString() ?? "null";

    /// <summary>A caption for the call's return, or for its request if it is still open.</summary>
    public Caption? Caption => ReturnedAt is { } returnedAt
        ? new(returnedAt, $"{this} returns {Outcome}.")
        : Packets.FirstOrDefault()?.ToCaption($"{this} is under way.");

    /// <summary><c>c1's Put(k, “a”, 0)</c></summary>
    public override string ToString() =>
        put is null ? $"{client}'s Get({key})" : $"{client}'s Put({key}, “{put.Value}”, {put.Version})";
}
