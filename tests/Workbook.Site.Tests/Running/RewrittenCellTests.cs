using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Scripting;
using Microsoft.CodeAnalysis.Scripting;
using Workbook.Browser;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running.Host;
using Workbook.Tests.Conventions;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>Runs the rewritten text directly, so that no fallback can hide an error.</summary>
[Slow]
public sealed class RewrittenCellTests
{
    private const string Prelude = "static Task<T> Get<T>(T value) => Task.FromResult(value);\nvar n = 0;\n";

    private static readonly ScriptOptions Options = ScriptOptions.Default
        .WithLanguageVersion(LanguageVersion.Latest)
        .WithMetadataResolver(AssemblyFiles.CreateResolver(Repository.Root))
        .WithReferences(AssemblyFiles.Runtime)
        .AddReferences(typeof(CellResult).Assembly, typeof(CellResult).BaseType!.Assembly, typeof(CellLine).Assembly)
        .AddImports(CellLanguage.Imports)
        .AddImports("System.IO", "System.Linq.Expressions", "System.Runtime.CompilerServices");

    public static TheoryData<string> Corpus =>
    [
        "var (u, v) = await Get((1, 2)); u + v",
        "(int u, var (v, _)) = await Get((1, (2, 3))); u + v",
        "if (await Get(\"a\") is { } text) n = text.Length; n",
        "var fits = await Get(new[] { 1, 2 }) is [var first, .. var rest] && first < rest[0]; fits",
        "await Get(int.TryParse(\"4\", out var parsed)); parsed",
        "int.TryParse(await Get(\"4\"), out var parsed); parsed",
        "var task = Get((Term: 1, Index: 2)); var entry = await task; entry.Index + (await task).Term",
        "dynamic none = null; var got = await Get<dynamic>((object)none); got is null",
        "await await Get(Get(3))",
        "await await Get(Task.CompletedTask)",
        "$\"{await Get(1.5):0.00} {-await Get(2),4}\"",
        "$$\"\"\"{ \"a\": {{await Get(1)}} }\"\"\"",
        "int[] all = [await Get(1), .. await Get(new[] { 2, 3 })]; all[^await Get(1)]",
        "await Get(2) switch { < 2 => \"few\", var many when await Get(many > 1) => \"many\", _ => \"\" }",
        "record Vote(int Term); (await Get(new Vote(1)) with { Term = await Get(2) }).Term",
        "string s = null; s ??= await Get<string>(null) ?? await Get(\"b\"); s",
        "n += await Get(n++) + (int)await Get(2.5); n",
        "(from x in await Get(new[] { 1, 2 }) let y = x * x select y).Sum()",
        "if (n == 0) while (n < 3) await Get(n++);else await Get(n--);n",
        "if (n > 0) await Get(1);else if (n < 0) await Get(2);else n = 5;n",
        "for (n = await Get(0); await Get(n < 3); await Get(n++)); n",
        "do await Get(n++);while (n < 3);await Get(n++);while (n < 9) n++;n",
        "foreach (var (a, b) in await Get(new[] { (1, 2) })) n += a + b; n",
        "int F() { again: if (++n < 3) goto again; return n; } F()",
        "int F() { outer: while (n < 3) { for (;;) { if (n++ > 0) break outer; continue outer; } } return n; } F()",
        "async Task F() { outer: foreach (var x in new[] { 1 }) { while (await Get(true)) break outer; } } await F(); n",
        "union Id(int, string); Id id = await Get(2); id switch { int k => k, string => 0 }",
        "List<int> all = [with(capacity: await Get(4)), 1]; all.Capacity",
        "switch (n) { case 0: await Get(n++); goto case 1; case 1: n++; break; } n",
        "async IAsyncEnumerable<int> F() { yield return await Get(4); } await foreach (var x in F()) n += x; n",
        "await using (var stream = await Get(new MemoryStream())) await Get(n++); n",
        "try { throw await Get(new IOException()); } catch when (n++ == 0) { n++; } finally { await Get(n++); } n",
        "Func<Task> f = async () => await Task.CompletedTask; await f(); n",
        "var add = static int (int a, int b = 2) => { return a + b; }; add(1)",
        "if (n == 0) return await Get(1); 2",
        "n == 0 ? null : \"one\"",
        "long F(int k) => k < 2 ? 1 : k * F(k - 1); F(5)",
        "void F(int k) => Enumerable.Range(0, k).ToList().ForEach(i => { n++; F(i); }); F(3); n",
        "ref int At(int[] a, int i) => ref i == 0 ? ref a[0] : ref At(a, i - 1); At([4], 2)",
        """
        IEnumerable<int> F(int k) { if (k > 0) foreach (var x in F(k - 1)) yield return x; yield return k; }
        F(3).Sum()
        """,
        "int F() { Span<int> s = stackalloc int[2]; foreach (ref var x in s) x = 2; return s[1]; } F()",
        "int F(params ReadOnlySpan<int> all) => all is [var x, .. var rest] ? x + F(rest) : 0; F(1, 2)",
        "int F() { using var s = new MemoryStream(); return G(); static int G() => 3; } F()",
        "T Twice<T>(T x) where T : System.Numerics.INumber<T> => x + x; Twice(2m)",
        "class C { public required int X { get => field; init => field = value * 2; } } new C { X = 2 }.X",
        "class C { public int X; public void operator +=(int k) => X += k; } var c = new C(); c += 2; c.X",
        "class C { public int X; } var c = new C(); c?.X = await Get(2); c.X",
        """
        class C(int x) { public int this[int i] => x + i; public static implicit operator int(C c) => c[1]; }
        (int)new C(2)
        """,
        "class C { public static readonly int X; static C() { while (X < 3) X++; } } C.X",
        "struct S : IDisposable { public int X; public S() => X = 1; public void Dispose() { X++; } } new S().X",
        "class C { public Expression<Func<int>> F => () => Math.Abs(2); } new C().F.ToString()",
        """
        class C { public int F(Action a) => 1; public int F(Func<int> f) => 2; public int X => F(() => X); }
        new C().X
        """,
        "static int Twice(this int x) => // Why not?\n x * 2; 2.Twice()",
        """
        string F([CallerLineNumber] int line = 0, [CallerMemberName] string name = "") => name + line;
        string Name =>
            F();
        Name
        """,
        "string F(int x, [CallerArgumentExpression(\"x\")] string text = \"\") => text; F(await Get(1))",
        "string F(Func<int> f, [CallerArgumentExpression(\"f\")] string text = \"\") => text; F(() => n++)",
        "string F(bool b, [CallerArgumentExpression(\"b\")] string s = \"\") => s; F(\"a\".Any(c => c.Equals(1)))",
        "new[] { \"a\" }.AsQueryable().Count(s => s.Any(c => char.IsLetter(c)))",
        "(from s in new[] { \"a\" }.AsQueryable() where s.Any(c => char.IsLetter(c)) select s).Count()",
        "Func<int, Func<int, int>> F()=>a=>b=>Math.Max(a, b);F()(1)(2)",
        "await Task.Run(async () => await Get(1)) + await Task.Run(() => Get(2))",
        "Func<int> f = () => throw new Exception(n.ToString()); const int k = 1; static int s = 2; k + s",
        "switch (n) { case 0: int G() => 1; var a = G(); n = a; break; default: { break; } } n",
        "class A { public List<int> a = new() { 1 }; public object[] b = { new() }; } new A().a[0]",
        "class A { public object[] B { get; } = [new()]; public long c = new List<int>().Count; } new A().B.Length",
        "record A(int N) { public (A, object) b = (null, new()); public A c = N > 0 ? new(0) : null; } new A(1).c.N",
        "while (n < 2)\n#if NEVER\nn--;\n#else\nn++;\n#endif\nn",
    ];

