using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>How SUNDR is drawn.</summary>
internal static class SundrPictures
{
    /// <summary>What messages are called.</summary>
    public static TraceView View { get; } = new()
    {
        Title = "SUNDR",
        Shows = message => message is not (Done or Store or Retrieve or Block or Release),
        Label = LabelOf,
        Colours =
        [
            ("signed", message => message is AppendToLog or Commit),
            ("asks for another's signature", message => message is FetchPending or Signed),
        ],
    };

    /// <summary>The straw man's log, line by line.</summary>
    public static Table Log(SundrState state) => Table.Of(
        "The log",
        state.Log.Select((entry, index) => (entry, index)),
        ("", one => one.index + 1),
        ("who", one => one.entry.User),
        ("did", one => one.entry.Contents is null ? "read" : "wrote"),
        ("file", one => one.entry.Path),
        ("contents", one => one.entry.Contents ?? ""),
        ("signature over all so far", one => $"{one.entry.Signature[..8]}…"));

    /// <summary>A row a user, and a column each signature.</summary>
    public static Table Vectors(IReadOnlyList<string> users, IReadOnlyList<VersionStructure> signed) =>
        Table.Of("Signed, from left to right", users,
            [("", user => user), .. signed.Select((one, index) =>
                ($"{index + 1}", (Func<string, object?>)(user => user == one.User ? one.Vector.ToString() : "")))]);

    private static string LabelOf(Message message) => message switch
    {
        Acquire => "the log?",
        SignedLog log => log.Entries.Count == 0
            ? "it is empty"
            : string.Join(", ", log.Entries.Select(one => one.Contents).OfType<string>()),
        AppendToLog { Entry: var entry } =>
            entry.Contents is null ? $"read {FileOf(entry.Path)}" : $"= {entry.Contents}",
        Update { Certificate: var one } => one.Change is null ? "will read" : $"will change {FileOf(one.Change.Path)}",
        Look => "what is there?",
        Shown { Latest.Count: 0, Pending: [.., var last] } =>
            $"{last.Certificate.User} {LabelOf(new Update(last.Certificate))}",
        Shown shown => shown.Latest.Count == 0
            ? "nothing yet"
            : string.Join(", ", shown.Latest.Values.Distinct().Select(one => $"{one.User}: {one.Vector}")),
        Commit commit => $"signed {commit.Structure.Vector}",
        FetchPending fetch => $"is {fetch.User}-{fetch.Number} signed?",
        Signed signed => $"{signed.Structure.User}: {signed.Structure.Vector}",
        _ => message.GetType().Name,
    };

    private static string FileOf(string path) => path[(path.IndexOf('/') + 1)..];
}
