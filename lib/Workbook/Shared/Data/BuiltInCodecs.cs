using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;

namespace Workbook.Data;

/// <summary>Finds the codec for a string, a number, or a tuple of these.</summary>
internal static class BuiltInCodecs
{
    private static readonly Dictionary<Type, object> CodecByType = new()
    {
        [typeof(string)] = new StringCodec(),
        [typeof(ByteString)] = new ByteStringCodec(),
        [typeof(int)] = new IntCodec(),
        [typeof(long)] = new LongCodec(),
        [typeof(double)] = new DoubleCodec(),
    };

    /// <summary>The codec for a type, or null if there is none.</summary>
    public static Codec<T>? For<T>() => (Codec<T>?)For(typeof(T));

    private static object? For(Type type)
    {
        if (CodecByType.TryGetValue(type, out var codec)) return codec;
        if (RecordType.IsGeneric(type, typeof(ValueTuple<,>))) return CreateTupleCodec(typeof(PairCodec<,>), type);
        if (RecordType.IsGeneric(type, typeof(ValueTuple<,,>))) return CreateTupleCodec(typeof(TripleCodec<,,>), type);
        return null;
    }

    private static object? CreateTupleCodec(Type genericCodec, Type tuple)
    {
        var itemTypes = tuple.GetGenericArguments();
        var itemCodecs = itemTypes.Select(For).ToArray();
        if (itemCodecs.Contains(null)) return null;
        return Activator.CreateInstance(genericCodec.MakeGenericType(itemTypes), itemCodecs);
    }
}

/// <summary>UTF-8, whose byte order is the order of code points.</summary>
internal sealed class StringCodec : Codec<string>
{
    private const int MaxBytesPerChar = 3;

    public override void Encode(string value, IBufferWriter<byte> to)
    {
        ArgumentNullException.ThrowIfNull(value);
        Encoding.UTF8.GetBytes(value, to);
    }

    public override string Decode(ReadOnlySpan<byte> bytes) => Encoding.UTF8.GetString(bytes);

    public override void Print(string value, IBufferWriter<byte> to) => Encode(value, to);

    internal override ByteString BytesOf(string value, ArrayBufferWriter<byte> scratch)
    {
        ArgumentNullException.ThrowIfNull(value);
        scratch.ResetWrittenCount();
        MemoryMarshal.TryGetArray<byte>(scratch.GetMemory(MaxBytesPerChar * value.Length), out var buffer);
        var length = Encoding.UTF8.GetBytes(value, buffer);
        return new ByteString(buffer.Array!, buffer.Offset, length);
    }

    internal override string Copy(string value, ArrayBufferWriter<byte> scratch) =>
        value ?? throw new ArgumentNullException(nameof(value));
}

/// <summary>The bytes, unchanged.</summary>
internal sealed class ByteStringCodec : Codec<ByteString>
{
    public override void Encode(ByteString value, IBufferWriter<byte> to) => to.Write(value.Span);

    public override ByteString Decode(ReadOnlySpan<byte> bytes) => new(bytes.ToArray());

    public override void Print(ByteString value, IBufferWriter<byte> to) => to.Write(value.Span);

    internal override ByteString BytesOf(ByteString value, ArrayBufferWriter<byte> scratch) => value;
}

/// <summary>Big-endian with the sign bit flipped, so that −1 sorts before 0.</summary>
internal sealed class IntCodec : Codec<int>
{
    private const int SignBit = int.MinValue;

    public override void Encode(int value, IBufferWriter<byte> to)
    {
        BinaryPrimitives.WriteInt32BigEndian(to.GetSpan(sizeof(int)), value ^ SignBit);
        to.Advance(sizeof(int));
    }

    public override int Decode(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadInt32BigEndian(bytes) ^ SignBit;

    internal override int Copy(int value, ArrayBufferWriter<byte> scratch) => value;
}

/// <summary>Like <see cref="IntCodec"/>, in eight bytes.</summary>
internal sealed class LongCodec : Codec<long>
{
    private const long SignBit = long.MinValue;

    public override void Encode(long value, IBufferWriter<byte> to)
    {
        BinaryPrimitives.WriteInt64BigEndian(to.GetSpan(sizeof(long)), value ^ SignBit);
        to.Advance(sizeof(long));
    }

    public override long Decode(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadInt64BigEndian(bytes) ^ SignBit;

    internal override long Copy(long value, ArrayBufferWriter<byte> scratch) => value;
}

/// <summary>
/// IEEE 754 bits, big-endian. To make them sort, we flip all bits of a negative number, and the
/// sign bit of a positive one.
/// </summary>
internal sealed class DoubleCodec : Codec<double>
{
    private const long SignBit = long.MinValue;

    public override void Encode(double value, IBufferWriter<byte> to)
    {
        var bits = BitConverter.DoubleToInt64Bits(value);
        var sortableBits = bits < 0 ? ~bits : bits ^ SignBit;
        BinaryPrimitives.WriteInt64BigEndian(to.GetSpan(sizeof(long)), sortableBits);
        to.Advance(sizeof(long));
    }

    public override double Decode(ReadOnlySpan<byte> bytes)
    {
        var sortableBits = BinaryPrimitives.ReadInt64BigEndian(bytes);

        // Encode has flipped the sign bit, so a set bit now means a positive number.
        var bits = sortableBits < 0 ? sortableBits ^ SignBit : ~sortableBits;
        return BitConverter.Int64BitsToDouble(bits);
    }

    internal override double Copy(double value, ArrayBufferWriter<byte> scratch) => value;
}
