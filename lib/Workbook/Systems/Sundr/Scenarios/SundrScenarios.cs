using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>
/// Scenarios in which a lie succeeds when one rule is off, and scenarios with many users.
/// </summary>
public static partial class SundrScenarios
{
    private static readonly string[] WorkloadPaths = ["A/f", "B/f", "g/f", "g/h"];

    /// <summary>
    /// The lecture's example. A adds a password to login.c, and then B allows remote logins in
    /// net.c. The server hides only A's change from C, who builds a release.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    public static ScenarioRun Release(Schedule schedule, SundrRules? rules = null) =>
        new SundrCluster(SundrDesign.StrawMan, "A B C", seed: schedule, rules: rules).Play(files =>
        {
            files.AttemptWrite("A", "login.c", "old");
            AllowRemoteLogins(files);
            files.LeaveOut("A", from: "C").AddStep("The server drops A's change from C's log, but keeps B's change.")
                .AddReadStep("C", "B/net.c", "A/login.c");
        }).WithHarm("C's release lets anyone log in", "The release allows remote logins without a password.");

    /// <summary>
    /// The server shows C an old log for one file, and the current log for the next.
    /// </summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun MixedRelease(Schedule schedule, SundrRules? rules = null) =>
        new SundrCluster(SundrDesign.StrawMan, seed: schedule, rules: rules).Play(files =>
        {
            files.AttemptWrite("A", "login.c", "old");
            var oldState = files.Server.StateFor("C");
            AllowRemoteLogins(files);
            files.Show(oldState, "C").AddStep("The server shows C the log as it was before both changes.")
                .AddReadStep("C", "A/login.c");
            files.Show(files.Server.StateFor("B"), "C").AddStep("Now the server shows C the log that A and B see.")
                .AddReadStep("C", "B/net.c");
        }).WithHarm("C mixes an old file with a new one", "The release is unsafe, although both logs looked valid.");

    /// <summary>
    /// W writes. The server shows R the state before the write, and then the current state, which
    /// lacks R's own read.
    /// </summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun Rollback(Schedule schedule, SundrRules? rules = null) =>
        PlayFork(schedule, rules, "moves R to W's side, where R's read never happened", server => server.StateFor("W"))
            .WithHarm("The server erases R's stale read", "R has not noticed that its own vector disappeared.");

    /// <summary>The server forks W and R, and then shows R the vectors of both sides.</summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun Joined(Schedule schedule, SundrRules? rules = null) =>
        PlayFork(schedule, rules, "shows R both sides", server => server.StateFor("R").JoinWith(server.StateFor("W")))
            .WithHarm("The server joins two forks", "R has accepted two histories that contradict each other.");

    /// <summary>The server forks W and R, and then replays W's old announcement to R.</summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun LateChange(Schedule schedule, SundrRules? rules = null) =>
        PlayFork(schedule, rules, "replays W's old announcement, as if W were writing f right now", server =>
        {
            var declarations = server.PastStates.SelectMany(state => state.Pending);
            var oldWrite = declarations.First(declaration => declaration.Certificate.User == "W");
            return server.StateFor("R").With(oldWrite.Certificate);
        }).WithHarm("A hidden write crosses the fork", "R never saw W's signed vector, which would expose the fork.");

    /// <summary>
    /// W counts a read that R has only announced. The server then answers that read from an empty
    /// file system, and the vectors still look compatible.
    /// </summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun OtherWorld(Schedule schedule, SundrRules? rules = null) =>
        new SundrCluster(users: "W R", seed: schedule, rules: rules).Play(files =>
        {
            files.AttemptWrite("W", "f", "new").AddStep("W creates the file f.").CutOneWay(SundrConfig.Server, "R");
            files.Do("R", user => user.Read("W/f")).AddStep("R announces a read of f. The server's answer is lost.")
                .AttemptWrite("W", "g", "new").AddStep("W writes another file, and counts R's announced read as R-1.");
            var writerState = files.Server.StateFor("W");
            files.Show(new SundrState(), "R").Heal().RunFor(2.Seconds())
                .AddStep("R asks again, and the server hides W's work. R finds no f, and signs R-1.");
            var readerStructure = files.Server.StateFor("R").Latest["R"];
            files.Show(writerState.With(readerStructure), "R")
                .AddStep("The server now shows R both vectors. They are compatible, because W has counted R-1.")
                .AddReadStep("R", "W/f");
        }).WithHarm("R sees both sides of a fork", "R's first read missed a finished write, and no vector shows it.");

