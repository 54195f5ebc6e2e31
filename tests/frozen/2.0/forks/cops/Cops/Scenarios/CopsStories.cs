using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Mutated.Cops;

/// <summary>Short scripted runs, which show what goes wrong without a rule.</summary>
internal static class CopsStories
{
    private static readonly NetworkOptions FastNetwork = new() { Delay = Delay.Constant(0.5.Milliseconds()) };

    /// <summary>
    /// c1 stores a photo and adds it to an album. The album reaches data center B first, where c2
    /// reads it.
    /// </summary>
    public static ScenarioRun PhotoAndAlbum(CopsRules? rules = null) =>
        new CopsCluster(datacenters: 2, rules: rules, network: FastNetwork).Play(cops =>
        {
            cops.DrawFromNow("A1", "A2", "B1", "B2", "c2").Explain(record => (record.Kind, record.Message) switch
            {
                (TraceKind.Sent, Replicate { Key: "photo" }) => "A1 sends c1's photo first, but it travels slowly.",
                (TraceKind.Delivered, Replicate { Key: "album" }) => "The album overtakes the photo.",
                (TraceKind.Sent, DepCheck) => "B2 hides the album, and asks B1 about the photo.",
                (TraceKind.Delivered, Visible) => "The photo has arrived, so B2 shows the album.",
                (TraceKind.Delivered, Found { Key: "album", Stored.Value: not null }) =>
                    "c2 sees the cat in the album.",
                (TraceKind.Delivered, Found found) => $"c2 finds no {found.Key}.",
                _ => null,
            });
            cops.Run.Network.SetDelay("A1", "B1", Delay.Constant(100.Milliseconds()));
            cops.Put("photo", "cat", client: "c1").Put("album", "cat", client: "c1").RunFor(60.Milliseconds());
            if (cops.Get("album", client: "c2") is not null) cops.Get("photo", client: "c2");
            cops.RunFor(45.Milliseconds());
        });

    /// <summary>
    /// c1 asks a question in A, and c2 answers it in B. The answer reaches C before the question
    /// does, and c3 reads both there.
    /// </summary>
    public static ScenarioRun ThirdPerson(CopsRules? rules = null) =>
        new CopsCluster(datacenters: 3, servers: 1, rules: rules, network: FastNetwork).Play(cops =>
        {
            cops.DrawFromNow("A1", "B1", "c2", "C1", "c3").Explain(record => (record.Node.Name, record.Message) switch
            {
                ("A1", Replicate { Key: "x" }) when record.Peer == "C1" =>
                    "A1 forwards the question x, but it travels slowly to the server C1.",
                ("c2", Found) => "c2 reads the question in B.",
                ("B1", PutAfter { Nearest.Count: > 0 }) => "c2 writes the answer y, with a dependency on x.",
                ("B1", PutAfter) => "c2 writes the answer y, without a dependency on x.",
                ("c3", Found { Stored.Value: null } found) => $"c3 does not see {found.Key}.",
                ("c3", Found found) => $"c3 sees {found.Key}.",
                _ => null,
            });
            cops.Run.Network.SetDelay("A1", "C1", Delay.Constant(150.Milliseconds()));
            cops.Put("x", "question", client: "c1").RunFor(60.Milliseconds()).Get("x", client: "c2");
            cops.Put("y", "answer", client: "c2").RunFor(60.Milliseconds()).Get("y", client: "c3");
            cops.Get("x", client: "c3");
            cops.RunFor(30.Milliseconds());
        });

    /// <summary>
    /// The clocks in datacenter A are an hour fast. c1 puts x = 1 there. In B, c2 reads it, puts x
    /// = 2, and reads x again.
    /// </summary>
    public static CopsCluster FastClock(CopsRules? rules = null)
    {
        var cops = new CopsCluster(datacenters: 2, rules: rules, network: FastNetwork);
        foreach (var server in cops.Placement.AllServers.Where(server => cops.Placement.DatacenterOf(server) == "A"))
            cops.Run[server].Clock.SetOffset(1.Hours());

        cops.Put("x", "1", client: "c1").RunFor(100.Milliseconds());
        return cops.DoAndWait("c2", async client =>
        {
            await client.Get("x");
            await client.Put("x", "2");
            await client.Get("x");
        });
    }
}
