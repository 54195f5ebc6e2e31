using System.Runtime.CompilerServices;
using Workbook.Data;

namespace Workbook.Spark.Apps.Edges;

/// <summary>Numbers pages from 0, in the order in which they first appear.</summary>
/// <remarks>
/// Most large graphs name their pages by small integers. Those are remembered in an array, too,
/// which is much smaller than the hash table, and keeps neighbours together.
/// </remarks>
internal sealed class PageNumbers
{
    private const int MaxDigits = 8;

    /// <summary>The array may have this many entries for each page, so a large id costs nothing.</summary>
    private const int EntriesPerPage = 8;

    private readonly KeyNumbers _numbers = new();

    /// <summary>A page's number plus 1, or 0 if the array doesn't know it.</summary>
    private int[] _numberById = new int[1024];

    public string[] ToNames() => [.. _numbers.Keys.Select(name => name.ToString())];

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int GetOrAdd(ByteString name)
    {
        var id = ParseId(name.Span);
        return id < _numberById.Length && _numberById[id] > 0 ? _numberById[id] - 1 : LookUp(name, id);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int LookUp(ByteString name, int id)
    {
        var number = _numbers.GetOrAdd(name);
        var isNear = id != int.MaxValue && id / EntriesPerPage < number;
        if (isNear && id >= _numberById.Length) Array.Resize(ref _numberById, 2 * id);
        if (id < _numberById.Length) _numberById[id] = number + 1;
        return number;
    }

    /// <summary>The name as an integer. It is <c>int.MaxValue</c> for any other name, such as 007.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int ParseId(ReadOnlySpan<byte> name)
    {
        if (name.Length > MaxDigits || name is [] or [(byte)'0', _, ..]) return int.MaxValue;

        var id = 0;
        foreach (var digit in name)
        {
            if (!char.IsAsciiDigit((char)digit)) return int.MaxValue;
            id = (10 * id) + digit - '0';
        }

        return id;
    }
}
