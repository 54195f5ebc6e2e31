using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// The scripted scenarios of the rule tables. In each one, x is “old” and a client writes “new”.
/// </summary>
internal static class ChainStories
{
    internal static readonly NetworkOptions ConstantDelayNetwork = new() { Delay = Delay.Constant(1.Milliseconds()) };

    /// <summary>c2 reads while only the primary has the update. Then the primary dies.</summary>
    public static ScenarioRun Uncommitted(PrimaryBackupRules? rules = null) =>
        new PrimaryBackupCluster(servers: 2, rules: rules, network: ConstantDelayNetwork).Play(group =>
        {
            group.BeginStory("c1", "c2", "s1", "s2").CutOneWay("s1", "s2");

            // A reply without a value acknowledges a write.
            group.HideMessages(message => message is KeyValueReply { Value: null });
            group.StartWrite().Do("c2", client => client.Get("x")).RunFor(3.Milliseconds());
            group.Crash("c1").Crash("s1").RunFor(100.Milliseconds()).Get("x", "c2");
        });

    /// <summary>The link to the tail is slow. c1 reads as soon as its write is answered.</summary>
    public static ScenarioRun EarlyReply(ChainRules? rules = null) => CreateChain(rules).Play(chain =>
    {
        chain.BeginStory().SlowOneWay("s2", "s3", 6.Milliseconds());
        chain.Put("x", "new").Get("x");
        chain.RunFor(4.5.Milliseconds());
    });

    /// <summary>
    /// The link to the tail is slow. c2 reads at s2 if that is allowed, and then at s3.
    /// </summary>
    public static ScenarioRun ReadAnywhere(ChainRules? rules = null) => CreateChain(rules).Play(ReadAheadOfTheTail);

