using System.Numerics;
using System.Runtime.InteropServices;

namespace Workbook.Check;

/// <summary>
/// Hashes classes four characters at a time, because gets return long texts in a history of
/// appends. Deliberate collisions would only slow down the check of the attacker's own
/// history.
/// </summary>
internal sealed class OperationClassComparer : IEqualityComparer<OperationClass>
{
    public static readonly OperationClassComparer Instance = new();

    private const ulong Multiplier = 0x517C_C1B7_2722_0A95;

    public bool Equals(OperationClass left, OperationClass right) => left.Equals(right);

    public int GetHashCode(OperationClass operationClass)
    {
        var hash = operationClass.IsResultKnown ? 1UL : 0;
        hash = Mix(hash, operationClass.Function);
        hash = Mix(hash, operationClass.Argument);
        hash = Mix(hash, operationClass.Expected);
        hash = Mix(hash, operationClass.Result);
        hash = Mix(hash, operationClass.Client);
        return (int)(hash >> 32);
    }

    private static ulong Mix(ulong hash, string? text)
    {
        if (text is null) return Mix(hash, ulong.MaxValue);
        var words = MemoryMarshal.Cast<char, ulong>(text);
        foreach (var word in words) hash = Mix(hash, word);
        foreach (var letter in text.AsSpan(words.Length * 4)) hash = Mix(hash, letter);
        return Mix(hash, (ulong)text.Length);
    }

    private static ulong Mix(ulong hash, ulong word) => (BitOperations.RotateLeft(hash, 5) ^ word) * Multiplier;
}
