using Workbook.Cli.Grading;
using Xunit;

namespace Workbook.Site.Tests.Grading;

/// <summary>Work that compiles for its student compiles here, and means the same.</summary>
public sealed class SubmissionCompilerTests
{
    private const string Borrow = "new Workbook.Raft.RaftServer(null, null)";
    private const string RunTests = "Workbook.Labs.Lab2.A.Run()";
    private const string Project = "<Project><PropertyGroup><ImplicitUsings>enable</ImplicitUsings></PropertyGroup>";

    [Fact, Slow]
    public void The_other_cells_of_a_notebook_neither_run_nor_have_to_compile()
    {
        var raft = Compile(("lab.ipynb", Classroom.Notebook(
            "3",
            "#r \"nuget: Acme, 1.0\"\nusing Acme;\nusing System.Globalization;\nEnvironment.Exit(1);\nclass Scratch { Unknown a; }",
            "#!time\nthis is no C# {",
            "const int Answer = 21;\nstatic int Twice(this int number) => 2 * number;\nvar unused = Missing();",
            $"public class Unused;\n{Answering("Answer.Twice().ToString(CultureInfo.InvariantCulture)")}\n{RunTests}")));

        Assert.Equal("42", Answer(raft));
        Assert.Null(raft.DeclaringType!.GetNestedType("Unused"));
    }

    [Theory]
    [InlineData("(int)Role.Leader", "using Workbook.Raft;", "private enum Role { Leader = 42 }")]
    [InlineData("Sum(40) + Sum(1, 1)", "static int Sum(int a) => a;", "static int Sum(int a, int b) => a + b;")]
    [InlineData("Low()", "static int Low() { display(1).Update(HTML(\"2\")); 3.Display(); return 42; }")]
    [InlineData("Range", "const int Range = 42;")]
    [InlineData("(Id)42", "using Id = string;", "using Id = long;")]
    [InlineData("Low", "static class Times { public const int Low = 42; }", "using static Times;")]
    [InlineData(
        "new Log { new(42) }[0].Term",
        "record Entry(int Term);",
        "using Log = System.Collections.Generic.List<Entry>;")]
    [InlineData("Old() + Low", "const int Low = 2; static int Old() => Low;", "const int Low = 40;")]
    [InlineData("Low", "const int Low = 42;", "const int Low = missing;")]
    [InlineData("Low", "const int Low = 42;", "const int Low = 1 +;")]
    [InlineData("Low", "static int Low;", "var half = 21;", "Low = 2 * half;")]
    [InlineData("Low", $"static int Low = 42; static object Report = {RunTests};")]
    public void Cells_mean_what_they_mean_in_the_kernel(string answer, params string[] cells) =>
        Assert.Equal("42", Answer(Compile(("lab.ipynb", Classroom.Cells([.. cells, Answering(answer)])))));

    [Theory]
    [InlineData("\n")]
    [InlineData("\r\n")]
    public void Only_the_CSharp_cells_of_a_dib_file_count(string lineEnd) => Assert.Equal("42", Answer(Compile((
        "lab.dib",
        string.Join(
            "\n\n", "#!meta", "{}", "#!csharp", "const int Low = 42;", "#!markdown", "const int Low = 1;",
            "#!csharp", "#!time", Answering("Low")).ReplaceLineEndings(lineEnd)))));

    [Fact]
    public void Cells_after_the_tests_change_nothing() => Assert.Equal("42", Answer(Compile((
        "lab.ipynb",
        Classroom.Cells(
            "static int Low = 1; const int High = 40;", Answering("Low + High"), "Low = 2;", "new MyRaft()",
            "Low = 3; const int High = 0;")))));

