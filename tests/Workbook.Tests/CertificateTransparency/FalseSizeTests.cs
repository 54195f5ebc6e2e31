using Workbook.CertificateTransparency;
using Workbook.Sim;

namespace Workbook.Tests.CertificateTransparency;

/// <summary>A log signs its true root with a false size.</summary>
public sealed class FalseSizeTests
{
    [Theory, InlineData(100, "signed size"), InlineData(-100, "negative size")]
    public void The_owner_raises_the_alarm_and_goes_on(int error, string words)
    {
        var net = new TransparencyCluster(seed: 1).Crash("browser");
        net.Run.Network.Sending += sent =>
        {
            if (sent.Message is GetTreeHeadReply(var head))
                sent.Message = new GetTreeHeadReply(head with { Count = head.Count + error });
        };

        net.RunFor(50.Hours());

        Assert.Contains(words, net.Owner.Complaint?.What, StringComparison.Ordinal);
    }
}
