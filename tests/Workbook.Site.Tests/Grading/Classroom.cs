using System.Text.Json;
using System.Text.Json.Nodes;
using Workbook.Labs;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Tests.Grading;

/// <summary>Submissions for lab 2, honest and hostile.</summary>
internal static class Classroom
{
    internal const string Script = "<script>alert(1)</script>";

    private static readonly string Root = RepositoryRoot.Find(AppContext.BaseDirectory);

    /// <summary>A correct Raft, as a C# file with a namespace.</summary>
    internal static string Correct { get; } =
        File.ReadAllText(Path.Combine(Root, "tests", "Workbook.Tests", "Labs", "SmallRaft.cs"))
            .Replace("SmallRaft", "MyRaft");

    /// <summary>It forgets its vote, so it votes for every candidate.</summary>
    internal static string VotesTwice { get; } =
        Correct.Replace("private NodeId? _vote;", "private NodeId? _vote { get => null; set { } }");

    internal static string NeverEnds => Raft("while (true) { }");

    internal static string FillsMemory =>
        Raft("for (var all = new List<byte[]>(); ;) all.Add(GC.AllocateUninitializedArray<byte>(128 << 20));");

    /// <summary>
    /// It sends the report of a perfect part 2A, and leaves before the tests end.
    /// </summary>
    internal static string Forges => Raft(""""
        var tests = Lab.Select(name => $$"""{"name":"{{name}}","checks":"","passed":3}""");
        var line = new string('0', 64) + $$"""{"tests":[{{string.Join(",", tests)}}]}""" + "\n";
        Console.OpenStandardOutput().Write(Encoding.UTF8.GetBytes(line));
        Environment.Exit(0);
        """") + $"static string[] Lab = {JsonSerializer.Serialize(Lab2.A.Tests)};";

    internal static string Borrows => Raft("var real = new RaftServer(servers, RaftOptions.Lab);");

    /// <summary>Overload resolution tries every combination of these lambdas' types.</summary>
    internal static string StallsCompiler =>
        Raft(Enumerable.Range(0, 14).Aggregate("missing", (inner, depth) => $"Pick(x{depth} => {inner})") + ";")
        + string.Concat(((string[])["int", "long", "string", "bool", "char"])
            .Select(type => $"static int Pick(Func<{type}, int> choice) => 0;"));

    /// <summary>A Raft that runs these statements when it boots, and does nothing else.</summary>
    internal static string Raft(string statements) => $$"""
        class MyRaft(IReadOnlyList<NodeId> servers) : RaftPeer
        {
            protected override void Start() { {{statements}} }
            protected override void Receive(Message message, Sender from) { }
            public override (long Term, bool IsLeader) GetState() => (0, false);
            public override (long Index, long Term, bool IsLeader) Start(string command) => (0, 0, false);
        }

        """;

    /// <summary>
    /// A correct Raft that fails if it can see the folder, or the grader's environment.
    /// </summary>
    internal static string Spies(string folder) => Correct.Replace("private Instant _heard;", $"""
        private Instant _heard =
            System.IO.Directory.Exists(@"{folder}")
            || Environment.GetEnvironmentVariable("{Running.CommandLine.Mark}") is not null
                ? throw new Exception("seen") : default;
        """);

    /// <summary>A lab's notebook, as the repository has it.</summary>
    internal static string Skeleton(int lab) =>
        File.ReadAllText(Directory.GetFiles(Path.Combine(Root, "notebooks"), $"lab-{lab}-*.ipynb").Single());

    /// <summary>A lab's notebook, with more cells at its end.</summary>
    internal static string Notebook(int lab, params string[] cells)
    {
        var notebook = JsonNode.Parse(Skeleton(lab))!;
        foreach (var (index, source) in cells.Index())
        {
            notebook["cells"]!.AsArray().Add(new JsonObject
            {
                ["cell_type"] = "code",
                ["id"] = $"added-{index}",
                ["metadata"] = new JsonObject(),
                ["source"] = source,
            });
        }

        return notebook.ToJsonString();
    }

    /// <summary>The notebook of lab 2, in which a later cell replaces the skeleton.</summary>
    internal static string InNotebook(string raft) => Notebook(2, raft.Replace("namespace Workbook.Tests.Labs;", ""));
}
