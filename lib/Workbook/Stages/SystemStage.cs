using System.Globalization;
using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>
/// A system that a reader can touch. A page plays its run, and the reader crashes machines, cuts
/// links, holds messages and switches rules off. Each move becomes a <see cref="PlannedFault"/>,
/// and the same seed runs again with it.
/// </summary>
/// <remarks>Each run gets a new instance, so a stage may remember things in its fields.</remarks>
[TypeFormatterSource]
public abstract class SystemStage : IDisplay
{
    private readonly HashSet<(string Topic, object? Detail)> _seenTopics = [];

    private protected SystemStage()
    {
    }

    /// <summary>
    /// The run to show, as the stage's <em>Share</em> button writes it: a schedule, a rule that is
    /// off, inputs, and moves. Null shows the run with which the lecture opens.
    /// </summary>
    /// <example>
    /// <c>seed 7 until 0.02s; without ReplyFromTail; 1ms c1 put x; 3ms crash s2</c>
    /// </example>
    public string? Script { get; init; }

    /// <summary>
    /// One sentence that makes the stage small, for a place inside a text. A small stage shows the
    /// last picture of its <see cref="Script"/> above this sentence. The reader can play the run,
    /// or take it over.
    /// </summary>
    public string? Caption { get; init; }

    /// <summary>Gives a small stage the scoreboard, for a text about that very property.</summary>
    public bool ShowsScore { get; init; }

    /// <summary>
    /// The people at the client machines: <c>c1 Alice, c2 Bob</c>. The picture and the sentences
    /// use these names. Scripts, and small stages beside code, use the machines' names.
    /// </summary>
    protected internal virtual string PeopleAtMachines => "";

    /// <summary>The stage's heading, best as a question: <c>When is an entry safe?</c></summary>
    protected internal virtual string Title => Run.View.Title;

    /// <summary>A sentence or two that say what to try in free play.</summary>
    protected internal abstract string FreePlayPrompt { get; }

    /// <summary>The sentence with which a run begins: who these machines are.</summary>
    protected internal abstract string Introduction { get; }

    /// <summary>
    /// The stories with which the stage opens, before free play. Several are shown as a list. The
    /// stage is asked before it has booted.
    /// </summary>
    protected internal virtual IEnumerable<StageScenario> Scenarios => [];

    /// <summary>The property that the stage watches, as it stands now; null for none.</summary>
    protected internal virtual Scoreboard? Score => null;

    /// <summary>
    /// The picture as it is now. The stage asks after each event, so this must be quick and change
    /// nothing. By default it shows only the machines.
    /// </summary>
    protected internal virtual StageView Picture =>
        StackView.Row(Machines.Select(machine => new MachineView(machine.Id.Name)));

    /// <summary>Buttons and inputs that stand with the words, beside the picture.</summary>
    protected internal virtual StageView? Controls => null;

    /// <summary>The names of the machines that the picture shows: <c>c1 s1 s2</c>.</summary>
    protected internal abstract string VisibleMachines { get; }

    /// <summary>
    /// Groups of machines that are all wired to each other from the start: <c>s1 s2 s3, c1 s1</c>.
    /// Other links appear when a message uses them.
    /// </summary>
    protected internal virtual string LinkedGroups => "";

    /// <summary>
    /// The virtual time that passes in one real second, while no labeled message is under way. The
    /// longest timeout that matters should last two to six real seconds.
    /// </summary>
    protected internal abstract TimeSpan VirtualTimePerSecond { get; }

    /// <summary>
    /// Whether a paused stage plays on as soon as the reader makes a move. This suits a system that
    /// rests between moves, so that no reader needs to stop time.
    /// </summary>
    protected internal virtual bool PlaysAfterMove => false;

    /// <summary>
    /// Lets the reader hold messages, but not crash a machine, cut a link or lose a message.
    /// </summary>
    protected internal virtual bool AllowsOnlyDelays => false;

    /// <summary>Why a link stays cut after the reader has healed it.</summary>
    internal virtual string WhyPartitioned => "The network is still split";

    /// <summary>
    /// The buttons under the machines. Each starts an operation, whose result is shown unless it is
    /// empty.
    /// </summary>
    protected internal virtual IEnumerable<ClientOperation> Buttons => Run.Operations;

    /// <summary>
    /// Operations without a button. The reader starts one by clicking the view that names it as its
    /// <see cref="StageView.Move"/>.
    /// </summary>
    protected internal virtual IEnumerable<ClientOperation> PictureMoves => [];

