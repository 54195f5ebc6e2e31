using Workbook.Bitcoin;
using Workbook.Check;
using Workbook.Sim;
using static Workbook.Blockstack.BlockstackGuarantees;

namespace Workbook.Blockstack;

/// <summary>
/// Scenes about Atlas peers and storage providers, which keep files but are not trusted.
/// </summary>
public static partial class BlockstackScenes
{
    private const string List = "todo", Items = "items", Advert = "buy coins";

    /// <summary>
    /// rtm's phone is stolen. rtm moves to another provider with new keys, and records that in the
    /// chain. But an Atlas peer still hands out the old zone file, and the thief writes to the old
    /// locker. The scene fails if a visitor reads the thief's file.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    public static SceneRun LostPhone(Schedule schedule, BlockstackRules? rules = null) =>
        Store(schedule, rules, Trick.OldZoneFile, Authentic);

    /// <summary>
    /// The provider forges rtm's to-do list. The scene fails if a visitor accepts the forgery.
    /// </summary>
    /// <inheritdoc cref="LostPhone"/>
    public static SceneRun ForgedFile(Schedule schedule, BlockstackRules? rules = null) =>
        Store(schedule, rules, Trick.Forged, Authentic);

    /// <summary>
    /// The provider answers a visitor's third read with an old version that has a valid signature.
    /// The scene fails if the visitor accepts it.
    /// </summary>
    /// <inheritdoc cref="LostPhone"/>
    public static SceneRun OldFile(Schedule schedule, BlockstackRules? rules = null) =>
        Store(schedule, rules, Trick.OldVersion, Monotonic);

    /// <summary>
    /// rtm gives a key to a game, which tries to overwrite the to-do list. The scene fails if a
    /// visitor reads the game's text.
    /// </summary>
    /// <inheritdoc cref="LostPhone"/>
    public static SceneRun GreedyGame(Schedule schedule, BlockstackRules? rules = null) =>
        Store(schedule, rules, Trick.Game, Isolated);

    private static SceneRun Store(Schedule schedule, BlockstackRules? rules, Trick trick, Guarantee property)
    {
        var names = new BlockstackCluster(
            new BitcoinCluster(schedule, new BitcoinClusterOptions { Peers = 2 }),
            rules ?? BlockstackRules.All,
            1,
            trick);
        var looks = 0;
        names.Run.Sometimes("a visitor has read the list", () => looks > 0);
        return names.Play(_ =>
        {
            var (rtm, ann) = (names.AddUser("rtm", "p1"), names.AddUser("ann", "p2"));
            var claim = Settle(names, rtm, "p1", Wanted, List, "game");
            names.Run.View = names.Run.View with
            {
                Shows = sent => sent is GetFile or GetFileReply || (trick == Trick.Game && sent is PutFileReply),
            };
            names.FromNow().Explain(record => Explain(record, trick));
            string[] versions = ["milk", "milk, bread"];
            foreach (var version in versions) names.Ask(rtm.Self, device => device.Save(List, Items, version));
            if (trick == Trick.OldZoneFile) LosePhone(names, rtm, claim, versions[^1]);
            if (trick == Trick.Game)
                names.Ask(rtm.Self, device => device.Write(device.KeyOf("game"), Items, Advert, device.KeyOf(List)));
            for (var look = 1; look <= 3; look++)
            {
                names.RunFor(10.Minutes());
                var seen = names.Ask(ann.Self, device => device.Read(Wanted, List, Items));
                if (seen.Text is null) continue;
                looks++;
                names.Run.Judge(property, seen.Text == versions[^1] ? null
                    : $"ann's app shows “{seen.Text}”, but rtm's real list says “{versions[^1]}”.");
            }
        });
    }

    private static string? Explain(TraceRecord record, Trick trick) => record.Kind != TraceKind.Delivered ? null
        : (record.Node.Name, record.Peer.Name, record.Message) switch
        {
            (_, "thief", PutFile { File.Version: > 2 }) => "A thief uses the old phone's key to write to gaia1.",
            ("gaia2", _, PutFile { Name: Items }) => "rtm loses a phone, and moves the list to gaia2 with new keys.",
            (_, _, PutFile { File.Text: Advert }) => "A game on rtm's phone tries its key on the to-do list.",
            (_, "rtm", PutFile { Name: Items, File: var file }) when trick != Trick.OldZoneFile =>
                $"rtm signs and saves version {file.Version} of the list: “{file.Text}”.",
            ("ann", var atlas, ZoneFileReply reply)
                when trick == Trick.OldZoneFile && ZoneFile.Parse(reply.Text)?.Hub == "gaia1" =>
                $"{atlas} gives ann the old zone file, which points to gaia1. Its hash no longer matches the chain.",
            ("ann", var hub, GetFileReply { File: { } file }) when !file.Text.Contains(List) =>
                $"{hub} sends ann “{file.Text}” as version {file.Version}.",
            _ => null,
        };

    /// <summary>
    /// Registers a name for a user, and publishes the user's zone file and profile.
    /// </summary>
    internal static NameClaim Settle(
        BlockstackCluster names, BlockstackUser user, NodeId peer, string name, params string[] applications)
    {
        user.Account.Name = name;
        var claim = names.Own(peer, name, preorder =>
        {
            user.Account.Owner = preorder.Owner;
            return user.ZoneFile.ToString();
        });
        names.Ask(user.Self, device => device.Publish(applications));
        return claim;
    }

    private static void LosePhone(BlockstackCluster names, BlockstackUser user, NameClaim claim, string list)
    {
        // The first Atlas peer has fetched the old zone file by then.
        names.RunFor(30.Minutes());
        (user.Account.Phone, user.Account.Hub) = (2, "gaia2");
        names.Confirm(names.Update(claim, user.ZoneFile.ToString()));
        names.Ask(user.Self, device => device.Publish(List));
        names.Ask(user.Self, device => device.Save(List, Items, list));
        names.AddUser("thief", claim.Peer).Account.Name = user.Account.Name;
        while (!names.Ask("thief", device => device.Save(List, Items, "send money"))) names.RunFor(1.Seconds());
    }
}
