using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Workbook.Site.Tests.Pages;

/// <summary>A student writes a class on the page of lab 2.</summary>
public sealed partial class RunningCellsTests
{
    private const string EmptyStart = "protected override void Start() { }";
    private const string EmptyReceive = "protected override void Receive(Message message, Sender from) { }";

    private const string Election = """
        NodeId? votedFor;
        Alarm timer;
        readonly HashSet<NodeId> votes = [];
        IEnumerable<NodeId> Others => servers.Where(server => server != Self);
        TimeSpan Timeout() => Random.Next(300, 600).Milliseconds();
        protected override void Start() => timer = After(Timeout(), () => Elect());
        void Elect()
        {
            timer.Restart(Timeout());
            if (isLeader) return;
            (term, votedFor) = (term + 1, Self);
            votes.Clear();
            votes.Add(Self);
            foreach (var other in Others) Send(other, new RequestVote(term, Self, 0, 0));
        }
        async Task Lead(long mine)
        {
            isLeader = true;
            while (term == mine)
            {
                foreach (var other in Others) Send(other, new Beat(term));
                await Sleep(120.Milliseconds());
            }
        }
        record Beat(long Term) : RaftMessage;
        """;

    private const string Votes = """
        protected override void Receive(Message message, Sender from)
        {
            var theirs = message switch
            {
                RequestVote request => request.Term,
                RequestVoteReply reply => reply.Term,
                _ => ((Beat)message).Term,
            };
            if (theirs > term)
            {
                (term, votedFor, isLeader) = (theirs, null, false);
                votes.Clear();
            }
            switch (message)
            {
                case RequestVote vote:
                    var granted = theirs == term && (votedFor ?? vote.CandidateId) == vote.CandidateId;
                    if (granted) { votedFor = vote.CandidateId; timer.Restart(Timeout()); }
                    from.Reply(new RequestVoteReply(term, granted));
                    break;
                case RequestVoteReply { VoteGranted: true } when theirs == term && !isLeader:
                    votes.Add(from.Node);
                    if (votes.Count > servers.Count / 2) Spawn(() => Lead(term));
                    break;
                case Beat when theirs == term:
                    timer.Restart(Timeout());
                    break;
            }
        }
        """;

    private static readonly LocatorAssertionsToContainTextOptions Soon = new() { Timeout = Patience.Timeout };

    /// <summary>One story, because each page takes seconds to start its compiler.</summary>
    [Fact]
    public async Task A_student_sees_errors_at_their_lines_and_types_an_election_that_passes_2A()
    {
        await using var open = await OpenLabAsync();
        var (raft, tests) = await LabCellsAsync(open.Page);

        await MakeMistakesAsync(raft, tests);
        await raft.Button("Restore").ClickAsync();
        await TypeElectionAsync(raft);
        await Expect(tests.Status).ToContainTextAsync("This result is from before your change.");
        await tests.Button("Restore").ClickAsync();
        await tests.Run.ClickAsync();

        await Expect(tests.Status).ToContainTextAsync("Ran in", Soon);
        await Expect(tests.Output).ToContainTextAsync("7 of 7");
        await Expect(open.Page.Locator(".passed:visible")).ToHaveCountAsync(1);
        Assert.Empty(open.Complaints);
    }

    private static async Task TypeElectionAsync(CellOnPage raft)
    {
        var keys = raft.Page.Keyboard;
        foreach (var (empty, full) in new[] { (EmptyStart, Election), (EmptyReceive, Votes) })
        {
            // The editor indents, so the student types no blanks at the start of a line.
            await raft.SelectAsync(empty);
            foreach (var line in full.Split('\n').Select(line => line.Trim()))
            {
                await (line.Length <= 2 ? keys.TypeAsync(line) : keys.InsertTextAsync(line));
                await keys.PressAsync("Enter");
            }
        }

        Assert.Contains(Election.Replace("\n", "\n    "), await raft.Code.TextContentAsync());
    }

