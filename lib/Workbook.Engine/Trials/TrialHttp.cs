using System.Net;
using System.Runtime.CompilerServices;
using Workbook.Check;

namespace Workbook.Trials;

/// <summary>
/// Keeps <see cref="HttpClient"/> from falsifying a recorded call. By default, it returns errors
/// like successes, and may send a request twice.
/// </summary>
/// <remarks>A company's web proxy must not come between a client and its node.</remarks>
internal sealed class TrialHttp() : DelegatingHandler(new HttpClientHandler { UseProxy = false })
{
    private static readonly AsyncLocal<StrongBox<HttpStatusCode?>> LastStatus = new();

    /// <summary>
    /// Makes a call, and throws if its last response was an error: PutAsync and GetAsync do not.
    /// Status 404 answers a read: the key has no value. Other functions may give their own meaning
    /// to a status below 500, as a compare-and-set does to 409.
    /// </summary>
    public static async Task<string?> CallAndCheckStatus(string function, Func<Task<string?>> call)
    {
        // SendAsync fills this box. An AsyncLocal alone would not carry its value back to us.
        var statusBox = new StrongBox<HttpStatusCode?>();
        LastStatus.Value = statusBox;

        var isRead = FunctionNames.IsRead(function);
        try
        {
            var result = await call();
            if (statusBox.Value is not { } status) return result;
            if (isRead && status == HttpStatusCode.NotFound) return result is "" ? null : result;

            var isReadOrWrite = isRead || FunctionNames.IsWrite(function);
            var lowestError = isReadOrWrite ? HttpStatusCode.BadRequest : HttpStatusCode.InternalServerError;
            if (status >= lowestError)
                throw new HttpRequestException($"The server answered with status {(int)status}.", inner: null, status);
            return result;
        }
        catch (HttpRequestException error) when (isRead && error.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // If the connection closes before the answer, .NET repeats any request that has no content.
        // A write could then happen twice, so we give it an empty content.
        if (request.Method != HttpMethod.Get && request.Method != HttpMethod.Head)
            request.Content ??= new ByteArrayContent([]);
        var response = await base.SendAsync(request, cancellationToken);
        if (LastStatus.Value is { } statusBox) statusBox.Value = response.StatusCode;
        return response;
    }
}
