using Workbook.Draw;
using Workbook.Sim;
using Workbook.Spark.Apps;
using Workbook.Spark.Cluster;
using Workbook.Stages;

namespace Workbook.Spark;

/// <summary>
/// Lecture 15's opening stage: Spark ranks eight pages on three workers (§3.2.2). The reader
/// changes links and crashes workers.
/// </summary>
public sealed class PageRankStage() : SystemStage<SparkCluster, SparkRules>(SparkRules.Table)
{
    internal const string RunOneMove = "run a round";
    internal const string RunFiveMove = "run five rounds";
    internal const string ReadRanksMove = "ask for the ranks";

    internal static readonly string[] Workers = ["w1", "w2", "w3"];

    private const string KeepAllMass = nameof(PageRankRules.KeepAllMass);
    private const string Checkpoints = "Checkpoints";
    private const int RoundsPerBatch = 5;
    private const int MaxPendingRounds = 2 * RoundsPerBatch;

    private static readonly ClusterOptions Options = new()
    {
        Cores = RankProgram.Partitions,
        TaskStartup = 20.Milliseconds(),
        HeartbeatInterval = 400.Milliseconds(),
        LostAfter = 700.Milliseconds(),
        RpcTimeout = 300.Milliseconds(),
        Network = new NetworkOptions { Delay = Delay.Constant(10.Milliseconds()) },
    };

    private static readonly StageView RoundButtons = StackView.Row(
        new ButtonView("Run a round") { Move = $"driver {RunOneMove}", IsPrimary = true, Weight = 1.3 },
        new ButtonView("Run five") { Move = $"driver {RunFiveMove}" });

    private static readonly TextView HowToLink =
        new("**To add or remove a link,** press one page, and then another. To crash a worker, press it.");

    private static readonly StageView UsualControls = StackView.Column(RoundButtons, HowToLink);

    private static readonly StageView ControlsAfterLoss = StackView.Column(
        RoundButtons, new ButtonView("Ask for the lost ranks") { Move = $"driver {ReadRanksMove}" });

    private static readonly StageView ControlsWithoutDriver =
        new ButtonView("Restart the driver") { Move = "restart driver", IsPrimary = true };

    private SparkContext _spark = null!;
    private SparkDriver _driver = null!;
    private RankProgram _program = null!;
    private RankWatcher _watcher = null!;
    private RankPicture _picture = null!;
    private SmallWeb _web = SmallWeb.Original;
    private Scoreboard? _score;
    private int _wantedRounds;
    private int _openRequests;
    private bool _showsWorkers;

    protected internal override string Title => "Which page matters most?";

    protected internal override string FreePlayPrompt =>
        "**The web is yours.** Which links would make your page the largest? And can a crash change a rank?";

    protected internal override string Introduction =>
        "Every page starts with rank 1. In each round, it **shares its rank among the pages that it links to.**";

    protected internal override IEnumerable<StageScenario> Scenarios => [RankStory.Opening];

    /// <summary>Shows the sum of all ranks, unless some of them are lost.</summary>
    protected internal override Scoreboard Score
    {
        get
        {
            var lostCount = _watcher.LostPages.Length;
            if (lostCount > 0)
                return new(
                    "Lost ranks can be computed again.", Holds: IsDriverUp, RoundCounter, ($"{lostCount}", "lost"));

            var total = _program.Latest.Total;
            var isConserved = total == SmallWeb.Pages.Length;
            _score ??= new("The ranks add up to 8.", isConserved, RoundCounter, ($"{total:0.00}", "in all"));
            return _score;
        }
    }

    protected internal override StageView Picture => _picture.Draw(_web, IsIdle, _showsWorkers);

    protected internal override StageView Controls
    {
        get
        {
            if (!IsDriverUp) return ControlsWithoutDriver;
            return IsIdle && !_watcher.LostPages.IsEmpty ? ControlsAfterLoss : UsualControls;
        }
    }

    protected internal override string VisibleMachines => "driver w1 w2 w3";

