using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Workbook.Topics;

/// <summary>A request from an output. <c>IsAborted</c> says whether its sender has left.</summary>
internal sealed record LoopbackRequest(string Path, string Body, Func<bool> IsAborted);

internal sealed record LoopbackReply(HttpStatusCode Status, string Body = "", string MimeType = "text/plain");

/// <summary>
/// A web server that only this computer can reach. It takes one request per connection.
/// </summary>
/// <remarks>
/// Kestrel would make every user of the library need ASP.NET. <c>HttpListener</c> does not notice
/// that a client has left, and on Windows it depends on the URL reservations of http.sys.
/// The server has its own threads, so it answers even when cells fill the thread pool.
/// </remarks>
internal sealed class LoopbackServer : IDisposable
{
    /// <summary>A stage's longest script, with 300 moves, needs about a fifth of this.</summary>
    internal const int MaxRequestBytes = 64 * 1024;

    private const int MaxConnections = 64;
    private const int TimeoutMilliseconds = 30_000;

    private readonly TcpListener _listener = new(IPAddress.Loopback, port: 0);
    private readonly SemaphoreSlim _freeConnections = new(MaxConnections);
    private readonly Func<LoopbackRequest, LoopbackReply> _handler;
    private readonly string _host;

    internal LoopbackServer(Func<LoopbackRequest, LoopbackReply> handler)
    {
        _listener.Start();
        _handler = handler;
        _host = $"{_listener.LocalEndpoint}";

        // The thread must inherit nothing from the cell or the simulation that runs now.
        new Thread(Listen) { IsBackground = true }.UnsafeStart();
    }

    internal string Url => $"http://{_host}";

    public void Dispose() => _listener.Dispose();

    private void Listen()
    {
        while (true)
        {
            _freeConnections.Wait();
            try
            {
                var socket = _listener.AcceptSocket();
                new Thread(() => Serve(socket)) { IsBackground = true }.Start();
            }
            catch (SocketException)
            {
                // A client has left before it was accepted.
                _freeConnections.Release();
            }
            catch (InvalidOperationException)
            {
                // The server is disposed.
                return;
            }
        }
    }

    private void Serve(Socket socket)
    {
        try
        {
            socket.SendTimeout = TimeoutMilliseconds;
            socket.ReceiveTimeout = TimeoutMilliseconds;
            socket.NoDelay = true;
            using var stream = new NetworkStream(socket);

            // A client sends nothing after its request. So if the socket becomes readable again,
            // the client has closed it.
            var reply = AnswerRequest(
                new BufferedStream(stream), isAborted: () => socket.Poll(0, SelectMode.SelectRead));
            WriteReply(stream, reply);
        }
        catch (Exception error) when (error is IOException or SocketException or UnauthorizedAccessException)
        {
            // The client has left, or its file can't be read. Neither may end the kernel.
        }
        finally
        {
            socket.Dispose();
            _freeConnections.Release();
        }
    }

    private LoopbackReply AnswerRequest(Stream stream, Func<bool> isAborted)
    {
        var head = ReadHead(stream);
        if (head[0].Split(' ') is not [_, var path, _]) return new(HttpStatusCode.BadRequest);

        var contentLength = FindHeader(head, "Content-Length:") ?? "0";
        if (!long.TryParse(contentLength, NumberStyles.None, provider: null, out var length))
            return new(HttpStatusCode.BadRequest);
        if (length > MaxRequestBytes) return new(HttpStatusCode.RequestEntityTooLarge);

        var body = new byte[length];
        stream.ReadExactly(body);

        // A hostile site can point its own name at 127.0.0.1 (DNS rebinding). The Host header then
        // has that name instead of our address, so we refuse the request.
        return FindHeader(head, "Host:") == _host
            ? _handler(new(path, Encoding.UTF8.GetString(body), isAborted))
            : new(HttpStatusCode.NotFound);
    }

    private static string[] ReadHead(Stream stream)
    {
        var head = new StringBuilder();
        while (head is not [.., '\r', '\n', '\r', '\n'])
        {
            var next = head.Length < MaxRequestBytes ? stream.ReadByte() : -1;
            if (next < 0) throw new IOException("The request's head has no end.");
            head.Append((char)next);
        }

        return head.ToString().Split("\r\n");
    }

    private static string? FindHeader(string[] head, string name)
    {
        var header = Array.Find(head, line => line.StartsWith(name, StringComparison.OrdinalIgnoreCase));
        return header?[name.Length..].Trim();
    }

    /// <summary>Any origin may read a reply, because VS Code gives outputs a random one.</summary>
    private static void WriteReply(Stream stream, LoopbackReply reply) => stream.Write(Encoding.UTF8.GetBytes(
        $"HTTP/1.1 {reply.Status:D} {reply.Status}\r\n"
        + $"Content-Type: {reply.MimeType}; charset=utf-8\r\n"
        + $"Content-Length: {Encoding.UTF8.GetByteCount(reply.Body)}\r\n"
        + $"Access-Control-Allow-Origin: *\r\nConnection: close\r\n\r\n{reply.Body}"));
}
