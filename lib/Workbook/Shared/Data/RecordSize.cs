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
    private const int GuessedBytes = 32;

    private const int NullFlagBytes = 1;

    /// <summary>The total size of some records. It is a guess if one contains a cycle.</summary>
    public static long Of<T>(ReadOnlySpan<T> records)
    {
        try
        {
            return SumSizes(records, depth: 0);
        }
        catch (InsufficientExecutionStackException)
        {
            return records.Length * (Unsafe.SizeOf<T>() + (long)GuessedBytes);
        }
    }

    private static long SumSizes<T>(ReadOnlySpan<T> items, int depth)
    {
        if (Sizer<T>.FixedBytes is { } itemSize) return (long)itemSize * items.Length;
        var measure = Sizer<T>.Measure;
        var bytes = 0L;
        foreach (var item in items) bytes += measure(item, depth);
        return bytes;
    }

    private static long MeasurePart<T>(T value, int depth)
    {
        if (depth > RecordType.MaxDepth) throw new InsufficientExecutionStackException();
        if (Sizer<T>.FixedBytes is { } size) return size;
        return value is null ? NullFlagBytes : Sizer<T>.Measure(value, depth + 1);
    }

    /// <summary>The size that all values of a type share. Null if their sizes differ.</summary>
    private static int? FixedSizeOf(Type type)
    {
        if (RecordType.ExplainWhyNotPlain(type) is not null) return GuessedBytes;
        if (!type.IsValueType || type == typeof(BigInteger) || RecordType.IsGeneric(type, typeof(Nullable<>)))
            return null;
        if (RecordType.IsScalar(type)) return RuntimeHelpers.SizeOf(type.TypeHandle);

        var sizes = Array.ConvertAll(RecordType.FieldsOf(type), field => FixedSizeOf(field.FieldType));
        if (sizes.Contains(null)) return null;

        // Even a struct without fields takes one byte.
        return Math.Max(1, sizes.Sum() ?? 0);
    }

    private static Func<T, int, long> CreateMeasurer<T>()
    {
        var type = typeof(T);
        if (type == typeof(string)) return (text, _) => MeasureString((string?)(object?)text);
        if (type == typeof(BigInteger)) return (number, _) => MeasureInteger((BigInteger)(object)number!);
        if (Nullable.GetUnderlyingType(type) is { } valueType) return BindMethod(nameof(MeasureNullable), valueType);
        if (RecordType.IsGeneric(type, typeof(ValueTuple<,>)))
            return BindMethod(nameof(MeasurePair), type.GenericTypeArguments);
        if (RecordType.IsGeneric(type, typeof(ImmutableArray<>)))
            return BindMethod(nameof(MeasureImmutableArray), type.GenericTypeArguments);
        if (RecordType.ItemTypeOf(type) is { } itemType) return BindMethod(nameof(MeasureCollection), itemType);
        return CompileFieldMeasurer<T>();

        static Func<T, int, long> BindMethod(string method, params Type[] types) =>
            RecordType.BindMethod<Func<T, int, long>>(typeof(RecordSize), method, types);
    }

    private static long MeasureString(string? text)
    {
        if (text is null) return NullFlagBytes;

        // The prefix holds the length, and one more bit for the characters' width.
        var prefix = (2L * text.Length) + 1;
        var bytesPerCharacter = text.AsSpan().ContainsAnyExceptInRange('\0', '\u00FF') ? 2L : 1L;
        return MeasureLengthPrefix(prefix) + (bytesPerCharacter * text.Length);
    }

    /// <summary>One byte for the length, and then the number.</summary>
    private static long MeasureInteger(BigInteger number) => 1 + number.GetByteCount();

    private static long MeasureNullable<T>(T? value, int depth)
        where T : struct => value.HasValue ? NullFlagBytes + MeasurePart(value.Value, depth) : NullFlagBytes;

    private static long MeasurePair<T1, T2>((T1, T2) pair, int depth) =>
        MeasurePart(pair.Item1, depth) + MeasurePart(pair.Item2, depth);

    private static long MeasureImmutableArray<T>(ImmutableArray<T> items, int depth) =>
        MeasureCollection(ImmutableCollectionsMarshal.AsArray(items), depth);

    private static long MeasureCollection<T>(IEnumerable<T>? items, int depth)
    {
        if (items is null) return NullFlagBytes;
        ReadOnlySpan<T> span = items as T[] ?? [.. items];

        // The prefix is the length plus one, which leaves 0 for null.
        return MeasureLengthPrefix(span.Length + 1L) + SumSizes(span, depth);
    }

    /// <summary>Compiles the sum of <see cref="MeasurePart"/> over all fields.</summary>
    private static Func<T, int, long> CompileFieldMeasurer<T>()
    {
        var record = Expression.Parameter(typeof(T));
        var depth = Expression.Parameter(typeof(int));
        Expression sum = Expression.Constant(typeof(T).IsValueType ? 0L : NullFlagBytes);
        foreach (var field in RecordType.FieldsOf(typeof(T)))
        {
            var isPointer = field.FieldType.IsPointer || field.FieldType.IsFunctionPointer;
            if (isPointer)
            {
                sum = Expression.Add(sum, Expression.Constant((long)GuessedBytes));
                continue;
            }

            var fieldValue = Expression.Field(record, field);
            var size = Expression.Call(typeof(RecordSize), nameof(MeasurePart), [field.FieldType], fieldValue, depth);
            sum = Expression.Add(sum, size);
        }

        var measure = Expression.Lambda<Func<T, int, long>>(sum, record, depth).Compile();
        return (value, level) => value is null ? NullFlagBytes : measure(value, level);
    }

    /// <summary>A length is written with seven bits per byte.</summary>
    private static int MeasureLengthPrefix(long length) => (BitOperations.Log2((ulong)length) + 7) / 7;

    /// <summary>Remembers per type how its values are measured.</summary>
    private static class Sizer<T>
    {
        public static readonly int? FixedBytes = FixedSizeOf(typeof(T));

        public static readonly Func<T, int, long> Measure =
            FixedBytes is { } bytes ? (_, _) => bytes : CreateMeasurer<T>();
    }
}
