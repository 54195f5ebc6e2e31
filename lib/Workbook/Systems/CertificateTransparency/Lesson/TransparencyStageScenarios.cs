using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.CertificateTransparency;

/// <summary>The scenarios of a <see cref="TransparencyStage"/>. A message takes 100 ms.</summary>
internal static class TransparencyStageScenarios
{
    private const string Visit = "browser visit shop";

    public static IReadOnlyList<StageScenario> All { get; } = [FakeCertificate];

    private static StageScenario FakeCertificate => new("A thief poses as the shop",
    [
        new("A thief has a fake certificate.",
            "A **certificate** says which key belongs to a web site. The thief Mallory has tricked an authority "
            + "into signing one for a shop. A public **log** lists certificates, but she has not told the log.")
        {
            Script = $"seed 1; without {nameof(TransparencyRules.RequirePromise)}",
        },
        new("Mallory gets the password, and nobody knows.",
            "The authority's signature is real, so Alice's browser trusts Mallory. The shop's owner finds nothing "
            + "wrong, because the log lists only the shop's real certificate.")
        {
            ButtonLabel = "Visit the shop",
            Guess = new(
                "Mallory answers in the shop's place. Alice's browser checks the authority's signature, and the "
                + "owner reads the log. Who notices the fake?",
                ["Alice", "Nobody", "The owner"], "Nobody"),
            EquivalentPictureMove = Visit,
            Script = $"1ms {Visit}; 400ms owner check log",
            Until = 900.Milliseconds(),
        },
        new("The browser refuses the fake.",
            "The rule: **trust a certificate only if a log has promised to publish it**. Mallory has no such promise. "
            + "To use the fake, Mallory must make it public.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; 1ms {Visit}",
            Until = 300.Milliseconds(),
        },
        new("The fake works, but it is in the log.",
            "The log hashes its entries in pairs, up to one signed **root**. It sends the browser two hashes as a "
            + "**proof**. Together with the fake, they give that root. So the log has kept its promise.")
        {
            ButtonLabel = "Let Mallory tell the log",
            EquivalentPictureMove = "M submit fake",
            Script = $"400ms M submit fake; 700ms {Visit}; 1000ms log publish; 1100ms browser check log",
            Until = 2100.Milliseconds(),
            MaxPlaybackSeconds = 9,
        },
        new("The owner finds the fake.",
            "The owner reads all new entries, and sees a certificate that it never asked for. The log has not "
            + "prevented the attack, but it has exposed it. What if the log works for Mallory?")
        {
            ButtonLabel = "Let the owner check",
            EquivalentPictureMove = "owner check log",
            Script = "2200ms owner check log",
            Until = 3.Seconds(),
        },
    ]);
}
