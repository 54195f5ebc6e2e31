using System.Security.Cryptography;

namespace Workbook.Parts.Keys;

/// <summary>
/// RFC 6979, §3.2 with HMAC-SHA256: the nonces that a key tries for a hash, one after another. A
/// nonce that repeats for two hashes, or that others can guess, gives the key away; these follow
/// from key and hash alone.
/// </summary>
internal ref struct DeterministicNonces
{
    private readonly byte[] _k = new byte[32];
    private readonly byte[] _v = new byte[32];
    private bool _first = true;

    /// <param name="key">The private key's 32 bytes.</param>
    /// <param name="hash">The hash as a number modulo n, 32 bytes (<c>bits2octets</c>).</param>
    public DeterministicNonces(ReadOnlySpan<byte> key, ReadOnlySpan<byte> hash)
    {
        _v.AsSpan().Fill(0x01);
        Update([0x00, .. key, .. hash]);
        Update([0x01, .. key, .. hash]);
    }

    /// <summary>The next 32 bytes to try. The caller rejects 0, and numbers from n on.</summary>
    public ReadOnlySpan<byte> Next()
    {
        if (!_first) Update([0x00]);
        _first = false;
        HMACSHA256.HashData(_k, _v, _v);
        return _v;
    }

    private readonly void Update(ReadOnlySpan<byte> data)
    {
        HMACSHA256.HashData(_k, [.. _v, .. data], _k);
        HMACSHA256.HashData(_k, _v, _v);
    }
}
