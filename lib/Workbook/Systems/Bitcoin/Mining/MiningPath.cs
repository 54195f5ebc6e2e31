using System.Runtime.Intrinsics;

namespace Workbook.Bitcoin;

/// <summary>The number of headers hashed at once. Every choice gives the same result.</summary>
public enum MiningPath
{
    /// <summary>The widest vectors that this processor has in its hardware.</summary>
    Widest,

    /// <summary>One header after the other; on every processor.</summary>
    Scalar,

    /// <summary>Four headers at a time, in vectors of 128 bits.</summary>
    Vector128,

    /// <summary>Eight headers at a time, in vectors of 256 bits.</summary>
    Vector256,

    /// <summary>Sixteen headers at a time, in vectors of 512 bits.</summary>
    Vector512,
}

/// <summary>The vector widths that this processor supports.</summary>
public static class MiningPaths
{
    /// <summary>The widths that the hardware has, the narrowest first.</summary>
    public static IReadOnlyList<MiningPath> Supported { get; } =
        [.. Enum.GetValues<MiningPath>().Where(path => path != MiningPath.Widest && IsSupported(path))];

    /// <summary>Replaces <see cref="MiningPath.Widest"/> with an actual width.</summary>
    /// <exception cref="ArgumentException">This processor does not have it.</exception>
    internal static MiningPath Resolve(MiningPath path)
    {
        if (path == MiningPath.Widest) return Supported[^1];
        if (Supported.Contains(path)) return path;
        throw new ArgumentException(
            $"This processor does not have {path}; take one of {string.Join(", ", Supported)}, or {MiningPath.Widest}.",
            nameof(path));
    }

    private static bool IsSupported(MiningPath path) => path switch
    {
        MiningPath.Scalar => true,
        MiningPath.Vector128 => Vector128.IsHardwareAccelerated,
        MiningPath.Vector256 => Vector256.IsHardwareAccelerated,
        MiningPath.Vector512 => Vector512.IsHardwareAccelerated,
        _ => false,
    };
}
