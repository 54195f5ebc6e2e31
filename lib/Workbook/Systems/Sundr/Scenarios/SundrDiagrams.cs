using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>Draws a run's messages, and each user's view.</summary>
internal static class SundrDiagrams
{
    /// <summary>The labels and colors of messages.</summary>
    public static TraceView View { get; } = new()
    {
        Title = "SUNDR",
        Shows = message => message is not (Done or Store or Retrieve or Block or Release),
        Label = LabelOf,
        // A lie takes effect when a user receives it, so a failed run highlights the last such
        // reply.
        CanShowViolation = record =>
            record is { Kind: TraceKind.Delivered, Message: SignedLog or VersionList or Block },
        Describes = record => record.Kind == TraceKind.Note ? $"{record.Node} {record.Text}" : null,
        Colors =
        [
            ("signed", message => message is AppendToLog or Update or Commit),
            ("asks for another's signature", message => message is FetchPending or Signed),
        ],
    };

    /// <summary>One row per user. A cell has the color of the user who signed it.</summary>
    public static StripDiagram DrawViews(IReadOnlyList<string> users, SundrServer server)
    {
        var lines = server.PastStates.SelectMany(state => state.Log).Distinct().ToList();
        return lines.Count > 0
            ? new("The log shown to each user", users.Select(DrawLogRow))
            : new("The vectors shown to each user", users.Select(DrawVectorRow));

        Strip DrawLogRow(string user)
        {
            var visibleLog = server.StateFor(user).Log;
            var cells = new List<StripCell>();
            foreach (var (column, line) in lines.Index())
            {
                var text = line.Contents is null ? $"{line.User} reads" : $"{line.Contents} {FileOf(line.Path)}";
                cells.Add(visibleLog.Contains(line) ? DrawCell(column, text, line.User) : DrawGap(column, "hidden"));
            }

            return new Strip(user, cells);
        }

        Strip DrawVectorRow(string user)
        {
            var state = server.StateFor(user);
            var cells = new List<StripCell>();
            foreach (var structure in state.Latest.Values.Distinct())
                cells.Add(DrawCell(cells.Count, $"{structure.User} signed {structure.Vector}", structure.User));
            foreach (var (certificate, _) in state.Pending)
                cells.Add(DrawCell(cells.Count, $"{certificate.User} {DescribeIntent(certificate)}", certificate.User));
            if (cells.Count == 0) cells.Add(DrawGap(column: 0, "nothing"));
            return new Strip(user, cells);
        }

        StripCell DrawCell(int column, string text, string signer) =>
            new(column, column + 1, text, Hue: users.ToList().IndexOf(signer));

        static StripCell DrawGap(int column, string text) => new(column, column + 1, text, Accent: Accent.Pale);
    }

    private static string LabelOf(Message message) => message switch
    {
        Acquire => "the log?",
        SignedLog { Entries.Count: 0 } => "it is empty",
        SignedLog log => string.Join(", ", log.Entries.Select(entry => entry.Contents).OfType<string>()),
        AppendToLog { Entry: var entry } =>
            entry.Contents is null ? $"read {FileOf(entry.Path)}" : $"= {entry.Contents}",
        Update update => DescribeIntent(update.Certificate),
        GetVersions => "what is there?",
        VersionList { Latest.Count: 0, Pending: [.., var last] } =>
            $"{last.Certificate.User} {DescribeIntent(last.Certificate)}",
        VersionList { Latest.Count: 0 } => "no vectors yet",
        VersionList versions =>
            string.Join(", ", versions.Latest.Values.Distinct().Select(latest => $"{latest.User}: {latest.Vector}")),
        Commit commit => $"signed {commit.Structure.Vector}",
        FetchPending fetch => $"is {fetch.User}-{fetch.Number} signed?",
        Signed reply => $"{reply.Structure.User}: {reply.Structure.Vector}",
        Store { Blocks: [var text] } => $"store “{Words.Cut(text, 12)}”",
        Retrieve request => $"get {request.Hash[..4]}…",
        Block block => $"“{Words.Cut(block.Text, 12)}”",
        _ => message.GetType().Name,
    };

    private static string DescribeIntent(UpdateCertificate certificate) =>
        certificate.Change is null ? "will read" : $"will change {FileOf(certificate.Change.Path)}";

    private static string FileOf(string path) => path[(path.IndexOf('/') + 1)..];
}
