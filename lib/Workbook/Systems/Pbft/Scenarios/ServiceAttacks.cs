using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>
/// Attacks that corrupt or stop the service if one rule is off, although the honest replicas agree
/// on the order. With all rules on, each attack fails and the client gets its answer.
/// </summary>
public static class ServiceAttacks
{
    private static readonly NodeId[] Backups = ["r1", "r2", "r3"];

    /// <summary>The primary makes up a request in a client's name.</summary>
    /// <param name="schedule">The seed, or a whole schedule.</param>
    /// <param name="rules">The rules; all by default.</param>
    public static ScenarioRun ForgedRequest(Schedule schedule, PbftRules? rules = null)
    {
        var pbft = BootCluster(schedule, liar: "r0", rules);
        pbft.Explain(record => (record.Kind, record.Message, record.Event) switch
        {
            (TraceKind.Delivered, PrePrepare, _) => "The liar r0 makes up a put in c1's name, and proposes it.",
            (TraceKind.Delivered, Prepare, _) => "The backups all got the same proposal, so their prepares match.",
            (_, _, Prepared) => "The backups are prepared, and send their commits.",
            (TraceKind.Delivered, Commit, _) when record.Peer == "r3" => "The third commit arrives.",
            (_, _, Executed) => "The forged request is now final.",
            _ => null,
        });

        return pbft.Play(_ =>
        {
            var forgedRequest = new Request(new Put("c1", Sequence: 1, "x", "666"), new Signature("c1", Code: 0));
            SendAsLiar(pbft, new PrePrepare(View: 0, Number: 1, forgedRequest), Backups);
            pbft.RunFor(10.Milliseconds()).Quiesce(["x"]);
        });
    }

    /// <summary>A backup answers a read at once, with a value that nobody wrote.</summary>
    /// <inheritdoc cref="ForgedRequest"/>
    public static ScenarioRun FalseReply(Schedule schedule, PbftRules? rules = null) =>
        BootCluster(schedule, liar: "r3", rules).Play(pbft =>
        {
            pbft.Put("x", "1").RunFor(5.Milliseconds()).DrawFromNow();
            pbft.Explain(record => (record.Kind, record.Message) switch
            {
                (TraceKind.Delivered, Request) => "c1 has set x to 1. Now it asks for x.",
                (TraceKind.Delivered, PrePrepare) when record.Node == "r1" => "The honest replicas begin to vote.",
                (TraceKind.Delivered, PrePrepare) when record.Node == "r3" => "The liar r3 learns of the request, too.",
                (TraceKind.Delivered, Reply) => "r3 waits for nobody, so its false answer arrives first.",
                _ => null,
            });
            var liar = LiarOf(pbft);
            liar.OnMessage = message =>
            {
                if (message is not PrePrepare { Request.Operation: Get get }) return;
                var falseAnswer = new Answer(get.ClientId, get.Sequence, new(Err.Ok, "666"));
                liar.SignAndSend(new Reply(View: 0, falseAnswer), "c1");
            };
            pbft.Get("x");
        });

    /// <summary>The primary gives one request two numbers.</summary>
    /// <inheritdoc cref="ForgedRequest"/>
    public static ScenarioRun RepeatedRequest(Schedule schedule, PbftRules? rules = null)
    {
        var pbft = BootCluster(schedule, liar: "r0", rules);
        pbft.Explain(record => (record.Kind, record.Message, record.Event) switch
        {
            (TraceKind.Delivered, PrePrepare { Number: 1 }, _) => "The liar r0 gives number 1 to c1's append.",
            (_, _, Executed { Number: 1 }) => "The backups agree, and execute it.",
            (TraceKind.Delivered, PrePrepare, _) => "r0 proposes it again, as number 2. c1's signature is still good.",
            (TraceKind.Delivered, Commit { Number: 2 }, _) when record.Peer == "r3" => "The backups agree again.",
            (_, _, Executed) => "So x gets a second “a”.",
            _ => null,
        });

        return pbft.Play(_ =>
        {
            var append = SubmitRequest(pbft, client => client.Append("x", "a"));
            SendAsLiar(pbft, new PrePrepare(View: 0, Number: 1, append), Backups).RunFor(5.Milliseconds());
            SendAsLiar(pbft, new PrePrepare(View: 0, Number: 2, append), Backups).RunFor(5.Milliseconds());
            pbft.Quiesce(["x"]);
        });
    }

