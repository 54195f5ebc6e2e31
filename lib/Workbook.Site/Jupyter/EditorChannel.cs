using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Jupyter;

/// <summary>
/// The kernel's end of the channel through which outputs ask the library. The other end is the
/// library's <c>Draw/channel.js</c>.
/// </summary>
/// <remarks>
/// A request has the lines <c>proof, nonce, topic, question</c>. The proof is an HMAC of the rest,
/// so it shows that the sender has the secret, which itself is never sent.
/// A reply has the lines <c>signature, outcome, text</c>. The signature also covers the proof, so
/// it fits no other request. The private key never leaves this process. So a program that has the
/// port later can't forge a reply, even if it has read the saved notebook.
/// </remarks>
internal sealed class EditorChannel(LoopbackServer server, OutputQuestions questions) : IDisposable
{
    private static readonly TimeSpan LongestAnswer = TimeSpan.FromSeconds(30);

    private readonly string _secret = KernelSecret.New();
    private readonly ECDsa _signer = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly Lock _signing = new();

    /// <summary>All that an output needs: the address, the secret and the public key.</summary>
    internal string Address => field ??=
        $"{server.Offer("/ask", AnswerAsync)} {_secret} {Convert.ToBase64String(_signer.ExportSubjectPublicKeyInfo())}";

    public void Dispose() => _signer.Dispose();

    private async Task AnswerAsync(HttpContext context)
    {
        using var reader = new StreamReader(context.Request.Body);
        var text = await reader.ReadToEndAsync(context.RequestAborted);
        if (text.Split('\n', 4) is not [var proof, _, var topic, var question]
            || !Proves(proof, text[(proof.Length + 1)..]))
        {
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
            return;
        }

        // The reader's Stop closes the connection.
        var reply = topic == "hello"
            ? null
            : await questions.AskAsync(topic, question, LongestAnswer, context.RequestAborted);
        var body = $"{(reply is { IsRefusal: true } ? "refusal" : "answer")}\n{reply?.Text}";
        context.Response.ContentType = "text/plain; charset=utf-8";
        await context.Response.WriteAsync($"{Sign($"{proof}\n{body}")}\n{body}", context.RequestAborted);
    }

    private bool Proves(string proof, string request) => CryptographicOperations.FixedTimeEquals(
        Utf8(proof), Utf8(Convert.ToBase64String(HMACSHA256.HashData(Utf8(_secret), Utf8(request)))));

    private string Sign(string text)
    {
        lock (_signing) return Convert.ToBase64String(_signer.SignData(Utf8(text), HashAlgorithmName.SHA256));
    }

    private static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);
}