    /// <summary>s2 dies before it has passed the update on. Then c2 writes y.</summary>
    public static ScenarioRun MiddleDies(ChainRules? rules = null) => CreateChain(rules).Play(chain =>
    {
        chain.BeginStory("c1", "s1", "s2", "s3", ChainCluster.Master).CutOneWay("s2", "s3");
        chain.SetTitle("The middle server dies with an update").HideMessages(message => message is Ack);
        chain.Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Delivered, NewPredecessor) => "The master tells s3 that s1 is its predecessor now.",
            (TraceKind.Delivered, NewSuccessor news) => $"The master tells s1 that s3 is at #{news.Sequence}.",
            (TraceKind.Delivered, StateChange change) when record.Node == "s3" =>
                $"s3 gets update #{change.Sequence} from s1.",
            (TraceKind.Dropped, StateChange change) => $"Update #{change.Sequence} never reaches s3, and s2 dies.",
            _ => null,
        });
        chain.StartWrite().Crash("s2").RunFor(80.Milliseconds()).Put("y", "1", "c2");
    });

    /// <summary>The tail and c2 are cut off from all others. c1 writes, and c2 reads.</summary>
    public static ScenarioRun OldTail(ChainRules? rules = null) =>
        CreateChain(rules).Play(chain => chain.ReadAtIsolatedServer("s3"));

    /// <summary>The story of a rule, or null if the rule has no scripted scenario.</summary>
    internal static Story? FindChainStory(string rule) =>
        FindChainScenario(rule) is { } scenario ? ChainRules.Table.TellStory(rule, scenario) : null;

    internal static Func<ChainRules?, ScenarioRun>? FindChainScenario(string rule) => rule switch
    {
        nameof(ChainRules.ReplyFromTail) => EarlyReply,
        nameof(ChainRules.QueryAtTail) => ReadAnywhere,
        nameof(ChainRules.ResendSent) => MiddleDies,
        nameof(ChainRules.TailLease) => OldTail,
        nameof(ChainRules.KeepOrder) => PlayReorderedUpdates,
        nameof(ChainRules.IgnoreOldHead) => PlayOldHead,
        _ => null,
    };

    /// <summary>The story of a rule, or null if the rule has no scripted scenario.</summary>
    internal static Story? FindPrimaryBackupStory(string rule) =>
        FindPrimaryBackupScenario(rule) is { } scenario ? PrimaryBackupRules.Table.TellStory(rule, scenario) : null;

    internal static Func<PrimaryBackupRules?, ScenarioRun>? FindPrimaryBackupScenario(string rule) => rule switch
    {
        nameof(PrimaryBackupRules.HideUncommitted) => Uncommitted,
        nameof(PrimaryBackupRules.IgnoreOldPrimary) => PlayOldPrimary,
        _ => null,
    };

    internal static void ReadAheadOfTheTail<T>(T chain) where T : StoreCluster<T>
    {
        chain.BeginStory().SlowOneWay("s2", "s3", 6.Milliseconds());
        chain.StartWrite().ReadAt("s2").ReadAt("s3").RunFor(2.5.Milliseconds());
    }

    internal static void ReadAtIsolatedServer<T>(this T chain, NodeId server) where T : StoreCluster<T>
    {
        chain.BeginStory().Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Delivered, KeyValueReply { Value: "old" }) =>
                $"{server} does not know that it was removed, and checks no lease. So c2 reads “old” there.",
            _ => CaptionOf(record),
        });
        chain.Partition(server, "c2").RunFor(100.Milliseconds()).Put("x", "new");
        chain.Invoke<ConfiguredClient>("c2", client => client.Nearest = server);
        chain.Do("c2", client => client.Get("x")).RunFor(5.Milliseconds());
    }

    /// <summary>Stores “old” everywhere, and begins the picture.</summary>
    internal static T BeginStory<T>(this T store, params NodeId[] lanes) where T : StoreCluster<T>
    {
        store.Put("x", "old").RunFor(10.Milliseconds());
        if (lanes.Length == 0) lanes = ["c1", .. store.Servers, "c2"];
        return store.DrawFromNow(lanes).HideMessages(message => message is NewConfiguration).Explain(CaptionOf);
    }

    /// <summary>Begins c1's write, and gives it time for three hops.</summary>
    internal static T StartWrite<T>(this T store) where T : StoreCluster<T> =>
        store.Do("c1", client => client.Put("x", "new")).RunFor(3.Milliseconds());

    internal static T ReadAt<T>(this T store, NodeId server) where T : StoreCluster<T>
    {
        store.Invoke<ConfiguredClient>("c2", client => client.Nearest = server).Get("x", "c2");
        return store;
    }

    internal static string? CaptionOf(TraceRecord record) => (record.Kind, record.Message) switch
    {
        (TraceKind.Delivered, KeyValueReply { Value: { } value }) => $"{record.Node} reads “{value}” at {record.Peer}.",
        (TraceKind.Delivered, KeyValueReply) => $"{record.Peer} tells {record.Node} that “new” is written.",
        (TraceKind.Delivered, StateChange) when record.Node == "s3" => "“new” reaches the tail.",
        (TraceKind.Dropped, StateChange) => $"{record.Peer} has “new”, but the update never reaches {record.Node}.",
        (TraceKind.Dropped, Ack) => $"The tail's acknowledgment never reaches {record.Node}.",
        _ when record.Event is LinkSlowed { IsRepair: false } link =>
            $"The link from {record.Node} to {link.To} is slow.",
        _ when record.Event is ServersTakenOut removal =>
            $"The master no longer hears from {removal.Servers[^1]}, and removes it.",
        _ => null,
    };

    private static ScenarioRun PlayReorderedUpdates(ChainRules? rules) => CreateChain(rules).Play(chain =>
    {
        chain.BeginStory();
        chain.Explain(record => record is { Kind: TraceKind.Sent, Message: StateChange, Node.Name: "s1" }
            ? $"{ChainDiagrams.View.Describes(record)}."
            : CaptionOf(record));
        chain.SlowOneWay("s1", "s2", 6.Milliseconds());
        chain.StartWrite();

        // A negative delay undoes the slowdown, so the next update overtakes the first.
        chain.SlowOneWay("s1", "s2", -6.Milliseconds());
        chain.Put("x", "newer", "c2");
    });

    private static ScenarioRun PlayOldPrimary(PrimaryBackupRules? rules) =>
        new PrimaryBackupCluster(servers: 2, rules: rules, network: ConstantDelayNetwork).Play(group =>
        {
            group.BeginStory().Explain(record => (record.Kind, record.Message) switch
            {
                (TraceKind.Delivered, KeyValueReply { Value: null }) when record.Node == "c2" =>
                    "s2, the new primary, stores c2's write of y as its update 2.",
                (TraceKind.Sent, StateChange) => "s1 still acts as primary, and sends c1's write as its own update 2.",
                (TraceKind.Sent, Ack) => "s2 drops that as a duplicate, and acknowledges it.",
                _ => CaptionOf(record),
            });
            group.Partition("s1", "c1").RunFor(100.Milliseconds()).Put("y", "1", "c2").Heal();
            group.CutOneWay(ChainCluster.Master, "s1");
            group.StartWrite().RunFor(3.Milliseconds()).Get("x", "c2");
        });

    private static ScenarioRun PlayOldHead(ChainRules? rules) =>
        new ChainCluster(servers: 2, clients: 3, rules: rules, network: ConstantDelayNetwork).Play(chain =>
        {
            chain.BeginStory().Explain(record => (record.Kind, record.Message) switch
            {
                (TraceKind.Delivered, Append) => "c3 appends “!” at s1, which still acts as head and still has “old”.",
                (TraceKind.Delivered, StateChange { Key: "x" } change) => $"s1 passes “{change.Value}” to s2.",
                _ when record.Node == "c3" || record.Peer == "s1" => null,
                _ => CaptionOf(record),
            });
            chain.Partition("s1", "c1", "c3").RunFor(100.Milliseconds()).Put("x", "new", "c2").Heal();
            chain.CutOneWay(ChainCluster.Master, "s1");

            // s2 has given the number 2 to “new”, and would drop s1's update 2 as a duplicate. A
            // write of y uses up that number at s1, so the append becomes update 3.
            chain.Do("c1", client => client.Put("y", "1")).RunFor(4.Milliseconds());
            chain.Do("c3", client => client.Append("x", "!")).RunFor(5.Milliseconds()).Get("x", "c2");
        });

    private static T HideMessages<T>(this T store, Func<Message, bool> isRoutine) where T : StoreCluster<T>
    {
        var view = store.Run.View;
        store.Run.View = view with { Shows = message => view.Shows(message) && !isRoutine(message) };
        return store;
    }

    private static ChainCluster CreateChain(ChainRules? rules) => new(rules: rules, network: ConstantDelayNetwork);
}
