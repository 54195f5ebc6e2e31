using System.Globalization;
using Workbook.Bitcoin;
using Workbook.Check;
using Workbook.Parts;
using Workbook.Sim;
using static Workbook.Blockstack.BlockstackGuarantees;

namespace Workbook.Blockstack;

/// <summary>The hard scenarios: one for names, and one for files.</summary>
public static partial class BlockstackScenes
{
    /// <summary>
    /// The <see cref="HardScenario"/> for names. The users of two to four peers compete for a few
    /// names, and then update, renew, transfer and revoke them.
    /// </summary>
    /// <inheritdoc cref="FrontRunner"/>
    public static SceneRun Hard(Schedule schedule, BlockstackRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var names = new BlockstackCluster(schedule, rules, random.Next(2, 5), random.Pick([1, 2, 2, 6]));
        string[] wanted = [.. Enumerable.Range(1, random.Next(1, 5)).Select(number => $"shop{number}.id")];
        var updates = 0;
        names.Run.Operations = [.. names.Bitcoin.Names.SelectMany(IEnumerable<ClientOperation> (peer) =>
        [
            .. wanted.SelectMany(name => names.OperationsOf(peer, name)),
            names.Change(peer, "update", claim => names.Update(claim, $"zone file {++updates}")),
            names.Change(peer, "renew", names.Renew),
            names.Change(peer, "transfer", claim => names.Transfer(claim, random.Pick([.. names.Bitcoin.Peers]).Self)),
            names.Change(peer, "revoke", names.Revoke),
        ])];
        names.Run.SometimesInTheEnd(
            "a claim is ignored", () => names.Run["s1"].Process is BnsServer { Names.Rejected.Count: > 0 });
        return HardScenario.Play(names, new Swarm(Request: 1.Minutes(), Timeout: 2 * names.Bitcoin.Interval));
    }

    /// <summary>
    /// The <see cref="HardScenario"/> for files. rtm saves ever higher numbers and changes phones,
    /// while two users read. The provider may be honest, or show any version and forgeries.
    /// </summary>
    /// <inheritdoc cref="FrontRunner"/>
    public static SceneRun HardFiles(Schedule schedule, BlockstackRules? rules = null)
    {
        var trick = new Rng(schedule.Seed).Fork("cluster").Pick([Trick.None, Trick.AnyVersion]);
        var bitcoin = new BitcoinCluster(schedule, new BitcoinClusterOptions { Peers = 2 });
        var names = new BlockstackCluster(bitcoin, rules ?? BlockstackRules.All, 2, trick);
        var (saved, newest, harm) = (0, new Dictionary<NodeId, int>(), default(Violation));
        var rtm = names.AddUser("rtm", "p1").Account;
        names.AddUser("ann", "p2");
        names.AddUser("bob", "p1");
        try
        {
            Settle(names, names.Run.Process<BlockstackUser>("rtm"), "p1", Wanted, List);
        }
        catch (TimeoutException) when (names.Run.IsCutOff)
        {
            return new SceneRun(null, names.Run);
        }

        names.Run.Always(() => harm).SometimesInTheEnd("a user reads a file", () => newest.Count > 0).Operations =
        [
            new("rtm", "save", user => Save((BlockstackUser)user)),
            new("rtm", "change phones", user => ChangePhones((BlockstackUser)user)),
            new("ann", "read", user => Read((BlockstackUser)user)) { IsRead = true },
            new("bob", "read", user => Read((BlockstackUser)user)) { IsRead = true },
        ];
        var played = HardScenario.Play(names, new Swarm(Request: 4.Seconds(), Timeout: 1.Minutes()));
        return played.Violation is not null || trick != Trick.None || names.Run.IsCutOff ? played : names.Play(_ =>
        {
            names.Ask("rtm", ChangePhones);
            names.Ask("rtm", Save);
            var text = names.Ask("ann", Read);
            names.Run.Judge(Durable, text == $"{saved}" ? null : $"rtm has saved “{saved}”, but ann finds “{text}”");
        });

        async Task<string> Save(BlockstackUser user) => await user.Save(List, Items, $"{++saved}") ? "saved" : "late";

        async Task<string> ChangePhones(BlockstackUser user)
        {
            rtm.Phone++;
            await user.Publish(List);
            return "published";
        }

        async Task<string> Read(BlockstackUser user)
        {
            var before = newest.GetValueOrDefault(user.Self);
            var visit = await user.Read(Wanted, List, Items);
            if (visit.Text is not { } text) return $"{visit}";
            if (!int.TryParse(text, CultureInfo.InvariantCulture, out var number))
                harm ??= new(Authentic, $"{user.Self} accepts “{text}”, which rtm never wrote.");
            else if (number < before)
                harm ??= new(Monotonic, $"{user.Self} has read “{before}”, and now accepts the older “{text}”.");
            newest[user.Self] = Math.Max(number, newest.GetValueOrDefault(user.Self));
            return text;
        }
    }
}