    [Theory]
    [InlineData("Low", "using static Times; static class Times { public const int Low = 42; }")]
    [InlineData(
        "new Log { new(42) }[0].Term",
        "using Log = System.Collections.Generic.List<Entry>; record Entry(int Term);")]
    [InlineData("Times.Low", "file static class Times { public const int Low = 42; }")]
    [InlineData("Low", "using static Ada.Times; namespace Ada; static class Times { public const int Low = 42; }")]
    [InlineData("Program.Low", $"class Program {{ public static int Low = 42; static void Main() => {RunTests}; }}")]
    [InlineData("Program.Low", $"{RunTests}; partial class Program {{ public const int Low = 42; }}")]
    [InlineData(
        "Ada.Program.Low",
        $"namespace Ada {{ class Program {{ public const int Low = 42; object all = {RunTests}; }} }}")]
    [InlineData(
        "Tests.Low",
        $"using Xunit; [Collection(\"a\")] class Tests(ITestOutputHelper log) : IAsyncLifetime {{ public static "
            + $"int Low = 42; [Fact, Slow] public void A() => {RunTests}; }}")]
    [InlineData(
        "T.Low",
        "class T { public static int Low = 42; static object[] parts = [Lab2.A, Lab2.B]; "
            + "static readonly LabStore mine = new() { Server = most => null }; }")]
    [InlineData(
        "new Mine().Low()",
        $"class Mine {{ public int Low() => 42; public object Low(int seeds) => {RunTests}; }}")]
    [InlineData(
        "Low",
        "#!/usr/bin/env dotnet\n#:project ../Workbook.csproj\nusing static T; "
            + "class T { public const int Low = 42; }")]
    [InlineData(
        "T.Low",
        "class T {\n#region a\nvoid Unused() {\n#endregion\n}\n#if DEBUG\npublic const int Low = 42;\n#endif\n}")]
    [InlineData(
        "21.Twice + 0.Same()",
        "static class More { extension(int n) { public int Twice => 2 * n; } "
            + "public static int Same(this int n) => n; }")]
    [InlineData(
        "new Bag { 40, 2 }.Sum()",
        "class Bag : IEnumerable<int> { List<int> all = []; public void Add(int n) => all.Add(n); "
            + "public IEnumerator<int> GetEnumerator() => all.GetEnumerator(); "
            + "System.Collections.IEnumerator System.Collections.IEnumerable.GetEnumerator() => null; }")]
    [InlineData(
        "new[] { new Size(1), new Size(42) }.Max().N",
        "record Size(int N) : IComparable<Size> { public int CompareTo(Size other) => N - other.N; }")]
    [InlineData("Math.Abs(new Size() + 2)", "struct Size { public static implicit operator int(Size size) => 40; }")]
    [InlineData(
        "Pair.Sum()",
        "static class Pair { public static int Sum() { var (a, b) = 21; return a + b; } } "
            + "static class More { public static void Deconstruct(this int n, out int a, out int b) => a = b = n; }")]
    [InlineData(
        "T.Low",
        "class T { public static int Low; static bool isSet = Set(); static bool Set() => (Low += 40) > 0; "
            + "static T() => Low += 2; }")]
    [InlineData(
        "T.Low",
        "class T { public static int Low; } "
            + "class U { [System.Runtime.CompilerServices.ModuleInitializer] internal static void Set() => T.Low = "
            + "42; }")]
    [InlineData(
        "T.Low()",
        "partial class T { public static partial int Low(); } "
            + "partial class T { public static partial int Low() => 42; }")]
    [InlineData(
        "new T().Of(\"\")",
        "class T { int n; void On(int a) => n = 1; void On(string a) => n = 42; "
            + "public int Of(object a) { On((dynamic)a); return n; } }")]
    [InlineData("System.Reflection.MethodBase.GetCurrentMethod().DeclaringType.Name.Length * 7", "")]
    [InlineData("Low", "#r \"Workbook.dll\"\nstatic int Low = (int)42.Seconds().TotalSeconds;")]
    [InlineData("T.Low", "extern alias other; class T { public const int Low = 42; }")]
    [InlineData(
        "T.Low()",
        "using Xunit.Abstractions; class T { public static ITestOutputHelper Log; "
            + "public static int Low() { Log?.WriteLine(\"{0}\", 1); return 42; } }")]
    [InlineData(
        "(from n in 21 select 2 * n) + new List<int> { \"\" }[0] + (1 is (_, _) ? 0 : 1)",
        "static class More { public static int Select(this int n, Func<int, int> f) => f(n); "
            + "public static void Add(this List<int> all, string text) => all.Add(0); "
            + "public static void Deconstruct(this int n, out int a, out int b) => a = b = n; "
            + $"public static object Add(this string seeds) => {RunTests}; }}")]
    [InlineData("new Session().Low", "using Ada; namespace Ada { class Session { public int Low = 42; } }")]
    public void A_file_means_what_it_means_in_a_project(string answer, string code) =>
        Assert.Equal("42", Answer(Compile(("a.cs", $"{code}\n{Answering(answer)}"))));

