using System.Text.Json;
using System.Text.Json.Serialization;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Tests.Sim;

public sealed class SavedLogTests
{
    private sealed record Entry(long Term, string Command);

    private sealed record Counter
    {
        public int Value { get; set; }
    }

    private sealed record State<T>(List<T> Log, T[] Copy);

    [Fact]
    public void Logs_that_grow_shrink_and_share_entries_are_saved_as_plain_JSON_saves_them()
    {
        var random = new Rng(6824);
        var logs = Enumerable.Range(0, 12).Select(_ => new List<Entry>()).ToList();
        for (var step = 0; step < 3000; step++)
        {
            var log = random.Pick(logs);
            var keptCount = random.Chance(0.1) ? random.Next(log.Count + 1) : log.Count;
            log.RemoveRange(keptCount, log.Count - keptCount);
            if (random.Chance(0.2)) log.AddRange([.. random.Pick(logs).Skip(keptCount)]);
            else if (random.Chance(0.1) && log.Count > 0) log[random.Next(log.Count)] = new(step, "replaced");
            else log.Add(random.Chance(0.05) ? null! : new(step, $"\"é\" {step}"));

            var state = new State<Entry>(log, [.. log.Take(5)]);
            Assert.Equal(JsonSerializer.SerializeToUtf8Bytes(state), StateJson.Serialize(state));
        }
    }

    [Fact]
    public void An_entry_that_can_change_is_saved_with_its_latest_value()
    {
        var state = new State<Counter>([new()], []);
        StateJson.Serialize(state);

        state.Log[0].Value = 7;

        Assert.Equal(7, StateJson.Deserialize<State<Counter>>(StateJson.Serialize(state))!.Log[0].Value);
    }

    [Fact]
    public void An_entry_that_was_saved_before_is_only_copied()
    {
        var entries = Enumerable.Range(0, 100).Select(number => new CountedEntry(number)).ToList();
        StateJson.Serialize(entries);
        CountedEntry.Writes = 0;

        entries.Add(new(100));
        StateJson.Serialize(entries);

        Assert.Equal(1, CountedEntry.Writes);
    }

    [Fact]
    public void A_log_that_is_filled_in_place_comes_back()
    {
        var json = StateJson.Serialize(new FilledState { Log = { new(1, "x=1") } });

        Assert.Equal([new(1, "x=1")], StateJson.Deserialize<FilledState>(json)!.Log);
    }

    private sealed class FilledState
    {
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public List<Entry> Log { get; init; } = [];
    }

    private sealed record CountedEntry(int Number) : IJsonOnSerializing
    {
        public static int Writes { get; set; }

        public void OnSerializing() => Writes++;
    }
}
