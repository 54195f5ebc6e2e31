using System.Collections.Immutable;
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
        ["a record"] = list => new Entry(list),
        ["a tuple"] = list => (1, list),
        ["an array"] = list => new[] { list },
        ["a dictionary"] = list => new Dictionary<Box, List<int>> { [new Box()] = list },
        ["a sorted dictionary"] = list => new SortedDictionary<int, List<int>> { [1] = list },
        ["an immutable array"] = list => ImmutableArray.Create(list),
    };

    private sealed record Parcel(object Content) : Message;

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
            SortedDictionary<int, List<int>> table => table[1],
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
    public void An_immutable_message_is_not_copied()
    {
        var parcel = new Parcel(new Entry(ImmutableList.Create(1)));

        Assert.Same(parcel, Deliver(parcel));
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
