using System.Collections.Immutable;
using System.Linq.Expressions;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Workbook.Data;

/// <summary>
/// The size of any record, in bytes of a compact binary format. Memory bounds and the simulated
/// cost of disks and networks use it.
/// </summary>
/// <remarks>
/// A number takes as many bytes as in memory. A string takes one byte per character, or two if any
/// is above U+00FF. Strings and collections begin with their length, and anything else that may be
/// null begins with one byte. An object that two records share counts twice.
/// </remarks>
internal static class RecordSize
{
    /// <summary>The assumed size of a part that is not plain data, such as a delegate.</summary>
    private const int Unknown = 32;

    /// <summary>The total size of some records. It is a guess if one contains a cycle.</summary>
    public static long Of<T>(ReadOnlySpan<T> records)
    {
        try
        {
            return Sum(records, depth: 0);
        }
        catch (InsufficientExecutionStackException)
        {
            return records.Length * (Unsafe.SizeOf<T>() + (long)Unknown);
        }
    }

    private static long Sum<T>(ReadOnlySpan<T> items, int depth)
    {
        if (Sizer<T>.Fixed is { } each) return (long)each * items.Length;
        var measure = Sizer<T>.Measure;
        var bytes = 0L;
        foreach (var item in items) bytes += measure(item, depth);
        return bytes;
    }

    private static long Part<T>(T value, int depth) =>
        depth > RecordType.MaxDepth ? throw new InsufficientExecutionStackException()
        : Sizer<T>.Fixed ?? (value is null ? 1 : Sizer<T>.Measure(value, depth + 1));

    /// <summary>The size that all values of a type share. Null if their sizes differ.</summary>
    private static int? FixedSize(Type type)
    {
        if (RecordType.WhyNotPlain(type) is not null) return Unknown;
        if (!type.IsValueType || type == typeof(BigInteger) || RecordType.Is(type, typeof(Nullable<>))) return null;
        if (RecordType.IsValue(type)) return RuntimeHelpers.SizeOf(type.TypeHandle);
        var sizes = Array.ConvertAll(RecordType.FieldsOf(type), field => FixedSize(field.FieldType));
        return sizes.Contains(null) ? null : Math.Max(1, sizes.Sum() ?? 0);
    }

    private static Func<T, int, long> MeasureOf<T>()
    {
        var type = typeof(T);
        if (type == typeof(string)) return (text, _) => Text((string?)(object?)text);
        if (type == typeof(BigInteger)) return (number, _) => 1 + ((BigInteger)(object)number!).GetByteCount();
        if (Nullable.GetUnderlyingType(type) is { } inner) return Bind(nameof(Optional), inner);
        if (RecordType.Is(type, typeof(ValueTuple<,>))) return Bind(nameof(Pair), type.GenericTypeArguments);
        if (RecordType.Is(type, typeof(ImmutableArray<>))) return Bind(nameof(Immutable), type.GenericTypeArguments);
        return RecordType.ItemOf(type) is { } item ? Bind(nameof(Items), item) : Fields<T>();

        static Func<T, int, long> Bind(string method, params Type[] types) =>
            RecordType.Bind<Func<T, int, long>>(typeof(RecordSize), method, types);
    }

    private static long Text(string? text) =>
        text is null ? 1
        : LengthBytes((2L * text.Length) + 1)
            + (text.AsSpan().ContainsAnyExceptInRange('\0', '\u00FF') ? 2L * text.Length : text.Length);

    private static long Optional<T>(T? value, int depth)
        where T : struct => value is { } present ? 1 + Part(present, depth) : 1;

    private static long Pair<T1, T2>((T1, T2) pair, int depth) => Part(pair.Item1, depth) + Part(pair.Item2, depth);

    private static long Immutable<T>(ImmutableArray<T> items, int depth) =>
        Items(ImmutableCollectionsMarshal.AsArray(items), depth);

    private static long Items<T>(IEnumerable<T>? items, int depth)
    {
        if (items is null) return 1;
        ReadOnlySpan<T> all = items as T[] ?? [.. items];
        return LengthBytes(all.Length + 1L) + Sum(all, depth);
    }

    /// <summary>Compiles <c>Part(record.A) + Part(record.B) + …</c> over all fields.</summary>
    private static Func<T, int, long> Fields<T>()
    {
        var record = Expression.Parameter(typeof(T));
        var depth = Expression.Parameter(typeof(int));
        Expression sum = Expression.Constant(typeof(T).IsValueType ? 0L : 1L);
        foreach (var field in RecordType.FieldsOf(typeof(T)))
        {
            sum = Expression.Add(sum, field.FieldType.IsPointer || field.FieldType.IsFunctionPointer
                ? Expression.Constant((long)Unknown)
                : Expression.Call(
                    typeof(RecordSize), nameof(Part), [field.FieldType], Expression.Field(record, field), depth));
        }

        var measure = Expression.Lambda<Func<T, int, long>>(sum, record, depth).Compile();
        return (value, level) => value is null ? 1 : measure(value, level);
    }

    /// <summary>A length is written with seven bits per byte.</summary>
    private static int LengthBytes(long length) => (BitOperations.Log2((ulong)length) + 7) / 7;

    /// <summary>Remembers per type how its values are measured.</summary>
    private static class Sizer<T>
    {
        public static readonly int? Fixed = FixedSize(typeof(T));

        public static readonly Func<T, int, long> Measure = Fixed is { } bytes ? (_, _) => bytes : MeasureOf<T>();
    }
}
