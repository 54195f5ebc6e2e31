using System.Buffers;
using System.Buffers.Binary;
using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Workbook.Sim;

namespace Workbook.Live;

/// <summary>
/// Encodes a message as JSON, which includes the name of its type. Its byte arrays follow the JSON
/// unchanged.
/// </summary>
/// <remarks>
/// A frame holds: kind (1 byte), call (8), length of the JSON (4), JSON, bytes. Only types that the
/// given assemblies define as messages are ever built from what comes in.
/// </remarks>
internal sealed class MessageCodec
{
    private const int KindOffset = 0;
    private const int CallOffset = KindOffset + sizeof(byte);
    private const int JsonLengthOffset = CallOffset + sizeof(long);
    private const int HeaderBytes = JsonLengthOffset + sizeof(int);

    public MessageCodec(IEnumerable<Assembly> assemblies)
    {
        Options = new JsonSerializerOptions
        {
            TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { MessageShapes.Adjust } },
            Converters =
            {
                new ByteTail.ArrayConverter(),
                new ByteTail.MemoryConverter(),
                new StoredShape.NodeIdConverter(),
                new EnumNameConverter(),
                new NamedTypes(assemblies),
            },
            IncludeFields = true,
            NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
            RespectNullableAnnotations = true,
            RespectRequiredConstructorParameters = true,
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        };
    }

    public JsonSerializerOptions Options { get; }

    /// <summary>The whole frame, its length included.</summary>
    /// <exception cref="ArgumentException">The message can't be serialized, or is too
    /// long.</exception>
    public byte[] Encode(DeliveryKind kind, long call, Message message)
    {
        var json = new ArrayBufferWriter<byte>();
        var tail = Serialize(message, json);
        var length = HeaderBytes + json.WrittenCount + tail.Length;
        if (length > Frame.MaxBytes)
            throw new ArgumentException(
                $"{message.GetType().Name} takes {length} bytes, but the limit is {Frame.MaxBytes}; "
                    + "send it in parts.");

        var frame = GC.AllocateUninitializedArray<byte>(Frame.LengthBytes + (int)length);
        BinaryPrimitives.WriteUInt32BigEndian(frame, (uint)length);

        var payload = frame.AsSpan(Frame.LengthBytes);
        payload[KindOffset] = (byte)kind;
        BinaryPrimitives.WriteInt64BigEndian(payload[CallOffset..], call);
        BinaryPrimitives.WriteInt32BigEndian(payload[JsonLengthOffset..], json.WrittenCount);
        json.WrittenSpan.CopyTo(payload[HeaderBytes..]);
        tail.CopyTo(payload[(HeaderBytes + json.WrittenCount)..]);
        return frame;
    }

    /// <exception cref="MalformedException">The frame holds no message of a known type.</exception>
    public (DeliveryKind Kind, long Call, Message Message) Decode(ReadOnlyMemory<byte> frame)
    {
        if (frame.Length < HeaderBytes)
            throw new MalformedException($"a frame of {frame.Length} bytes, which is not a message");

        var header = frame.Span;
        var kind = (DeliveryKind)header[KindOffset];
        var call = BinaryPrimitives.ReadInt64BigEndian(header[CallOffset..]);
        var jsonLength = BinaryPrimitives.ReadInt32BigEndian(header[JsonLengthOffset..]);
        var body = frame[HeaderBytes..];
        var isKnownKind = kind <= DeliveryKind.Reply;
        if (!isKnownKind || jsonLength < 0 || jsonLength > body.Length)
            throw new MalformedException("a frame that is not a message");

        try
        {
            using var _ = new ByteTail(body[jsonLength..]).MakeCurrent();
            var message = JsonSerializer.Deserialize<Message>(body.Span[..jsonLength], Options);
            if (message is null) throw new MalformedException("no message");
            return (kind, call, message);
        }
        catch (Exception exception) when (exception is not (MalformedException or OutOfMemoryException))
        {
            // Besides JsonException, a message's constructor may throw anything for bad values.
            throw new MalformedException($"an unreadable message: {exception.Message}", exception);
        }
    }

    /// <summary>Encodes the greeting that opens a connection, as a whole frame.</summary>
    public byte[] Encode(Hello hello)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(hello, Options);
        var frame = new byte[Frame.LengthBytes + json.Length];
        BinaryPrimitives.WriteUInt32BigEndian(frame, (uint)json.Length);
        json.CopyTo(frame, Frame.LengthBytes);
        return frame;
    }

    /// <exception cref="MalformedException">The frame is not a node's greeting.</exception>
    public Hello DecodeHello(byte[] frame)
    {
        try
        {
            var hello = JsonSerializer.Deserialize<Hello>(frame, Options);
            if (hello?.Protocol == Hello.CurrentProtocol) return hello;
            throw new MalformedException($"protocol {hello?.Protocol}, not {Hello.CurrentProtocol}");
        }
        catch (Exception exception) when (exception is not (MalformedException or OutOfMemoryException))
        {
            throw new MalformedException("no greeting of a node", exception);
        }
    }

    private ByteTail Serialize(Message message, ArrayBufferWriter<byte> json)
    {
        var tail = new ByteTail();
        try
        {
            using var _ = tail.MakeCurrent();
            using var writer = new Utf8JsonWriter(
                json, new JsonWriterOptions { Encoder = Options.Encoder, SkipValidation = true });
            JsonSerializer.Serialize(writer, message, Options);
            return tail;
        }
        catch (Exception exception) when (exception is NotSupportedException
            or JsonException
            or InvalidOperationException)
        {
            throw new ArgumentException($"{message.GetType().Name} cannot be sent: {exception.Message}", exception);
        }
    }
}

/// <summary>The first message on a connection, from the node that opened it.</summary>
/// <param name="Protocol">The protocol's name and version.</param>
/// <param name="Name">The node's name.</param>
/// <param name="Listens">The node's address, such as <c>127.0.0.1:4711</c>.</param>
internal sealed record Hello(string Protocol, string Name, string Listens)
{
    public const string CurrentProtocol = "workbook 1";
}
