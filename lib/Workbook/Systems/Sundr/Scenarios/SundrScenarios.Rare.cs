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
            foreach (var path in paths) files.Write("A", path, $"the text of {path}");
            foreach (var path in paths) files.Read("B", path);
        });

    /// <summary>
    /// The server plays the trick of <see cref="MixedRelease"/> in any design, and C crashes after
    /// each read. C must remember its own last signature, and then the lie.
    /// </summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun CrashedReader(Schedule schedule, SundrRules? rules = null) =>
        new SundrCluster((SundrDesign)(schedule.Seed % 3), seed: schedule, rules: rules).Play(files =>
        {
            var old = files.Write("A", "login.c", "old").RunFor(10.Milliseconds()).Server.ShownTo("C");
            AllowRemoteLogins(files);
            files.Show(old, "C").Reads("C", "A/login.c").Crash("C").Restart("C").Step("C crashes and restarts.");
            files.Show(files.Server.ShownTo("B"), "C").Step("Now the server shows C what A and B see.")
                .Reads("C", "B/net.c");
            var lie = files.User("C").Found;
            files.Crash("C").Restart("C").Run.Judge(
                SundrProperties.Stops, files.User("C").Found == lie ? null : "C forgets the lie in a crash.");
        });

    /// <summary>
    /// The store forges a group's directory. A notices it only while it signs a write in the
    /// background, when its next operation is already waiting.
    /// </summary>
    /// <inheritdoc cref="Release"/>
    public static ScenarioRun ForgedDirectory(Schedule schedule, SundrRules? rules = null) =>
        new SundrCluster(users: "A B", groups: "g: A B", seed: schedule, rules: rules).Play(files =>
        {
            files.Show(new SundrState(), "A", "B").Write("B", "g/f", "real").Step("B writes the group's file f.");
            files.Tell<BlockStore>(SundrWorld.Store, store => store.Swap("g/f A", forThis: "g/f B"))
                .Wait("A", user => Task.WhenAll(user.Write("g/h", "new"), user.Read("A/f")))
                .Step("A writes another file of the group, and gets a forged directory.");
            var hasSigned = files.Server.Signatures.Any(signed => signed.User == "A");
            files.Run.Judge(SundrProperties.Stops, hasSigned ? "A signs after it got the forged directory." : null);
        });
}
