using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>
/// A program for a stack machine without loops. An output's script sets the condition for spending
/// it. An input's script runs first, and must meet that condition.
/// </summary>
/// <param name="bytes">The program. NBitcoin reads and runs it.</param>
[TypeFormatterSource]
public sealed class BitcoinScript(ReadOnlySpan<byte> bytes) : IEquatable<BitcoinScript>, IDisplay
{
    /// <summary>A longer script is refused when it runs.</summary>
    private const int MaxBytes = 10_000;

    private readonly byte[] _bytes = bytes.ToArray();

    /// <summary>No instructions.</summary>
    public static BitcoinScript Empty { get; } = new([]);

    /// <summary>The length in bytes.</summary>
    public int Length => _bytes.Length;

    /// <summary>The bytes.</summary>
    public ReadOnlySpan<byte> Span => _bytes;

    /// <summary>Whether no input can ever spend it, so that nobody need remember it.</summary>
    public bool IsUnspendable => Span.StartsWith((byte)Opcode.OP_RETURN) || Length > MaxBytes;

    /// <summary>
    /// Builds a script from instructions, bytes and numbers:
    /// <c>BitcoinScript.Of(Opcode.OP_HASH160, hash, Opcode.OP_EQUAL)</c>.
    /// </summary>
    public static BitcoinScript Of(params IEnumerable<ScriptItem> items) =>
        new([.. items.SelectMany(item => item.Bytes)]);

    /// <summary>A copy of the script's bytes.</summary>
    public byte[] ToBytes() => [.. _bytes];

    /// <summary>The bytes in hexadecimal.</summary>
    public string ToHex() => Hex.Of(_bytes);

    /// <summary>The maximum number of signature checks that it can cause.</summary>
    /// <param name="exact">False counts 20 keys for each OP_CHECKMULTISIG.</param>
    public int CountSignatureChecks(bool exact) => (int)new NBitcoin.Script(_bytes).GetSigOpCount(exact);

    /// <summary>Whether the bytes are the same.</summary>
    public bool Equals(BitcoinScript? other) => other is not null && Span.SequenceEqual(other.Span);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as BitcoinScript);

    /// <inheritdoc/>
    public override int GetHashCode() => _bytes.Aggregate(Length, (hash, part) => (hash * 31) + part);

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>The instructions by name, and pushed bytes in hexadecimal.</summary>
    public override string ToString()
    {
        var words = new List<string>();
        foreach (var operation in new NBitcoin.Script(_bytes).ToOps())
        {
            var isTruncatedPush = operation.IsInvalid && operation.PushData is not null;
            words.Add(isTruncatedPush ? "[cut off]" : $"{operation}");
        }

        return string.Join(' ', words);
    }

    /// <summary>The items that the script pushes, or null if it does anything else.</summary>
    internal List<byte[]>? GetPushedItems()
    {
        var items = new List<byte[]>();
        foreach (var operation in new NBitcoin.Script(_bytes).ToOps())
        {
            if (operation.IsInvalid || operation.PushData is null) return null;
            items.Add(operation.PushData);
        }

        return items;
    }

    /// <summary>The number of at most four bytes that the script pushes first, or null.</summary>
    internal long? ReadFirstNumber()
    {
        var operation = new NBitcoin.ScriptReader(_bytes).Read();
        if (operation is null || operation.IsInvalid) return null;
        return operation.PushData?.Length <= sizeof(int) ? operation.GetLong() : null;
    }
}
