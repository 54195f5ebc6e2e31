using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>
/// A thief who can persuade an authority to certify the thief's key as the shop's.
/// </summary>
/// <param name="attack">Decides which certificate the thief submits to the log, if any.</param>
internal sealed class ThiefServer(LogAttack attack) : Party
{
    private Promise? _lastPromise;

    private Journal<Promise> Promises => new(Disk);

    /// <summary>Gets the forged certificate, with a log's promise.</summary>
    public async Task<string> ForgeCertificate()
    {
        if (attack == LogAttack.NotLogged) return "signed, and no log knows of it";

        var name = attack == LogAttack.OtherPromise ? "thief.example" : TransparencyLog.Victim;
        var certificate = new Certificate(name, TransparencyLog.Thief);
        var promise = await CallUntilAnswered(LogWatcher.Log, new AddChain(certificate));
        Promises.Append([promise]);
        _lastPromise = promise;
        return "signed, and the log promises to take it in";
    }

    protected override void Start() => _lastPromise = Promises.Read().LastOrDefault();

    protected override void Receive(Message message, Sender from)
    {
        if (message is not Hello hello) return;

        var forgery = new Certificate(hello.Name, TransparencyLog.Thief);
        from.Reply(new ServerHello(forgery, _lastPromise));
    }
}

/// <summary>Other sites that submit certificates, so that the tree keeps growing.</summary>
internal sealed class OtherSites : Party
{
    public Task<Promise> Submit(Certificate certificate) =>
        CallUntilAnswered(LogWatcher.Log, new AddChain(certificate));

    protected override void Start() => Spawn(async () =>
    {
        await Sleep(10.Minutes());
        for (var count = 1; ; count++)
        {
            var name = $"site{count}.example";
            await Submit(new Certificate(name, name));
            await Sleep(5.Hours());
        }
    });

    protected override void Receive(Message message, Sender from)
    {
    }
}
