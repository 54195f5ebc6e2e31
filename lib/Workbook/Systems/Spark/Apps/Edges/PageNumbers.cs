using System.Numerics;
using System.Runtime.CompilerServices;
using Workbook.Data;

namespace Workbook.Spark.Apps.Edges;

/// <summary>Numbers pages from 0, in the order in which they first appear.</summary>
/// <remarks>
/// Most large graphs name their pages by small integers. Those are looked up in an array, which is
/// much smaller than a hash table, and keeps neighbours together.
/// </remarks>
internal sealed class PageNumbers
{
    private const int MaxDigits = 7;

    private readonly List<string> _names = [];
    private readonly KeyNumbers _otherNames = new();
    private readonly List<int> _numberByOtherName = [];

    /// <summary>A page's number plus 1, or 0 if no page has that id.</summary>
    private int[] _numberById = [];

    public string[] ToNames() => [.. _names];

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public int GetOrAdd(ByteString name)
    {
        if (ParseId(name.Span) is not { } id)
        {
            var index = _otherNames.GetOrAdd(name);
            if (index == _numberByOtherName.Count) _numberByOtherName.Add(Add(name));
            return _numberByOtherName[index];
        }

        if (id >= _numberById.Length) Array.Resize(ref _numberById, (int)BitOperations.RoundUpToPowerOf2((uint)id + 1));
        if (_numberById[id] == 0) _numberById[id] = Add(name) + 1;
        return _numberById[id] - 1;
    }

    private int Add(ByteString name)
    {
        _names.Add(name.ToString());
        return _names.Count - 1;
    }

    /// <summary>The name as a small integer. It is null for any other name, such as 007.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int? ParseId(ReadOnlySpan<byte> name)
    {
        if (name.Length > MaxDigits || name is [] or [(byte)'0', _, ..]) return null;

        var id = 0;
        foreach (var digit in name)
        {
            if (!char.IsAsciiDigit((char)digit)) return null;
            id = (10 * id) + digit - '0';
        }

        return id;
    }
}