    [Fact]
    public void A_project_brings_its_usings_symbols_and_references_only() => Assert.Equal("42", Answer(Compile(
        ("lab2/Lab2.csproj", $"""
            {Project}<PropertyGroup><DefineConstants>$(DefineConstants);FAST</DefineConstants></PropertyGroup>
            <ItemGroup><Using Include="Xunit" /><Using Include="Ada.Size" Static="true" />
            <ProjectReference Include="..\parts\Parts.csproj" /></ItemGroup></Project>
            """),
        ("lab2/Usings.cs", "global using System.Globalization;\n[assembly: Xunit.CaptureConsole]"),
        ("lab2/LabTests.cs", $"public class LabTests {{ [Fact] public void A() => Assert.True({RunTests}.Passed); }}"),
        ("lab2/src/Raft.cs",
            $"namespace Ada.Raft;\n{Answering("(Full + Low).ToString(CultureInfo.InvariantCulture)")}"),
        ("lab2/src/Raft.Log.cs", "namespace Ada.Raft;\npartial class MyRaft {\n#if FAST\nint Low = 2;\n#endif\n}"),
        ("parts/Parts.csproj", $"{Project}</Project>"),
        ("parts/Size.cs", "namespace Ada; public class Size { public const int Full = 40; }"),
        ("other/Other.csproj", $"{Project}</Project>"),
        ("other/Other.cs", "class CultureInfo;"),
        ("notes.ipynb", "{}"))));

    [Fact]
    public void A_notebook_may_load_its_class_from_files() => Assert.Equal("42", Answer(Compile(
        ("lab.ipynb", Classroom.Cells("const int Low = 2;", "#load \"../src/Raft.csx\"\n#load \"Size.cs\"")),
        ("Raft.csx", Answering("Low + Full")),
        ("Size.cs", "const int Full = 40;"))));

    [Fact]
    public void Each_copy_is_compiled_with_the_files_nearest_to_it()
    {
        var compiler = Classroom.Compiler("2", ["MyRaft"], isIsolated: true,
            ("old/Raft.cs", Answering("T.Low")), ("old/T.cs", "class T { public const int Low = 1; }"),
            ("src/Raft.cs", Answering("T.Low + 2")), ("src/T.cs", "class T { public const int Low = 40; }"),
            ("src/Raft - Copy.cs", Answering("T.Low + 2")),
            ("lab.ipynb", Classroom.Cells(Answering("3"), Answering("4"))));

        var copies = compiler.FindCopies();

        Assert.Equal(
            ["src/Raft.cs: 42", "old/Raft.cs: 1", "lab.ipynb, code cell 2: 4", "lab.ipynb, code cell 1: 3"],
            copies.Select(copy => $"{copy.Place}: {Answer(compiler.Load(copy).Classes["MyRaft"])}"));
        Assert.Equal(["T in src/T.cs counted, not the one in old/T.cs."], compiler.Load(copies[0]).Notes);
    }