    /// <summary>The block store returns forged contents for A's file.</summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun OtherText(Schedule schedule, SundrRules? rules = null) =>
        new SundrCluster(users: "A B", seed: schedule, rules: rules).Play(files =>
        {
            files.Run.View = files.Run.View with { Shows = message => message is Block };
            files.Explain(record => record.Message switch
            {
                Store { Blocks: ["password"] } => "A stores the contents of login.c under their hash.",
                Commit { Structure.User: "A" } => "A signs the root of a hash tree that contains this hash.",
                Retrieve request when request.Hash == SundrKeys.HashOf("password") => "B asks for that hash.",
                Block { Text: "back door" } => "The store answers with different contents.",
                _ => null,
            });
            files.MarkServerAsLiar().AttemptWrite("A", "login.c", "password");
            files.Invoke<BlockStore>(
                SundrConfig.BlockStore, store => store.SubstituteBlock("back door", original: "password"));
            files.Read("B", "A/login.c");
        }).WithHarm("B reads a forged file", "B does not hash them, so it believes that A wrote the back door.");

    /// <summary>
    /// M runs the server and has a key, but is not in the group. M still writes the group's file.
    /// </summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun Intruder(Schedule schedule, SundrRules? rules = null) =>
        new SundrCluster(users: "A B M", groups: "g: A B", intruder: "M", seed: schedule, rules: rules).Play(files =>
        {
            files.MarkServerAsLiar()
                .AttemptWrite("A", "g/plan", "real").AddStep("A writes g/plan. Only A and B belong to the group g.")
                .AddReadStep("B", "g/plan")
                .AttemptWrite("M", "g/plan", "fake").AddStep("M overwrites the plan, and signs with its own valid key.")
                .AddReadStep("B", "g/plan");
        });

    /// <summary>The server is honest, but the power fails just after it has replied.</summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun PowerFailure(Schedule schedule, SundrRules? rules = null) =>
        new SundrCluster(users: "A B", seed: schedule, rules: rules).Play(files =>
        {
            files.AttemptWrite("A", "f", "old").AttemptWrite("B", "f", "old").RunFor(30.Milliseconds())
                .AddStep("A and B each write a file. Their vectors reach the server's disk.");
            files.AttemptWrite("A", "f", "new").Read("B", "A/f");
            files.RunFor(3.Milliseconds())
                .AddFrame("A writes again, and B reads that. The server has answered both.", files.DrawViews())
                .Crash(SundrConfig.Server)
                .RunFor(10.Milliseconds())
                .Restart(SundrConfig.Server)
                .AddStep("The power fails. The server restarts with only the vectors that had reached its disk.")
                .AddReadStep("A", "B/f")
                .Read("B", "A/f");
        });

    /// <summary>
    /// The server is honest, but messages are lost, and the server and a user crash. Every user
    /// must finish, and all must see one history.
    /// </summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun Everybody(Schedule schedule, SundrRules? rules = null)
    {
        var files = new SundrCluster(
            users: "A B C",
            groups: "g: A B",
            seed: schedule,
            rules: rules,
            network: new NetworkOptions { Loss = 0.02 });
        return files.Play(_ =>
        {
            foreach (var user in files.Users) files.Do(user, client => RunWorkload(client, operations: 12));
            files.RunFor(30.Milliseconds())
                .Crash(SundrConfig.Server)
                .RunFor(5.Milliseconds())
                .Restart(SundrConfig.Server);
            files.RunFor(20.Milliseconds())
                .Crash("B")
                .RunFor(5.Milliseconds())
                .Restart("B")
                .Do("B", client => RunWorkload(client, operations: 6, suffix: "again"));
            files.Run
                .Eventually(Property.Answered, () => files.Users.All(user => !files.User(user).IsBusy), 1.Minutes())
                .RunToDeadlines();
        });
    }

