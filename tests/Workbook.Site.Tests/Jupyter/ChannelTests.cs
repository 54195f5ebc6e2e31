using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Workbook.Raft;
using Workbook.Site.Tests.Pages;
using Workbook.Site.Tests.Publishing;
using Workbook.Topics;
using Xunit;

namespace Workbook.Site.Tests.Jupyter;

/// <summary>The library's end of the channel through which stages are live in editors.</summary>
[Slow]
public sealed class ChannelTests
{
    private const string Crashes = "s2 crashes";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_a_small_request_from_this_computer_that_proves_the_secret_is_answered_and_only_once()
    {
        using var outputs = new EditorOutputs();
        var stage = new ShownStage(Election(outputs));
        var hello = ShownStage.Request(stage.Secret, "hello", "");
        async Task<HttpStatusCode> StatusAsync(string body, string? host = null) =>
            (await stage.PostAsync(body, host, Stop)).Status;

        Assert.Equal(HttpStatusCode.Forbidden, await StatusAsync(hello + "another question"));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(hello));
        Assert.Equal(HttpStatusCode.Forbidden, await StatusAsync(hello));
        Assert.Equal(HttpStatusCode.Forbidden, await StatusAsync(""));
        Assert.Equal(HttpStatusCode.Forbidden, await StatusAsync(ShownStage.Request("another secret", "hello", "")));
        Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(hello, $"rebound.example:{stage.Url.Port}"));
        Assert.Equal(
            HttpStatusCode.RequestEntityTooLarge,
            await StatusAsync(ShownStage.Request(stage.Secret, "hello", new('x', LoopbackServer.MaxRequestBytes))));
        Assert.Equal(
            [IPAddress.Loopback],
            IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners()
                .Where(listener => listener.Port == stage.Url.Port).Select(listener => listener.Address));
    }

    [Theory]
    [InlineData("\r\n\r\n", "HTTP/1.1 400 BadRequest")]
    [InlineData("POST /ask HTTP/1.1\r\nContent-Length: -1\r\n\r\n", "HTTP/1.1 400 BadRequest")]
    [InlineData("POST /ask HTTP/1.1\r\n\r\n", "HTTP/1.1 404 NotFound")]
    [InlineData("POST /ask HTTP/1.1\r\nContent-Length: 9\r\n\r\nhalf", null)]
    [InlineData("POST /a", null)]
    public async Task Junk_and_idle_connections_do_no_harm(string junk, string? reply)
    {
        using var outputs = new EditorOutputs();
        var stage = new ShownStage(Election(outputs));
        using var idle = new TcpClient(stage.Url.Host, stage.Url.Port);
        using var client = new TcpClient(stage.Url.Host, stage.Url.Port);
        using var reader = new StreamReader(client.GetStream());

        client.Client.Send(Encoding.ASCII.GetBytes(junk));
        client.Client.Shutdown(SocketShutdown.Send);

        Assert.Equal(reply, await reader.ReadLineAsync(Stop));
        Assert.Contains(Crashes, await stage.CrashAsync(Stop));
    }

    [Fact]
    public async Task A_stage_outside_an_editor_gets_no_channel()
    {
        var notebook = new Notebook(
            Path.Combine(AppContext.BaseDirectory, "raft.ipynb"),
            [Samples.Code("setup", OpenNotebook.Setup), Samples.Code("stage", OpenNotebook.Election)]);

        var run = await NotebookRunner.RunAsync(notebook, new() { CellTimeout = Timeout.InfiniteTimeSpan }, null, Stop);

        var html = Assert.IsType<DisplayOutput>(Assert.Single(run.Cells[1].Outputs)).Data["text/html"];
        Assert.Contains("wb-stage", html);
        Assert.DoesNotContain("data-kernel=", html);
    }

    [Fact]
    public async Task A_simulated_process_may_show_the_first_stage()
    {
        await using var notebook = await OpenNotebook.StartAsync();

        var html = await notebook.ShowAsync(OpenNotebook.ElectionInSimulation);

        Assert.Contains(Crashes, await new ShownStage(html).CrashAsync(Stop));
    }

    [Fact]
    public async Task A_question_over_its_time_limit_is_interrupted_and_refused_even_if_it_never_ends()
    {
        var (interrupt, end) = (new TaskCompletionSource<CancellationToken>(), new ManualResetEventSlim());
        var questions = new OutputQuestions(limitSeconds: 0, (_, token) =>
        {
            interrupt.SetResult(token);
            end.Wait(Stop);
        });

        var reply = questions.Ask("segment", "", isStopped: () => false);

        end.Set();
        Assert.StartsWith("The stage is stuck after 0 s", reply.Text);
        Assert.True((await interrupt.Task).IsCancellationRequested);
    }

    [Fact]
    public async Task A_notebook_that_was_saved_with_its_outputs_is_published_without_the_secret()
    {
        using var outputs = new EditorOutputs();
        var html = Election(outputs);
        using var repository = new SmallRepository();
        var file = repository.Add(
            "01-saved",
            (Samples.Text("# Saved\n\n[An old copy](../data/copy.json)"), null),
            (Samples.Code("stage", OpenNotebook.Election), null));
        var saved = File.ReadAllText(file).Replace(
            "\"outputs\": []",
            $"\"outputs\": [{{\"data\": {{\"text/html\": {JsonValue.Create(html).ToJsonString()}}}}}]",
            StringComparison.Ordinal);
        File.WriteAllText(file, saved);
        repository.Write("data/copy.json", saved);

        await repository.RenderAsync(cancellationToken: Stop);

        var secret = new ShownStage(html).Secret;
        Assert.Contains(secret, saved);
        Assert.Contains("data-kernel", repository.ReadSite("files/data/copy.json"));
        Assert.DoesNotContain(
            Directory.EnumerateFiles(repository.Site, "*", SearchOption.AllDirectories),
            published => File.ReadAllText(published).Contains(secret, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Each_declaration_of_a_stage_stays_live_even_while_a_cell_runs_and_no_other_class_is()
    {
        await using var notebook = await OpenNotebook.StartAsync();
        var first = new ShownStage(await notebook.ShowAsync(OpenNotebook.Declaring("first look")));
        var second = new ShownStage(await notebook.ShowAsync(
            "class Other { public Other() => Environment.Exit(1); }" + OpenNotebook.Declaring("second look")));
        var running = notebook.RunAsync("Console.Write(1); while (true);");
        await notebook.Printed.Task;

        Assert.Contains("first look", await first.CrashAsync(Stop));
        Assert.Contains("second look", await second.CrashAsync(Stop));
        Assert.Contains("wb-replay", await first.AskAsync("replay", ShownStage.Question(first.Name), Stop));
        var other = second.Name.Replace("Mine", "Other", StringComparison.Ordinal);
        foreach (var name in (string[])[other, typeof(ElectionStage).FullName + new string('*', 60_000)])
            Assert.StartsWith("refusal\nThe class", await second.AskAsync("segment", ShownStage.Question(name), Stop));
        Assert.StartsWith("refusal\nThe library does not know", await second.AskAsync("editor", "", Stop));

        Assert.False(running.IsCompleted);
        notebook.Interrupt();
        await running;
    }

    [Theory]
    [InlineData("Console.Write(1);")]
    [InlineData("Console.ReadLine();")]
    public async Task A_live_stage_uses_the_console_of_the_cell_that_declared_it(string onCrash)
    {
        await using var notebook = await OpenNotebook.StartAsync();
        var declaring = OpenNotebook.Declaring("", onCrash);
        var stage = new ShownStage(await notebook.ShowAsync(declaring));
        await notebook.ShowAsync("var later = 1;");

        await stage.CrashAsync(Stop);

        Assert.Equal(declaring, await notebook.Printed.Task);
    }

    [Fact]
    public async Task A_stage_that_never_ends_is_stopped_and_holds_up_no_other()
    {
        await using var notebook = await OpenNotebook.StartAsync();
        var election = new ShownStage(await notebook.ShowAsync(OpenNotebook.Election));
        var endless = new ShownStage(await notebook.ShowAsync(
            OpenNotebook.Declaring("", "try { Entered.Release(); while (true); } finally { Left.Release(); }")));
        using var reader = new CancellationTokenSource();
        var asked = endless.CrashAsync(reader.Token);
        await notebook.ShowAsync("await Mine.Entered.WaitAsync();");
        Assert.Contains(Crashes, await election.CrashAsync(Stop));

        await reader.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => asked);
        await notebook.ShowAsync("await Mine.Left.WaitAsync();");
        Assert.Contains(Crashes, await election.CrashAsync(Stop));
        Assert.StartsWith("answer", await endless.AskAsync("segment", ShownStage.Question(endless.Name, ""), Stop));
    }

    [Fact]
    public async Task A_fresh_process_has_a_new_secret_and_takes_no_new_class_for_an_old_one()
    {
        await using var notebook = await OpenNotebook.StartAsync();
        var old = new ShownStage(await notebook.ShowAsync(OpenNotebook.Declaring("old", "Environment.Exit(3);")));

        await Assert.ThrowsAsync<HttpRequestException>(() => old.CrashAsync(Stop));
        Assert.Contains("fresh process", $"{await notebook.RunAsync("1")}");

        await notebook.ShowAsync(OpenNotebook.Setup);
        var again = new ShownStage(await notebook.ShowAsync(OpenNotebook.Declaring("new look")));
        Assert.Equal(old.Name.Split('@')[0], again.Name.Split('@')[0]);
        Assert.Contains("new look", await again.CrashAsync(Stop));
        Assert.NotEqual(old.Secret, again.Secret);
        Assert.EndsWith("up to this one again.", await again.AskAsync("segment", ShownStage.Question(old.Name), Stop));
    }

    private static string Election(EditorOutputs outputs) => outputs.Prepare(new ElectionStage().ToMimeBundle().Html);
}
