using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
using System.Linq.Expressions;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;

namespace Workbook.Data;

/// <summary>
/// A 64-bit hash of a key that is the same in every process, so that two machines send the key to
/// the same partition without talking. Equal keys have equal hashes.
/// </summary>
/// <remarks>
/// A key may be any type that .NET compares by its parts: a number, a string, a time, or a tuple,
/// record or struct of these.
/// </remarks>
internal static class RecordHash
{
    /// <summary>The reason why a type cannot be a key, and what to do. Null if it can.</summary>
    public static string? WhyNot<TKey>() => Hasher<TKey>.WhyNot;

    /// <summary>The hash of a key.</summary>
    /// <exception cref="ArgumentNullException">The key is null. Its parts may be null.</exception>
    /// <exception cref="NotSupportedException">The key's type cannot be hashed.</exception>
    public static ulong Of<TKey>(TKey key) => key is null ? throw NullKey() : Part(key);

    /// <summary>The exception for a key that is null.</summary>
    public static ArgumentNullException NullKey() => new(null, "a key is null");

    private static ulong Part<T>(T value) => value switch
    {
        null => StableHash.OfWord(0, 0, 1),
        int number => Word((uint)number, 4),
        long number => Word((ulong)number, 8),
        string text => StableHash.Of(MemoryMarshal.AsBytes(text.AsSpan())),
        _ => Hasher<T>.Hash(value),
    };

    /// <summary>Equal values may differ in their bits: −0.0 and 0.0, or 1.0m and 1.00m.</summary>
    private static ulong Value<T>(T value) => value switch
    {
        double number => Real(number),
        float number => Real(number),
        Half number => Real((double)number),
        decimal number => Part(number == 0 ? "0" : number.ToString("G29", CultureInfo.InvariantCulture)),
        DateTime time => Part(time.Ticks),
        DateTimeOffset time => Part(time.UtcTicks),
        BigInteger number => StableHash.Of(number.ToByteArray()),
        _ => StableHash.Of(MemoryMarshal.CreateReadOnlySpan(ref Unsafe.As<T, byte>(ref value), Unsafe.SizeOf<T>())),
    };

    private static ulong Real(double number) =>
        Word(BitConverter.DoubleToUInt64Bits(number == 0 ? 0 : double.IsNaN(number) ? double.NaN : number), 8);

    private static ulong Word(ulong bits, int bytes) => StableHash.OfWord(bits, bytes, 0);

    private static ulong Add(ulong hash, ulong part) => StableHash.OfWord(part, 8, hash);

    private static ulong Optional<T>(T? value)
        where T : struct => Part(value.GetValueOrDefault());

    private static ulong Pair<T1, T2>((T1, T2) pair) => Add(Add(2, Part(pair.Item1)), Part(pair.Item2));

    private static Func<T, ulong> HashOf<T>()
    {
        var type = typeof(T);
        if (RecordType.IsValue(type)) return Value;
        if (Nullable.GetUnderlyingType(type) is { } inner)
            return RecordType.Bind<Func<T, ulong>>(typeof(RecordHash), nameof(Optional), inner);
        if (RecordType.Is(type, typeof(ValueTuple<,>)))
            return RecordType.Bind<Func<T, ulong>>(typeof(RecordHash), nameof(Pair), type.GenericTypeArguments);
        var hash = Fields<T>();
        if (type.IsValueType) return hash;
        return key =>
        {
            RuntimeHelpers.EnsureSufficientExecutionStack();
            return key!.GetType() == type ? hash(key) : throw new NotSupportedException(
                $"A key is a {TypeNames.Of(key.GetType())}, which may compare differently from its base "
                    + $"{TypeNames.Of(type)}: map the keys to one sealed type.");
        };
    }

    /// <summary>Compiles <c>Add(Add(count, Part(key.A)), Part(key.B))…</c>.</summary>
    private static Func<T, ulong> Fields<T>()
    {
        var key = Expression.Parameter(typeof(T));
        var fields = RecordType.FieldsOf(typeof(T));
        Expression hash = Expression.Constant((ulong)fields.Length);
        foreach (var field in fields)
        {
            var part = Expression.Call(
                typeof(RecordHash), nameof(Part), [field.FieldType], Expression.Field(key, field));
            hash = Expression.Call(typeof(RecordHash), nameof(Add), null, hash, part);
        }

        return Expression.Lambda<Func<T, ulong>>(hash, key).Compile();
    }

    /// <summary>The reason why a type is not compared field by field, or null.</summary>
    private static string? WhyNotByFields(Type type)
    {
        if (type.IsArray || RecordType.Is(type, typeof(ImmutableArray<>)))
            return "an array equals only itself, not another with the same items";
        if (type == typeof(object) || type.IsAbstract || type.IsPointer || type.IsFunctionPointer)
            return "its values may be of any type, each with its own Equals";
        if (RecordType.IsTuple(type) || TypeNames.IsAnonymous(type) || IsPlainRecord(type)) return null;
        var equals = type.GetMethod(nameof(Equals), [typeof(object)])!.DeclaringType;
        if (equals == typeof(ValueType) && !type.IsAssignableTo(typeof(IEquatable<>).MakeGenericType(type)))
            return null;
        if (equals != typeof(object)) return "its own Equals may ignore any of its fields";
        return type.IsAssignableTo(typeof(IEnumerable))
            ? "a collection equals only itself, not another with the same items"
            : "an object without an Equals of its own equals only itself";
    }

    /// <summary>Whether the compiler wrote the Equals of a record and of its bases.</summary>
    private static bool IsPlainRecord(Type type) =>
        type.GetMethod("PrintMembers", RecordType.Declared, [typeof(StringBuilder)]) is not null
        && type.GetMethod(nameof(Equals), RecordType.Declared, [type])
            ?.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) == true
        && (type.IsValueType || type.BaseType == typeof(object) || IsPlainRecord(type.BaseType!));

    /// <summary>Remembers per type how its values are hashed.</summary>
    private static class Hasher<T>
    {
        public static readonly string? WhyNot = RecordType.FirstObjection(typeof(T), WhyNotByFields) is { } reason
            ? $"Values of type {TypeNames.Of(typeof(T))} cannot be keys: {reason}. "
                + "Map the keys to a number, a text, or a tuple or record of these first."
            : null;

        public static readonly Func<T, ulong> Hash =
            WhyNot is null ? HashOf<T>() : _ => throw new NotSupportedException(WhyNot);
    }
}