    /// <summary>The primary says nothing at all.</summary>
    /// <inheritdoc cref="ForgedRequest"/>
    public static ScenarioRun SilentPrimary(Schedule schedule, PbftRules? rules = null)
    {
        var pbft = BootCluster(schedule, liar: "r0", rules);
        pbft.Explain(record => (record.Kind, record.Message, record.Peer.Name) switch
        {
            (TraceKind.Delivered, Request, "c1") when record.Node == "r0" => "c1 asks r0, which stays silent.",
            (TraceKind.Delivered, Request, "c1") => "c1 gets no answer, and sends its request to all replicas.",
            (TraceKind.Delivered, Request, "r1") => "The backups pass it on to r0.",
            (TraceKind.Delivered, Request, "r3") => "r0 ignores them, too, and they never give up on it.",
            _ => null,
        });

        return pbft.Play(_ =>
        {
            SubmitRequest(pbft, client => client.Put("x", "1"));
            pbft.Run.Eventually(Property.Answered, pbft.DescribeUnanswered, 1.Seconds());
        });
    }

    /// <summary>A backup asks for a new view every 3 ms.</summary>
    /// <inheritdoc cref="ForgedRequest"/>
    public static ScenarioRun EndlessViewChanges(Schedule schedule, PbftRules? rules = null)
    {
        const int viewCount = 100;
        const int intervalMs = 3;
        var pbft = BootCluster(schedule, liar: "r3", rules);
        for (var view = 1; view <= viewCount; view++)
        {
            var change = new ViewChange(view, StableCheckpoint.Initial, Certificates: []);
            var sendAtMs = 1 + intervalMs * (view - 1);
            pbft.Run.At(sendAtMs.Milliseconds(), () => SendAsLiar(pbft, change, "r0", "r1", "r2"));
        }

        return PlayAndDrawViews(pbft, (intervalMs * viewCount).Milliseconds(),
            (4.Milliseconds(), "The liar r3 asks for view 1, and all others follow it."),
            (13.Milliseconds(), "A request needs longer than 3 ms, and r3 asks for the next view every 3 ms."));
    }

    /// <summary>Nobody lies, but every message takes longer than the first timeout.</summary>
    /// <inheritdoc cref="ForgedRequest"/>
    public static ScenarioRun SlowNetwork(Schedule schedule, PbftRules? rules = null)
    {
        var options = new PbftOptions { RetryAfter = 200.Milliseconds(), StatusEvery = 1.Seconds() };
        var slowNetwork = new NetworkOptions { Delay = Delay.Constant(150.Milliseconds()) };
        var pbft = new PbftCluster(f: 1, clients: 1, schedule, rules, options, slowNetwork);
        return PlayAndDrawViews(pbft, 8.Seconds(),
            (600.Milliseconds(), "Nobody lies, but a message takes 150 ms. The replicas time out after 100 ms."),
            (1400.Milliseconds(), "They give up on each new primary before they can hear from it."));
    }

    /// <summary>The primary gives the first request the number 1000.</summary>
    /// <inheritdoc cref="ForgedRequest"/>
    public static ScenarioRun HugeNumber(Schedule schedule, PbftRules? rules = null)
    {
        var pbft = BootCluster(schedule, liar: "r0", rules);
        pbft.Explain(record => (record.Kind, record.Message, record.Event) switch
        {
            (TraceKind.Delivered, PrePrepare, _) => "The liar r0 gives the very first request the number 1000.",
            (_, _, Prepared) => "The backups vote for it. But they must execute 1 to 999 first.",
            (_, _, LeftView) => "Nothing is executed, so they ask for a new view.",
            (TraceKind.Delivered, ViewChange, _) when record.Peer == "r2" => "They report their certificates for 1000.",
            (_, _, EnteredView) => "The new primary has to fill every gap with a null request.",
            _ => null,
        });

        return pbft.Play(_ =>
        {
            var put = SubmitRequest(pbft, client => client.Put("x", "1"));
            SendAsLiar(pbft, new PrePrepare(View: 0, Number: 1000, put), Backups).Quiesce(["x"]);
        });
    }

