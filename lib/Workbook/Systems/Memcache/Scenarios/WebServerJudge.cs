using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>Checks that a web server reads its own writes. Each boot gets a new judge.</summary>
/// <param name="server">The web server.</param>
/// <param name="judgesOwnWrites">Whether its users must always see their own changes.</param>
/// <param name="answers">All judges of a site add to this ledger.</param>
internal sealed class WebServerJudge(NodeId server, bool judgesOwnWrites, AnswerLedger answers) : IWebServerObserver
{
    private readonly Dictionary<string, Row> _ownWriteByKey = [];

    /// <summary>The latest read that missed the server's own write.</summary>
    public StaleValue? MissedWrite { get; private set; }

    public Action<Row> BeginRead(string key)
    {
        // Only a write that was over before the read began must show.
        var ownWrite = _ownWriteByKey.GetValueOrDefault(key);
        return row =>
        {
            answers.RecordRead(key, row);

            // An older row with the same value does no harm, because a user can't tell them apart.
            if (row.Value == ownWrite?.Value) return;
            if (judgesOwnWrites && row.Version < ownWrite?.Version)
                MissedWrite = new(server, key, row, ownWrite);
        };
    }

    public Action<Row> BeginWrite(string key, string value) => answers.BeginWrite(key, value);

    public void OnWritten(string key, Row row)
    {
        var latestVersion = _ownWriteByKey.GetValueOrDefault(key)?.Version ?? 0;
        if (row.Version > latestVersion) _ownWriteByKey[key] = row;
    }
}
