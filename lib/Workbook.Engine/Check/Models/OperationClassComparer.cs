using System.Numerics;
using System.Runtime.InteropServices;

namespace Workbook.Check;

/// <summary>
/// Compares operation classes, with a fast hash that takes four characters at a time. Speed
/// matters, because gets return long texts in a history of appends. The hash need not resist
/// attacks: collisions only slow down the check.
/// </summary>
internal sealed class OperationClassComparer : IEqualityComparer<OperationClass>
{
    public static readonly OperationClassComparer Instance = new();

    private const int CharactersPerWord = sizeof(ulong) / sizeof(char);

    /// <summary>The multiplier and the rotation below are those of FxHash.</summary>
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
        foreach (var letter in text.AsSpan(words.Length * CharactersPerWord)) hash = Mix(hash, letter);
        return Mix(hash, (ulong)text.Length);
    }

    private static ulong Mix(ulong hash, ulong word) => (BitOperations.RotateLeft(hash, 5) ^ word) * Multiplier;
}
