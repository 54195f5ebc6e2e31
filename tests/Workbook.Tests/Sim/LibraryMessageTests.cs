using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Sim;

/// <summary>A reader's code sends values, also in the library's messages.</summary>
public sealed class LibraryMessageTests
{
    private static readonly Dictionary<string, Action<Script, Sender, Message>> Routes = new()
    {
        ["Send"] = (me, from, message) => me.Send(from, message),
        ["Send, wrapped"] = (me, from, message) => me.Send(from, new Envelope(message)),
        ["Call"] = (me, from, message) => me.Call<Pong>(from, message, 1.Seconds()),
        ["a reply"] = (_, from, message) => from.Reply(message),
        ["a reply to a caller"] = (me, from, message) => me.Reply(from.Caller, message),
    };

    private sealed record Envelope(Message Inner) : Message;

    public static TheoryData<string> RouteNames => [.. Routes.Keys];

    [Theory, MemberData(nameof(RouteNames))]
    public void A_later_change_of_the_list_never_reaches_the_receiver(string route)
    {
        List<int> counts = [];
        var run = new Simulation(seed: 1);
        run.Add("leader", () => new Script(_ => Task.CompletedTask, (me, _, from) =>
        {
            List<LogEntry> log = [new(1, "a")];
            Routes[route](me, from, Append(log));
            log.Add(new(1, "b"));
        }));
        run.Add("follower", () => new Script(
            async me => Count(await me.Call<Message>("leader", new Ping(1))), (_, message, _) => Count(message)));

        run.RunFor(2.Seconds());

        Assert.Equal([1], counts);

        void Count(Message message) =>
            counts.Add(((AppendEntries)((message as Envelope)?.Inner ?? message)).Entries.Count);
    }

    [Fact]
    public void A_duplicate_does_not_show_what_the_receiver_did_to_the_first_copy()
    {
        List<int> counts = [];
        var run = new Simulation(1, new NetworkOptions { Duplication = 1 });
        run.Add("follower", () => new Script(_ => Task.CompletedTask, (_, message, _) =>
        {
            var entries = (List<LogEntry>)((AppendEntries)message).Entries;
            counts.Add(entries.Count);
            entries.Clear();
        }));
        run.Add("leader", () => new Script(me => me.Call<Pong>("follower", Append([new(1, "a")]), 1.Seconds())));

        run.RunFor(2.Seconds());

        Assert.Equal([1, 1], counts);
    }

    [Fact]
    public void A_list_in_a_record_in_one_of_the_librarys_messages_is_copied()
    {
        List<Workbook.Cops.Dependency> dependencies = [];
        var sent = new Workbook.Cops.Replicate("x", new("new", default!, dependencies), []);

        var copy = (Workbook.Cops.Replicate)MessageCopier.Copy(sent);
        dependencies.Add(default!);

        Assert.Empty(copy.Stored.Dependencies);
    }

    [Fact]
    public void A_copy_holds_the_same_entries_because_they_cannot_change()
    {
        var sent = Append([new(1, "a")]);

        Assert.Same(sent.Entries[0], ((AppendEntries)MessageCopier.Copy(sent)).Entries[0]);
    }

    private static AppendEntries Append(List<LogEntry> log) => new(1, "leader", 0, 0, log, 0);
}
