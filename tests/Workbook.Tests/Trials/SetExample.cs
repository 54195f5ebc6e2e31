using Workbook.Check;
using Workbook.Trials;

namespace Workbook.Tests.Trials;

// This is the example of a set in the trials' README. It is compiled, and not run.
internal static class SetExample
{
    public static async Task Run(Trial trial, TrialClient client, HttpClient http, string element)
    {
        // In each client's loop. The element is a string that no call has used.
        await client.Call("add", null, element, async () =>
        {
            await http.PutAsync($"set/{element}", null);
            return null;
        });

        // After the last fault, in one more client. The answer is a text like [1, 2, 3].
        var read = new TaskCompletionSource();
        trial.Clients(1, async client =>
        {
            await client.Call("read", null, null, async () => await client.Http("shop").GetStringAsync("set"));
            read.SetResult();
        });
        await read.Task;
        trial.JudgeLinearizable(Model.Set).AssertYes();
    }
}
