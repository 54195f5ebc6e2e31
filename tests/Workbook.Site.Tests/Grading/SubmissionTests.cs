using System.Reflection;
using Workbook.Cli.Grading;
using Workbook.Site.Tests.Running;
using Xunit;

namespace Workbook.Site.Tests.Grading;

public sealed class SubmissionTests
{
    [Fact]
    public void Only_the_declarations_that_the_class_needs_are_compiled()
    {
        var assembly = Compile("lab.ipynb", Classroom.Notebook(
            2,
            "using System.Globalization;\nEnvironment.Exit(1);\nclass Scratch { Unknown field; }",
            "const int Answer = 21;\nstatic int Twice(this int number) => 2 * number;\nvar unused = Missing();",
            "class MyRaft { public override string ToString() => Answer.Twice().ToString(CultureInfo.InvariantCulture); }"));

        Assert.Equal("42", Answer(assembly));
        Assert.DoesNotContain(assembly.GetTypes(), type => type.Name == "Cheat");
    }

    [Theory]
    [InlineData("(int)Role.Leader", "private enum Role { Leader = 42 }")]
    [InlineData(
        "Math.Max(0, Times.Low)",
        "static class Times { int Max; }",
        "static class Times { public const int Low = 42; }")]
    [InlineData("int.Parse(\"42\")", "static class Mine { static void Parse(Workbook.Raft.RaftServer real) { } }")]
    [InlineData("Sum(40) + Sum(1, 1)", "static int Sum(int a) => a;", "static int Sum(int a, int b) => a + b;")]
    [InlineData("Range", "const int Range = 42;")]
    [InlineData("(Id)42", "using Id = string;", "using Id = long;")]
    [InlineData(
        "21.Twice()", "using Acme.Unknown;",
        "static class More { public static int Twice(this int n) => 2 * n; }")]
    public void Cells_that_compile_in_a_notebook_compile_here(string answer, params string[] cells) => Assert.Equal(
        "42", Answer(Compile("lab.ipynb", Classroom.Notebook(2, [.. cells, Answering(answer)]))));

    [Fact]
    public void A_project_is_graded_by_its_files_whatever_lies_beside_them() => Assert.Equal("42", Answer(Compile(
        ("Usings.cs", "global using System.Globalization; global using Ada.Parts;"),
        ("Parts.cs", "namespace Ada.Parts { class Size { public const int Full = 42; } class Broken { Unknown x; } }"),
        ("Raft.cs", $$"""
            namespace Ada;
            #region Mine
            class Program { Workbook.Raft.RaftServer real; }
            {{Answering("Size.Full.ToString(CultureInfo.InvariantCulture)")}}
            #endregion
            """),
        ("lab-2-raft.ipynb", Classroom.Notebook(2)),
        ("notes.ipynb", "{}"))));

    [Theory]
    [InlineData("Run();\n\nclass MyRaft\n{\n    int term = late;\n}", "doesn't compile (a.cs, line 5): The name")]
    [InlineData("class MyRaft\n{\n    int term\n}", "doesn't compile (a.cs, line 3): ; expected.")]
    [InlineData("class OurRaft;", "has no class MyRaft")]
    public void A_submission_that_cannot_be_graded_gets_one_sentence(string code, string expected) =>
        Assert.Contains(expected, Assert.Throws<SubmissionException>(() => Compile("a.cs", code)).Message);

    [Fact]
    public void A_damaged_notebook_gets_one_sentence() =>
        Assert.Contains("a.ipynb", Assert.Throws<SubmissionException>(() => Compile("a.ipynb", "{")).Message);

    [Fact]
    public void A_link_to_another_student_and_the_notebooks_of_other_labs_are_not_read()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Links need privileges on Windows.");
        using var folder = new TemporaryFolder();
        var theirs = folder.Write("ada.cs", "theirs");
        foreach (var name in (string[])["src/Raft.cs", "lab-2-raft.ipynb", "lab-3-key-value.ipynb", "obj/Made.cs"])
            folder.Write($"eve/{name}", "mine");
        File.CreateSymbolicLink(Path.Combine(folder.Path, "eve", "Stolen.cs"), theirs);
        Directory.CreateSymbolicLink(Path.Combine(folder.Path, "eve", "all"), folder.Path);

        var files = Submission.AllIn(folder.Path).Single(submission => submission.Student == "eve").Read(lab: 2);

        Assert.Equal(["lab-2-raft.ipynb", "src/Raft.cs"], files.Select(file => file.Name));
    }

    [Fact]
    public void Two_submissions_never_share_a_name()
    {
        using var folder = new TemporaryFolder();
        foreach (var name in (string[])["ada.cs", "ada.ipynb", "ada.cs.cs", "bob.cs"]) folder.Write(name, "code");

        Assert.Equal(
            ["ada.cs", "ada.cs.cs", "ada.ipynb", "bob"],
            Submission.AllIn(folder.Path).Select(submission => submission.Student));
    }

    private static string Answering(string answer) =>
        $"class MyRaft {{ public override string ToString() => \"\" + ({answer}); }}";

    private static string? Answer(Assembly submission) =>
        Activator.CreateInstance(submission.GetTypes().Single(type => type.Name == "MyRaft"))!.ToString();

    private static Assembly Compile(string name, string text) => Compile((name, text));

    private static Assembly Compile(params (string Name, string Text)[] files) =>
        Classroom.Compile(lab: 1, "MyRaft", isIsolated: true, files);
}
