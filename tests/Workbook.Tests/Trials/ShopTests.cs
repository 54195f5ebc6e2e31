using Workbook.Trials;

namespace Workbook.Tests.Trials;

// data/guides/own-protocol.md shows this test. It is abstract because the shop is the reader's.
public abstract class ShopTests
{
    [Fact]
    public async Task The_shop_keeps_its_writes_through_a_crash()
    {
        var shop = Path.Combine(AppContext.BaseDirectory, "Shop.dll");
        await using var trial = new Trial();
        trial.Add("shop", node => $"dotnet \"{shop}\" --urls http://127.0.0.1:{node.Port()}");
        await trial.RunUntil(async () => (await trial.Http("shop").GetAsync("x")).IsSuccessStatusCode);

        trial.Clients(3, async client =>
        {
            var http = client.Http("shop");
            while (client.IsRunning)
            {
                var key = client.Random.Pick(["x", "y", "z"]);
                if (client.Random.Chance(0.2))
                    await client.Write(key, value => http.PutAsync($"{key}/{value}", null));
                else
                    await client.Read(key, async () => NullIfEmpty(await http.GetStringAsync(key)));
            }
        });
        await trial.RunFor(answers: 50);
        await trial.Client(client => client.Write("w", value => client.Http("shop").PutAsync($"w/{value}", null)));
        for (var crash = 0; crash < 5; crash++)
        {
            trial.Crash("shop").Restart("shop");
            await trial.RunFor(answers: 50);
        }

        // Nobody has overwritten w, so this read would show if a crash had lost it.
        await trial.Client(client =>
            client.Read("w", async () => NullIfEmpty(await client.Http("shop").GetStringAsync("w"))));
        trial.JudgeLinearizable().AssertYes();
    }

    private static string? NullIfEmpty(string text) => text == "" ? null : text;
}
