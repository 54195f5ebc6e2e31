using System.Text.Json;
using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Check;

/// <summary>
/// A value is only a name. Whatever is written in place of 1, 2 and 3 (blanks, marks, nothing at
/// all), a history gets the same verdict.
/// </summary>
public sealed class ValueNameTests
{
    private static readonly string[] Plain = ["1", "2", "3"];

    private static readonly string[] Odd =
    [
        "New York", "New", "York", "York, New", "a,b", "[1 2]", "1 2", "#{1", "(", ")", "\"", "\" \"", "", " ", "nil",
        "-", "|", "=", ":1", "; 1", "# 1", "\\", "\\n", "a\nb", "T1: r x 1", "Ω–é",
    ];

    /// <summary>
    /// One client uses the object; now and then an answer is another one. Numbers are those of the
    /// values, a list is what is read as a whole. (To a key/value store the empty text is none.)
    /// </summary>
    private static readonly Dictionary<
        string, Func<List<int>, Rng, (string Function, object? Argument, object? Result)>> Objects = new()
        {
            ["set"] = (state, random) =>
            {
                var value = random.Next(3);
                if (random.Chance(0.4))
                    return ("read", null, random.Chance(0.2) ? new List<int> { value } : state.ToList());
                if (!state.Contains(value)) state.Add(value);
                return ("add", value, value);
            },
            ["queue"] = (state, random) =>
            {
                var value = random.Next(3);
                if (random.Chance(0.5))
                {
                    state.Add(value);
                    return ("enqueue", value, value);
                }

                object? first = state.Count == 0 ? null : state[0];
                if (state.Count > 0) state.RemoveAt(0);
                return ("dequeue", null, random.Chance(0.1) ? value : first);
            },
            ["register"] = (state, random) => Register(state, random, "write", "read"),
            ["kv"] = (state, random) => Register(state, random, "put", "get"),
        };

    public static TheoryData<string> Names => [.. Objects.Keys];

    [Theory, Slow]
    [MemberData(nameof(Names))]
    public void Operations_are_judged_whatever_their_values_are_called(string name) => SameVerdict(random =>
    {
        var state = new List<int>();
        return [.. Enumerable.Range(0, 6).Select(_ => Objects[name](state, random))];
    }, text => History.Parse(text).IsLinearizable(Model.Named(name)).Verdict, name == "kv" ? "" : null);

    [Fact]
    public void Transactions_are_judged_whatever_their_values_are_called() => SameVerdict(random =>
    {
        var (list, last) = (new List<int>(), (int?)null);
        return [.. Enumerable.Range(0, 3).Select(value =>
        {
            var seen = random.Chance(0.2) ? list.Take(1).ToList() : list.ToList();
            object?[] operations =
            [
                new object?[] { "r", "list", seen },
                new object?[] { "append", "list", value },
                new object?[] { "r", "x", random.Chance(0.2) ? null : last },
                new object?[] { "w", "x", value },
            ];
            list.Add(value);
            last = value;
            return ("txn", (object?)operations, (object?)operations);
        })];
    }, text =>
    {
        var history = TransactionHistory.Parse(text);
        Assert.Equal(history.ToString(), TransactionHistory.Parse(history.ToString()).ToString());
        return history.IsStrictlySerializable().Verdict;
    });

    [Fact]
    public void Sessions_are_judged_whatever_their_values_are_called()
    {
        foreach (var text in (string[])[
            "c1: put(x,1) put(x,2)\nc2: get(x)=1 get(x)=2",
            "c1: put(x,1) put(x,2)\nc2: get(x)=2 get(x)=1",
            "c1: put(x,1) put(y,2)\nc2: get_trans(x,y)=(-,2)",
        ])
        {
            foreach (var names in Seeded().Take(200))
            {
                var renamed = new CausalHistory(CausalHistory.Parse(text).Operations.Select(step => step with
                {
                    Session = $"{names[2]}{step.Session}",
                    Values = [.. step.Values.Select(
                        pair => ($"{names[2]}{pair.Key}",
                            pair.Value is null ? null : names[int.Parse(pair.Value) - 1]))],
                }));
                Assert.Equal(
                    CausalHistory.Parse(text).IsCausal().Anomaly,
                    CausalHistory.Parse(renamed.ToString()).IsCausal().Anomaly);
            }
        }
    }

