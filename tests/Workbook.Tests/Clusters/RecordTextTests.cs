using System.Reflection;
using System.Reflection.Emit;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Tests.Clusters;

/// <summary>
/// Records as lines of text: each comes back as it was, and what is no such line is refused in one
/// sentence.
/// </summary>
public sealed class RecordTextTests
{
    public abstract record Shape;

    public sealed record Dot : Shape;

    public sealed record Circle(double Radius, string? Name = null, Color Color = Color.Red) : Shape;

    public sealed record Group(string Name, IReadOnlyList<Shape> Shapes) : Shape;

    public sealed record Plan(NodeId Owner, TimeSpan Length, Instant? Since, Circle Middle, long[] Numbers);

    public sealed record Table(IReadOnlyDictionary<string, Circle> ByName, Dictionary<NodeId, Shape> ByNode);

    public sealed record Prepare(long Number) : Message;

    public sealed record Fetch : Message;

    private sealed record Envelope(Message Inner) : Message
    {
        public sealed record Prepare(long Number) : Message;
    }

    private sealed record Box<T>(T Value) : Message;

    private sealed record Cart
    {
        public List<string> Items { get; } = [];
    }

    public enum Color
    {
        Red,
        Green,
    }

    public static TheoryData<object, string> Lines => new()
    {
        { new Put("c1", 7, "x", "1"), """["Put","c1",7,"x","1"]""" },
        { new CompareAndSet("č#1", 10, "ключ", "", "a \"quoted\"\nline\\ — “x”\t"),
            """["CompareAndSet","č#1",10,"ключ","","a \"quoted\"\nline\\ — “x”\t"]""" },
        { new KeyValueReply(Err.Ok), """["KeyValueReply","Ok"]""" },
        { new KeyValueReply(Err.WrongLeader, Leader: "s2"), """["KeyValueReply","WrongLeader",null,"s2"]""" },
        { new Dot(), """["RecordTextTests.Dot"]""" },
        { new Circle(double.PositiveInfinity, "o", Color.Green),
            """["RecordTextTests.Circle","Infinity","o","Green"]""" },
    };

    [Theory]
    [MemberData(nameof(Lines))]
    public void A_record_is_its_name_and_what_its_constructor_takes(object record, string line)
    {
        Assert.Equal(line, RecordText.Of(record));
        Assert.Equal(record, record is Shape ? RecordText.Parse<Shape>(line) : RecordText.Parse<Message>(line));
    }

    [Fact]
    public void A_type_that_cannot_be_loaded_does_not_hinder_the_search_for_a_record()
    {
        // A mocking library on another thread has such an unfinished type for a moment.
        var module = AssemblyBuilder.DefineDynamicAssembly(new("Mocks"), AssemblyBuilderAccess.Run)
            .DefineDynamicModule("Mocks");
        module.DefineType("Unfinished", TypeAttributes.Public, typeof(Message));

        Assert.Equal(new Envelope.Prepare(1), RecordText.Parse<Message>(RecordText.Of(new Envelope.Prepare(1))));
    }

    [Fact]
    public void A_journal_tells_apart_the_messages_of_two_systems_that_have_one_name()
    {
        Message[] messages =
        [
            new Workbook.Paxos.Prepare(1), new Workbook.Dynamo.Fetch("x"), new Prepare(2), new Fetch(),
            new Envelope.Prepare(3), new Envelope(new Workbook.Paxos.Prepare(4)), new Envelope(new Prepare(5)),
        ];
        var disk = new Simulation(1).Add("s", () => new Silent()).Disk;

        new Journal<Message>(disk).Append(messages);

        Assert.Equal(messages, new Journal<Message>(disk).Read());
        var ambiguous = RecordText.Of(messages[0]);
        Assert.Contains("may mean", Assert.Throws<FormatException>(() => RecordText.Parse<Message>(ambiguous)).Message);
    }

    [Fact]
    public void A_record_within_another_bears_its_name_only_where_it_might_be_another_one()
    {
        var group = new Group("all", [new Dot(), new Circle(1.5), new Group("none", [])]);
        Assert.Equal(
            """["RecordTextTests.Group","all",[["RecordTextTests.Dot"],["RecordTextTests.Circle",1.5],["RecordTextTests.Group","none",[]]]]""",
            RecordText.Of(group));
        var back = RecordText.Parse<Group>(RecordText.Of(group));
        Assert.Equal(group.Shapes.Take(2), back.Shapes.Take(2));
        Assert.Empty(Assert.IsType<Group>(back.Shapes[2]).Shapes);

        var plan = new Plan("s1", 1.5.Seconds(), null, new Circle(2), [3, 4]);
        Assert.Equal("""["RecordTextTests.Plan","s1","00:00:01.5000000",null,[2],[3,4]]""", RecordText.Of(plan));
        Assert.Equivalent(plan, RecordText.Parse<Plan>(RecordText.Of(plan)), strict: true);
    }

