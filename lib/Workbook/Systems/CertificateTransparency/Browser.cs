using Workbook.Crypto;
using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>
/// A browser (§5.2, §5.4). It opens a page, receives a forged certificate, and later checks that
/// the log has kept its promise.
/// </summary>
/// <param name="rules">The rules in force.</param>
public sealed partial class Browser(TransparencyRules rules)
    : LogWatcher(peer: "owner", checkInterval: 6.Hours(), rules)
{
    private readonly TransparencyRules _rules = rules;

    /// <summary>The promise that the browser relies on, until the log has kept it.</summary>
    private Promise? _promise;

    /// <summary>Returns the certificate of a page, or null if the browser refuses it.</summary>
    private async Task<Certificate?> Connect(string name)
    {
        var hello = await CallUntilAnswered(TransparencyLog.Thief, new Hello(name));

        // The signature is valid and the name matches. Before Certificate Transparency, browsers
        // checked nothing else.
        if (_rules.RequirePromise && !HasPromise(hello))
        {
            Note("refuses a certificate that no log knows");
            return null;
        }

        Journal.Append([hello]);
        Trust(hello);
        Note("sees a green lock");
        return hello.Certificate;
    }

    /// <inheritdoc/>
    protected override void Start()
    {
        if (Journal.Read().OfType<ServerHello>().LastOrDefault() is { } hello) Trust(hello);
        base.Start();
    }

    /// <inheritdoc/>
    protected override async Task ExamineHead(TreeHead head)
    {
        if (!_rules.AuditPromises || _promise is not { Entry: var entry }) return;

        var leaf = HashTree.HashLeaf(entry.ToBytes());
        var reply = await CallUntilAnswered(Log, new GetProofByHash(leaf, head.Count));
        var isIncluded = reply.Path is { } path
            && HashTree.CheckInclusion((ulong)reply.Index, (ulong)head.Count, leaf, path, head.Root) is null;
        if (isIncluded)
            _promise = null;
        else if (head.Signed > entry.Promised + TransparencyLog.MaxMergeDelay)
            RaiseAlarm(new PromiseBroken());
    }

    /// <summary>
    /// §5.2: a promise counts only for its own certificate. It must not have a date in the future,
    /// or it might never be due.
    /// </summary>
    private bool HasPromise(ServerHello hello) =>
        hello.Promise is { Entry: var entry }
        && entry.Certificate == hello.Certificate
        && entry.Promised <= Now.SinceStart;

    private void Trust(ServerHello hello)
    {
        // §5.2: the browser trusts only certificates that a log has promised to publish.
        AssertInvariant(hello.Promise is not null);
        _promise = hello.Promise;
    }
}