    private static async Task MakeMistakesAsync(CellOnPage raft, CellOnPage tests)
    {
        await tests.WriteAsync("Lab2.TestInitialElection(0, servers => new MyRaft(servers))");

        await raft.ReplaceAsync(EmptyStart, "protected override void Start()\n{\n_ = servers.Cuont;\n}");
        await FailsAsync("Cuont", "has no 'Cuont'. Did you mean 'Count'?");

        await raft.ReplaceAsync("_ = servers.Cuont;", "string name = null;\nNote(Own + name.Trim());");
        await raft.ReplaceAsync("long term;", "long term;\nstring Own => Self.ToString();");
        var thrown = await FailsAsync("name.Trim()", "NullReferenceException");
        await Expect(tests.Output).ToContainTextAsync($", line {thrown})");

        await raft.ReplaceAsync("Note(Own + name.Trim());", "Note(Own);\nStart(); // again");
        var endless = await FailsAsync("// again", "Does this method call itself for ever?");
        await Expect(tests.Output).ToContainTextAsync($", line {endless})");

        await tests.Button($"Go to the error in line {endless}").ClickAsync();
        await raft.Page.Keyboard.InsertTextAsync("// ");
        await Expect(raft.Code).ToContainTextAsync("// Start(); // again");
        await Expect(raft.WrongLine).ToHaveCountAsync(0);

        async Task<int> FailsAsync(string code, string words)
        {
            var line = Array.FindIndex((await raft.Code.TextContentAsync())!.Split('\n'), text => text.Contains(code));
            await tests.Run.ClickAsync();
            await Expect(tests.Status).ToContainTextAsync($"Go to the error in line {line + 1}", Soon);
            await Expect(raft.WrongLine).ToHaveAttributeAsync("style", $"--line: {line};");
            await Expect(raft.Problems).ToContainTextAsync(words);
            await Expect(tests.WrongLine).ToHaveCountAsync(0);
            return line + 1;
        }
    }

    [Fact]
    public async Task The_editor_completes_explains_and_complains_and_lets_the_keyboard_go()
    {
        await using var open = await OpenLabAsync();
        var (raft, _) = await LabCellsAsync(open.Page);
        var (keys, tips) = (open.Page.Keyboard, open.Page.Locator(".code-tip"));
        await raft.ReplaceAsync(EmptyReceive, EmptyReceive[..^1]);

        await keys.TypeAsync("from.Rep");
        await Expect(open.Page.Locator(".offers [aria-selected=true]")).ToHaveTextAsync("Reply", Patience);
        await Expect(tips.Locator("p")).ToBeVisibleAsync(new() { Timeout = Patience.Timeout });
        await Expect(raft.Problems).ToContainTextAsync("Line", Soon);
        string[] violations =
        [
            .. await PageAccess.ViolationsAsync(open.Page),
            .. await PageAccess.ViolationsInAsync(ColorScheme.Dark, open.Page),
        ];
        Assert.True(violations.Length == 0, string.Join('\n', violations));

        await keys.PressAsync("Enter");
        await keys.TypeAsync("(new RequestVoteReply(term,");
        await Expect(tips.Locator("b")).ToHaveTextAsync("VoteGranted", Patience);
        await keys.TypeAsync(" isleader)); }");
        await Expect(raft.Problems).ToContainTextAsync("'isleader' is unknown here. Did you mean 'isLeader'?", Soon);
        Assert.Equal(1, await open.Page.EvaluateAsync<int>("CSS.highlights.get('code-wrong').size"));

        await keys.PressAsync("Tab");
        await Expect(raft.Code).ToBeFocusedAsync();
        await keys.PressAsync("Escape");
        await keys.PressAsync("Tab");
        await Expect(raft.Code).Not.ToBeFocusedAsync();
        Assert.Empty(open.Complaints);
    }

    private Task<OpenPage> OpenLabAsync() => OpenAsync("lab-2-raft.html");

    private static async Task<(CellOnPage Raft, CellOnPage Tests)> LabCellsAsync(IPage page) => (
        await CellOnPage.FindAsync(page, "class MyRaft("),
        await CellOnPage.FindAsync(page, "Lab2.A.Run(servers => new MyRaft("));
}