    [Theory]
    [MemberData(nameof(Corpus))]
    public async Task A_cell_keeps_its_value_in_the_kernel_and_in_the_page(string code)
    {
        var cell = CSharpScript.Create(Prelude + code, Options).GetCompilation();
        var expected = await EvaluateAsync(Prelude + code);

        var inKernel = RewriteForKernel(cell);
        var inPage = TracedCell.Of(cell, number: 0);

        Assert.Equal(expected, ((CellResult?)await EvaluateAsync(inKernel))?.Result);
        Assert.Equal(expected, await EvaluateAsync(inPage));
    }

    /// <summary><c>Stop()</c> stands for a long call, in which the reader presses Stop.</summary>
    [Theory]
    [InlineData("Stop(); Steps++;")]
    [InlineData("var a = Stop(); var b = Steps++;")]
    [InlineData("Stop(); Steps++")]
    [InlineData("await Task.Yield(); Stop(); Steps++;")]
    [InlineData("for (var i = 0; i < 2; i++) { Stop(); Steps++; }")]
    [InlineData("do Stop(); while (Math.Abs(Steps++) < 0);")]
    [InlineData("if (Stop()) Steps++;")]
    [InlineData("if (!Stop()) { } else if (Steps++ > 0) { }")]
    [InlineData("switch (Stop()) { case true: Steps++; break; }")]
    [InlineData("lock (Stop().ToString()) Steps++;")]
    [InlineData("void F() { Stop(); next: Steps++; } F();")]
    [InlineData("{ var lazy = new Lazy<bool>(Stop); var value = lazy.Value; Steps++; }")]
    [InlineData("int F() { Stop(); return 1; } Steps = F();")]
    [InlineData("int P { set { Stop(); Steps++; } } P = 1;")]
    [InlineData("class C { public C(Func<bool> stop, dynamic cell) { stop(); cell.Steps++; } } new C(Stop, Self);")]
    [InlineData("Array.ForEach([0, 1], i => Steps += Stop() ? i : 0);")]
    [InlineData("new[] { 0, 1 }.Select(i => Steps += Stop() ? i : 0).ToList();")]
    [InlineData("void F(int i) => Steps += Stop() ? i : 0; Array.ForEach([0, 1], F);")]
    [InlineData("try { Stop(); Steps++; } catch { Steps++; }")]
    [InlineData("try { throw new Exception(); } catch { Stop(); Steps++; }")]
    [InlineData("Steps++; try { } finally { Stop(); Steps--; } Steps++;")]
    [InlineData("Steps++; Stop(); try { Steps++; } finally { Steps--; }")]
    [InlineData("""
        class C(Action undo) : IDisposable { public void Dispose() => undo(); }
        using (new C(() => Steps--)) { Steps++; Stop(); Steps++; }
        """)]
    public async Task A_stopped_cell_only_cleans_up(string code)
    {
        using var interrupt = new CancellationTokenSource();
        var globals = new StoppedCell(interrupt);
        var cell = CSharpScript.Create(code, Options, typeof(StoppedCell)).GetCompilation();
        Interruption.SetToken(interrupt.Token);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => EvaluateAsync(RewriteForKernel(cell), globals));