    /// <summary>Every two machines of this group have a link.</summary>
    protected internal override string LinkedGroups => "driver w1 w2 w3";

    protected internal override TimeSpan VirtualTimePerSecond => 350.Milliseconds();

    protected internal override bool PlaysAfterMove => true;

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
    [
        (KeepAllMass, "rank leaks away at a page without links"),
        (Checkpoints, "one crash repeats all rounds since the start"),
    ];

    protected internal override IEnumerable<ClientOperation> Buttons => [];

    protected internal override IEnumerable<ClientOperation> PictureMoves =>
    [
        CreateRequest(RunOneMove, () => AddRounds(1)),
        CreateRequest(RunFiveMove, () => AddRounds(RoundsPerBatch)),
        CreateRequest(ReadRanksMove, AskForRanks) with { IsRead = true },
        .. from source in SmallWeb.Pages
           from target in SmallWeb.Pages
           where source != target
           select CreateRequest(NameToggleMove(source, target), () => ChangeLink(source, target)),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("lift two pages above 3, by changing one link",
            () => IsIdle && _web.ChangedLinkCount == 1 && HasHeldForTwoRounds(HasTwoPagesAboveThree))
        {
            Hint = "A page grows if the rank that it gives away comes back. Where does the largest pair lose rank?",
            Lesson = "Wiki and News now link only to each other, so rank flows in and never out. Without the random "
                + "jump, this trap would swallow everything. With it, every page keeps at least 0.15.",
            SolutionScript = $"""
                seed 1; 0ms driver {RunFiveMove}
                1300ms driver {NameToggleMove("News", "Video")} — This link is the only way out of the pair.
                """,
        },
        new("make Yours win, by changing three links",
            () => IsIdle && _web.ChangedLinkCount <= 3 && HasHeldForTwoRounds(round => round.Leader == "Yours"))
        {
            Hint = "A link is worth more if its page has no other. And where does your own rank go?",
            Lesson = "You took all the rank of a large page, and made more of it come back to you. Spammers build "
                + "such link farms, so real search engines look at much more than links.",
            SolutionScript = $"""
                seed 1; 0ms driver {RunFiveMove}
                1300ms driver {NameToggleMove("Wiki", "Yours")} — Get a link from the largest page.
                2700ms driver {NameToggleMove("Wiki", "News")} — Get all of its rank.
                4100ms driver {NameToggleMove("Food", "Yours")} — Win back some of what you give to Food.
                """,
        },
        new("lose half of all rank", () => _program.Latest.Total <= SmallWeb.Pages.Length / 2.0)
        {
            Hint = "A page passes its rank on through its links. Which page has the most to lose?",
            Lesson = "A page without links passes its rank to nobody. The lecture's short program has this leak. "
                + "A full PageRank lets the surfer jump from such a page, so all pages share its rank.",
            SolutionScript = $"""
                seed 1; without {KeepAllMass}; 0ms driver {RunFiveMove}
                1300ms driver {NameToggleMove("Wiki", "News")} — This is the only link that Wiki has.
                """,
            HowRulePrevents = ExplainPreventedLeak,
        },
        new("make Spark redo over ten rounds after a crash", () => _watcher.RepeatedRounds > 10)
        {
            Hint = "The lineage grows with every round. And Spark repairs nothing until somebody needs it.",
            Lesson = "Each round needs the one before, so a lost partition goes back to the very start. A long job "
                + "therefore saves a round to disk now and then. The lineage begins again at this checkpoint.",
            SolutionScript = $"""
                seed 1 until 9s; without {Checkpoints}
                1ms driver {RunFiveMove} — Make the lineage long.
                1400ms driver {RunFiveMove} — Make it longer.
                2800ms driver {RunOneMove} — That makes eleven rounds.
                3200ms crash w2 — w2 has a partition of each of them.
                4400ms driver {ReadRanksMove} — How far back must Spark go?
                """,
            HowRulePrevents = ExplainShortRepair,
        },
    ];

    private (string Number, string Meaning) RoundCounter =>
        ($"{_program.Round}", _program.Round == 1 ? "round" : "rounds");

