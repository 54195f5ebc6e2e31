using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Blockstack;

/// <summary>The lecture's questions, each played out in one run.</summary>
public static class BlockstackExamples
{
    /// <summary>
    /// p1 swaps x.id for p2's y.id, and then the block with p1's transfer is dropped.
    /// </summary>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    public static BlockstackCluster HalfSwap(BlockstackRules? rules = null)
    {
        var names = new BlockstackCluster(7, rules, confirmations: 1);
        BlockstackScenarios.Exchange(names);
        return names;
    }

    /// <summary>p5 pays for a name that p1 already owns, and loses the money.</summary>
    public static BlockstackCluster Taken()
    {
        var names = new BlockstackCluster(7);
        names.Own("p1", "rtm.id");
        var late = names.Preorder("p5", "rtm.id");
        return names.Confirm(names.Confirm(late).Register(late));
    }

    /// <summary>
    /// Server “old” still follows last year's rules, under which names were free and registered in
    /// one step. Somebody registers a name that way.
    /// </summary>
    public static Table ForkedServers()
    {
        var names = new BlockstackCluster(7, peers: 3, confirmations: 1);
        var old = names.AddServer("old", "p1", BlockstackRules.All with { PreorderFirst = false, BurnPrice = false });
        names.Own("p1", "rtm.id");
        var first = names.Server("p1").Names.Height;
        names.Confirm(names.Register(names.Want("p2", "ann.id"), "", null, 1000)).RunBlocks(2);
        return Table.Of(
            "Consensus hashes",
            names.Server("p1").Names.Blocks.Zip(old.Names.Blocks).Where(pair => pair.First.Height >= first),
            ("block", pair => $"{pair.First.Height}"),
            ("other servers", pair => pair.First.ConsensusHash[..8]),
            ("outdated server", pair => pair.Second.ConsensusHash[..8]));
    }
}

/// <summary>
/// The lecture's to-do list, which rtm and ann share without a server. Each user stores a file of
/// items and a file of ticks, and the app merges all four.
/// </summary>
public sealed class TodoList
{
    private const string Application = "todo", Items = "items", Ticks = "ticks";

    private static readonly NodeId[] Users = ["rtm", "ann"];

    private readonly Dictionary<(NodeId User, string File), string> _own = [];

    /// <summary>Creates two users with names, profiles and empty lists.</summary>
    /// <param name="seed">The seed of the run.</param>
    public TodoList(ulong seed = 1)
    {
        Names = new BlockstackCluster(seed, peers: 3, confirmations: 2);
        foreach (var (user, peer) in Users.Zip(Names.Bitcoin.Names))
            BlockstackScenarios.Settle(Names, Names.AddUser(user, peer), peer, $"{user}.id", Application);
    }

    /// <summary>The machines underneath.</summary>
    public BlockstackCluster Names { get; }

    /// <summary>A user adds an item.</summary>
    public TodoList Add(NodeId user, string item) => Append(user, Items, item);

    /// <summary>A user ticks an item from either user's file.</summary>
    public TodoList Tick(NodeId user, string item) => Append(user, Ticks, item);

    /// <summary>The list as each user's app shows it.</summary>
    public Table Screens()
    {
        var screens = Users.Select(ScreenOf).ToList();
        return Table.Of("To do", Enumerable.Range(0, screens.Max(screen => screen.Count)),
            [.. Users.Select((user, index) =>
                ($"{user}'s screen", (Func<int, object?>)(row => screens[index].ElementAtOrDefault(row))))]);
    }

    /// <summary>Draws the messages with which ann's app finds another user's items.</summary>
    public SpaceTimeDiagram SpaceTime(string name)
    {
        Names.RunFor(10.Seconds()).DrawFromNow("ann", "s2", "a1", "gaia1");
        Lookup(name);
        return Names.SpaceTime();
    }

    /// <summary>Shows how ann's app finds the items that belong to a name.</summary>
    public Visit Lookup(string name) => Names.Ask(Users[1], device => device.Read(name, Application, Items));

    private TodoList Append(NodeId user, string file, string line)
    {
        if (!Users.Contains(user))
            throw new ArgumentException(
                $"The list is shared by {string.Join(" and ", Users)}; {user} has no part in it.");
        var text = _own[(user, file)] = $"{_own.GetValueOrDefault((user, file))}{line}\n";
        Names.Ask(user, device => device.Save(Application, file, text));
        return this;
    }

    private List<string> ScreenOf(NodeId reader)
    {
        var items = LinesOf(reader, Items);
        var ticks = LinesOf(reader, Ticks);
        return [.. items.Select(item => $"{(ticks.Contains(item) ? "☑" : "☐")} {item}")];
    }

    private List<string> LinesOf(NodeId reader, string file) =>
        [.. Users
            .Select(writer => Names.Ask(reader, device => device.Read($"{writer}.id", Application, file)).Text ?? "")
            .SelectMany(text => text.Split('\n', StringSplitOptions.RemoveEmptyEntries)).Distinct()];
}
