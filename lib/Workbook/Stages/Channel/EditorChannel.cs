using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;

namespace Workbook.Topics;

/// <summary>
/// In a notebook editor, a cell's output sends questions to the library, such as for the next part
/// of a run. This is the library's end of that channel; the other is <c>channel.js</c>.
/// </summary>
/// <remarks>
/// A request has the lines <c>proof, nonce, topic, question</c>. The proof is an HMAC of the rest,
/// so it shows that the sender has the secret, which itself is never sent.
/// A reply has the lines <c>signature, outcome, text</c>. The signature also covers the proof, so
/// it fits no other request. The private key never leaves this process. So a program that has the
/// port later can't forge a reply, even if it has read the saved notebook.
/// </remarks>
internal sealed class EditorChannel(OutputQuestions questions)
{
    /// <summary>
    /// The site's renderer recognizes the secret by its prefix, and removes it from saved files.
    /// </summary>
    private readonly string _secret = $"workbook-secret-{RandomNumberGenerator.GetHexString(64)}";

    private readonly ECDsa _signer = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly ConcurrentDictionary<string, bool> _usedProofs = [];
    private readonly Lock _signerLock = new();

    /// <summary>An output needs the secret and the public key.</summary>
    internal string Keys => field ??= $"{_secret} {Convert.ToBase64String(_signer.ExportSubjectPublicKeyInfo())}";

    internal LoopbackReply Answer(LoopbackRequest request)
    {
        if (request.Body.Split('\n', 4) is not [var proof, _, var topic, var question])
            return new(HttpStatusCode.Forbidden);

        var textAfterProof = request.Body[(proof.Length + 1)..];
        if (!IsValidProof(proof, textAfterProof)) return new(HttpStatusCode.Forbidden);

        var isFirstUse = _usedProofs.TryAdd(proof, true);
        if (!isFirstUse) return new(HttpStatusCode.Forbidden);

        // “hello” only tests the connection. If the reader presses Stop, the output closes the
        // connection, and IsAborted ends the work.
        var reply = topic == "hello" ? null : questions.Ask(topic, question, request.IsAborted);
        var outcome = reply is { IsRefusal: true } ? "refusal" : "answer";
        var body = $"{outcome}\n{reply?.Text}";
        var signature = Sign($"{proof}\n{body}");
        return new(HttpStatusCode.OK, $"{signature}\n{body}");
    }

    private bool IsValidProof(string proof, string request)
    {
        var hmac = HMACSHA256.HashData(ToUtf8(_secret), ToUtf8(request));
        var expectedProof = Convert.ToBase64String(hmac);
        return CryptographicOperations.FixedTimeEquals(ToUtf8(proof), ToUtf8(expectedProof));
    }

    private string Sign(string text)
    {
        lock (_signerLock) return Convert.ToBase64String(_signer.SignData(ToUtf8(text), HashAlgorithmName.SHA256));
    }

    private static byte[] ToUtf8(string text) => Encoding.UTF8.GetBytes(text);
}
