using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>One hash of one block's header.</summary>
/// <param name="Miner">The peer that has tried it.</param>
/// <param name="Height">The block's height.</param>
/// <param name="Nonce">The nonce in the header.</param>
/// <param name="Hash">The header's hash.</param>
/// <param name="Wins">Whether the hash meets the target.</param>
internal sealed record MiningAttempt(NodeId Miner, int Height, uint Nonce, Hash256 Hash, bool Wins);

/// <summary>
/// The search for a proof of work (§4), one nonce at a time, so that a reader can watch it.
/// <see cref="Miner"/> does the same at full speed.
/// </summary>
internal sealed class StepwiseMiner(NodeId miner, BlockTemplate template, long extraNonce)
{
    private readonly HeaderHasher _hasher = new(template.BuildHeader(extraNonce).ToBytes());
    private uint _nonce;

    /// <summary>The hash of the block that this one is to follow.</summary>
    public Hash256 PreviousHash => template.Previous;

    /// <summary>Hashes the header with the next nonce, starting at 1.</summary>
    public MiningAttempt TryNext()
    {
        Span<byte> bytes = stackalloc byte[Hash256.Size];
        _nonce++;
        _hasher.ComputeHash(_nonce, bytes);
        var hash = new Hash256(bytes);
        return new(miner, template.Height, _nonce, hash, template.Target.IsMetBy(hash));
    }

    /// <summary>The whole block, with the nonce that was tried last.</summary>
    public BitcoinBlock BuildBlock() => template.Build(extraNonce, _nonce);
}