        Assert.Equal(0, globals.Steps);
    }

    [Fact]
    public async Task A_cell_that_our_checks_would_break_runs_once_as_it_was_written()
    {
        using var folder = new TemporaryFolder();

        // The check would put the awaited span into a tuple, which C# forbids.
        var run = await Sketch.RunAsync(folder.Path, """
            class Letters : System.Runtime.CompilerServices.INotifyCompletion
            {
                public bool IsCompleted => true;
                public Letters GetAwaiter() => this;
                public ReadOnlySpan<char> GetResult() => "abc";
                public void OnCompleted(Action next) { }
            }
            Console.Write("once");
            var text = new string(await new Letters());
            text
            """, "text + text");

        Assert.Equal(["once[abc]", "[abcabc]"], run.Cells.Select(cell => cell.Text()));
    }

    private static string RewriteForKernel(Compilation cell) => CellEngine.RewriteCell(
        cell.GetSemanticModel(cell.SyntaxTrees.Single()), isInterruptible: true);

    private static Task<object> EvaluateAsync(string code, object? globals = null) =>
        CSharpScript.EvaluateAsync(code, Options, globals, cancellationToken: TestContext.Current.CancellationToken);

    /// <summary>The names that a stopped cell sees.</summary>
    public sealed class StoppedCell(CancellationTokenSource interrupt)
    {
        public int Steps { get; set; }

        public StoppedCell Self => this;

        public bool Stop()
        {
            interrupt.Cancel();
            return true;
        }
    }
}
