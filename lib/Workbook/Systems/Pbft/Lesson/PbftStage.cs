using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;
using static Workbook.Pbft.PbftDiagrams;
using static Workbook.Pbft.SeatSale;

namespace Workbook.Pbft;

/// <summary>
/// PBFT's stage: the reader is the lying primary, and tries to sell one seat twice.
/// </summary>
public sealed class PbftStage() : SystemStage<PbftCluster, PbftRules>(PbftRules.Table)
{
    private const int PrimaryHue = 2;

    /// <summary>The index of the first group, which has four replicas and one liar.</summary>
    private const int StandardGroup = 0;

    /// <summary>The groups that the reader can choose from.</summary>
    private static readonly GroupChoice[] Groups =
    [
        new("4 replicas, quorum 3", Replicas: 4, Quorum: 3, Liars: ["r0"]),
        new("4 replicas, 2 liars", Replicas: 4, Quorum: 3, Liars: ["r0", "r1"]),
        new("3 replicas, quorum 2", Replicas: 3, Quorum: 2, Liars: ["r0"]),
        new("3 replicas, quorum 3", Replicas: 3, Quorum: 3, Liars: ["r0"]),
    ];

    /// <summary>The request that the reader has last proposed to each backup.</summary>
    private readonly Dictionary<NodeId, Request> _proposalByBackup = [];
    private Request[] _requests = [];
    private SeatSale _sale = null!;
    private int _groupIndex;

    protected internal override string Title => "Can a liar sell one seat twice?";

    protected internal override string FreePlayPrompt =>
        "You are r0. The buttons under a sheet tell that backup who is first, or send it your commit. "
        + "Click a message to hold it.";

    protected internal override string Introduction =>
        "Alice and Bob have both asked you, the primary r0, for the last seat. The request with number 1 gets it.";

    protected internal override IEnumerable<StageScenario> Scenarios => PbftStageScenarios.All;

    protected internal override Scoreboard Score => new(
        "The honest replicas sell the seat only once.", Violation is null,
        ($"{Cluster.Clients.Count(IsWaiting)}", "waiting"),
        ($"{_sale.Buyers.Count}", "sold"));

    protected internal override StageView Picture =>
        new BallotSheets(Cluster, _requests, _proposalByBackup).Draw(isSoldTwice: Violation is not null);

    protected internal override StageView Controls => StackView.Column(
        new SliderView("group", "Replicas", _groupIndex, StandardGroup, [.. Groups.Select(group => group.Name)]),
        ViewChangeButtons with { Wraps = true });

    private static StackView ViewChangeButtons => StackView.Row(
        new ButtonView($"{Alice} complains") { Move = $"{Alice} complain", IsSmall = true },
        new ButtonView($"{Bob} complains") { Move = $"{Bob} complain", IsSmall = true },
        new ButtonView("Ask for a new primary") { Move = "r0 ask for a view", IsSmall = true });

    protected internal override string VisibleMachines => $"{Alice} {string.Join(' ', Cluster.Servers)} {Bob}";

    protected internal override string LinkedGroups => $"{string.Join(' ', Cluster.Servers)}, {Alice} r0, {Bob} r0";

    protected internal override TimeSpan VirtualTimePerSecond => 20.Milliseconds();

