using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Scripting;
using Microsoft.CodeAnalysis.Scripting;
using Workbook.Browser;
using Workbook.Cells;
using Workbook.Site.Notebooks;
using Workbook.Site.Running.Host;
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
        "while (n < 2)\n#if NEVER\nn--;\n#else\nn++;\n#endif\nn",
    ];

    [Theory]
    [MemberData(nameof(Corpus))]
    public async Task A_cell_keeps_its_value_in_the_kernel_and_in_the_page(string code)
    {
        var cell = CSharpScript.Create(Prelude + code, Options).GetCompilation();
        var model = cell.GetSemanticModel(cell.SyntaxTrees.Single());
        var expected = await EvaluateAsync(Prelude + code);

        var inKernel = CellEngine.RewriteCell(model, isInterruptible: true);
        var inPage = TracedCell.Of(cell, number: 0);

        Assert.Equal(expected, ((CellResult?)await EvaluateAsync(inKernel))?.Result);
        Assert.Equal(expected, await EvaluateAsync(inPage));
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

    private static Task<object> EvaluateAsync(string code) =>
        CSharpScript.EvaluateAsync(code, Options, cancellationToken: TestContext.Current.CancellationToken);
}
