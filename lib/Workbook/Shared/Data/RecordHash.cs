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
    public static string? ExplainInvalidKeyType<TKey>() => Hasher<TKey>.Error;

    /// <summary>The hash of a key.</summary>
    /// <exception cref="ArgumentNullException">The key is null. Its parts may be null.</exception>
    /// <exception cref="NotSupportedException">The key's type cannot be hashed.</exception>
    public static ulong Of<TKey>(TKey key) => key is null ? throw CreateNullKeyError() : HashPart(key);

    /// <summary>The exception for a key that is null.</summary>
    public static ArgumentNullException CreateNullKeyError() => new(paramName: null, "a key is null");

    private static ulong HashPart<T>(T value) => value switch
    {
        // The seed makes null differ from an empty string.
        null => StableHash.OfWord(0, length: 0, seed: 1),
        int number => HashWord((uint)number, sizeof(int)),
        long number => HashWord((ulong)number, sizeof(long)),
        string text => StableHash.Of(MemoryMarshal.AsBytes(text.AsSpan())),
        _ => Hasher<T>.Hash(value),
    };

    /// <summary>Equal values may differ in their bits: −0.0 and 0.0, or 1.0m and 1.00m.</summary>
    private static ulong HashScalar<T>(T value) => value switch
    {
        double number => HashDouble(number),
        float number => HashDouble(number),
        Half number => HashDouble((double)number),
        decimal number => HashDecimal(number),
        DateTime time => HashPart(time.Ticks),
        DateTimeOffset time => HashPart(time.UtcTicks),
        BigInteger number => StableHash.Of(number.ToByteArray()),
        _ => HashMemory(value),
    };

    private static ulong HashMemory<T>(T value)
    {
        ref var firstByte = ref Unsafe.As<T, byte>(ref value);
        return StableHash.Of(MemoryMarshal.CreateReadOnlySpan(ref firstByte, Unsafe.SizeOf<T>()));
    }

    private static ulong HashDecimal(decimal number)
    {
        // The format G29 keeps all digits except trailing zeros.
        var digits = number == 0 ? "0" : number.ToString("G29", CultureInfo.InvariantCulture);
        return HashPart(digits);
    }

    private static ulong HashDouble(double number)
    {
        // Zero and NaN have several patterns of bits, so we choose one for each: −0.0 becomes 0.0.
        if (number == 0) number = 0;
        if (double.IsNaN(number)) number = double.NaN;
        return HashWord(BitConverter.DoubleToUInt64Bits(number), sizeof(double));
    }

    private static ulong HashWord(ulong bits, int bytes) => StableHash.OfWord(bits, bytes, seed: 0);

    private static ulong CombineHashes(ulong hash, ulong part) => StableHash.OfWord(part, sizeof(ulong), seed: hash);

    private static ulong HashNullable<T>(T? value)
        where T : struct => HashPart(value.GetValueOrDefault());

    /// <summary>
    /// Gives the same hash as <see cref="CompileFieldHasher"/>, without compiling code.
    /// </summary>
    private static ulong HashPair<T1, T2>((T1, T2) pair)
    {
        const ulong FieldCount = 2;

        var hash = CombineHashes(FieldCount, HashPart(pair.Item1));
        return CombineHashes(hash, HashPart(pair.Item2));
    }

    private static Func<T, ulong> CreateHasher<T>()
    {
        var type = typeof(T);
        if (RecordType.IsScalar(type)) return HashScalar;
        if (Nullable.GetUnderlyingType(type) is { } underlyingType)
            return RecordType.BindMethod<Func<T, ulong>>(typeof(RecordHash), nameof(HashNullable), underlyingType);
        if (RecordType.IsGeneric(type, typeof(ValueTuple<,>)))
            return RecordType.BindMethod<Func<T, ulong>>(
                typeof(RecordHash), nameof(HashPair), type.GenericTypeArguments);

        var hash = CompileFieldHasher<T>();
        if (type.IsValueType) return hash;
        return key =>
        {
            RuntimeHelpers.EnsureSufficientExecutionStack();
            if (key!.GetType() == type) return hash(key);
            throw new NotSupportedException(
                $"A key is a {TypeNames.Of(key.GetType())}, which may compare differently from its base "
                    + $"{TypeNames.Of(type)}: map the keys to one sealed type.");
        };
    }

    /// <summary>Compiles <c>hash = CombineHashes(hash, HashPart(field))</c> per field.</summary>
    private static Func<T, ulong> CompileFieldHasher<T>()
    {
        var key = Expression.Parameter(typeof(T));
        var fields = RecordType.FieldsOf(typeof(T));
        Expression hash = Expression.Constant((ulong)fields.Length);
        foreach (var field in fields)
        {
            var part = Expression.Call(
                typeof(RecordHash), nameof(HashPart), [field.FieldType], Expression.Field(key, field));
            hash = Expression.Call(typeof(RecordHash), nameof(CombineHashes), typeArguments: null, hash, part);
        }

        return Expression.Lambda<Func<T, ulong>>(hash, key).Compile();
    }

    /// <summary>The reason why a type is not compared field by field, or null.</summary>
    public static string? ExplainUnusableEquality(Type type)
    {
        if (type.IsArray || RecordType.IsGeneric(type, typeof(ImmutableArray<>)))
            return "an array equals only itself, not another with the same items";
        if (type == typeof(object) || type.IsAbstract || type.IsPointer || type.IsFunctionPointer)
            return "its values may be of any type, each with its own Equals";
        if (RecordType.IsTuple(type) || TypeNames.IsAnonymous(type) || IsPlainRecord(type)) return null;

        var equalsOwner = type.GetMethod(nameof(Equals), [typeof(object)])!.DeclaringType;
        var isPlainStruct = equalsOwner == typeof(ValueType)
            && !type.IsAssignableTo(typeof(IEquatable<>).MakeGenericType(type));
        if (isPlainStruct) return null;
        if (equalsOwner != typeof(object)) return "its own Equals may ignore any of its fields";
        return type.IsAssignableTo(typeof(IEnumerable))
            ? "a collection equals only itself, not another with the same items"
            : "an object without an Equals of its own equals only itself";
    }

    /// <summary>Whether the compiler wrote the Equals of a record and of its bases.</summary>
    private static bool IsPlainRecord(Type type)
    {
        // The compiler gives every record a method of this name.
        var isRecord = type.GetMethod("PrintMembers", RecordType.DeclaredMembers, [typeof(StringBuilder)]) is not null;
        if (!isRecord) return false;

        var equalsMethod = type.GetMethod(nameof(Equals), RecordType.DeclaredMembers, [type]);
        if (equalsMethod is null || !equalsMethod.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false))
            return false;

        return type.IsValueType || type.BaseType == typeof(object) || IsPlainRecord(type.BaseType!);
    }

    private static string? FindKeyError(Type type)
    {
        var reason = RecordType.FindFirstProblem(type, ExplainUnusableEquality);
        if (reason is null) return null;
        return $"Values of type {TypeNames.Of(type)} cannot be keys: {reason}. "
            + "Map the keys to a number, a text, or a tuple or record of these first.";
    }

    /// <summary>Remembers per type how its values are hashed.</summary>
    private static class Hasher<T>
    {
        public static readonly string? Error = FindKeyError(typeof(T));

        public static readonly Func<T, ulong> Hash =
            Error is null ? CreateHasher<T>() : _ => throw new NotSupportedException(Error);
    }
}
