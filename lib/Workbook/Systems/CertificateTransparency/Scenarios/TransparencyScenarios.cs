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
        PlayAttack(schedule, rules, LogAttack.None);

    /// <summary>The authority does not submit the certificate to any log.</summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun NotLogged(Schedule schedule, TransparencyRules? rules = null) =>
        PlayAttack(schedule, rules, LogAttack.NotLogged);

    /// <summary>The log promises, and never adds the certificate.</summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun NeverMerged(Schedule schedule, TransparencyRules? rules = null) =>
        PlayAttack(schedule, rules, LogAttack.NeverMerged);

    /// <summary>The log adds the forgery, and deletes it ten hours later.</summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun TakenOut(Schedule schedule, TransparencyRules? rules = null) =>
        PlayAttack(schedule, rules, LogAttack.TakenOut);

    /// <summary>The log tells the owner that the entry is for another site.</summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun OtherEntries(Schedule schedule, TransparencyRules? rules = null) =>
        PlayAttack(schedule, rules, LogAttack.OtherEntries);

    /// <summary>The log shows one tree to the victim, and another one to the owner.</summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun TwoTrees(Schedule schedule, TransparencyRules? rules = null) =>
        PlayAttack(schedule, rules, LogAttack.TwoTrees);

    /// <summary>The log keeps showing the owner yesterday's tree.</summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun Yesterday(Schedule schedule, TransparencyRules? rules = null) =>
        PlayAttack(schedule, rules, LogAttack.Yesterday);

    /// <summary>
    /// The log keeps showing the owner yesterday's tree, with a new signature each time.
    /// </summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun SignedAnew(Schedule schedule, TransparencyRules? rules = null) =>
        PlayAttack(schedule, rules, LogAttack.SignedAnew);

    /// <summary>
    /// The log is honest, but the watchers are unlucky. The owner starts two checks at once, the
    /// browser sleeps for two days in the middle of a check, and then the owner crashes.
    /// </summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun BadTiming(Schedule schedule, TransparencyRules? rules = null) =>
        new TransparencyCluster(schedule, LogAttack.None, rules).Play(cluster =>
        {
            cluster.RunFor(90.Minutes())
                .Invoke<Owner>("owner", owner => _ = Task.WhenAll(owner.CheckLog(), owner.CheckLog()));
            cluster.RunFor(1.Minutes());
            cluster.Ask(TransparencyLog.Thief, "forge a certificate").RunFor(1.Minutes());
            cluster.Ask("browser", $"open {TransparencyLog.Victim}").RunFor(1.Minutes());
            if (cluster.Run.IsTruncated) return;

            var refusal = new Violation(TransparencyProperties.Availability, "It refuses a valid promise.")
            {
                IsLiveness = true,
            };
            cluster.Run.Judge(cluster.Browser.IsFooled ? null : refusal);
            AddFrame("The browser accepts a certificate. The log has promised to add it, but has not merged yet.");

            cluster.Ask("browser", "look at the log").RunFor(10.Milliseconds()).Pause("browser").RunFor(48.Hours());
            AddFrame("The browser asks for the tree head, and sleeps for two days. The log adds the entry in time.");

            cluster.Resume("browser").RunFor(5.Minutes());
            AddFrame("The browser wakes up with the old head, and hears that the entry is not in that tree.");

            var alarm = cluster.Owner.Complaint;
            cluster.Crash("owner").Restart("owner");
            var isRemembered = cluster.Owner.Complaint == alarm;
            cluster.Run.Judge(
                TransparencyProperties.ForgeryDetection, isRemembered ? null : "The owner forgets it in a crash");

            void AddFrame(string sentence) => cluster.AddFrame(sentence, cluster.DrawViews());
        });

    /// <summary>
    /// The honest log crashes between a promise and its merge, and is down for two days. It must
    /// catch up before it signs another tree.
    /// </summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun Outage(Schedule schedule, TransparencyRules? rules = null) =>
        new TransparencyCluster(schedule, LogAttack.None, rules).Play(cluster => cluster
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
        new TransparencyCluster(schedule, LogAttack.None, rules).Play(cluster =>
        {
            new TransparencyLiar(new Rng(schedule.Seed).Fork("lies")).Attack(cluster);
            cluster.Crash("owner");
            cluster.Ask(TransparencyLog.Thief, "forge a certificate").RunFor(6.Hours());
            cluster.Ask("browser", $"open {TransparencyLog.Victim}").RunFor(7.Hours());

            cluster.Pause("browser");
            cluster.Invoke<TransparencyLog>("log", _ => cluster.HideForgery(fromEverybody: true)).RunFor(11.Hours());
            cluster.Resume("browser").RunFor(7.Hours());
            cluster.Restart("owner").Quiesce();
        });

    /// <summary>The log never adds the forgery, and makes up an audit path for it.</summary>
    /// <inheritdoc cref="Honest"/>
    public static ScenarioRun FalsePath(Schedule schedule, TransparencyRules? rules = null) =>
        new TransparencyCluster(schedule, LogAttack.NeverMerged, rules).Play(cluster =>
        {
            new TransparencyLiar(new Rng(schedule.Seed).Fork("lies")).Attack(cluster);
            cluster.Ask(TransparencyLog.Thief, "forge a certificate").RunFor(6.Hours())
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
        var cluster = new TransparencyCluster(schedule, attack, rules);
        cluster.Run.SometimesInTheEnd(
            "the log is caught", () => cluster.Run["browser"].Process is Browser { Complaint.IsLie: true });
        cluster.Run.SometimesInTheEnd(
            "the forgery is found", () => cluster.Run["owner"].Process is Owner { Complaint.IsLie: false });

        var liarRandom = random.Fork("lies");
        var liarChance = attack == LogAttack.None ? 0.4 : 0.7;
        if (liarRandom.Chance(liarChance)) new TransparencyLiar(liarRandom).Attack(cluster);

        var timeout = random.Pick([1.Minutes(), 1.Hours(), 10.Hours()]);
        var submit = new ClientOperation(
            "others", "submit", sites => cluster.Submit((OtherSites)sites, PickCertificate()));
        cluster.Run.Operations = [.. cluster.Run.Operations, submit];
        return HardScenario.Play(cluster, new Swarm(Request: 1.Seconds(), timeout));

        // These names only resemble the shop's, so its owner must not report them.
        Certificate PickCertificate() => new(
            random.Pick([$"my{TransparencyLog.Victim}", $"{TransparencyLog.Victim}.org"]),
            random.Pick([TransparencyLog.Victim, TransparencyLog.Thief]));
    }

    private static ScenarioRun PlayAttack(Schedule schedule, TransparencyRules? rules, LogAttack attack) =>
        new TransparencyCluster(schedule, attack, rules).Play(cluster =>
        {
            var forgeryTime = 90.Minutes();
            var replyWait = 1.Minutes();
            cluster.RunFor(forgeryTime).Ask(TransparencyLog.Thief, "forge a certificate").RunFor(replyWait);
            var isPromised = cluster.Log.PendingEntries.Any(TransparencyLog.IsForged);
            var logReaction = isPromised ? "The log promises to add it." : "No log is told.";
            AddFrame($"M gets a forged certificate for the shop. {logReaction}");

            var visitTime = new Rng(schedule.Seed).Next(2.Hours(), 4.Hours());
            cluster.RunFor(visitTime - forgeryTime - replyWait);
            cluster.Ask("browser", $"open {TransparencyLog.Victim}").RunFor(replyWait);
            var verdict = cluster.Browser.IsFooled ? "accepts" : "refuses";
            AddFrame($"M poses as the shop, and the browser {verdict} the forgery.");

            cluster.RunFor(12.Hours());
            var isOwnerWatching = rules?.WatchNames ?? true;
            var isMissed = attack == LogAttack.TakenOut && isOwnerWatching && !HasOwnerFoundForgery();
            AddFrame(DescribeAttack(attack) + (isMissed ? " The owner looks once a day, and has missed it." : ""));

            // With the 12 hours above, this makes five days since the visit.
            cluster.RunFor(108.Hours());
            var alarm = cluster.Owner.Complaint ?? cluster.Browser.Complaint;
            var watcher = cluster.Owner.Complaint is null ? "browser" : "owner";
            AddFrame(alarm is null
                ? "Five days later, nobody has raised the alarm."
                : $"The {watcher} raises the alarm. {alarm.What}");
            if (cluster.Browser.IsFooled && alarm is null && !cluster.Run.IsTruncated)
                cluster.Run.Judge(ExplainUnnoticedForgery(rules));

            bool HasOwnerFoundForgery() => cluster.Owner.Complaint is { IsLie: false };

            void AddFrame(string sentence) => cluster.AddFrame(sentence, cluster.DrawViews());
        });

    private static string DescribeAttack(LogAttack attack) => attack switch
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

    private static Violation ExplainUnnoticedForgery(TransparencyRules? rules)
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
            _ => (TransparencyProperties.ForgeryDetection.Headline,
                "The browser trusted a forgery, and no check caught it."),
        };
        return new(TransparencyProperties.ForgeryDetection, reason) { Headline = headline };
    }
}
