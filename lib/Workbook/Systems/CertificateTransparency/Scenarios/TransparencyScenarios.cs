using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>
/// Scenarios in which an authority has signed a forged certificate for shop.example. A browser
/// receives the certificate, and the log cheats in one way or another. Does anybody know five days
/// later?
/// </summary>
public static class TransparencyScenarios
{
    /// <summary>The log is honest.</summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    public static ScenarioRun Honest(Schedule schedule, TransparencyRules? rules = null) =>
        Play(schedule, rules, LogAttack.None);

    /// <summary>The authority does not submit the certificate to any log.</summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun NotLogged(Schedule schedule, TransparencyRules? rules = null) =>
        Play(schedule, rules, LogAttack.NotLogged);

    /// <summary>The log promises, and never adds the certificate.</summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun NeverMerged(Schedule schedule, TransparencyRules? rules = null) =>
        Play(schedule, rules, LogAttack.NeverMerged);

    /// <summary>The log adds the forgery, and deletes it ten hours later.</summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun TakenOut(Schedule schedule, TransparencyRules? rules = null) =>
        Play(schedule, rules, LogAttack.TakenOut);

    /// <summary>The log tells the owner that the entry is for another site.</summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun OtherEntries(Schedule schedule, TransparencyRules? rules = null) =>
        Play(schedule, rules, LogAttack.OtherEntries);

    /// <summary>The log shows one tree to the victim, and another one to the owner.</summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun TwoTrees(Schedule schedule, TransparencyRules? rules = null) =>
        Play(schedule, rules, LogAttack.TwoTrees);

    /// <summary>The log keeps showing the owner yesterday's tree.</summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun Yesterday(Schedule schedule, TransparencyRules? rules = null) =>
        Play(schedule, rules, LogAttack.Yesterday);

    /// <summary>
    /// The log keeps showing the owner yesterday's tree, with a new signature each time.
    /// </summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun SignedAnew(Schedule schedule, TransparencyRules? rules = null) =>
        Play(schedule, rules, LogAttack.SignedAnew);

    /// <summary>
    /// The log is honest, but the watchers are unlucky. The owner starts two checks at once, the
    /// browser sleeps for two days in the middle of a check, and then the owner crashes.
    /// </summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun BadTiming(Schedule schedule, TransparencyRules? rules = null) =>
        new TransparencyCluster(schedule, LogAttack.None, rules).Play(net =>
        {
            net.RunFor(90.Minutes())
                .Invoke<Owner>("owner", owner => _ = Task.WhenAll(owner.CheckLog(), owner.CheckLog()));
            net.RunFor(1.Minutes()).Ask(TransparencyLog.Thief, "forge a certificate").RunFor(1.Minutes())
                .Ask("browser", $"open {TransparencyLog.Victim}").RunFor(1.Minutes());
            if (net.Run.IsTruncated) return;
            net.Run.Judge(net.Browser.IsFooled ? null
                : new Violation(TransparencyProperties.Usable, "It refuses a valid promise.") { IsLiveness = true });
            Step("The browser accepts a certificate. The log has promised to add it, but has not merged yet.");
            net.Ask("browser", "look at the log").RunFor(10.Milliseconds()).Pause("browser").RunFor(48.Hours());
            Step("The browser asks for the tree head, and sleeps for two days. The log adds the entry in time.");
            net.Resume("browser").RunFor(5.Minutes());
            Step("The browser wakes up with the old head, and hears that the entry is not in that tree.");
            var alarm = net.Owner.Found;
            net.Crash("owner").Restart("owner");
            net.Run.Judge(
                TransparencyProperties.Detected, net.Owner.Found == alarm ? null : "The owner forgets it in a crash");

            void Step(string sentence) => net.Frame(sentence, net.Views());
        });

    /// <summary>
    /// The honest log crashes between a promise and its merge, and is down for two days. It must
    /// catch up before it signs another tree.
    /// </summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun Outage(Schedule schedule, TransparencyRules? rules = null) =>
        new TransparencyCluster(schedule, LogAttack.None, rules).Play(net => net
            .Ask(TransparencyLog.Thief, "forge a certificate").RunFor(1.Minutes())
            .Crash("others").Crash("log").RunFor(48.Hours()).Restart("log")
            .Ask("browser", $"open {TransparencyLog.Victim}").RunFor(1.Minutes())
            .Ask("browser", "look at the log").RunFor(10.Minutes()));

    /// <summary>
    /// The log deletes the forgery while the owner is away, and its tree still grows. Only the
    /// consistency proof can give it away, so it alters that proof.
    /// </summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun FalseProof(Schedule schedule, TransparencyRules? rules = null) =>
        new TransparencyCluster(schedule, LogAttack.None, rules).Play(net =>
        {
            new TransparencyLiar(new Rng(schedule.Seed).Fork("lies")).Attack(net);
            net.Crash("owner").Ask(TransparencyLog.Thief, "forge a certificate").RunFor(6.Hours())
                .Ask("browser", $"open {TransparencyLog.Victim}").RunFor(7.Hours())
                .Pause("browser").Invoke<TransparencyLog>("log", _ => net.Hide(fromEverybody: true)).RunFor(11.Hours())
                .Resume("browser").RunFor(7.Hours()).Restart("owner").Quiesce();
        });

    /// <summary>The log never adds the forgery, and makes up an audit path for it.</summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun FalsePath(Schedule schedule, TransparencyRules? rules = null) =>
        new TransparencyCluster(schedule, LogAttack.NeverMerged, rules).Play(net =>
        {
            new TransparencyLiar(new Rng(schedule.Seed).Fork("lies")).Attack(net);
            net.Ask(TransparencyLog.Thief, "forge a certificate").RunFor(6.Hours())
                .Ask("browser", $"open {TransparencyLog.Victim}").RunFor(7.Hours()).Quiesce();
        });

