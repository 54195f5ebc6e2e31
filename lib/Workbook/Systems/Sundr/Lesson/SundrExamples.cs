using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>The lecture's and the paper's examples, step by step.</summary>
public static class SundrExamples
{
    /// <summary>
    /// Two members of a group create files in its directory at the same time (Figures 6 and 7).
    /// </summary>
    public static SundrCluster RunConcurrentCreates()
    {
        var files = new SundrCluster(users: "u1 u2 u3", groups: "tmp: u1 u2 u3").DrawFromNow("u1", "server", "u2");
        files.SetTitle("Two users create files in one directory")
            .Do("u1", client => client.Write("tmp/X", "1"))
            .Do("u2", client => client.Write("tmp/Y", "2"))
            .RunFor(30.Milliseconds());
        return files.Explain(record => record.Message switch
        {
            Update(var certificate) when certificate.Change is { } change =>
                $"{certificate.User} announces a change: it will create {change.Path}.",
            VersionList { Pending: [var other] } when record.Kind == TraceKind.Delivered =>
                $"{record.Node} learns of {other.Certificate.User}'s announcement, but gets no vector for it yet.",
            Commit(var structure) when structure.Pending is [var other] =>
                $"{structure.User} does not wait. It counts {other.User}-{other.Number} in the vector that it signs.",
            _ => null,
        });
    }

    /// <summary>
    /// W announces a write of f, and crashes before signing. R wants to read f, and B writes
    /// another file.
    /// </summary>
    /// <param name="restartsWriter">Whether W's machine boots again after a second.</param>
    public static SundrCluster RunCrashedWriter(bool restartsWriter = false)
    {
        var files = new SundrCluster(users: "W R B");
        files.Do("W", client => client.Write("f", "1"));
        files.Run.RunUntil(() => files.Server.StateFor("W").Pending.Count > 0, 1.Seconds());
        files.Crash("W").Do("R", client => client.Read("W/f"));
        files.Write("B", "g", "1").RunFor(1.Seconds());
        return restartsWriter ? files.Restart("W").RunFor(100.Milliseconds()) : files;
    }
}
