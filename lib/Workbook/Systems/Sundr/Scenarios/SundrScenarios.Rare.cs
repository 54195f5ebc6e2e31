using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>Situations that random faults and lies rarely bring about.</summary>
public static partial class SundrScenarios
{
    /// <summary>A writes so many files that its table splits, and B reads them all.</summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun ManyFiles(Schedule schedule, SundrRules? rules = null) =>
        new SundrCluster(users: "A B", seed: schedule, rules: rules).Play(files =>
        {
            string[] paths = [.. Enumerable.Range(1, 12).Select(number => $"A/{number}")];
            foreach (var path in paths) files.AttemptWrite("A", path, $"the text of {path}");
            foreach (var path in paths) files.Read("B", path);
        });

    /// <summary>
    /// The server plays the trick of <see cref="MixedRelease"/> in any design, and C crashes after
    /// each read. The seed also decides how far C gets with a further read before the first crash.
    /// C must remember its own last signature, and then the lie.
    /// </summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun CrashedReader(Schedule schedule, SundrRules? rules = null) =>
        // The seed picks one of the three designs.
        new SundrCluster((SundrDesign)(schedule.Seed % 3), seed: schedule, rules: rules).Play(files =>
        {
            files.AttemptWrite("A", "login.c", "old").RunFor(10.Milliseconds());
            var oldState = files.Server.StateFor("C");
            AllowRemoteLogins(files);
            files.Show(oldState, "C").AddReadStep("C", "A/login.c");
            double[] crashDelaysMs = [0.5, 0, 0, 1.5, 2.5];
            var delay = crashDelaysMs[schedule.Seed % (ulong)crashDelaysMs.Length];
            if (delay > 0) files.Do("C", user => user.Read("A/login.c")).RunFor(delay.Milliseconds());
            files.Crash("C").Restart("C").AddStep("C crashes and restarts.");
            files.Show(files.Server.StateFor("B"), "C").AddStep("Now the server shows C what A and B see.")
                .AddReadStep("C", "B/net.c");
            var lie = files.User("C").DetectedLie;
            files.Crash("C").Restart("C");
            var isLieRemembered = files.User("C").DetectedLie == lie;
            files.Run.Judge(SundrProperties.LastingAlarm, isLieRemembered ? null : "C forgets the lie in a crash.");
        });

    /// <summary>
    /// The server has C's key. It puts a write in B's name into the straw man's log, and covers it
    /// with a line that C has properly signed. A must check every signature to notice that.
    /// </summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun CoveredForgery(Schedule schedule, SundrRules? rules = null) =>
        new SundrCluster(SundrDesign.StrawMan, seed: schedule, rules: rules).Play(files =>
        {
            files.AttemptWrite("B", "net.c", "real").RunFor(10.Milliseconds());
            var state = files.Server.StateFor("A");
            var forgedLog = state.Log.Add(new("B", "B/net.c", "forged", Signature: "none"));
            var cover = new LogEntry("C", "C/notes", Contents: null, Signature: "");
            var signedText = forgedLog.Add(cover).Aggregate("", ((LogClient)files.User("C")).TextOf);
            cover = cover with { Signature = files.Config.Keys.Sign("C", signedText) };
            files.Show(state with { Log = forgedLog.Add(cover) }, "A")
                .AddStep("The server forges a write of B, and C signs a line after it.")
                .AddReadStep("A", "B/net.c");
        });

    /// <summary>
    /// The store forges a group's directory. A notices it only while it signs a write in the
    /// background, when its next operation is already waiting.
    /// </summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun ForgedDirectory(Schedule schedule, SundrRules? rules = null) =>
        new SundrCluster(users: "A B", groups: "g: A B", seed: schedule, rules: rules).Play(files =>
        {
            files.MarkServerAsLiar().AttemptWrite("B", "g/f", "real").AddStep("B writes the group's file f.");
            files.Invoke<BlockStore>(SundrConfig.BlockStore, store => store.SubstituteBlock("g/f A", original: "g/f B"))
                .DoAndWait("A", user => Task.WhenAll(user.Write("g/h", "new"), user.Read("A/f")))
                .AddStep("A writes another file of the group, and gets a forged directory.");
            var hasSigned = files.Server.SignedStructures.Any(structure => structure.User == "A");
            var violation = hasSigned ? "A signs after it got the forged directory." : null;
            files.Run.Judge(SundrProperties.LastingAlarm, violation);
        });

    /// <summary>The server shows C an operation that A has never announced.</summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun ForgedAnnouncement(Schedule schedule, SundrRules? rules = null) =>
        PlayDetectableLie(schedule, rules, "an operation that A has never announced",
            _ => new SundrState().With(new UpdateCertificate("A", Number: 1, Change: null)));

    /// <summary>The server lists two pending writes of one file in the wrong order.</summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun SwappedWrites(Schedule schedule, SundrRules? rules = null) =>
        PlayDetectableLie(schedule, rules, "two pending writes in the wrong order", files =>
        {
            files.AttemptWrite("A", "g/f", "old").Crash("A").AttemptWrite("B", "g/f", "new");
            var state = files.Server.StateFor("C");
            files.Restart("A");
            return state with { Pending = state.Pending.Reverse() };
        });

    /// <summary>The server gives a dropped directory's number to a pending change.</summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun DroppedDirectory(Schedule schedule, SundrRules? rules = null) =>
        PlayDetectableLie(schedule, rules, "a list without the group's directory", files =>
        {
            files.AttemptWrite("A", "g/f", "new").RunFor(1.Seconds());
            var state = files.Server.StateFor("C");
            files.AttemptWrite("B", "g/h", "new");
            var certificate = files.Server.Declarations[("B", 1)].Certificate;
            var stateWithoutDirectory = state with { Latest = state.Latest.Remove("g") };
            return stateWithoutDirectory.With(certificate);
        });

    /// <summary>
    /// The server is honest, but its answer to R is lost. W counts R's announced read before R asks
    /// again, so R must get the same answer as the first time.
    /// </summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun RepeatedRequest(Schedule schedule, SundrRules? rules = null) =>
        new SundrCluster(users: "W R", seed: schedule, rules: rules).Play(files =>
        {
            files.CutOneWay(SundrConfig.Server, "R");
            files.Do("R", user => user.Read("W/f")).AddStep("R announces a read. The server's answer is lost.")
                .AttemptWrite("W", "f", "new").AddStep("W writes, and counts R's read.")
                .Heal().RunFor(2.Seconds()).AddStep("R asks again, and signs.")
                .AddReadStep("W", "W/f");
        });

    private static ScenarioRun PlayDetectableLie(
        Schedule schedule, SundrRules? rules, string lie, Func<SundrCluster, SundrState> inventState) =>
        new SundrCluster(groups: "g: A B", seed: schedule, rules: rules).Play(files =>
        {
            files.Show(inventState(files), "C").AddStep($"The server shows C {lie}.").AddReadStep("C", "g/f");
            var isFooled = files.User("C").DetectedLie is null;
            files.Run.Judge(SundrProperties.LieDetection, isFooled ? "C suspects nothing." : null);
        });
}
