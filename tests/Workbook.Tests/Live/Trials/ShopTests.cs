using Workbook.Live.Trials;

namespace Workbook.Tests.Live.Trials;

// This is the example of the top README. It is abstract because the shop is the reader's own.
public abstract class ShopTests
{
    [Fact]
    public async Task The_shop_keeps_its_writes_through_a_crash()
    {
        var shop = Path.Combine(AppContext.BaseDirectory, "Shop.dll");
        await using var trial = new Trial();
        trial.Add("shop", node => $"dotnet '{shop}' --urls http://127.0.0.1:{node.Port()}");
        await trial.RunUntil(async () => (await trial.Http("shop").GetAsync("x")).IsSuccessStatusCode);

        trial.Clients(3, async client =>
        {
            var http = client.Http("shop");
            while (client.IsRunning)
            {
                await client.Read("x", async () => await http.GetStringAsync("x") is { Length: > 0 } x ? x : null);
                await client.Write("x", value => http.PutAsync($"x/{value}", null));
            }
        });
        await trial.RunFor(answers: 50);
        trial.Crash("shop").Restart("shop");
        await trial.RunFor(answers: 50);

        trial.JudgeLinearizable().AssertYes();
    }
}
