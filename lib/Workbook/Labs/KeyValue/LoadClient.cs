using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// A client that keeps working during faults. It appends to its own key, reads it, and remembers
/// the expected value. With shared keys, it uses any key.
/// </summary>
internal sealed class LoadClient(ClerkHarness harness, int number, int clients, bool sharesKeys, TimeSpan thinkTime)
{
    // A client's steps are numbered by round, client and position, so that leaving one out does not
    // renumber the others.
    private const int FirstStep = 1_000_000;
    private const int StepsPerRound = 1_000_000;
    private const int StepsPerClient = 10_000;

    private readonly StoreClerk _clerk = harness.NewClerk();
    private readonly List<string> _appends = [];

    public int Number => number;

    private string Key => $"{number}";

    /// <summary>Sends one request after another, until the round is over.</summary>
    public async Task RunRound(int round, Rng random, Func<bool> isOver)
    {
        var step = FirstStep + round * StepsPerRound + number * StepsPerClient;
        if (!sharesKeys && harness.ShouldTakeStep(step, $"{_clerk.Name} put {Key} “”")) await ClearOwnKey();

        for (var count = 0; !isOver(); count++)
        {
            var roll = random.NextDouble();
            var key = $"{random.Next(clients)}";
            var pause = random.Next(TimeSpan.Zero, 2 * thinkTime);
            step++;

            // The x and the y frame a value, as in the course's tests, so none is part of another.
            await SendRequest(step, roll, sharesKeys ? key : Key, $"x {number} {round}.{count} y");
            await harness.Sleep(pause);
        }
    }

    /// <summary>One more append after the last round.</summary>
    public async Task AppendOnceMore()
    {
        var value = $"x {number} last y";
        await _clerk.Append(Key, value);
        _appends.Add(value);
    }

    /// <summary>Its own key holds what it has appended, each once and in order.</summary>
    public async Task CheckAppends()
    {
        if (sharesKeys) return;
        var actual = await _clerk.Get(Key);
        Lab3.CheckAppends(harness, _clerk, Key, actual, _appends, isOnlyWriter: true);
    }

    /// <summary>
    /// Half of the requests append, 5 % put if keys are shared, and the rest get.
    /// </summary>
    private async Task SendRequest(int step, double roll, string key, string value)
    {
        if (roll < 0.5)
        {
            if (!harness.ShouldTakeStep(step, $"{_clerk.Name} append {key} “{value}”")) return;
            await _clerk.Append(key, value);
            _appends.Add(value);
        }
        else if (roll < 0.55 && sharesKeys)
        {
            if (harness.ShouldTakeStep(step, $"{_clerk.Name} put {key} “{value}”")) await _clerk.Put(key, value);
        }
        else if (harness.ShouldTakeStep(step, $"{_clerk.Name} get {key}"))
        {
            if (sharesKeys) await _clerk.Get(key);
            else await _clerk.CheckValue(key, string.Concat(_appends));
        }
    }

    private async Task ClearOwnKey()
    {
        await _clerk.Put(Key, "");
        _appends.Clear();
    }
}
