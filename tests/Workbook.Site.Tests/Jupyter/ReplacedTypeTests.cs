using System.Text.Json;
using Xunit;

namespace Workbook.Site.Tests.Jupyter;

/// <summary>
/// No cell uses a class that its cell no longer declares, if the editor sends ids.
/// </summary>
[Slow]
public sealed class ReplacedTypeTests
{
    private const string Bank = "class Bank { public int Sum = 10; }";
    private const string Helper = "int Test() => new Bank().Sum;";

    [Fact]
    public async Task A_renamed_class_is_refused_until_a_cell_declares_it_again()
    {
        await using var notebook = await OpenNotebook.StartAsync();
        await AssertRunsAsync(notebook, "protocol", Bank);
        await AssertRunsAsync(notebook, "helper", Helper);

        foreach (var code in new[] { "class MyBank;", "class Outer { class Bank; }", "class MyBank { oops", "1" })
        {
            await RunAsync(notebook, "protocol", code);
            await AssertRefusedAsync(notebook, "new Bank()");
            await AssertRefusedAsync(notebook, "Test()");
            await AssertRunsAsync(notebook, "check", "1 + 1");

            await AssertRunsAsync(notebook, "protocol", Bank);
            await AssertRunsAsync(notebook, "check", "Test() + new Bank().Sum");
        }
    }

    [Fact]
    public async Task A_function_from_before_an_edit_of_the_class_must_be_declared_again()
    {
        await using var notebook = await OpenNotebook.StartAsync();
        await AssertRunsAsync(notebook, "protocol", Bank);
        await AssertRunsAsync(notebook, "helper", Helper);

        await AssertRunsAsync(notebook, "protocol", $"// The class is the same.\n{Bank}\n1 + 1");
        await AssertRunsAsync(notebook, "check", "Test()");

        await AssertRunsAsync(notebook, "protocol", Bank.Replace("10", "20"));
        await AssertRefusedAsync(notebook, "Test()");
        await AssertRunsAsync(notebook, "check", "new Bank()");

        await AssertRunsAsync(notebook, "helper", Helper);
        await AssertRunsAsync(notebook, "check", "Test()");
    }

    [Fact]
    public async Task A_class_may_move_to_another_cell_and_a_variable_may_get_its_new_version()
    {
        await using var notebook = await OpenNotebook.StartAsync();
        await AssertRunsAsync(notebook, "setup", "object bank;");
        await AssertRunsAsync(notebook, "first", Bank);
        await AssertRunsAsync(notebook, "second", $"{Bank} bank = new Bank();");
        await AssertRunsAsync(notebook, "first", "1");
        await AssertRunsAsync(notebook, "second", "class Bank; bank = new Bank();");

        await AssertRunsAsync(notebook, "check", "(bank, new Bank())");
    }

    [Fact]
    public async Task The_class_of_a_deleted_cell_is_refused_until_the_cell_is_back()
    {
        await using var notebook = await OpenNotebook.StartAsync();
        await AssertRunsAsync(notebook, "protocol", Bank);

        await AssertRunsAsync(notebook, "other", "1", deletedCells: "protocol");
        await AssertRefusedAsync(notebook, "new Bank()");

        await AssertRunsAsync(notebook, "protocol", Bank, deletedCells: "protocol");
        await AssertRunsAsync(notebook, "check", "new Bank()", deletedCells: "protocol");
    }

    private static async Task AssertRunsAsync(
        OpenNotebook notebook, string cellId, string code, params string[] deletedCells) =>
        Assert.Null(await RunAsync(notebook, cellId, code, deletedCells));

    private static async Task AssertRefusedAsync(OpenNotebook notebook, string code) =>
        Assert.Matches("NotRun.*Bank", await RunAsync(notebook, "check", code));

    /// <returns>The error, or null.</returns>
    private static async Task<string?> RunAsync(
        OpenNotebook notebook, string cellId, string code, params string[] deletedCells)
    {
        var reply = await notebook.RunAsync(code, JsonSerializer.Serialize(new { cellId, deletedCells }));
        return (string?)reply["status"] == "ok" ? null : $"{reply["ename"]}: {reply["evalue"]}";
    }
}
