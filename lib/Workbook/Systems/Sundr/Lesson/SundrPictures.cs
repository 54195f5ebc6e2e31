using Workbook.Draw;

namespace Workbook.Sundr;

/// <summary>The notebook's table of a SUNDR run.</summary>
public static class SundrPictures
{
    /// <summary>The straw man's log, as the server shows it to a user.</summary>
    public static Table TabulateLog(this SundrCluster files, string? user = null) => Table.Of(
        "The log",
        files.Server.StateFor(user ?? files.Users[0]).Log.Select((entry, index) => (entry, index)),
        ("", line => line.index + 1),
        ("who", line => line.entry.User),
        ("did", line => line.entry.Contents is null ? "read" : "wrote"),
        ("file", line => line.entry.Path),
        ("contents", line => line.entry.Contents ?? ""),
        ("signature", line => $"{line.entry.Signature[..8]}…"));
}
