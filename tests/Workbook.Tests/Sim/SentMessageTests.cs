using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Nodes;
using Workbook.Sim;

namespace Workbook.Tests.Sim;

/// <summary>A receiver gets a message as it was when it was sent.</summary>
public sealed class SentMessageTests
{
    private static readonly Dictionary<string, Func<List<int>, object>> Holders = new()
    {
        ["a list"] = list => list,
        ["a read-only view"] = list => list.AsReadOnly(),
        ["a lazy query"] = list => list.Where(item => item > 0),
        ["a query with a function"] = list => Enumerable.Range(0, 9).SelectMany(index => list.Skip(index).Take(1)),
        ["an iterator"] = Walk,
        ["a record"] = list => new Entry(list),
        ["a tuple"] = list => (1, list),
        ["an array"] = list => new[] { list },
        ["a dictionary"] = list => new Dictionary<Box, List<int>> { [new Box()] = list },
        ["a sorted dictionary"] = list => new SortedDictionary<int, List<int>> { [1] = list },
        ["an immutable array"] = list => ImmutableArray.Create(list),
        ["an immutable array of records"] = list => ImmutableArray.Create(new Entry(list)),
        ["an immutable list of records"] = list => ImmutableList.Create(new Entry(list)),
        ["an immutable dictionary"] = list => ImmutableDictionary<int, List<int>>.Empty.Add(1, list),
        ["a frozen dictionary"] = list => new[] { list }.ToFrozenDictionary(_ => 1),
        ["a grid"] = list => new List<int>[,] { { [], [], [] }, { [], [], list } },
    };

    private sealed record Parcel(object Content) : Message;

    private sealed record Ranking(IOrderedEnumerable<Box> Boxes) : Message;

    private sealed record Entry(IReadOnlyList<int> Items);

    public static TheoryData<string> HolderNames => [.. Holders.Keys];

    [Theory, MemberData(nameof(HolderNames))]
    public void A_later_change_of_a_list_never_reaches_the_receiver(string holder)
    {
        List<int> list = [1];
        var received = Deliver(new Parcel(Holders[holder](list))).Content;

        list.Add(2);

        Assert.Equal([1], received switch
        {
            Entry entry => entry.Items,
            (int, List<int> items) => items,
            Dictionary<Box, List<int>> table => table[table.Keys.Single()],
            IDictionary<int, List<int>> table => table[1],
            IEnumerable<Entry> entries => entries.Single().Items,
            List<int>[,] grid => grid[1, 2],
            IEnumerable<List<int>> lists => lists.Single(),
            _ => (IEnumerable<int>)received,
        });
    }

    [Fact]
    public void A_set_and_an_object_with_a_cycle_arrive_as_they_were()
    {
        var box = new Box { Names = new(StringComparer.OrdinalIgnoreCase) { "a" }, Count = 1 };
        box.Next = box;
        var received = (Box)Deliver(new Parcel(box)).Content;

        box.Names.Clear();
        box.Count = 2;

        Assert.Contains("A", received.Names);
        Assert.Equal(1, received.Count);
        Assert.Same(received, received.Next);
    }

    [Fact]
    public void Text_and_JSON_arrive_as_they_were()
    {
        var (text, json) = (new StringBuilder("a"), JsonNode.Parse("""{"a":[1]}""")!);
        var received = (object[])Deliver(new Parcel(new object[] { text, json })).Content;

        text.Append('b');
        json["a"]!.AsArray().Add(2);

        Assert.Equal("a", received[0].ToString());
        Assert.Equal("""{"a":[1]}""", ((JsonNode)received[1]).ToJsonString());
    }

    [Fact]
    public void An_item_of_a_message_is_still_a_key_of_its_tables()
    {
        var sent = new Entry(new List<int> { 1 });
        Dictionary<Entry, int> table = new() { [sent] = 7 };
        object[] parts =
        [
            sent, new HashSet<Entry> { sent }, table.AsReadOnly(), table, new ConcurrentDictionary<Entry, int>(table),
        ];

        var received = (object[])Deliver(new Parcel(parts)).Content;

        var key = (Entry)received[0];
        Assert.NotSame(sent, key);
        Assert.Contains(key, (HashSet<Entry>)received[1]);
        Assert.All(received[2..], copy => Assert.Equal(7, ((IDictionary<Entry, int>)copy)[key]));
    }

    [Fact]
    public void What_cannot_be_copied_is_refused()
    {
        Box[] boxes = [new()];
        Message[] messages =
        [
            new Parcel(ImmutableList.CreateBuilder<int>()),
            new Parcel(boxes.ToImmutableHashSet()),
            new Parcel(boxes.ToLookup(box => box)),
            new Ranking(boxes.OrderBy(box => box.Count)),
        ];

        Assert.All(messages, message => Assert.Throws<ArgumentException>(() => MessageCopier.Copy(message)));
    }

    [Fact]
    public void A_long_linked_list_arrives()
    {
        var received = Deliver(new Parcel(new LinkedList<int>(Enumerable.Range(0, 100_000)))).Content;

        Assert.Equal(Enumerable.Range(0, 100_000), (LinkedList<int>)received);
    }

    [Fact]
    public void An_immutable_message_is_not_copied()
    {
        var chain = Enumerable.Range(0, 100_000).Aggregate(new Parcel(""), (parent, _) => new Parcel(parent));
        var entry = new Entry(ImmutableList.Create(1));
        Parcel[] parcels = [chain, new(entry), new(ImmutableArray.Create(entry)), new(ImmutableList.Create(entry))];

        Assert.All(parcels, parcel => Assert.True(ReferenceEquals(parcel, MessageCopier.Copy(parcel))));
    }

    private static IEnumerable<int> Walk(List<int> list)
    {
        foreach (var item in list) yield return item;
    }

    private static Parcel Deliver(Parcel parcel)
    {
        var run = new Simulation(seed: 1);
        run.Add("receiver", () => new Mailbox());
        run.Add("sender", () => new Mailbox());
        run.Invoke<Mailbox>("sender", sender => sender.Post(parcel)).RunFor(1.Seconds());
        return run.Process<Mailbox>("receiver").Received!;
    }

    private sealed class Box
    {
        public HashSet<string> Names { get; set; } = [];

        public int Count { get; set; }

        public Box? Next { get; set; }
    }

    private sealed class Mailbox : Process
    {
        public Parcel? Received { get; private set; }

        public void Post(Parcel parcel) => Send("receiver", parcel);

        protected override void Receive(Message message, Sender from) => Received = (Parcel)message;
    }
}