    /// <summary>
    /// Two files hold <c>a|b</c> and <c>c</c>, or <c>a</c> and <c>b|c</c>: side by side that looks
    /// the same.
    /// </summary>
    [Fact]
    public void Forks_are_found_whatever_values_are_called()
    {
        Assert.Equal("yes, one history", Judged("1", "2", "3", "4"));
        Assert.Equal("yes, one history", Judged("a|b", "a", "c", "b|c"));
        Assert.Equal("yes, one history", Judged("a b", "a", "c", "b c"));

        static string Judged(string x, string otherX, string y, string otherY)
        {
            List<Operation> operations = [Write("x", x), Write("x", otherX), Write("y", y), Write("y", otherY)];
            operations =
            [
                .. operations.Select((write, client) => write with { Client = $"c{client}" }),
                Write("z", "5") with { Invoked = 91, Returned = 92 },
            ];
            operations.AddRange(new[] { ("z", "5"), ("x", x), ("y", y) }.Select((seen, place) => new Operation(
                "r", "read", 93 + (2 * place), 94 + (2 * place))
            { Key = seen.Item1, Result = seen.Item2 }));
            return new History(operations).IsForkConsistent().ToString();
        }

        static Operation Write(string key, string value) => new("w", "write", 0, 90) { Key = key, Argument = value };
    }

    private static (string, object?, object?) Register(List<int> state, Rng random, string write, string read)
    {
        var value = random.Next(3);
        if (random.Chance(0.5)) return (read, null, random.Chance(0.1) ? value : state.Count == 0 ? null : state[^1]);
        state.Add(value);
        return (write, value, value);
    }

    private static IEnumerable<string[]> Seeded()
    {
        for (var seed = 0UL; ; seed++)
        {
            string[] names = [.. Odd];
            new Rng(seed).Shuffle(names.AsSpan());
            yield return names[..3];
        }
    }

    private static void SameVerdict(
        Func<Rng, List<(string Function, object? Argument, object? Result)>> draw,
        Func<string, Verdict> judge,
        string? but = null)
    {
        var verdicts = new HashSet<Verdict>();
        foreach (var (seed, names) in Seeded().Where(names => !names.Contains(but)).Take(Seeds.Count(500)).Index())
        {
            var operations = draw(new Rng((ulong)seed));
            var expected = judge(Events(operations, Plain, isJson: false));
            verdicts.Add(expected);
            foreach (var isJson in (bool[])[true, false])
            {
                var events = Events(operations, names, isJson);
                Assert.True(expected == judge(events), $"seed {seed}: this should be a {expected}:\n{events}");
            }
        }

        Assert.True(
            verdicts.SetEquals([Verdict.Yes, Verdict.No]), "Some of these histories should be right, and some wrong.");
    }

    private static string Events(
        List<(string Function, object? Argument, object? Result)> operations, string[] names, bool isJson) =>
        string.Concat(operations.SelectMany(operation => new[]
        {
            Event("invoke", operation.Function, operation.Argument),
            Event("ok", operation.Function, operation.Result),
        })
            .Select(entry => isJson
                ? $"{{\"process\":0,\"type\":\"{entry.Type}\",\"f\":\"{entry.Function}\",\"value\":{Text(entry.Value, names, ",", "null")}}}\n"
                : $"{{:process 0, :type :{entry.Type}, :f :{entry.Function}, :value {Text(entry.Value, names, " ", "nil")}}}\n"));

    private static (string Type, string Function, object? Value) Event(string type, string function, object? value) =>
        (type, function, value);

    /// <summary>Texts in quotes are written alike in EDN and in JSON.</summary>
    private static string Text(object? value, string[] names, string separator, string nothing) => value switch
    {
        null => nothing,
        int number => JsonSerializer.Serialize(names[number]),
        string word => JsonSerializer.Serialize(word),
        IEnumerable<int> several =>
            $"[{string.Join(separator, several.Select(item => Text(item, names, separator, nothing)))}]",
        _ => $"[{string.Join(separator, ((object?[])value).Select(item => Text(item, names, separator, nothing)))}]",
    };
}
