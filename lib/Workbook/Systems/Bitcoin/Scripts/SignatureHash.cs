namespace Workbook.Bitcoin;

/// <summary>
/// The parts of a transaction that a signature covers. This is the signature's last byte.
/// </summary>
[Flags]
public enum SignatureHashType
{
    /// <summary>All inputs and all outputs.</summary>
    All = 1,

    /// <summary>All inputs, and no output: anybody may say where the money goes.</summary>
    None = 2,

    /// <summary>All inputs, and the output with the input's own number.</summary>
    Single = 3,

    /// <summary>
    /// With one of the others: of the inputs only this one, so that anybody may add more.
    /// </summary>
    AnyoneCanPay = 0x80,
}

/// <summary>
/// Computes the hash that an input's signature signs. There are two algorithms: the first client's,
/// including its mistakes, and the one for witness programs (BIP 143), which also signs the amount.
/// </summary>
public static class SignatureHash
{
    private const int TypeMask = 0x1f;

    /// <summary>The hash by the first client's algorithm.</summary>
    /// <param name="transaction">The transaction that spends.</param>
    /// <param name="input">The input's number.</param>
    /// <param name="script">The output's script, from the last OP_CODESEPARATOR on.</param>
    /// <param name="type">The type: any number, of which the bits of
    /// <see cref="SignatureHashType"/> count and all are signed.</param>
    /// <returns>
    /// The hash. It is the number 1 if the type is Single and the input has no matching output: an
    /// old bug that is now a rule.
    /// </returns>
    /// <exception cref="ArgumentOutOfRangeException">There is no such input.</exception>
    public static Hash256 Legacy(Transaction transaction, int input, ReadOnlySpan<byte> script, int type)
    {
        Known(transaction, input);
        if (IsSingle(type) && input >= transaction.Outputs.Count) return Hash256.Parse($"{1:x64}");
        script = Script.Without(script, [(byte)Opcode.OP_CODESEPARATOR], out _);
        var onlyThis = IsAnyoneCanPay(type);
        var inputs = onlyThis ? 1 : transaction.Inputs.Count;
        var outputs = IsNone(type) ? 0 : IsSingle(type) ? input + 1 : transaction.Outputs.Count;

        var bytes = new byte[12 + CompactSize.Length((ulong)inputs) + (inputs * (OutPoint.Size + 5))
            + CompactSize.Sized(script.Length)
            + CompactSize.Length((ulong)outputs) + transaction.Outputs.Take(outputs).Sum(output => output.Size + 9)];
        var writer = new ByteWriter(bytes);
        writer.Int32(transaction.Version);
        writer.Count(inputs);
        for (var index = 0; index < transaction.Inputs.Count; index++)
        {
            if (onlyThis && index != input) continue;
            var spender = transaction.Inputs[index];
            writer.OutPoint(spender.Previous);
            writer.Sized(index == input ? script : default);
            writer.UInt32(index != input && (IsNone(type) || IsSingle(type)) ? 0 : spender.Sequence);
        }

        writer.Count(outputs);
        for (var index = 0; index < outputs; index++)
            (IsSingle(type) && index != input ? Blank : transaction.Outputs[index]).Write(ref writer);
        writer.UInt32(transaction.LockTime);
        writer.Int32(type);
        return Hash256.Twice(bytes.AsSpan(0, writer.Position));
    }

    /// <summary>The hash for witness programs of version 0 (BIP 143).</summary>
    /// <param name="transaction">The transaction that spends.</param>
    /// <param name="input">The input's number.</param>
    /// <param name="script">The output's script, from the last OP_CODESEPARATOR on.</param>
    /// <param name="amount">
    /// The amount of the spent output, in satoshis. If a signer is given a wrong amount, its
    /// signature is useless.
    /// </param>
    /// <param name="type">The type: any number.</param>
    /// <exception cref="ArgumentOutOfRangeException">There is no such input.</exception>
    public static Hash256 Witness(
        Transaction transaction, int input, ReadOnlySpan<byte> script, long amount, int type) =>
        Witness(transaction, input, script, amount, type, new WitnessHashes(transaction));

    internal static Hash256 Witness(
        Transaction transaction, int input, ReadOnlySpan<byte> script, long amount, int type, WitnessHashes hashes)
    {
        Known(transaction, input);
        var spender = transaction.Inputs[input];
        var isAll = !IsNone(type) && !IsSingle(type);
        var bytes = new byte[156 + CompactSize.Sized(script.Length)];
        var writer = new ByteWriter(bytes);
        writer.Int32(transaction.Version);
        writer.Hash(IsAnyoneCanPay(type) ? Hash256.Zero : hashes.Previous);
        writer.Hash(isAll && !IsAnyoneCanPay(type) ? hashes.Sequences : Hash256.Zero);
        writer.OutPoint(spender.Previous);
        writer.Sized(script);
        writer.Int64(amount);
        writer.UInt32(spender.Sequence);
        writer.Hash(isAll ? hashes.Outputs
            : IsSingle(type) && input < transaction.Outputs.Count ? WitnessHashes.Of([transaction.Outputs[input]])
            : Hash256.Zero);
        writer.UInt32(transaction.LockTime);
        writer.Int32(type);
        return Hash256.Twice(bytes);
    }

    /// <summary>The placeholder for an output that is not signed.</summary>
    private static TxOutput Blank { get; } = new(-1, Script.Empty);

    private static bool IsNone(int type) => (type & TypeMask) == (int)SignatureHashType.None;

    private static bool IsSingle(int type) => (type & TypeMask) == (int)SignatureHashType.Single;

    private static bool IsAnyoneCanPay(int type) => (type & (int)SignatureHashType.AnyoneCanPay) != 0;

    private static void Known(Transaction transaction, int input)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        if (input < 0 || input >= transaction.Inputs.Count)
            throw new ArgumentOutOfRangeException(
                nameof(input), $"The transaction has {transaction.Inputs.Count} inputs; there is no input {input}.");
    }
}
