using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Workbook.Topics;

namespace Workbook.Site.Tests.Jupyter;

/// <summary>A stage's output, which asks its kernel as the stage's script does.</summary>
internal sealed partial class ShownStage(string html)
{
    private static readonly HttpClient Http = new(
        new SocketsHttpHandler { UseProxy = false, Expect100ContinueTimeout = Timeout.InfiniteTimeSpan })
    {
        Timeout = Timeout.InfiniteTimeSpan,
    };

    internal Uri Url { get; } = new(Address().Match(html).Groups[1].Value);

    internal string Secret { get; } = Address().Match(html).Groups[2].Value;

    internal string Name { get; } = StageType().Match(html).Groups[1].Value;

    internal static string Question(string name, string moves = "1ms crash s2") => $"{name}\n0\nseed 1; {moves}";

    internal static string Request(string secret, string topic, string question)
    {
        var request = $"{Guid.NewGuid()}\n{topic}\n{question}";
        var proof = HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes(request));
        return $"{Convert.ToBase64String(proof)}\n{request}";
    }

    /// <summary>The outcome and the text of the reply to a crash of s2.</summary>
    internal Task<string> CrashAsync(CancellationToken stop) => AskAsync("segment", Question(Name), stop);

    internal async Task<string> AskAsync(string topic, string question, CancellationToken stop) =>
        (await PostAsync(Request(Secret, topic, question), null, stop)).Text.Split('\n', 2)[1];

    internal async Task<(HttpStatusCode Status, string Text)> PostAsync(
        string body, string? host, CancellationToken stop)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, Url) { Content = new StringContent(body) };
        // A server that refuses a large body must get the chance to say so.
        (request.Headers.Host, request.Headers.ExpectContinue) = (host, body.Length > LoopbackServer.MaxRequestBytes);
        using var response = await Http.SendAsync(request, stop);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(stop));
    }

    [GeneratedRegex("data-kernel=\"(http[^ ]+) ([^ ]+)")]
    private static partial Regex Address();

    [GeneratedRegex("application/json\">{\"type\":\"([^\"]+)")]
    private static partial Regex StageType();
}
