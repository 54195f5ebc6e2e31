using System.Numerics;
using System.Runtime.InteropServices;

namespace Workbook.Check;

/// <summary>
/// Hashes meanings four characters at a time, because gets return long texts in a history of
/// appends. Deliberate collisions would only slow down the check of the attacker's own
/// history.
/// </summary>
internal sealed class MeaningHash : IEqualityComparer<Meaning>
{
    public static readonly MeaningHash Instance = new();

    private const ulong Multiplier = 0x517C_C1B7_2722_0A95;

    public bool Equals(Meaning left, Meaning right) => left.Equals(right);

    public int GetHashCode(Meaning meaning)
    {
        var hash = meaning.IsKnown ? 1UL : 0;
        hash = Add(hash, meaning.Function);
        hash = Add(hash, meaning.Argument);
        hash = Add(hash, meaning.Expected);
        hash = Add(hash, meaning.Result);
        hash = Add(hash, meaning.Client);
        return (int)(hash >> 32);
    }

    private static ulong Add(ulong hash, string? text)
    {
        if (text is null) return Add(hash, ulong.MaxValue);
        var fours = MemoryMarshal.Cast<char, ulong>(text);
        foreach (var four in fours) hash = Add(hash, four);
        foreach (var letter in text.AsSpan(fours.Length * 4)) hash = Add(hash, letter);
        return Add(hash, (ulong)text.Length);
    }

    private static ulong Add(ulong hash, ulong word) => (BitOperations.RotateLeft(hash, 5) ^ word) * Multiplier;
}
