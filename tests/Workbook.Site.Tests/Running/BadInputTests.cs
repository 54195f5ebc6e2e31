using Workbook.Kernel.Notebooks;
using Workbook.Site.Tests.Pages;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>Numbers and files that a command must not take as they are.</summary>
[Slow]
public sealed class BadInputTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("node zookeeper --folder zk --client-port 99999", "65535")]
    [InlineData("node zookeeper --folder zk --listen -1", "65535")]
    [InlineData("node zookeeper --folder zk --servers 127.0.0.1:99999", "such as")]
    [InlineData("node rpc-server --folder kv --listen 99999999999", "65535")]
    [InlineData("serve --port 99999999999", "65535")]
    public async Task A_port_out_of_range_gets_one_line_of_advice(string command, string advice)
    {
        var (exitCode, output, errors) = await CommandLine.RunAsync(_folder.Path, command.Split(' '));

        Assert.NotEqual(0, exitCode);
        Assert.Contains(advice, Assert.Single((output + errors).TrimEnd().Split('\n')));
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Theory]
    [InlineData("python", "code", "print(1)")]
    [InlineData("C#", "code", "#!fsharp\\n1")]
    [InlineData("C#", "markdown", "Only text.")]
    public async Task A_notebook_without_CSharp_has_nothing_to_run(string language, string kind, string source)
    {
        var file = _folder.Write("other.ipynb", $$"""
            { "nbformat": 4, "nbformat_minor": 4, "metadata": { "kernelspec": { "language": "{{language}}" } },
              "cells": [{ "cell_type": "{{kind}}", "metadata": {}, "source": "{{source}}" }] }
            """);

        var (exitCode, _, errors) = await CommandLine.RunAsync(_folder.Path, "run", file);

        Assert.Equal(2, exitCode);
        Assert.Contains("nothing to run", errors);
    }

    [Fact]
    public async Task A_history_cannot_control_the_terminal()
    {
        var file = _folder.Write("history.jsonl", """
            {"process": 0, "type": "invoke", "f": "write", "value": "a\u001b[2Jz"}
            {"process": 0, "type": "ok", "f": "write", "value": "a\u001b[2Jz"}
            {"process": 0, "type": "invoke", "f": "read", "value": null}
            {"process": 0, "type": "ok", "f": "read", "value": "a\u001b[2Jz"}
            """);

        await AssertPrintsNoControlsAsync("check", file);
    }

    [Fact]
    public async Task A_notebook_cannot_control_the_terminal()
    {
        Cell[] cells =
        [
            Samples.Text("# a\e[2Jz"),
            Samples.Code("print", "Console.Write(\"a\e[2Jz\u009b\a\b\"); throw new Exception(\"\e]0;title\");"),
        ];
        var file = _folder.Write("odd.ipynb", NotebookFile.Format(new Notebook("odd.ipynb", cells)));

        await AssertPrintsNoControlsAsync("run", file);
    }

    private async Task AssertPrintsNoControlsAsync(params string[] arguments)
    {
        var (_, output, errors) = await CommandLine.RunAsync(_folder.Path, arguments);

        Assert.Contains("[2Jz", output);
        Assert.DoesNotContain(output + errors, letter => char.IsControl(letter) && letter != '\n');
    }
}