    protected internal override bool PlaysAfterMove => true;

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(PbftRules.WaitForVotes), nameof(PbftRules.OneRequestPerNumber), nameof(PbftRules.CommitPhase),
        nameof(PbftRules.CarryCertificates));

    protected internal override IEnumerable<ClientOperation> Buttons => [];

    protected internal override IEnumerable<ClientOperation> PictureMoves =>
    [
        .. Cluster.Clients.Select(client => CreateButton<PbftClient>(client, "complain", BroadcastRequest)),
        CreateButton<Puppet>("r0", "ask for a view", RequestNextView),
        .. Backups.SelectMany(CreateProposeButtons),
        .. Backups.Select(
            backup => CreateButton<Puppet>("r0", $"commit to {backup}", liar => SendCommit(liar, backup))),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("get yourself replaced", () => IsPrimaryReplaced)
        {
            Hint = "The backups don't know yet that anybody is waiting. Who could tell them?",
            Lesson = "The backups can't tell whether you lie, have crashed, or are just slow. They don't need to. "
                + "A request has waited too long, so the next replica takes over.",
            SolutionScript =
                "seed 1 until 0.08s; 2ms Alice complain — Alice sends her request to all. Then you stay silent.",
        },
        new("sell the seat behind one backup's back", IsSoldWithoutOneBackup)
        {
            Hint = "A quorum is three, and you count as one of them.",
            Lesson = "Nobody waits for the fourth replica, because it might have crashed. So up to f honest replicas "
                + "may lag behind. They soon catch up, as this one does, from the others' signed commits.",
            SolutionScript = """
                seed 1 until 0.06s
                2ms r0 tell r1 Bob — Alice asked first, but the order is up to you.
                6ms r0 tell r2 Bob — Now r1 and r2 are prepared.
                12ms r0 commit to r1 — Your commit is the third one.
                16ms r0 commit to r2 — Bob needs a second reply.
                """,
        },
        new("make a new view sell the seat again", () =>
            BreaksWithout(nameof(PbftRules.CommitPhase)) && Cluster.HonestReplicas.Any(replica => replica.View > 0))
        {
            Hint = "Let only r3 become prepared. Then help r1 to form a view before it hears from r3.",
            Lesson = "One certificate is not enough, because a view change may miss it. In real PBFT a replica waits "
                + "until a quorum is prepared. Then every view change meets an honest replica with the certificate.",
            SolutionScript = """
                seed 1 until 0.1s; without CommitPhase
                2ms r0 tell r2 Bob — r2's prepare reaches r3.
                8ms cut r2 r3 — But r3's prepare must not reach r2.
                10ms r0 tell r3 Bob — Only r3 has three votes.
                16ms r0 ask for a view — With your help, r1 won't need r3.
                20ms Alice complain — Now the backups' timers start.
                """,
            HowRulePrevents = record => IsNewViewMissingCertificate(record) && AreAllRulesOn
                ? "The new view has missed a certificate. But its owner was still waiting for commits, "
                    + "so nothing is undone."
                : null,
        },
        new("sell the seat twice with a second liar",
            () => Cluster.Liars.Count > 1 && AreAllRulesOn && Violation is not null)
        {
            Hint = "r1 is now your accomplice, and votes for whatever it hears. "
                + "Two liars and one honest replica are a quorum.",
            Lesson = "The two quorums shared only r0 and r1, and both lied. Four replicas tolerate one liar, "
                + "and promise nothing beyond that. Two liars call for seven replicas.",
            SolutionScript = """
                seed 1 until 0.04s; set group 1
                2ms r0 tell r2 Alice — r1 backs you up.
                10ms r0 commit to r2 — That is the third commit.
                16ms r0 tell r3 Bob — r1 backs this story, too.
                24ms r0 commit to r3 — And again, the third commit.
                """,
        },
    ];

    private IEnumerable<NodeId> Backups => Cluster.Servers.Except(Cluster.Liars);

    private bool AreAllRulesOn => DisabledRule == "";

    private bool IsPrimaryReplaced =>
        Cluster.HonestReplicas.Any(replica => replica is { View: > 0, IsChangingView: false });

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(PbftRules.WaitForVotes) => "Wait for matching votes",
        nameof(PbftRules.OneRequestPerNumber) => "Accept one request per number",
        nameof(PbftRules.CommitPhase) => "Wait for commits, too",
        _ => "Carry certificates into a new view",
    };

    protected internal override Shape ShapeOf(NodeId machine) =>
        machine.Name is Alice or Bob ? Shape.Person : Shape.Server;

    protected override PbftCluster Boot(Schedule schedule, PbftRules rules)
    {
        _groupIndex = ReadInput("group", StandardGroup, 0, Groups.Length - 1);
        var choice = Groups[_groupIndex];
        var group = PbftCluster.CreateGroup(f: 1, choice.Replicas, choice.Quorum);

        // The clients have long timeouts, so that the reader has time to think.
        var options = new PbftOptions
        {
            RetryAfter = 40 * VirtualTimePerSecond,
            ViewTimeout = 3 * VirtualTimePerSecond,
            StatusEvery = 4 * VirtualTimePerSecond,
        };
        var pbft = SeatSale.BootCluster(schedule, group, rules, choice.Liars, options);
        pbft.Run.View = pbft.Run.View with { Colors = [], ColorBy = ColorOf };
        _sale = new SeatSale(pbft).Open();
        _requests = [_sale.RequestOf(Alice), _sale.RequestOf(Bob)];
        return pbft;
    }

    protected internal override MachineAppearance AppearanceOf(Process process) => process switch
    {
        PbftReplica replica => DescribeReplica(replica) with { Countdown = replica.Countdown },
        PbftClient { IsWaiting: true } => new("waits"),
        // A client that neither waits nor has an answer has lost its request in a reboot.
        PbftClient { Answered: 0 } => new("has left"),
        PbftClient client => new(client.Seen.ContainsKey(Seat) ? "has the seat" : "too late"),
        _ when process.Self != "r0" => new("your accomplice", Emphasis.Alarm),
        _ => new("(you)", IsPrimaryReplaced ? Emphasis.None : Emphasis.Leader, PrimaryHue),
    };

    protected internal override string? LabelOf(Message message) => message switch
    {
        Status => null,
        Request request => NameOf(request),
        PrePrepare { Number: 1 } proposal => $"{NameOf(proposal.Request)} is first",
        Vote { Number: 1 } vote => KindOf(vote),
        CommitCertificate { Commits: [{ Number: 1 }, ..] } => "signed commits",
        ViewChange { Certificates: [_, ..] } => "certificate",
        ViewChange change => $"view {change.View}?",
        NewView newView => $"new view {newView.View}",
        // A request is a compare-and-set on the seat, which answers “true” if it succeeds.
        Reply reply => reply.Answer.Result.Value == "true" ? "yours" : "sold out",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record) => record.Event switch
    {
        Prepared { Proposal: { Number: 1 } proposal } =>
            $"{record.Node} has a quorum of votes for {NameOf(proposal.Request)}, so it is prepared.",
        Executed { Number: 1 } executed => $"{record.Node} sells the seat to {NameOf(executed.Request)}.",
        Executed { IsSkipped: false } executed =>
            OnlyFirstTime($"{NameOf(executed.Request)} gets number {executed.Number}, and by then the seat is gone."),
        LeftView(var view, HasTimedOut: true) => $"{record.Node} has waited too long, and asks for view {view}.",
        LeftView(var view, HasTimedOut: false) =>
            $"Two others ask for view {view}. One of them must be honest, so {record.Node} joins in.",
        EnteredView(var newView) when newView.Signer == record.Node => ExplainNewView(newView),
        _ when record.Kind == TraceKind.Delivered && Run[record.Node].Process is PbftReplica replica =>
            ExplainDelivery(record.Message!, replica),
        _ => null,
    };

    /// <summary>A message has the color of the request that it speaks for.</summary>
    private static long? ColorOf(Message message) => message switch
    {
        Request request => HueOf(request),
        Vote vote => HueOf(vote.Request),
        ViewChange { Certificates: [var first, ..] } => HueOf(first.PrePrepare.Request),
        _ => null,
    };

    private static MachineAppearance DescribeReplica(PbftReplica replica)
    {
        if (replica.IsChangingView) return new($"wants view {replica.View}", Emphasis.Candidate, PrimaryHue);
        return new($"view {replica.View}", replica.IsPrimary ? Emphasis.Leader : Emphasis.None, PrimaryHue);
    }

    private static string ExplainNewView(NewView newView)
    {
        var opening = $"{newView.Signer} starts view {newView.View}.";
        if (newView.PrePrepares.Count == 0) return $"{opening} It has seen no certificate, so it may choose the order.";

        var client = NameOf(newView.PrePrepares[0].Request);
        return $"{opening} It has seen a certificate for {client}, so it must propose that request again.";
    }

    private IEnumerable<ClientOperation> CreateProposeButtons(NodeId backup) => _requests.Select(request =>
        CreateButton<Puppet>("r0", $"tell {backup} {request.Signer}", liar => Propose(liar, backup, request)));

    private string? ExplainDelivery(Message message, PbftReplica replica) => message switch
    {
        PrePrepare { View: 0 } when replica.View > 0 => $"{replica.Self} has left view 0, and ignores you.",
        PrePrepare { View: 0 } proposal when replica.Log[1].PrePrepare is { } accepted && accepted != proposal =>
            $"{replica.Self} has already accepted {NameOf(accepted.Request)} for number 1, and ignores you.",
        CommitCertificate { Commits: [{ Number: 1 }, ..] } =>
            OnlyFirstTime($"{replica.Self} has missed the decision, so another replica shows it the signed commits."),
        _ => null,
    };

    private string BroadcastRequest(PbftClient client)
    {
        if (!client.IsWaiting) return $"{client.Self} is not waiting for anything.";
        client.BroadcastRequest();
        return $"{client.Self} sends the request to all replicas. Each of them starts a timer.";
    }

    private string Propose(Puppet liar, NodeId backup, Request request)
    {
        // An accomplice returns each vote to its sender, with its own signature.
        if (Run["r1"].Process is Puppet accomplice)
        {
            accomplice.OnMessage = message =>
            {
                if (message is Vote vote) accomplice.SignAndSend(vote, vote.Signer);
            };
        }

        _proposalByBackup[backup] = request;
        liar.SignAndSend(new PrePrepare(View: 0, Number: 1, request), backup);
        return $"You tell {backup} that {request.Signer} has number 1.";
    }

    private string SendCommit(Puppet liar, NodeId backup)
    {
        if (!_proposalByBackup.TryGetValue(backup, out var request)) return $"First tell {backup} who has number 1.";
        liar.SignAndSend(new Commit(View: 0, Number: 1, request), backup);
        return $"You send {backup} your commit for {request.Signer}.";
    }

    private string RequestNextView(Puppet liar)
    {
        var nextViews = Cluster.HonestReplicas
            .Select(replica => replica.IsChangingView ? replica.View : replica.View + 1);
        var view = nextViews.DefaultIfEmpty(1).Min();
        liar.SignAndSend(new ViewChange(view, StableCheckpoint.Initial, Certificates: []), Backups);
        return $"You ask for view {view}, and claim to have no certificate. One such wish alone moves nobody.";
    }

    private bool IsWaiting(NodeId client) => Run[client].Process is PbftClient { IsWaiting: true };

    private bool IsNewViewMissingCertificate(TraceRecord record) =>
        record.Event is EnteredView { Start.PrePrepares: [] }
        && Cluster.HonestReplicas.Any(
            replica => replica.Log.GetValueOrDefault(WinningNumber)?.PreparedCertificate is not null);

    private bool IsSoldWithoutOneBackup()
    {
        var isStandardSetup = AreAllRulesOn && _groupIndex == StandardGroup;
        if (!isStandardSetup) return false;

        var isSold = Cluster.Clients.Any(client => Run[client].Process is PbftClient { Answered: > 0 });
        var isFirstView = Cluster.HonestReplicas.All(replica => replica.View == 0);
        var isBackupLeftOut = Backups.Any(backup => !_proposalByBackup.ContainsKey(backup));
        return isSold && isFirstView && isBackupLeftOut;
    }

    private sealed record GroupChoice(string Name, int Replicas, int Quorum, NodeId[] Liars);
}
