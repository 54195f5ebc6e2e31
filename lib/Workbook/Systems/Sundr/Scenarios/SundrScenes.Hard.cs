using Workbook.Check;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>The hard scenarios: one with an honest server, and one with a liar.</summary>
public static partial class SundrScenes
{
    /// <summary>
    /// The <see cref="HardScenario"/> with an honest server, in any of the three designs. The
    /// history must be linearizable, and nobody may call the server a liar.
    /// </summary>
    /// <inheritdoc cref="Release"/>
    public static SceneRun Hard(Schedule schedule, SundrRules? rules = null) => PlayHard(Shared(schedule, rules));

    /// <summary>
    /// The <see cref="HardScenario"/> with a server that makes up its replies. Everything that
    /// users accept must be fork consistent.
    /// </summary>
    /// <inheritdoc cref="Release"/>
    public static SceneRun HardLies(Schedule schedule, SundrRules? rules = null)
    {
        var files = Shared(schedule, rules);
        files.Lie(new SundrLiar(files.World, files.Users, new Rng(schedule.Seed).Fork("lies")).Choose);
        files.Run
            .SometimesInTheEnd("a lie is found", () => Stopped() > 0)
            .SometimesInTheEnd("nobody notices a fork", () => Stopped() == 0 && files.ForkConsistency().Forks > 0);
        return PlayHard(files);

        int Stopped() => files.Users.Count(user => files.Run[user].Process is SundrClient { Found: not null });
    }

    /// <summary>
    /// Two to four users share their group's files, and sometimes two files of their own. In a few
    /// runs the group has so many files that its directory splits.
    /// </summary>
    private static SundrCluster Shared(Schedule schedule, SundrRules? rules)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var design = random.Chance(0.6) ? SundrDesign.Concurrent
            : random.Pick([SundrDesign.StrawMan, SundrDesign.Serialized]);
        var users = random.Pick(["A B", "A B C", "A B C", "A B C D"]);
        var files = new SundrCluster(design, users, $"g: {users}", seed: schedule, rules: rules);
        string[] shared = [.. Enumerable.Range(1, random.Pick([1, 1, 1, 2, 2, 12])).Select(file => $"g/{file}")];
        string[] own = random.Chance(0.5) ? [] : ["A/f", "B/f"];
        files.Run.Operations = [.. files.Users.SelectMany(user => SundrCluster.OperationsOf(
            user, [.. own.Where(path => path.StartsWith(user[0])), .. shared], [.. own, .. shared]))];
        return files;
    }

    private static SceneRun PlayHard(SundrCluster files) =>
        HardScenario.Play(files, new Swarm(Request: 5.Milliseconds(), Timeout: SundrWorld.AskAgainAfter));
}