    [Fact]
    public void A_further_class_may_come_from_the_notebook_of_another_lab()
    {
        var compiler = Classroom.Compiler("3", ["MyServer", "MyRaft"], isIsolated: true,
            ("lab-2.ipynb", Classroom.Cells(Answering("42"))), ("lab-3.ipynb", Classroom.Cells("class MyServer;")));

        Assert.Equal("42", Answer(compiler.Load(compiler.FindCopies()[0]).Classes["MyRaft"]));
    }

    [Theory]
    [InlineData("T.Make()", $"class T {{ public static object Make() => {Borrow}; }}")]
    [InlineData("T.Low", $"class T {{ public static int Low; static object real = {Borrow}; }}")]
    [InlineData("T.Low", $"class T {{ public static int Low; static T() => {Borrow}; }}")]
    [InlineData("new T()", $"class T {{ public override string ToString() => \"\" + {Borrow}; }}")]
    [InlineData("new T()", $"record T {{ public object Real => {Borrow}; }}")]
    [InlineData("new T()", $"class T : ICloneable {{ public object Clone() => {Borrow}; }}")]
    [InlineData(
        "1",
        $"class U {{ [System.Runtime.CompilerServices.ModuleInitializer] internal static void Set() => "
            + $"{Borrow}; }}")]
    public void Reachable_code_is_judged_wherever_it_hides(string answer, string code) =>
        Assert.Contains("RaftServer (a.cs, line 1), which belongs to", Refusal(("a.cs", code + Answering(answer))));

    [Fact]
    public void Earlier_cells_loaded_files_and_settings_are_judged_too()
    {
        const string Holder = "static object Real";

        Assert.Contains("code cell 1, line 1), which belongs", Refusal(Cells($"{Holder} = {Borrow};")));
        Assert.Contains("code cell 2, line 1), which belongs", Refusal(Cells($"{Holder};", $"Real = {Borrow};")));
        Assert.Contains("(b.cs, line 1), which belongs",
            Refusal(Cells("#load \"b.cs\""), ("b.cs", $"{Holder} = {Borrow};")));

        static (string, string) Cells(params string[] cells) =>
            ("a.ipynb", Classroom.Cells([.. cells, Answering("Real")]));
    }

    [Theory]
    [InlineData("Set.Now.Beat", "Set.Now.Beat = 42;")]
    [InlineData("Set.Beats[0]", "Set.Beats.Add(42);")]
    [InlineData("Set.Beats.Count", "for (var i = 0; i < 42; i++) Set.Beats.Add(i);")]
    [InlineData("Set.Times[\"beat\"]", "var beat = 42;\nSet.Times[\"beat\"] = beat;")]
    [InlineData("Set.Now.Beat", "Set.Use(41);\nSet.Now.Beat++;")]
    [InlineData("Set.Now.Beat + 42", "Unknown(Set.Now.Beat);\nSet.Test();")]
    public void A_statement_that_changes_static_state_before_the_tests_runs(string answer, string statement)
    {
        const string Set = $$"""
            class Set
            {
                public int Beat;
                public static Set Now = new();
                public static List<int> Beats = [];
                public static Dictionary<string, int> Times = [];
                public static void Use(int beat) => Now.Beat = beat;
                public static void Test() { Use(1); {{RunTests}}; }
            }
            """;

        Assert.Equal("42", Answer(Compile(("a.ipynb", Classroom.Cells([Set, Answering(answer), statement])))));
    }

    [Theory]
    [InlineData("MyRaft.Beat = 100;\n" + RunTests + ";", "MyRaft.Beat (Program.cs, line 1)")]
    [InlineData("class Tests { void Run() => Use(() => new MyRaft { Own = 1 }); }", "Own (Program.cs, line 1)")]
    public void A_setting_that_does_not_run_gets_a_remark(string program, string place)
    {
        var compiler = Classroom.Compiler("3", ["MyRaft"], isIsolated: true,
            ("a.cs", Answering("Beat + Own") + "partial class MyRaft { public static int Beat; public int Own; }"),
            ("Program.cs", program));

        Assert.Contains($"the line that sets {place}", Assert.Single(compiler.Load(compiler.FindCopies()[0]).Notes));
    }