    private bool IsDriverUp => Run[SparkMachines.Driver].IsUp;

    private bool IsIdle => _openRequests == 0;

    /// <summary>The move that adds a link, or removes it if it is there.</summary>
    internal static string NameToggleMove(string source, string target) => $"toggle {source} → {target}";

    internal override string NameInAtlas(string rule) =>
        base.NameInAtlas(rule == Checkpoints ? SparkRules.PeriodicCheckpoints : rule);

    protected override SparkCluster Boot(Schedule schedule, SparkRules rules)
    {
        var cluster = new SparkCluster(Workers.Length, schedule, Options);
        _spark = new SparkContext(cluster, new SparkOptions { Threads = 1, Rules = rules });
        cluster.RunFor(20.Milliseconds());
        StartProgram(cluster.Run);

        // The stage opens with the links and round 0 on the workers.
        cluster.Invoke<SparkDriver>(SparkMachines.Driver, driver => _ = _program.ReadRanks())
            .RunFor(200.Milliseconds());
        foreach (var record in cluster.Run.Trace.Since(0)) _watcher.Follow(record);
        return cluster;
    }

    protected internal override string NameOfRule(string rule) =>
        rule == KeepAllMass ? "A page without links shares its rank with all" : "Save every tenth round to disk";

    protected internal override MachineAppearance AppearanceOf(Process process) =>
        new("", process is SparkWorker worker && _watcher.IsBusy(worker) ? Emphasis.Active : Emphasis.None);

    /// <summary>An empty label draws a message as a small dot, and null hides it.</summary>
    protected internal override string? LabelOf(Message message) =>
        message is LaunchTask or Blocks or TaskFinished or FetchFailed ? "" : null;

    protected internal override string? Explain(TraceRecord record)
    {
        _showsWorkers |= record.Kind == TraceKind.Fault;
        if (record.Kind == TraceKind.Fault && record.Node == SparkMachines.Driver) return ExplainDriver();

        var sentence = _watcher.Follow(record);
        Violation ??= _watcher.ChangedRankViolation;
        if (record.Event is not WorkerLost { Worker: var worker }) return sentence;

        if (!Workers.Any(name => Run[name].IsUp))
            return "All workers are down, but the driver still has the lineage. **Press a worker to restart it.**";
        return IsIdle ? null : $"The driver has lost touch with {worker}, and gives its tasks to the others.";
    }

    private static bool HasTwoPagesAboveThree(RankRound round) => round.Ranks.Values.Count(rank => rank > 3) >= 2;

    private string? ExplainPreventedLeak(TraceRecord record)
    {
        if (record.Message is not TaskFinished) return null;
        if (_program.Latest.Web.DeadEnds.Count == 0 || DisabledRule == KeepAllMass) return null;
        return "The surfer can't follow a link from that page, and jumps. So all pages share its rank.";
    }

    private string? ExplainShortRepair(TraceRecord record)
    {
        var readsCheckpoint = record.Message is LaunchTask { Inputs.Checkpoints.Count: > 0 };
        if (!readsCheckpoint || _watcher.LostPages.IsEmpty) return null;
        return $"Round {_program.LineageStartRound} is saved on disk, so the repair begins there.";
    }

    private string? ExplainDriver()
    {
        if (Run[SparkMachines.Driver].Process is not { } driver)
        {
            _openRequests = 0;
            _watcher.EndJob();
            return "The driver has crashed, and **the lineage was in its memory.** Spark can't repair that.";
        }

        if (driver == _driver) return null;
        StartProgram(Run);
        return "A new driver starts the program again, from round 0.";
    }

    private void StartProgram(Simulation run)
    {
        var rules = new PageRankRules
        {
            KeepAllMass = DisabledRule != KeepAllMass,
            CheckpointEvery = DisabledRule == Checkpoints ? 0 : 10,
        };
        _driver = run.Process<SparkDriver>(SparkMachines.Driver);
        _program = new(_spark, _web, rules);
        _watcher = new(run, _program);
        _picture = new(_program, _watcher, rules.KeepAllMass);
        _wantedRounds = 0;
        _score = null;
    }

