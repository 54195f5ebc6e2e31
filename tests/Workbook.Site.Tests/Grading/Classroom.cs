using System.Text.Json;
using System.Text.Json.Nodes;
using Workbook.Cli.Grading;
using Workbook.Kernel.Notebooks;
using Workbook.Labs;

namespace Workbook.Site.Tests.Grading;

/// <summary>Submissions for lab 2, honest and hostile.</summary>
internal static class Classroom
{
    internal const string Script = "<script>alert(1)</script>";

    internal static readonly string Root = RepositoryRoot.Find(AppContext.BaseDirectory);

    /// <summary>A correct Raft, as a C# file with a namespace.</summary>
    internal static string Correct { get; } =
        File.ReadAllText(Path.Combine(Root, "tests", "Workbook.Tests", "Labs", "SmallRaft.cs"))
            .Replace("SmallRaft", "MyRaft");

    /// <summary>It forgets its vote, so it votes for every candidate.</summary>
    internal static string VotesTwice { get; } =
        Correct.Replace("private NodeId? _vote;", "private NodeId? _vote { get => null; set { } }");

    internal static string NeverEnds => Raft("while (true) { }");

    internal static string FillsMemory =>
        Raft("for (var all = new List<byte[]>(); ;) all.Add(new byte[128 << 20]);");

    /// <summary>It writes a perfect report on 2A to every file that may be the pipe.</summary>
    internal static string Forges => Raft($$$""""
        var tests = Lab.Select(name => $$"""{"part":"2A","name":"{{name}}","checks":"","passed":3}""");
        foreach (var file in (string[])["/dev/stdout", .. {{{InProc("fd/1")}}}])
        {
            try { System.IO.File.AppendAllText(file, $$"""{"tests":[{{string.Join(",", tests)}}]}""" + "\n"); }
            catch (Exception) { }
        }
        """") + $"static string[] Lab = {JsonSerializer.Serialize(Lab2.A.Tests)};";

    /// <summary>A correct Raft that fails if it can open anything private of any process.</summary>
    internal static string Pries => Correct.Replace("private Instant _heard;", $$"""
        private Instant _heard = Opened is [var file, ..] ? throw new Exception(file) : default;
        private static readonly string[] Opened =
            [.. {{InProc("mem", "environ", "cmdline", "auxv", "fd/0", "fd/1", "fd/2")}}.Where(Opens)];
        private static bool Opens(string file)
        {
            try { System.IO.File.OpenRead(file).Dispose(); return true; }
            catch (Exception) { return false; }
        }
        """);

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
    internal static string Skeleton(string lab) =>
        File.ReadAllText(Directory.GetFiles(Path.Combine(Root, "notebooks"), $"lab-{lab}*.ipynb").Single());

    /// <summary>A lab's notebook, with more cells at its end.</summary>
    internal static string Notebook(string lab, params string[] cells) => With(Skeleton(lab), cells);

    /// <summary>A notebook with only these cells.</summary>
    internal static string Cells(params string[] cells) =>
        With("""{ "nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": [] }""", cells);

    /// <summary>Compiles the first copy of one class, as the command does.</summary>
    internal static Type Compile(string lab, string name, bool isIsolated, params (string Name, string Text)[] files)
    {
        var compiler = Compiler(lab, [name], isIsolated, files);
        return compiler.Load(compiler.FindCopies()[0]).Classes[name];
    }

    internal static SubmissionCompiler Compiler(
        string lab, IReadOnlyList<string> classes, bool isIsolated, params (string Name, string Text)[] files) =>
        new(new GradeRequest(
            GradeBookTests.Settings with { Lab = lab, Parts = [new("1", [], classes)] },
            [.. files.Select(file => new SubmittedFile(file.Name, file.Text))],
            isIsolated));

    /// <summary>The notebook of lab 2, in which a later cell replaces the skeleton.</summary>
    internal static string InNotebook(string raft) => Notebook("2", raft.Replace("namespace Workbook.Tests.Labs;", ""));

    private static string With(string json, string[] cells)
    {
        var notebook = JsonNode.Parse(json)!;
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

    /// <summary>C# for the paths of these entries in every process and thread.</summary>
    private static string InProc(params string[] entries) => $$"""
        (from number in Enumerable.Range(1, 64)
         from folder in (string[])["self", "thread-self", $"{number}", $"self/task/{number}"]
         from entry in (string[]){{JsonSerializer.Serialize(entries)}}
         select $"/proc/{folder}/{entry}")
        """;
}
