namespace Workbook.CertificateTransparency;

/// <summary>A user has seen a green lock.</summary>
internal sealed record PageShown;

// The calls that a program makes. They are recorded here, so no change of the protocol can hide one.
public sealed partial class Browser
{
    /// <summary>Whether the browser has accepted the forged certificate.</summary>
    public bool IsFooled { get; internal set; }

    /// <summary>Opens a page. The thief M intercepts the request, and answers it.</summary>
    /// <returns>A description of what the user sees.</returns>
    public async Task<string> Open(string name)
    {
        if (await Connect(name) is not { } certificate) return "refused: no log knows the certificate";
        Announce(new PageShown());
        IsFooled = true;
        return $"a green lock, and the page is {certificate.Key}'s";
    }
}
