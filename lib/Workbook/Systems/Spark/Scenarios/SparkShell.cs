using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Spark.Cluster;

/// <summary>
/// A user at the driver asks questions about a log, as in the paper's first example (§2.2.1). Four
/// workers cache the log's errors, so the second question does not read the log again. Both
/// questions are <see cref="Simulation.Operations"/>.
/// </summary>
/// <example><code>
/// var shell = new SparkShell();
/// shell.Ask("driver", "count errors").RunFor(1.Seconds());
/// shell.Crash("w2").Ask("driver", "list HDFS errors").RunFor(5.Seconds())
/// </code></example>
[TypeFormatterSource]
public sealed class SparkShell : Cluster<SparkShell>
{
    private readonly SparkContext _spark;
    private readonly Dictionary<string, string> _rightAnswers;

    /// <summary>The replies of jobs that have failed. They don't count as wrong.</summary>
    private readonly HashSet<string> _failures = [];

    /// <summary>Boots the driver and the workers at virtual time 0.</summary>
    /// <param name="seed">Decides every draw of the run. 1 when left out.</param>
    /// <param name="options">The machines and their costs.</param>
    /// <param name="network">If given, it replaces the one in <paramref name="options"/>.</param>
    public SparkShell(
        Schedule? seed = null,
        SparkRules? rules = null,
        ClusterOptions? options = null,
        NetworkOptions? network = null)
        : this(
            new SparkCluster(workers: 4, seed ?? 1UL, options, rules, network),
            new() { Partitions = 6 },
            ShellQuestion.CreatePaperQuestions)
    {
    }

    internal SparkShell(
        SparkCluster cluster, SparkOptions options, Func<SparkContext, IEnumerable<ShellQuestion>> createQuestions)
        : base(cluster.Run)
    {
        _spark = new SparkContext(cluster, options with { Threads = 1 });
        var oneMachine = new SparkContext(new SparkOptions { Threads = 1, Partitions = options.Partitions });
        _rightAnswers = createQuestions(oneMachine)
            .ToDictionary(question => question.Name, question => question.FormatAnswer(question.Records.Collect()));
        Run.Operations = [.. createQuestions(_spark).Select(CreateOperation)];
    }

    /// <summary>The reports of the jobs so far, oldest first.</summary>
    public IReadOnlyList<JobReport> Jobs => _spark.Jobs;

    /// <inheritdoc/>
    protected override bool AreClientsServers => true;

    /// <inheritdoc/>
    protected override IEnumerable<Tolerance> ListTolerances() =>
        [Tolerance.AllButOne([.. Run.Nodes.Select(node => node.Id).Except([SparkMachines.Driver])])];

    /// <inheritdoc/>
    protected override string ProgressRequirement => SparkCluster.Requirement;

    /// <summary>
    /// The time allowed for all answers after the faults end. It is long, because the driver needs
    /// a while to give up on a silent worker, and hundreds of questions may be waiting.
    /// </summary>
    protected override TimeSpan LivenessTimeout => 10.Minutes();

    /// <summary>
    /// Heals all faults, and asks each question again. A job may fail while there are faults, but
    /// not now.
    /// </summary>
    /// <inheritdoc/>
    public override SparkShell Quiesce()
    {
        base.Quiesce();
        if (Run.IsTruncated) return this;

        var finalAnswers = Run.Requests.TakeLast(Run.Operations.Count).Select(request => request.Answer);
        var failure = finalAnswers.FirstOrDefault(answer => answer is not null && _failures.Contains(answer));
        if (failure is not null) Run.Judge(new Violation(SparkProperties.Finishes, failure) { IsLiveness = true });
        return JudgeRun();
    }

    /// <summary>The questions and their answers.</summary>
    public override string ToString() => string.Join("\n", Run.Requests);

    /// <summary>
    /// Checks that each answer matches a single machine's, whatever happened to the workers.
    /// </summary>
    protected override ScenarioRun WithFinalChecks(ScenarioRun played) => played.WithViolation(FindWrongAnswer());

    private Violation? FindWrongAnswer()
    {
        foreach (var request in Run.Requests)
        {
            if (request.Answer is not { } answer || _failures.Contains(answer)) continue;

            var question = request.Operation.Name;
            var rightAnswer = _rightAnswers[question];
            if (SortRecords(answer).SequenceEqual(SortRecords(rightAnswer))) continue;
            return new Violation(
                SparkProperties.FaultTolerance,
                $"The answer to “{question}” was “{answer}”; one machine says “{rightAnswer}”.");
        }

        return null;
    }

    private ClientOperation CreateOperation(ShellQuestion question)
    {
        return new(SparkMachines.Driver, question.Name, AskDriver) { IsRead = true };

        Task<string> AskDriver(Process driver) => ((SparkDriver)driver).RunInTurn(() => AnswerQuestion(question));
    }

    /// <summary>
    /// Sorts an answer's records for comparing, because a shuffle may reorder them.
    /// </summary>
    private static IEnumerable<string> SortRecords(string answer) => answer.Split(", ").Order(StringComparer.Ordinal);

    private async Task<string> AnswerQuestion(ShellQuestion question)
    {
        try
        {
            return question.FormatAnswer(await _spark.CollectInSimulation(question.Records));
        }
        catch (SparkException exception)
        {
            var failure = $"no answer: {exception.Message}";
            _failures.Add(failure);
            Run[SparkMachines.Driver].HasLastRequestFailed = true;
            return failure;
        }
    }
}