    /// <summary>
    /// The server fakes 30 % of its answers from pieces of earlier states. Everything that users
    /// accept must still be fork consistent.
    /// </summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun EveryLie(Schedule schedule, SundrRules? rules = null) =>
        EveryLie(schedule, SundrDesign.Concurrent, rules);

    /// <inheritdoc cref="EveryLie(Schedule, SundrRules?)"/>
    public static ScenarioRun EveryLie(Schedule schedule, SundrDesign design, SundrRules? rules = null) =>
        new SundrCluster(design, "A B C", "g: A B", seed: schedule, rules: rules).Play(files =>
        {
            files.Run.SometimesInTheEnd(
                "a lie is found", () => files.Users.Any(user => files.User(user).DetectedLie is not null));
            files.Run.SometimesInTheEnd("all are content, and live in different worlds", () =>
                files.Users.All(user => files.User(user).DetectedLie is null)
                && files.History.IsForkConsistent().Forks > 0);
            var random = new Rng(schedule.Seed).Fork("lies");
            files.SetLiar((server, user) => random.Chance(0.3) ? SundrLiar.MixPastStates(server, user, random) : null);
            foreach (var user in files.Users) files.Do(user, client => RunWorkload(client, operations: 5));
            files.RunFor(5.Seconds());
        });

    /// <summary>
    /// W writes f. The server shows R the state before the write, so R finds no f. Then the server
    /// shows R a fake state.
    /// </summary>
    private static ScenarioRun PlayFork(
        Schedule schedule, SundrRules? rules, string lie, Func<SundrServer, SundrState> inventState) =>
        new SundrCluster(users: "W R", seed: schedule, rules: rules).Play(files =>
        {
            files.AttemptWrite("W", "f", "new").RunFor(10.Milliseconds()).Show(new SundrState(), "R")
                .AddStep("W creates the file f. The server hides this from R.")
                .AddReadStep("R", "W/f");
            files.Show(inventState(files.Server), "R").AddStep($"The server {lie}.").AddReadStep("R", "W/f");
        });

    /// <summary>
    /// Shows all users of a new cluster the empty state. They see no difference, but the server no
    /// longer counts as honest, so catching a lie is no false alarm.
    /// </summary>
    private static SundrCluster MarkServerAsLiar(this SundrCluster files) =>
        files.Show(new SundrState(), [.. files.Users]);

    private static void AllowRemoteLogins(SundrCluster files)
    {
        files.AttemptWrite("A", "login.c", "new").AddStep("A writes a new login.c, which asks for a password.")
            .Read("B", "A/login.c");
        files.AttemptWrite("B", "net.c", "new")
            .AddStep("B sees that, and writes a new net.c, which allows remote logins.");
    }

    /// <summary>Waits for the last signature to arrive, and adds a frame to the story.</summary>
    private static SundrCluster AddStep(this SundrCluster files, string sentence) =>
        files.RunFor(10.Milliseconds()).AddFrame(sentence, files.DrawViews());

    private static SundrCluster AddReadStep(this SundrCluster files, string user, params string[] paths)
    {
        var outcomes = new List<string>();
        foreach (var path in paths)
        {
            var name = path.Split('/')[1];
            files.DoAndWait(user, async client =>
            {
                var text = await client.Read(path);
                outcomes.Add(text is null ? $"finds no {name}" : $"reads the {text} {name}");
            });
        }

        if (files.User(user).DetectedLie is { } lie) return files.AddStep($"{user} stops, because {lie}.");
        return files.AddStep($"{user} {Words.List(outcomes)}.");
    }

    /// <summary>Says what a violation of fork consistency means in this scenario.</summary>
    private static ScenarioRun WithHarm(this ScenarioRun result, string headline, string harm)
    {
        if (result.Violation?.Property != SundrProperties.ForkConsistent) return result;
        return result.WithViolation(result.Violation with { Headline = headline, Message = harm });
    }

