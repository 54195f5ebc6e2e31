using System.Runtime.InteropServices;
using Workbook.Clusters;
using Workbook.Data;
using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>A node's name, and a code that only its key can compute for one message.</summary>
public readonly record struct Signature(NodeId Signer, ulong Code)
{
    /// <summary>The signer's name.</summary>
    public override string ToString() => Signer.ToString();

    /// <summary>Copies a message, and replaces its signature.</summary>
    internal static T Attach<T>(T message, Signature signature) where T : SignedMessage
    {
        SignedMessage original = message;
        return (T)(original with { Signature = signature });
    }
}

/// <summary>
/// One node's private key, together with everybody's public keys. A node gets only its own, so a
/// liar can check and forward another node's messages, but can't write them.
/// </summary>
/// <remarks>
/// Real signatures are too slow for exploring thousands of runs. Our code is a hash of the message,
/// the signer's name, and a secret that never leaves this class.
/// </remarks>
public sealed class SigningKey
{
    private readonly NodeId _owner;
    private readonly ulong _secret;

    private SigningKey(NodeId owner, ulong secret)
    {
        _owner = owner;
        _secret = secret;
    }

    /// <summary>The message with the owner's signature, in place of any other.</summary>
    public T Sign<T>(T message) where T : SignedMessage =>
        Signature.Attach(message, new Signature(_owner, ComputeCode(message, _owner)));

    /// <summary>
    /// Whether the node that the signature names has signed exactly this message.
    /// </summary>
    public bool IsGenuine(SignedMessage message) => message.Signature.Code == ComputeCode(message, message.Signer);

    /// <summary>Makes a new set of keys. Only the caller can hand them out.</summary>
    internal static Func<NodeId, SigningKey> CreateKeySet(Rng random)
    {
        var secret = random.NextUInt64();
        return owner => new(owner, secret);
    }

    private ulong ComputeCode(SignedMessage message, NodeId signer) =>
        message.Contents.And(signer.Name).And((long)_secret).Value;
}

/// <summary>A quick hash that takes in the parts of a message, one after the other.</summary>
internal readonly record struct Fingerprint(ulong Value)
{
    private const long NullMarker = -1;

    /// <summary>
    /// Begins with the message's kind, so that a prepare can't pass for a commit.
    /// </summary>
    public static Fingerprint Of(Message message) => default(Fingerprint).And(message.GetType().Name);

    public Fingerprint And(long number) => new(StableHash.OfWord((ulong)number, sizeof(long), Value));

    public Fingerprint And(string? text) =>
        text is null ? And(NullMarker) : new(StableHash.Of(MemoryMarshal.AsBytes(text.AsSpan()), Value));

    public Fingerprint And(SignedMessage part) =>
        And((long)part.Contents.Value).And(part.Signer.Name).And((long)part.Signature.Code);

    public Fingerprint And(IReadOnlyList<SignedMessage> parts) =>
        parts.Aggregate(And(parts.Count), (hash, part) => hash.And(part));

    public Fingerprint And(KeyValueRequest? operation)
    {
        if (operation is null) return And(NullMarker);

        var kindHash = (long)Of(operation).Value;
        var hash = And(kindHash).And(operation.ClientId).And(operation.Sequence).And(operation.Key);
        return operation switch
        {
            Put put => hash.And(put.Value),
            Append append => hash.And(append.Value),
            CompareAndSet set => hash.And(set.Expected).And(set.Value),
            _ => hash,
        };
    }
}
