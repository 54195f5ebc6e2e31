using Workbook.Crypto;
using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>
/// The owner of a name, who searches the log for certificates that it did not request (§5.3).
/// </summary>
/// <param name="rules">The rules in force.</param>
public sealed class Owner(TransparencyRules rules) : LogWatcher(peer: "browser", checkInterval: 24.Hours(), rules)
{
    private readonly TransparencyRules _rules = rules;
    private readonly HashTree _tree = new();

    /// <summary>
    /// Submits a genuine certificate for the owner's name to the log. A key is represented by its
    /// holder's name, so a genuine certificate has the same name twice.
    /// </summary>
    public Task<Promise> SubmitCertificate() =>
        CallUntilAnswered(Log, new AddChain(new Certificate(TransparencyLog.Victim, TransparencyLog.Victim)));

    /// <inheritdoc/>
    protected override async Task ExamineHead(TreeHead head)
    {
        if (head.Count <= _tree.Count) return;

        var reply = await CallUntilAnswered(Log, new GetEntries(_tree.Count, head.Count - 1));
        foreach (var entry in reply.Entries)
        {
            _tree.Add(entry.ToBytes());
            if (_rules.WatchNames
                && entry.Certificate.Name == TransparencyLog.Victim
                && entry.Certificate.Key != TransparencyLog.Victim)
            {
                RaiseAlarm(new ForgeryFound(TransparencyLog.Victim));
            }
        }

        if (_rules.RebuildRoot && _tree.Root != head.Root)
            RefuteTree("The log's entries do not hash to its signed root.");
        if (_rules.RebuildRoot && _tree.Count != head.Count)
            RefuteTree("The log's entries do not add up to its signed size.");

        // §5.3: the owner has read every entry under the signed root, or has raised the alarm.
        AssertInvariant(Complaint is not null || _tree.Count == head.Count);
    }
}