    public sealed record Delete(string ClientId, long Sequence, string Key) : KeyValueRequest(ClientId, Sequence, Key)
    {
        public override (string? Value, KeyValueReply Reply) Apply(string? old) => (null, new(Err.Ok));
    }

    [Fact]
    public void A_record_may_be_defined_in_another_assembly_than_what_it_derives_from() =>
        Assert.Equal(
            new Delete("c1", 7, "x"), RecordText.Parse<KeyValueRequest>("""["RecordTextTests.Delete","c1",7,"x"]"""));

    [Fact]
    public void Dictionaries_come_back_and_may_stand_alone()
    {
        var table = new Table(new Dictionary<string, Circle> { ["a \"b\""] = new(1) }, new() { ["s1"] = new Dot() });
        var line = RecordText.Of(table);
        Assert.Equal("""["RecordTextTests.Table",{"a \"b\"":[1]},{"s1":["RecordTextTests.Dot"]}]""", line);
        var back = RecordText.Parse<Table>(line);
        Assert.Equal((table.ByName["a \"b\""], table.ByNode["s1"]), (back.ByName["a \"b\""], back.ByNode["s1"]));

        var data = new Dictionary<string, long> { ["x"] = 1 };
        Assert.Equal(data, RecordText.Parse<Dictionary<string, long>>(RecordText.Of(data)));
    }

    [Fact]
    public void Any_text_comes_back_as_it_was_from_one_line()
    {
        var random = new Rng(1);
        string[] letters = ["a", " ", "\"", "\\", "\n", "\r", "\t", "\0", "\u2028", "=", "—", "ж", "😀", "]", ","];
        for (var round = 0; round < 500; round++)
        {
            var request = new CompareAndSet(Text(), round, Text(), Text(), Text());
            var line = RecordText.Of(request);
            Assert.Single(line.ReplaceLineEndings("\n").Split('\n'));
            Assert.Equal(request, RecordText.Parse<KeyValueRequest>(line));
        }

        string Text() => string.Concat(Enumerable.Range(0, random.Next(6)).Select(_ => random.Pick(letters)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("noise")]
    [InlineData("null")]
    [InlineData("""{"Key":"x"}""")]
    [InlineData("[7]")]
    [InlineData("""["Remove","c1",7,"x"]""")]
    [InlineData("""["RecordTextTests.Dot"]""")]
    [InlineData("""["Put","c1",7,"x"]""")]
    [InlineData("""["Put","c1","seven","x","1"]""")]
    [InlineData("""["Put","c1",7,"x","1","2"]""")]
    [InlineData("""["Put","c1",7,"x","open""")]
    [InlineData("""["Put","c1",7,"x","1"] and more""")]
    public void A_malformed_line_is_refused_in_one_sentence(string line)
    {
        var said = Assert.Throws<FormatException>(() => RecordText.Parse<KeyValueRequest>(line)).Message;
        Assert.StartsWith(
            $"“{line}” is not a valid KeyValueRequest; a record is written as its name and what its constructor takes",
            said);
    }

    public sealed record Forgetful(long Kept)
    {
        public long Lost { get; init; }
    }

    public record Open(long One);

    public sealed record Wider(long One, long Two) : Open(One);

    public sealed record Holder(Open Open);

    public sealed class Counter
    {
        private long _count;

        public long Next() => ++_count;
    }

    public sealed record Counting(Counter Counter);

    [Fact]
    public void A_record_that_would_lose_data_is_refused_when_written()
    {
        Refused(new Forgetful(1) { Lost = 2 }, "Forgetful.Lost would not come back");
        Refused(new Holder(new Wider(1, 2)), "its Wider would be read as a plain Open");
        Refused(new Counting(new Counter()), "Counter._count");
        Refused(new Counter(), "Counter._count");
        Refused(new Cart(), "Cart.Items would not come back");
        Refused(new Box<IComparable>(1), "Declare a concrete type");
        Assert.Throws<ArgumentException>(() => RecordText.FormatAs(typeof(object), new Dot()));
        Refused(new Box<object>(1), "of type Object");
        Refused(new Box<ICollection<string>>(new HashSet<string>()), "read as a list");
        Refused(new Box<ICollection<int>>(new SortedSet<int>()), "read as a list");
        Refused(new Box<Stack<int>>(new()), "a stack");
        Refused(new Envelope(new Box<int>(1)), "no type parameters");
        Assert.Equal(new(1), RecordText.Parse<Box<int>>(RecordText.Of(new Box<int>(1))));
        Assert.Equal("""["RecordTextTests.Holder",[1]]""", RecordText.Of(new Holder(new Open(1))));

        static void Refused(object record, string why) =>
            Assert.Contains(why, Assert.Throws<ArgumentException>(() => RecordText.Of(record)).Message);
    }

    private sealed class Silent : ScriptedProcess<Silent>;
}
