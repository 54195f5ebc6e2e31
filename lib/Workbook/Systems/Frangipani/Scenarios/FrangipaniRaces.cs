using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Frangipani;

/// <summary>
/// Runs in which a message or a crash comes at the worst moment, which random faults rarely hit.
/// Each has a cluster of 2 or 3 workstations, and its seed draws only the delays of messages.
/// </summary>
public static class FrangipaniRaces
{
    private const int Photos = FrangipaniCluster.Photos;
    private const int Trash = FrangipaniCluster.Trash;

    private static readonly Property Expiry = new(
        "Lease expiry", "A lease whose log is being replayed is over for good.", "An expired lease comes back");

    private static readonly Property Fairness = new(
        "Fair locks", "Workstations get a lock in the order of their requests.", "A request is overtaken",
        PropertyKind.Cost);

    /// <summary>
    /// ws1 saves a directory, passes its lock to ws2, and crashes. Then ws2 saves the directory in
    /// the middle of the replay.
    /// </summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun SaveDuringReplay(Schedule schedule) => new FrangipaniCluster(3, schedule).Play(fs =>
    {
        fs.Create("photos/f", "ws1").Sync("ws1").Create("photos/g", "ws2").Crash("ws1");
        var network = fs.Run.Network;
        network.Hold(held => held.Message is BlockRead { Inode.Number: Photos });
        fs.Run.RunUntil(() => network.Held.Count > 0, 60.Seconds());
        fs.Sync("ws2");
        network.ReleaseAll();
        fs.RunFor(1.Seconds());

        if (!fs.Disk[Photos]!.Names!.ContainsKey("g"))
            fs.Run.Judge(FrangipaniProperties.ForUndoneChange("g", exists: false));
    }).WithExplanation(trace => FrangipaniProperties.FindEventsAbout("g", trace));

    /// <summary>
    /// ws1 creates a file in photos, and moves another one to trash. It passes on the lock of trash
    /// only, and crashes.
    /// </summary>
    /// <inheritdoc cref="SaveDuringReplay"/>
    public static ScenarioRun CrashAfterOneRevoke(Schedule schedule) => new FrangipaniCluster(2, schedule).Play(fs =>
    {
        fs.Create("photos/f", "ws1").Sync("ws1").Create("photos/g", "ws1");
        fs.Do("ws1", machine => machine.Move(Photos, Trash, "f")).RunFor(20.Milliseconds()).List("trash", "ws2");
        fs.Crash("ws1").List("photos", "ws2");
        foreach (var (name, file) in fs.Disk[Photos]!.Names!)
            fs.Run.Judge(fs.Disk[file] is null ? FrangipaniProperties.ForDanglingName(name) : null);
    }).WithExplanation(trace => FrangipaniProperties.FindEventsAbout("g", trace));

    /// <summary>The lock server reboots while ws1 has a lock and an unsaved change.</summary>
    /// <inheritdoc cref="SaveDuringReplay"/>
    public static ScenarioRun LockServerReboots(Schedule schedule) => new FrangipaniCluster(2, schedule).Play(fs =>
    {
        fs.Create("photos/z", "ws1").Write("photos/z", "old", "ws1").Read("photos/z", "ws2");
        fs.Write("photos/z", "new", "ws1").Crash("locks").Restart("locks").Ask("ws2", "read photos/z").Quiesce();
    });

    /// <summary>
    /// ws1's lease has expired, and its log is being replayed. The lock server reboots, and then
    /// gets late copies of ws1's requests for that lease.
    /// </summary>
    /// <inheritdoc cref="SaveDuringReplay"/>
    public static ScenarioRun LateRenewal(Schedule schedule) => new FrangipaniCluster(2, schedule).Play(fs =>
    {
        fs.Create("photos/f", "ws1");
        var network = fs.Run.Network;
        network.Hold(held => held is { From.Name: "ws1", Message: Renew } or { Message: ReadLog });
        var isReplaying = fs.Run.RunUntil(() => network.Held.Any(held => held.Message is ReadLog), 60.Seconds());
        fs.Run.Require(isReplaying, "Nobody replays ws1's log.");

        var lateRenewal = (Renew)network.Held[0].Message;
        network.Hold(held => held.Message is ReadLog);
        fs.Crash("locks").Restart("locks");
        var isLeaseRevived = fs.Run.Call("ws1", "locks", lateRenewal) is Renewed { IsValid: true }
            || fs.Run.Call("ws1", "locks", new OpenTable(Incarnation: 1)) == new Leased(lateRenewal.Lease);
        fs.Run.Judge(Expiry, isLeaseRevived ? "The lock server gives ws1 its old lease again." : null);
    });

    /// <summary>
    /// ws2 and then ws3 ask for a lock that ws1 is slow to release. Links keep their order, because
    /// a workstation must ask again if a revoke overtakes its grant.
    /// </summary>
    /// <inheritdoc cref="SaveDuringReplay"/>
    public static ScenarioRun TwoWaiters(Schedule schedule) =>
        new FrangipaniCluster(3, schedule, network: new() { InOrder = true }).Play(fs =>
        {
            fs.Create("photos/f", "ws1");
            var network = fs.Run.Network;
            network.Hold(held => held.Message is Released);
            fs.Do("ws2", machine => machine.Remove(Photos, "f")).RunFor(20.Milliseconds());

            // Only the first of the two to get the lock finds the file, and removes it.
            var isOvertaken = false;
            fs.Do("ws3", async machine => isOvertaken = await machine.Remove(Photos, "f")).RunFor(20.Milliseconds());
            network.ReleaseAll();
            fs.RunFor(1.Seconds());
            fs.Run.Judge(Fairness, isOvertaken ? "ws3 gets the lock before ws2." : null);
        });
}
