using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Mutated.Cops;

/// <summary>Short runs for the rules whose random failures are hard to follow.</summary>
internal static class CopsRaces
{
    /// <summary>The album needs y, and y needs the photo. B has a later y of its own.</summary>
    public static ScenarioRun UnrelatedLaterVersion(CopsRules? rules) => BootTwoDatacenters(rules).Play(cops =>
    {
        cops.Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Sent, Replicate { Key: "photo" }) => "c1 writes a photo in A. It travels slowly.",
            (TraceKind.Sent, PutAfter { Key: "album" }) => "c1 writes y, and then the album, which depends on y.",
            (TraceKind.Sent, PutAfter { Value: "other" }) => "In B, c2 writes a higher version of y, unaware of c1.",
            (TraceKind.Note, _) => "c1's y still waits for the photo, but B2 accepts c2's y in its place.",
            (TraceKind.Delivered, Found { Key: "photo" }) => "c2 has seen the album, and looks for its photo.",
            _ => null,
        });
        cops.Run.Network.SetDelay("A1", "B1", Delay.Constant(100.Milliseconds()));
        cops.Put("photo", "cat", "c1").Put("y", "tag", "c1").Put("album", "cat", "c1");

        // u shares a server with y. Writing it advances B2's clock, so that c2's y wins.
        cops.Put("u", "1", "c2").Put("y", "other", "c2").RunFor(60.Milliseconds());
        cops.Get("album", "c2");
        cops.Get("photo", "c2");
    });

    /// <summary>
    /// Each client writes first to a server whose Lamport clock is ahead, and then to one whose
    /// clock is behind.
    /// </summary>
    public static ScenarioRun CrossedWrites(CopsRules? rules) => BootTwoDatacenters(rules).Play(cops =>
    {
        // These writes advance the clocks: z shares a server with x, and u with y.
        cops.Put("z", "1", "c1").Put("u", "1", "c2").DrawFromNow();
        cops.Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Sent, Replicate put) =>
                $"{record.Node} gives version {put.Stored.Version.Time} to its client's {put.Stored.Value} write, "
                    + $"which changes {put.Key}.",
            _ => null,
        });
        cops.Put("x", "first", "c1").Put("y", "second", "c1");
        cops.Put("y", "first", "c2").Put("x", "second", "c2");
        cops.RunFor(100.Milliseconds()).Get("y", "c1");
        cops.Get("x", "c2");
    });

    /// <summary>Two writes to one key get the same version number.</summary>
    public static ScenarioRun TiedVersions(CopsRules? rules) => BootTwoDatacenters(rules).Play(cops =>
    {
        cops.Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Sent, Replicate { Stored: var cart }) =>
                $"{record.Node} stores cart = {cart.Value} as version {cart.Version.Time}.",
            (TraceKind.Delivered, Replicate { Stored: var cart }) =>
                $"{record.Node} gets “{cart.Value}”. Its version is no higher, so {record.Node} keeps its own value.",
            _ => null,
        });
        cops.Put("cart", "milk", "c1").Put("cart", "eggs", "c2").Quiesce();
    });

    /// <summary>The network loses the photo, and delivers the album.</summary>
    public static ScenarioRun LostPhoto(CopsRules? rules) => BootTwoDatacenters(rules).Play(cops =>
    {
        cops.Explain(record => (record.Kind, record.Node.Name, record.Message) switch
        {
            (TraceKind.Dropped, _, Replicate) => "c1's photo is lost on its way to B.",
            (TraceKind.Delivered, "B2", Replicate) => "The album arrives, and depends on the photo.",
            (TraceKind.Sent, _, DepCheck) => "B2 hides the album until B1 has the photo.",
            (TraceKind.Note, "A1", _) => "A1 gets no acknowledgment, but does not send the photo again.",
            _ => null,
        });
        cops.IsolateDatacenter("B").Put("photo", "cat", "c1");
        cops.Heal().Put("album", "cat", "c1").Quiesce();
    });

    /// <summary>The clocks in A are an hour fast.</summary>
    public static ScenarioRun FastClock(CopsRules? rules)
    {
        var cops = CopsStories.FastClock(rules);
        cops.Explain(record => (record.Kind, record.Node.Name, record.Message) switch
        {
            (TraceKind.Delivered, "A1", PutAfter) => "x = 1 gets its version from A1's clock, which is an hour fast.",
            (TraceKind.Delivered, "B1", Replicate) => "That write reaches B, where c2 reads it.",
            (TraceKind.Delivered, "B1", PutAfter) => "c2 writes x = 2. B1's clock gives it a lower version.",
            _ => null,
        });
        return ((ICluster)cops).Verdict();
    }

    private static CopsCluster BootTwoDatacenters(CopsRules? rules) => new(datacenters: 2, rules: rules);
}