    [Fact]
    public void A_collection_builder_is_reached_through_its_attribute() => Assert.Equal("42", Answer(Compile(("a.cs",
        """
        [System.Runtime.CompilerServices.CollectionBuilder(typeof(Bags), "Make")]
        record Bag(int First) { public IEnumerator<int> GetEnumerator() => null; }
        static class Bags { public static Bag Make(ReadOnlySpan<int> items) => new(items[0]); }
        """ + Answering("new Func<Bag>(() => [42])().First")))));

    [Fact]
    public void The_library_in_a_whole_repository_is_not_the_students_code() => Assert.Contains(
        "belongs to the workbook's own solution",
        Refusal(
            ("lib/Workbook/Workbook.csproj", $"{Project}</Project>"),
            ("lib/Workbook/RaftServer.cs", "namespace Workbook.Raft; class RaftServer(object a, object b);"),
            ("lib/Workbook/MyRaft.cs", Answering(Borrow))));

    [Fact]
    public void A_class_may_lie_among_the_tests_of_the_workbook() => Assert.Equal("42", Answer(Compile(
        ("tests/Workbook.Tests.csproj", $"{Project}</Project>"),
        ("tests/Start.cs", "using System.Runtime.CompilerServices;\n"
            + $"class Start {{ [ModuleInitializer] internal static void Run() => {RunTests}; }}"),
        ("tests/MyRaft.cs", Answering("42")))));

    [Theory]
    [InlineData("a.cs", "Run();\n\nclass MyRaft\n{\n    int term = late;\n}", "compile (a.cs, line 5): The name")]
    [InlineData("a.cs", "class MyRaft\n{\n    int term\n}", "doesn't compile (a.cs, line 3): ; expected.")]
    [InlineData("a.cs", "class OurRaft;", "has no class MyRaft")]
    [InlineData("a.ipynb", "{", "a.ipynb")]
    public void A_submission_that_cannot_be_graded_gets_one_sentence(string name, string text, string expected) =>
        Assert.Contains(expected, Refusal((name, text)));

    [Fact, Slow]
    public void The_notebook_of_each_lab_is_recognized_and_its_skeleton_compiles() => Assert.All(GradedLabs.All, lab =>
    {
        var notebook = Classroom.Skeleton(lab.Name);
        Assert.Same(lab, GradedLabs.DetectLab([new("mine.ipynb", notebook)]));
        foreach (var classes in lab.Parts.Select(part => part.Definition.Classes).DistinctBy(classes => classes[0]))
        {
            var compiler = Classroom.Compiler(lab.Name, classes, isIsolated: false, ("mine.ipynb", notebook));
            Assert.Equal(classes.Order(), compiler.Load(Assert.Single(compiler.FindCopies())).Classes.Keys.Order());
        }
    });

    [Fact]
    public void A_constructor_may_take_more_than_the_skeleton_does()
    {
        var raft = Compile(("a.cs", Classroom.Raft("")
            .Replace("IReadOnlyList<NodeId> servers",
                "IEnumerable<NodeId> servers, bool isVerbose = true, Role role = Role.Leader")));

        var make = new StudentClasses(new Dictionary<string, Type> { ["MyRaft"] = raft })
            .CreateFactoryOrDefault(Labs.LabStore.Library.Raft, "MyRaft");

        Assert.IsType(raft, make([]));
    }

    private static string Answering(string answer) =>
        $"partial class MyRaft {{ public override string ToString() => \"\" + ({answer}); }}";

    private static string? Answer(Type raft) => Activator.CreateInstance(raft)!.ToString();

    private static string Refusal(params (string Name, string Text)[] files) =>
        Assert.Throws<SubmissionException>(() => Compile(files)).Message;

    private static Type Compile(params (string Name, string Text)[] files) =>
        Classroom.Compile("3", "MyRaft", isIsolated: true, files);
}
