namespace Workbook.MapReduce;

public static partial class Jobs
{
    /// <summary>
    /// Counts how often each URL was requested (§2.3). It reads web server logs in the Common Log
    /// Format, where the request appears in quotes: <c>… "GET /index.html HTTP/1.1" 200 5120</c>.
    /// Lines without a request are skipped.
    /// </summary>
    public static Job<string, long, long> UrlCount { get; } = Job
        .Map((Line line, Emit<string, long> emit) =>
        {
            var request = line.Text.Split('"').ElementAtOrDefault(1);
            var url = request?.Split(' ').ElementAtOrDefault(1);
            if (url is not null) emit(url, 1);
        })
        .Combine((a, b) => a + b)
        .Reduce((url, counts) => counts.Sum())
        .AsParallel();
}
