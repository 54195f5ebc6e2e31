using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Tests.Running;
using Workbook.Tests.Conventions;
using Xunit;

namespace Workbook.Site.Tests.Notebooks;

/// <summary><c>workbook clean</c> removes the traces of a run, and nothing else.</summary>
public sealed class CleanCommandTests : IDisposable
{
    private const string Python = """
        {"nbformat": 4, "nbformat_minor": 2, "metadata": {"kernelspec": {"name": "python3"}, "title": "课"}, "cells": [
          {"cell_type": "markdown", "metadata": {}, "source": "![](a)", "attachments": {"a": {"image/png": "AA=="}}},
          {"cell_type": "code", "metadata": {"mine": 1}, "source": "1", "outputs": [], "execution_count": null}]}
        """;

    private static readonly string CSharp = Python.Replace("python3", ".net-csharp");

    private readonly TemporaryFolder _folder = new();

    public void Dispose()
    {
        // Git's objects are read-only, and Windows refuses to delete such files.
        foreach (var file in new DirectoryInfo(_folder.Path).GetFiles("*", SearchOption.AllDirectories))
            file.IsReadOnly = false;
        _folder.Dispose();
    }

    [Fact, Slow]
    public async Task A_saved_lecture_gets_back_the_bytes_that_git_holds()
    {
        var lecture = File.ReadAllText(Path.Combine(Repository.Root, "notebooks", "01-mapreduce.ipynb"));
        var saved = AfterRun(lecture);
        saved["metadata"]!["language_info"] = new JsonObject { ["name"] = "polyglot-notebook" };
        saved["cells"]![1]!["metadata"]!["language_info"] = saved["metadata"]!["language_info"]!.DeepClone();
        _folder.Write("Workbook.sln", "");
        var file = _folder.Write("notebooks/01-mapreduce.ipynb", saved.ToJsonString());

        var (exitCode, _, errors) = await CommandLine.RunAsync(_folder.Path, "clean");

        Assert.Equal((0, ""), (exitCode, errors));
        Assert.Equal(lecture, File.ReadAllText(file));
    }

    [Fact, Slow]
    public async Task The_five_examples_keep_their_outputs_unless_they_are_named()
    {
        var saved = AfterRun(CSharp).ToJsonString();
        _folder.Write("Workbook.sln", "");
        var file = _folder.Write("notebooks/examples.ipynb", saved);

        await CommandLine.RunAsync(_folder.Path, "clean");
        Assert.Equal(saved, File.ReadAllText(file));

        await CommandLine.RunAsync(_folder.Path, "clean", file);
        Assert.DoesNotContain("stdout", File.ReadAllText(file));
    }