    /// <summary>Three or four things for the reader to bring about, the easiest first.</summary>
    protected internal virtual IEnumerable<Challenge> Challenges => [];

    /// <summary>The rules that a reader can switch off, each with the harm it prevents.</summary>
    protected internal abstract IEnumerable<(string Name, string Prevents)> Rules { get; }

    /// <summary>The property that this run has broken, or null. Setting it ends the run.</summary>
    protected internal Violation? Violation { get; set; }

    /// <summary>The name of the rule that is off in this run; empty when all are on.</summary>
    protected internal string DisabledRule { get; internal set; } = "";

    /// <summary>The run on this stage, once the system has booted.</summary>
    protected internal Simulation Run => BootedCluster.Run;

    /// <summary>The script of the first scenario's last run.</summary>
    internal string OpeningScript => $"{Scenarios.FirstOrDefault()?.ListSteps().Last().Script}";

    internal ICluster BootedCluster { get; set; } = null!;

    internal IReadOnlyDictionary<string, string> Inputs { get; set; } = new Dictionary<string, string>();

    /// <summary>The names of the inputs that the stage has asked for.</summary>
    internal HashSet<string> InputsRead { get; } = [];

    /// <summary>The sentences about the current event.</summary>
    internal List<string> CurrentSentences { get; } = [];

    /// <summary>The machines of <see cref="VisibleMachines"/>.</summary>
    internal IEnumerable<Node> Machines =>
        VisibleMachines.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(name => Run[name]);

    /// <summary>Plays the script as a scenario, which can be drawn, explored and shrunk.</summary>
    /// <param name="schedule">Another schedule than the script's own.</param>
    /// <exception cref="FormatException">The script does not fit this stage.</exception>
    public ScenarioRun Play(Schedule? schedule = null)
    {
        var script = StageScript.Read(Script ?? OpeningScript);
        var run = new StageRun(GetType(), script, schedule ?? Schedule.FromSeed(script.Seed));
        run.PlayTo(run.End);
        return run.ToScenario() with { WithSchedule = Play };
    }

    /// <summary>
    /// Tests the stage with a random visitor, who makes up to 300 clicks, heals all faults, and
    /// waits for the answers. The stage must not throw. With all rules on, it must not blame the
    /// system, and every request must get its answer, unless the stage has said that the system is
    /// dead.
    /// </summary>
    /// <param name="schedule">
    /// Its seed decides the clicks. If <see cref="Script"/> has moves, the visitor makes those.
    /// </param>
    /// <returns>The visit. A violation's sentence ends with the clicks, as a script.</returns>
    /// <exception cref="FormatException">The script does not fit this stage.</exception>
    public ScenarioRun Visit(Schedule? schedule = null)
    {
        var script = StageScript.Read(Script ?? "");
        return script.Moves.Count > 0
            ? RandomVisit.Repeat(GetType(), script)
            : RandomVisit.Play(GetType(), script.DisabledRule, schedule?.Seed ?? script.Seed);
    }

    /// <inheritdoc/>
    /// <exception cref="FormatException">The script does not fit this stage.</exception>
    public MimeBundle ToMimeBundle() => new StagePage(this).ToMimeBundle();

    /// <summary>
    /// The outline of a machine. By default, c1, c2 and so on are people, and all others servers.
    /// </summary>
    protected internal virtual Shape ShapeOf(NodeId machine) =>
        machine.Name is ['c', >= '0' and <= '9'] ? Shape.Person : Shape.Server;

    /// <summary>A rule's name for the reader; by default, the words in its C# name.</summary>
    protected internal virtual string NameOfRule(string rule) => Words.Capitalize(Words.SplitPascalCase(rule));

    /// <summary>A rule as the atlas of failures lists it: <c>Raft: OneVotePerTerm</c>.</summary>
    internal virtual string NameInAtlas(string rule) => rule;

    /// <summary>
    /// The state that matters under a machine. The stage asks after each event on that machine, and
    /// after each sentence. Looking must change nothing, not even the stage's own fields.
    /// </summary>
    protected internal virtual MachineAppearance AppearanceOf(Process process) => new("");

    /// <summary>The appearance of a machine without a process; null draws it as crashed.</summary>
    internal virtual MachineAppearance? AppearanceWhileDown(Node machine) => null;