    /// <summary>
    /// The <see cref="HardScenario"/>, with an honest log or with any trick. Faults last for
    /// minutes in some runs, and for longer than the log's promise in others. Many logs also alter
    /// their replies.
    /// </summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun Hard(Schedule schedule, TransparencyRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var attack = random.Chance(0.3) ? LogAttack.None : random.Pick(Enum.GetValues<LogAttack>());
        var net = new TransparencyCluster(schedule, attack, rules);
        net.Run
            .SometimesInTheEnd("the log is caught", () => net.Run["browser"].Process is Browser { Found.IsLie: true })
            .SometimesInTheEnd("the forgery is found", () => net.Run["owner"].Process is Owner { Found.IsLie: false });
        var lies = random.Fork("lies");
        if (lies.Chance(attack == LogAttack.None ? 0.4 : 0.7)) new TransparencyLiar(lies).Attack(net);
        var timeout = random.Pick([1.Minutes(), 1.Hours(), 10.Hours()]);
        net.Run.Operations =
            [.. net.Run.Operations, new("others", "submit", sites => net.Submit((OtherSites)sites, DrawCertificate()))];
        return HardScenario.Play(net, new Swarm(Request: 1.Seconds(), timeout));

        // These names only resemble the shop's, so its owner must not report them.
        Certificate DrawCertificate() => new(
            random.Pick([$"my{TransparencyLog.Victim}", $"{TransparencyLog.Victim}.org"]),
            random.Pick([TransparencyLog.Victim, TransparencyLog.Thief]));
    }

    private static ScenarioRun Play(Schedule schedule, TransparencyRules? rules, LogAttack attack) =>
        new TransparencyCluster(schedule, attack, rules).Play(net =>
        {
            var (forged, wait) = (90.Minutes(), 1.Minutes());
            net.RunFor(forged).Ask(TransparencyLog.Thief, "forge a certificate").RunFor(wait);
            Step("M gets a forged certificate for the shop. "
                + (net.Log.Waiting.Any(TransparencyLog.IsForged) ? "The log promises to add it." : "No log is told."));
            net.RunFor(new Rng(schedule.Seed).Next(2.Hours(), 4.Hours()) - forged - wait)
                .Ask("browser", $"open {TransparencyLog.Victim}").RunFor(wait);
            Step($"M poses as the shop, and the browser {(net.Browser.IsFooled ? "accepts" : "refuses")} the forgery.");
            net.RunFor(12.Hours());
            var isMissed = attack == LogAttack.TakenOut && rules is not { WatchNames: false }
                && net.Owner.Found is not { IsLie: false };
            Step(Describe(attack) + (isMissed ? " The owner looks once a day, and has missed it." : ""));
            net.RunFor(108.Hours());
            var alarm = net.Owner.Found ?? net.Browser.Found;
            Step(alarm is null ? "Five days later, nobody has raised the alarm."
                : $"The {(net.Owner.Found is null ? "browser" : "owner")} raises the alarm. {alarm.What}");
            if (net.Browser.IsFooled && alarm is null && !net.Run.IsTruncated) net.Run.Judge(Unnoticed(rules));

            void Step(string sentence) => net.Frame(sentence, net.Views());
        });

    private static string Describe(LogAttack attack) => attack switch
    {
        LogAttack.NotLogged => "Other sites add their certificates. The forgery never appears in the log.",
        LogAttack.NeverMerged => "The log adds other certificates, but leaves out the forgery.",
        LogAttack.TakenOut => "Ten hours after adding the forgery, the log deletes it again.",
        LogAttack.OtherEntries => "The forgery is in the tree, but the log sends the owner a decoy in its place.",
        LogAttack.TwoTrees => "The log grows two trees. Only the browser's tree contains the forgery.",
        LogAttack.Yesterday => "The log keeps sending the owner a tree head from before the forgery.",
        LogAttack.SignedAnew => "The log keeps showing the owner an old tree, each time with a fresh signature.",
        _ => "The log is honest, and shows the forgery to anyone who asks.",
    };

    private static Violation Unnoticed(TransparencyRules? rules)
    {
        var (headline, reason) = rules switch
        {
            { RequirePromise: false } =>
                ("M poses as the shop, unnoticed", "The browser trusted a certificate that the owner can't see."),
            { AuditPromises: false } =>
                ("The log gets away with an empty promise", "The browser never asked for an inclusion proof."),
            { CheckConsistency: false } =>
                ("The log deletes the evidence", "The browser never checked that the new tree extends the old one."),
            { RebuildRoot: false } =>
                ("The owner reads a decoy", "The owner never checked that the entries hash to the signed root."),
            { Gossip: false } =>
                ("The log keeps two sets of books", "The browser and the owner never compared their tree heads."),
            { RefuseStaleTreeHeads: false } =>
                ("The owner's log stands still", "The owner never checked the date of the tree head."),
            { RefuseSmallerTrees: false } =>
                ("An old tree passes for a new one", "Nobody checked whether a newer tree head has fewer entries."),
            { WatchNames: false } =>
                ("The forgery hides in plain sight", "The owner never searched the log for the shop's name."),
            _ => (TransparencyProperties.Detected.Headline, "The browser trusted a forgery, and no check caught it."),
        };
        return new(TransparencyProperties.Detected, reason) { Headline = headline };
    }
}
