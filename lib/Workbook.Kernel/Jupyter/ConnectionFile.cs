using System.Text.Json;
using System.Text.Json.Serialization;
using Workbook.Kernel.Running;

namespace Workbook.Kernel.Jupyter;

/// <summary>
/// A front end writes this file for the kernel that it starts. It says where to listen, and which
/// key signs the messages.
/// </summary>
internal sealed record ConnectionFile(
    string Ip,
    string Key,
    ushort ShellPort,
    ushort ControlPort,
    ushort IopubPort,
    ushort StdinPort,
    ushort HbPort,
    string Transport = ConnectionFile.KnownTransport,
    string SignatureScheme = ConnectionFile.KnownScheme)
{
    private const string KnownScheme = "hmac-sha256";

    /// <summary>NetMQ has no Unix sockets. Jupyter's "ipc" would need them.</summary>
    private const string KnownTransport = "tcp";

    /// <exception cref="EngineException">The file is missing or unsuitable.</exception>
    internal static ConnectionFile Read(string path)
    {
        try
        {
            using var stream = File.OpenRead(path);
            var file = JsonSerializer.Deserialize(stream, ConnectionJson.Default.ConnectionFile)
                ?? throw new JsonException();
            if (file.Transport != KnownTransport)
                throw new EngineException(
                    $"The kernel can't use the transport {file.Transport}: set Jupyter's transport to {KnownTransport}.");
            if (file.SignatureScheme != KnownScheme)
                throw new EngineException(
                    $"The kernel can't sign with {file.SignatureScheme}: set Jupyter's signature_scheme to {KnownScheme}.");
            return file;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            throw new EngineException(
                $"{Path.GetFileName(path)} is not a connection file: run `workbook jupyter install`, and let your editor start the kernel.",
                error);
        }
    }

    internal string AddressOf(int port)
    {
        var host = Ip is "" or "localhost" ? "127.0.0.1" : Ip;
        return $"{Transport}://{host}:{port}";
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ConnectionFile))]
internal sealed partial class ConnectionJson : JsonSerializerContext;