    /// <summary>
    /// A sentence that says what just happened and why; null for most records. The stage asks once
    /// for each record of the trace, when the event that wrote it is over.
    /// </summary>
    protected internal virtual string? Explain(TraceRecord record) => null;

    /// <summary>
    /// A few words on a message. An empty text makes it routine, a small dot that does not slow the
    /// run down. Null hides it.
    /// </summary>
    protected internal virtual string? LabelOf(Message message) =>
        Run.View.Shows(message) ? Run.View.Label(message) : "";

    /// <summary>
    /// Checks the clients' results so far, each time that an operation returns one. By default the
    /// cluster's own checker does that. A broken invariant stops the stage without this method.
    /// </summary>
    protected internal virtual Violation? Judge() => StageRun.ViolationOf(BootedCluster.Verdict());

    /// <summary>
    /// The reader's input of this name, which a script gives as <c>set name value</c>. Ask for each
    /// input while the system boots. The text may come from a stranger's link.
    /// </summary>
    /// <param name="name">One word.</param>
    /// <param name="defaultValue">The value while the script gives none.</param>
    protected string ReadInput(string name, string defaultValue)
    {
        InputsRead.Add(name);
        return Inputs.GetValueOrDefault(name, defaultValue);
    }

    /// <summary>An input that is a whole number in a range, both ends included.</summary>
    /// <exception cref="FormatException">The script gives something else.</exception>
    protected int ReadInput(string name, int defaultValue, int min, int max)
    {
        var text = ReadInput(name, $"{defaultValue}");
        if (!int.TryParse(text, CultureInfo.InvariantCulture, out var value) || value < min || value > max)
            throw new FormatException($"Set {name} to a whole number from {min} to {max}.");
        return value;
    }

    /// <summary>Says a sentence now, for a button whose work leaves no record to explain.</summary>
    protected void Say(string sentence) => CurrentSentences.Add(sentence);

    /// <summary>Returns a sentence the first time in a run, and null after that.</summary>
    protected string? OnlyFirstTime(string? sentence) =>
        sentence is not null && IsFirstMention(sentence, detail: null) ? sentence : null;

    /// <summary>True only the first time that a topic comes up with this detail.</summary>
    private protected bool IsFirstMention(string topic, object? detail) => _seenTopics.Add((topic, detail));

    /// <summary>Whether a property has broken while this rule is off.</summary>
    private protected bool BreaksWithout(string rule) => DisabledRule == rule && Violation is not null;

    /// <summary>
    /// A button that runs an action at once. The stage says the sentence that the action returns.
    /// </summary>
    protected ClientOperation CreateButton<TProcess>(NodeId machine, string name, Func<TProcess, string?> action)
        where TProcess : Process => new(machine, name, process =>
        {
            if (action((TProcess)process) is { } sentence) Say(sentence);
            return Task.FromResult("");
        });

    internal abstract ICluster Boot(Schedule schedule);
}

/// <summary>The stage of one system. A system derives from this class.</summary>
/// <typeparam name="TCluster">The system's cluster.</typeparam>
/// <typeparam name="TRules">Its rules: a record with a flag for each.</typeparam>
/// <param name="table">The rules that a reader can switch off.</param>
public abstract class SystemStage<TCluster, TRules>(RuleTable<TRules> table) : SystemStage
    where TCluster : ICluster
    where TRules : class, new()
{
    /// <summary>The system on this stage, once it has booted.</summary>
    protected TCluster Cluster => (TCluster)BootedCluster;

    /// <inheritdoc/>
    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        table.Where(rule => rule.Without is not null).Select(rule => (rule.Name, rule.Prevents));

    /// <summary>Some of the table's rules, for a stage on which the others do nothing.</summary>
    protected IEnumerable<(string Name, string Prevents)> PickRules(params string[] rules) =>
        rules.Select(rule => (rule, table[rule].Prevents));

    /// <summary>
    /// Boots the system. It may run for a while to set up the scenario: the stage's clock, and the
    /// times in scripts, start afterwards.
    /// </summary>
    protected abstract TCluster Boot(Schedule schedule, TRules rules);

    internal override string NameInAtlas(string rule) => $"{((IRuleTable)table).System}: {rule}";

    internal sealed override ICluster Boot(Schedule schedule) =>
        Boot(schedule, RuleTable<TRules>.SwitchOffRule(DisabledRule) ?? new TRules());
}
