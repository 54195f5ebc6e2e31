using Workbook.Check;
using Workbook.Sim;
using Workbook.Trials;

namespace Workbook.Tests.Trials;

/// <summary>The habits of clients neither invent a violation nor hide one.</summary>
[Slow]
public sealed class FalseVerdictTests
{
    [Fact]
    public async Task Status_404_shows_a_lost_write()
    {
        await using var trial = TinyServer.NewTrial();
        await trial.Start("s");
        await trial.PatientClient(async client =>
        {
            await client.Write("x", value => client.Http("s").PutAsync($"put/{value}", null));
            await client.Read("x", async () => await client.Http("s").GetStringAsync("missing"));
        });

        Assert.Equal(Verdict.No, trial.JudgeLinearizable().Verdict);
    }

    [Fact]
    public async Task Status_500_is_no_answer_even_if_the_script_ignores_it()
    {
        await using var trial = TinyServer.NewTrial();
        await trial.Start("s");
        await trial.PatientClient(async client =>
        {
            var http = client.Http("s");
            await client.Write("x", async _ => await http.PutAsync("fail", null));
            await client.Read("x", async () => await (await http.GetAsync("fail")).Content.ReadAsStringAsync());
        });

        Assert.Equal([Outcome.Unknown, Outcome.Failed], trial.History.Operations.Select(call => call.Outcome));
    }

    [Fact]
    public async Task A_request_without_an_answer_is_not_sent_again()
    {
        await using var trial = TinyServer.NewTrial();
        await trial.Start("s");
        await trial.PatientClient(client => client.Write("x", _ => client.Http("s").PostAsync("drop", null)));

        Assert.Equal("1", await trial.Http("s").GetStringAsync("get"));
    }

    [Fact]
    public async Task A_transaction_that_goes_on_after_its_client_gave_up_is_still_recorded()
    {
        await using var trial = new Trial();
        await trial.PatientClient(async client =>
        {
            TrialTransaction? slow = null;
            client.Timeout = 1.Milliseconds();
            await client.Transaction(transaction =>
            {
                slow = transaction;
                return new TaskCompletionSource().Task;
            });
            slow!.Write("x", "1");
            await client.Transaction(transaction =>
            {
                transaction.Read("x", "1");
                transaction.Write("x", "2");
                return Task.CompletedTask;
            });
        });

        Assert.Equal(Verdict.Yes, trial.JudgeSerializable().Verdict);
    }

    [Fact]
    public async Task A_forgotten_await_ends_the_wait()
    {
        await using var trial = new Trial();
        trial.Clients(1, client =>
        {
            client.Timeout = 1.Hours();
            foreach (var key in new[] { "x", "y" }) _ = client.Write(key, _ => new TaskCompletionSource().Task);
            return Task.CompletedTask;
        });

        var error = await Assert.ThrowsAsync<TrialException>(() => trial.RunFor(TinyServer.Timeout));
        Assert.Contains("await", error.Message);
    }
}