    [Fact]
    public async Task Other_notebooks_lose_only_their_outputs_and_a_broken_one_is_named()
    {
        var broken = _folder.Write("a.ipynb", CSharp[..99]);
        var saved = _folder.Write("b.ipynb", AfterRun(CSharp).ToJsonString());
        var clean = _folder.Write("c.ipynb", CSharp);

        var (exitCode, output, errors) = await CommandLine.RunAsync(_folder.Path, "clean");

        Assert.Equal(2, exitCode);
        Assert.Contains("a.ipynb", errors);
        Assert.EndsWith("b.ipynb\n1 notebook cleaned.\n", output);
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(CSharp), JsonNode.Parse(File.ReadAllText(saved))));
        Assert.Equal((CSharp[..99], CSharp), (File.ReadAllText(broken), File.ReadAllText(clean)));
    }

    [Theory]
    [InlineData("python3", "1")]
    [InlineData("ir", "1")]
    [InlineData(".net-fsharp", "1")]
    [InlineData(".net-csharp", "#!sql-shop")]
    public async Task A_notebook_in_another_language_keeps_its_outputs_unless_it_is_named(string kernel, string code)
    {
        var notebook = Python.Replace("python3", kernel).Replace("\"1\"", $"\"{code}\"");
        var saved = AfterRun(notebook).ToJsonString();
        var file = _folder.Write("other.ipynb", saved);

        var (exitCode, output, _) = await CommandLine.RunAsync(_folder.Path, "clean");
        await CommandLine.RunAsync(_folder.Path, "clean", _folder.Path);

        Assert.Equal((0, saved), (exitCode, File.ReadAllText(file)));
        Assert.Contains("other.ipynb", output);

        await CommandLine.RunAsync(_folder.Path, "clean", _folder.Path, file);
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(notebook), JsonNode.Parse(File.ReadAllText(file))));
    }

    [Fact, Slow]
    public async Task The_guides_steps_update_a_clone_and_keep_the_students_edits()
    {
        var clone = Path.Combine(_folder.Path, "clone");
        string[] names = ["examples", "01-mapreduce", "lab-2-raft"];
        _folder.Write("course/Workbook.sln", "");
        _folder.Write("course/.gitattributes", Repository.Text(".gitattributes"));
        await RunGitAsync("course", "init");
        await ReleaseAsync(text => text);
        await RunGitAsync(".", "clone course clone");
        foreach (var name in names)
        {
            var saved = AfterRun(Repository.Text($"notebooks/{name}.ipynb"));
            var lastCode = saved["cells"]!.AsArray().Last(cell => $"{cell!["cell_type"]}" == "code")!;
            if (name != "01-mapreduce") lastCode["source"]!.AsArray().Add(" // my edit");
            _folder.Write($"clone/notebooks/{name}.ipynb", saved.ToJsonString());
        }

        await ReleaseAsync(text => new Regex("\"# ").Replace(text, "\"# Updated ", count: 1));
        var section = Repository.Text("data/guides/studying.md").Split("\n#").Single(part => part.Contains("git pull"));
        File.Move($"{clone}/notebooks/examples.ipynb", $"{clone}/notebooks/my-examples.ipynb");
        foreach (var line in Regex.Match(section, "(?s)```sh\n(.*?)\n```").Groups[1].Value.Split('\n'))
        {
            if (line.StartsWith("git ")) await RunGitAsync("clone", line["git ".Length..]);
            else Assert.Equal(0, (await CommandLine.RunAsync(clone, await ExpandAsync(line))).ExitCode);
        }

        Assert.All(names, name => Assert.Contains("# Updated ", ReadClone(name)));
        Assert.Contains("stdout", File.ReadAllText($"{clone}/notebooks/my-examples.ipynb"));
        Assert.All(["my-examples", "lab-2-raft"], name => Assert.Contains("// my edit", ReadClone(name)));

        string ReadClone(string name) =>
            string.Concat(NotebookFile.Read($"{clone}/notebooks/{name}.ipynb").Cells.Select(cell => cell.Source));

        async Task ReleaseAsync(Func<string, string> change)
        {
            foreach (var file in names.Select(name => $"notebooks/{name}.ipynb"))
                _folder.Write($"course/{file}", change(Repository.Text(file)));
            await RunGitAsync("course", "add .");
            await RunGitAsync("course", "-c user.name=A -c user.email=a@example.org commit --no-gpg-sign -m Release");
        }

        // The line ends in $(git …), which a shell replaces by the names that git prints.
        async Task<string[]> ExpandAsync(string line)
        {
            var parts = line.Split(" -- ")[1].Split(" $(git ");
            var files = (await RunGitAsync("clone", parts[1][..^1])).Split('\n', StringSplitOptions.RemoveEmptyEntries);
            return [parts[0], .. files];
        }

        async Task<string> RunGitAsync(string folder, string arguments)
        {
            var command = new ProcessStartInfo("git", arguments)
            {
                WorkingDirectory = Path.Combine(_folder.Path, folder),
            };
            var result = await CommandLine.RunAsync(command);
            Assert.True(result.ExitCode == 0, result.Errors);
            return result.Output;
        }
    }

    private static JsonNode AfterRun(string notebook)
    {
        var root = JsonNode.Parse(notebook)!;
        foreach (var cell in root["cells"]!.AsArray().OfType<JsonObject>().Where(cell => cell.ContainsKey("outputs")))
        {
            cell["outputs"] = JsonNode.Parse("""[{"output_type": "stream", "name": "stdout", "text": "1"}]""");
            cell["execution_count"] = 1;
            cell["metadata"]!["execution"] = new JsonObject();
        }

        return root;
    }
}
