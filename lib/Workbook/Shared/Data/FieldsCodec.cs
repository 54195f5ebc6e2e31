using System.Buffers;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Workbook.Data;

/// <summary>Encodes a key that is a record or a struct, field by field like a tuple.</summary>
internal sealed class FieldsCodec<T>(IReadOnlyList<(FieldInfo Field, Codec<object> Codec)> fields) : Codec<T>
{
    public override void Encode(T value, IBufferWriter<byte> to)
    {
        if (value?.GetType() != typeof(T))
            throw new InvalidDataException($"A key must be a plain {TypeNames.Of(typeof(T))}, not null or a subclass.");
        foreach (var (field, codec) in fields) DelimitedItem.Write(codec, field.GetValue(value)!, to);
    }

    public override T Decode(ReadOnlySpan<byte> bytes)
    {
        var value = RuntimeHelpers.GetUninitializedObject(typeof(T));
        foreach (var (field, codec) in fields) field.SetValue(value, DelimitedItem.Read(codec, ref bytes));
        return (T)value;
    }

    public override void Print(T value, IBufferWriter<byte> to)
    {
        foreach (var (index, (field, codec)) in fields.Index())
        {
            if (index > 0) to.Write(" "u8);
            codec.Print(field.GetValue(value)!, to);
        }
    }
}

/// <summary>Lets a codec take the boxed values of a field.</summary>
internal sealed class BoxedCodec<T>(Codec<T> codec) : Codec<object>
{
    public override void Encode(object value, IBufferWriter<byte> to) => codec.Encode((T)value, to);

    public override object Decode(ReadOnlySpan<byte> bytes) => codec.Decode(bytes)!;

    public override void Print(object value, IBufferWriter<byte> to) => codec.Print((T)value, to);
}