    private static async Task RunWorkload(SundrClient user, int operations, string suffix = "")
    {
        for (var count = 1; count <= operations; count++)
        {
            await user.Sleep(user.ScriptRandom.Next(TimeSpan.Zero, 10.Milliseconds()));
            var path = user.ScriptRandom.Pick(WorkloadPaths);
            var owner = path.Split('/')[0];
            var isGroupMember = user.Self.Name != "C";
            var canWrite = owner == user.Self.Name || (owner == "g" && isGroupMember);
            if (canWrite && user.ScriptRandom.Chance(0.5)) await user.Write(path, $"{user.Self.Name}{count}{suffix}");
            else await user.Read(path);
        }
    }

    // The hard scenarios: one with an honest server, and one with a liar.

    /// <summary>
    /// The <see cref="HardScenario"/> with an honest server, in any of the three designs. The
    /// history must be linearizable, and nobody may call the server a liar.
    /// </summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun Hard(Schedule schedule, SundrRules? rules = null) =>
        PlayHard(CreateRandomCluster(schedule, rules, isHonest: true));

    /// <summary>
    /// The <see cref="HardScenario"/> with a server that makes up its replies. Everything that
    /// users accept must be fork consistent.
    /// </summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun HardLies(Schedule schedule, SundrRules? rules = null)
    {
        var files = CreateRandomCluster(schedule, rules, isHonest: false);
        var liar = new SundrLiar(files.Config, files.Users, new Rng(schedule.Seed).Fork("lies"));
        files.SetLiar(liar.ChooseState);
        liar.AlterReplies(files.Run);
        files.Run
            .SometimesInTheEnd("a lie is found", IsLieDetected)
            .SometimesInTheEnd("nobody notices a fork", IsForkUnnoticed);
        return PlayHard(files);

        bool IsForkUnnoticed() => !IsLieDetected() && files.CheckForkConsistency().Forks > 0;

        bool IsLieDetected() =>
            files.Users.Any(user => files.Run[user].Process is SundrClient { DetectedLie: not null });
    }

    /// <summary>
    /// Two to four users share their group's files, and sometimes two files of their own. In a few
    /// runs the group has so many files that its directory splits. With an honest server, texts
    /// repeat, and there may be a second group. The fork checker needs texts that don't repeat.
    /// </summary>
    private static SundrCluster CreateRandomCluster(Schedule schedule, SundrRules? rules, bool isHonest)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var design = random.Chance(0.6)
            ? SundrDesign.Concurrent
            : random.Pick([SundrDesign.StrawMan, SundrDesign.Serialized]);
        var users = random.Pick(["A B", "A B C", "A B C", "A B C D"]);
        var groups = isHonest ? $"g: {users}; h: {users}" : $"g: {users}";
        var files = new SundrCluster(design, users, groups, seed: schedule, rules: rules);

        var sharedFileCount = random.Pick([1, 1, 1, 2, 2, 12]);
        string[] sharedPaths = [.. Enumerable.Range(1, sharedFileCount).Select(number => $"g/{number}")];
        string[] userPaths = random.Chance(0.5) ? [] : ["A/f", "B/f"];
        if (isHonest && random.Chance(0.4)) sharedPaths = [.. sharedPaths, "h/1", "h/11"];
        files.Run.Operations = [.. files.Users.SelectMany(CreateUserOperations)];
        return files;

        IEnumerable<ClientOperation> CreateUserOperations(string user)
        {
            string[] writePaths = [.. userPaths.Where(path => path.StartsWith(user[0])), .. sharedPaths];
            string[] readPaths = [.. userPaths, .. sharedPaths];
            return SundrCluster.CreateOperations(user, writePaths, readPaths, PickText);
        }

        // Null asks for a text that nobody has written before.
        string? PickText() => isHonest && random.Chance(0.4) ? random.Pick(["", "café au lait"]) : null;
    }

    private static ScenarioRun PlayHard(SundrCluster files) =>
        HardScenario.Play(files, new Swarm(Request: 5.Milliseconds(), Timeout: SundrConfig.RetryTimeout));
}