    /// <summary>
    /// Whether a condition has held in the last two rounds, both with the current links. Ranks
    /// swing before they settle, so one round is not enough to win a challenge.
    /// </summary>
    private bool HasHeldForTwoRounds(Func<RankRound, bool> condition) =>
        _program.Rounds is [.., var previous, var last]
            && previous.Web == _web && condition(previous) && condition(last);

    private Task AddRounds(int rounds)
    {
        _wantedRounds = Math.Min(_wantedRounds + rounds, _program.Round + MaxPendingRounds);
        return RunRounds("Each page divides its rank equally among its links.");
    }

    private Task ChangeLink(string source, string target)
    {
        _web = _web.ToggleLink(source, target);

        // A round that is under way still has the old links.
        var roundsUnderWay = _wantedRounds > _program.Round ? 1 : 0;
        _wantedRounds = Math.Max(_wantedRounds, _program.Round + roundsUnderWay + RoundsPerBatch);

        var change = _web.HasLink(source, target) ? "now" : "no longer";
        return RunRounds($"**{source} {change} links to {target}.** Five rounds follow.");
    }

    private Task RunRounds(string sentence)
    {
        Say(sentence);
        _showsWorkers = !_watcher.LostPages.IsEmpty;
        return RunInTurn(async () =>
        {
            while (_program.Round < _wantedRounds)
            {
                await _program.RunRound(_web);
                _watcher.EndJob();
                _score = null;
                if (_program.Round == _wantedRounds) Say(DescribeOutcome());
            }
        });
    }

    private Task AskForRanks()
    {
        Say("The driver asks the workers for the ranks.");
        _showsWorkers = true;
        return RunInTurn(_program.ReadRanks);
    }

    /// <summary>
    /// Runs jobs after the driver's earlier ones. The result only satisfies the driver's signature.
    /// </summary>
    private Task<bool> RunInTurn(Func<Task> jobs) => _driver.RunInTurn(async () =>
    {
        try
        {
            await jobs();
        }
        catch (SparkException exception)
        {
            _wantedRounds = _program.Round;
            Say($"The driver gives up: {exception.Message}");
        }

        _watcher.EndJob();
        return true;
    });

    private ClientOperation CreateRequest(string name, Func<Task> work) => new(SparkMachines.Driver, name, async _ =>
    {
        _openRequests++;
        await work();
        _openRequests--;
        return "";
    });

    /// <summary>The state of the web after the last round that the reader has asked for.</summary>
    private string DescribeOutcome()
    {
        var latest = _program.Latest;
        var deadEnds = latest.Web.DeadEnds;
        var verb = deadEnds.Count == 1 ? "links" : "link";
        var subject = $"**{Words.List(deadEnds)} {verb} to nothing.**";
        if (deadEnds.Count > 0 && DisabledRule == KeepAllMass)
            return $"{subject} The rank that arrives there goes nowhere, so only {latest.Total:0.00} of 8 is left.";
        if (deadEnds.Count > 0)
            return $"{subject} A surfer who is stuck jumps to a random page, so all pages share that rank.";
        if (latest.Total < SmallWeb.Pages.Length)
            return "The leak is closed. Each round gives every page 0.15, so **the total climbs back to 8.**";

        var yourRank = latest.Leader == "Yours" ? "" : $" Yours has {latest["Yours"]:0.00}.";
        var previousRanks = _program.Rounds[^2].Ranks;
        var maxChange = previousRanks.Keys.Max(page => Math.Abs(latest.Ranks[page] - previousRanks[page]));
        var trend = maxChange switch
        {
            < 0.01 => " The ranks have settled: none has moved by 0.01.",
            > 0.1 => " The ranks are still moving, so run more rounds.",
            _ => "",
        };
        return $"**{latest.Leader} leads with {latest[latest.Leader]:0.00}.**{yourRank}{trend}";
    }
}