    /// <summary>
    /// A replica misses a checkpoint, and the liar is the first to send it a state.
    /// </summary>
    /// <inheritdoc cref="ForgedRequest"/>
    public static ScenarioRun FalseState(Schedule schedule, PbftRules? rules = null) =>
        BootCluster(schedule, liar: "r2", rules).Play(pbft =>
        {
            // The liar votes like an honest backup, and so collects a true proof of checkpoint 4.
            var liar = LiarOf(pbft);
            liar.OnMessage = message =>
            {
                if (message is not PrePrepare(var view, var number, var request, _)) return;
                liar.SignAndSend(new Prepare(view, number, request), "r0", "r1");
                liar.SignAndSend(new Commit(view, number, request), "r0", "r1");
            };
            pbft.Explain(record => (record.Kind, record.Message, record.Event) switch
            {
                (TraceKind.Dropped, PrePrepare, _) => "r3 is cut off, and misses four requests.",
                (TraceKind.Delivered, Checkpoint, _) when record.Node == "r2" =>
                    "The liar r2 collects the signed hashes of the new state.",
                (TraceKind.Delivered, StateTransfer, _) => "r3 is back. r2 sends it those, with a false state.",
                (_, _, ReachedState { IsFetched: true }) => "r3 installs the state, in which x is 666.",
                _ => null,
            });
            pbft.Partition("r3").Put("x", "1").Put("x", "2").Put("x", "3").Put("x", "4").RunFor(5.Milliseconds());

            List<Checkpoint> honestVotes = [.. liar.GetReceived<Checkpoint>()];

            // The liar signs a copy of an honest vote, which completes the quorum.
            var ownVote = honestVotes.Take(1).Select(liar.Sign);
            var stable = new StableCheckpoint(Number: 4, [.. honestVotes, .. ownVote]);
            var state = new Snapshot(Number: 4, [new StoredValue("x", "666")], Answers: []);
            pbft.Heal();
            SendAsLiar(pbft, new StateTransfer(stable, state), "r3").RunFor(2.Milliseconds()).Quiesce(["x"]);
        });

    internal static PbftCluster BootCluster(Schedule schedule, NodeId liar, PbftRules? rules = null)
    {
        var run = new Simulation(schedule, new() { Delay = Delay.Constant(1.Milliseconds()) });
        var group = PbftCluster.CreateGroup(f: 1, replicas: 4);
        return new PbftCluster(run, group, clients: ["c1"], rules, options: null, [liar], arePuppets: true);
    }

    internal static Puppet LiarOf(PbftCluster pbft) => pbft.Run.Process<Puppet>(pbft.Liars[0]);

    internal static PbftCluster SendAsLiar(PbftCluster pbft, PbftMessage message, params NodeId[] receivers) =>
        pbft.Invoke<Puppet>(pbft.Liars[0], liar => liar.SignAndSend(message, receivers));

    /// <summary>Lets c1 send a request, and returns it when the lying primary has it.</summary>
    private static Request SubmitRequest(PbftCluster pbft, Func<StoreClient, Task> request)
    {
        pbft.Do("c1", request).RunFor(2.Milliseconds());
        return LiarOf(pbft).GetReceived<Request>().Single();
    }

    /// <summary>
    /// Lets c1 wait for an answer, and draws the views that pass in the meantime.
    /// </summary>
    private static ScenarioRun PlayAndDrawViews(
        PbftCluster pbft, TimeSpan timeout, params (TimeSpan At, string Text)[] steps)
    {
        var timeline = new ViewTimeline(pbft);
        var result = pbft.Play(_ =>
        {
            pbft.Do("c1", client => client.Put("x", "1")).RunFor(1.Milliseconds());
            pbft.Run.Eventually(Property.Answered, pbft.DescribeUnanswered, timeout);
        });
        if (!result.HasFinding) return result;

        var lastView = pbft.HonestReplicas.Max(replica => replica.View);
        var opening = DrawFrame(steps[0].At / 4, "c1 sends a request to r0, the primary of view 0.");
        var middle = steps.Select(step => DrawFrame(step.At, step.Text));
        var ending = DrawFrame(2 * steps[^1].At, $"After {Words.Time(timeout)} they have come to view {lastView}.");
        return result with { Frames = [opening, .. middle, ending] };

        StoryFrame DrawFrame(TimeSpan time, string text) => new(text, timeline.DrawUntil(time));
    }
}
