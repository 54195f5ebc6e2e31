using System.Text.Json;
using Workbook.Draw;
using Workbook.Parts.Keys;

namespace Workbook.Ethereum;

/// <summary>The outcome of one published test.</summary>
/// <param name="Group">The part of the machine that it tests.</param>
/// <param name="Name">The test's published name.</param>
/// <param name="Results">The number of expected results.</param>
/// <param name="Right">The number of results that our machine reproduces.</param>
public sealed record PublishedTest(string Group, string Name, int Results, int Right);

/// <summary>A sample of Ethereum's official tests for the EVM, from <c>data/ethereum</c>.</summary>
public static partial class PublishedTests
{
    /// <summary>Maps a word in a group's name to its topic. The first match wins.</summary>
    private static readonly (string Word, string About)[] Themes =
    [
        ("vm", "single instructions, at the prices of 2015"), ("PreCompiled", "built-in contracts"),
        ("Knowledge", "built-in contracts"), ("Create", "new contracts"), ("Init", "new contracts"),
        ("Code", "new contracts"), ("Call", "calls"), ("Mem", "memory"), ("Return", "calls"), ("Revert", "calls"),
        ("EIP", "prices"), ("SStore", "storage"), ("Refund", "storage"), ("Random", "random programs"),
        ("", "everything else"),
    ];

    /// <summary>
    /// Runs the selected tests, and shows how many results are correct for each topic.
    /// </summary>
    public static Table Run()
    {
        var tests = Selection("state").Select(RunTransactions)
            .Concat(Selection("programs").Select(RunProgram))
            .ToList();
        return Table.Of(
            $"{tests.Sum(test => test.Right)} of {tests.Sum(test => test.Results)} results are right",
            tests.GroupBy(
                test => Themes.First(theme => test.Group.Contains(theme.Word, StringComparison.Ordinal)).About)
                .OrderByDescending(group => group.Count()),
            ("about", group => group.Key),
            ("results", group => group.Sum(test => test.Results)),
            ("right", group => group.Sum(test => test.Right)));
    }

    /// <summary>The lines of a file of the selection.</summary>
    internal static IEnumerable<string> Selection(string name)
    {
        using var file = typeof(PublishedTests).Assembly.GetManifestResourceStream($"ethereum-{name}.jsonl")!;
        using var reader = new StreamReader(file);
        while (reader.ReadLine() is { } line) yield return line;
    }

    /// <summary>
    /// Runs the variants of one transaction under the Cancun rules, and compares each resulting
    /// state root.
    /// </summary>
    internal static PublishedTest RunTransactions(string line)
    {
        using var parsed = JsonDocument.Parse(line);
        var test = parsed.RootElement;
        var block = Block(test.GetProperty("env"));
        var post = test.GetProperty("post").EnumerateArray().ToList();
        return new(
            Text(test, "group"), Text(test, "name"), post.Count, post.Count(result => IsRight(test, block, result)));
    }

    /// <summary>
    /// Runs one program under the rules of 2015, and compares its remaining gas, output and
    /// accounts.
    /// </summary>
    internal static PublishedTest RunProgram(string line)
    {
        using var parsed = JsonDocument.Parse(line);
        var test = parsed.RootElement;
        var state = State(test.GetProperty("pre"));
        var ended = Prepare(test, state)();
        bool isRight;
        if (test.TryGetProperty("post", out var post))
        {
            isRight = ended.Gas == Long(test, "gas")
                && ended.Output.AsSpan().SequenceEqual(Bytes(test, "out"))
                && HashOf(state.Logs) == Word(test, "logs");
            state.EndTransaction();
            isRight &= state.Root == State(post).Root;
        }
        else
        {
            isRight = ended.Ending == Ending.Halted;
        }

        return new(Text(test, "group"), Text(test, "name"), 1, isRight ? 1 : 0);
    }

    /// <summary>Prepares a published program, to measure the machine's speed.</summary>
    /// <returns>Its name, and a function that runs it and returns the gas used.</returns>
    public static (string Name, Func<long> Run) Program(string line)
    {
        using var parsed = JsonDocument.Parse(line);
        var (gas, run) =
            (Long(parsed.RootElement.GetProperty("exec"), "gas"), Prepare(parsed.RootElement, new WorldState()));
        return (Text(parsed.RootElement, "name"), () => gas - run().Gas);
    }

    private static Func<CallResult> Prepare(JsonElement test, WorldState state)
    {
        var exec = test.GetProperty("exec");
        var evm = new Evm(state, Block(test.GetProperty("env")), Fork.Frontier)
        {
            Origin = Account(exec, "origin"),
            GasPrice = Word(exec, "gasPrice"),
        };
        var call = new Call(
            Account(exec, "caller"), Account(exec, "address"), new Code(Bytes(exec, "code")), Bytes(exec, "data"),
            Word(exec, "value"), Long(exec, "gas"));
        return () => evm.Run(call with { MovesValue = false });
    }

    private static bool IsRight(JsonElement test, BlockContext block, JsonElement result)
    {
        var (state, pays, which) =
            (State(test.GetProperty("pre")), test.GetProperty("transaction"), result.GetProperty("indexes"));
        var transaction = Transaction(pays, which).Sign(PrivateKey.Parse(Word(pays, "secretKey").ToBytes()));
        var isRefused = false;
        IReadOnlyList<Log> logs = [];
        try
        {
            logs = new TransactionRun(state, block).Run(Ethereum.Transaction.Parse(transaction.ToBytes())).Logs;
        }
        catch (EthereumException)
        {
            isRefused = true;
        }

        return isRefused == result.TryGetProperty("expectException", out _)
            && transaction.Sender() == Account(pays, "sender")
            && state.Root == Word(result, "hash")
            && HashOf(logs) == Word(result, "logs");
    }

    private static Transaction Transaction(JsonElement test, JsonElement which)
    {
        var (data, to) = (which.GetProperty("data").GetInt32(), Text(test, "to"));
        var access = test.TryGetProperty("accessLists", out var lists)
            && lists.GetArrayLength() > data
            && lists[data].ValueKind == JsonValueKind.Array
            ? lists[data].EnumerateArray()
                .Select(entry => new AccessEntry(Account(entry, "address"), Words(entry, "storageKeys")))
                .ToList() : null;
        var hasTip = test.TryGetProperty("maxFeePerGas", out _);
        var hasBlobs = test.TryGetProperty("blobVersionedHashes", out _);
        return new()
        {
            Type = hasBlobs ? 3 : hasTip ? 2 : access is not null ? 1 : 0,
            Nonce = (ulong)Word(test, "nonce"),
            MaxFee = Word(test, hasTip ? "maxFeePerGas" : "gasPrice"),
            MaxTip = hasTip ? Word(test, "maxPriorityFeePerGas") : default,
            GasLimit = (ulong)Word(test.GetProperty("gasLimit")[which.GetProperty("gas").GetInt32()]),
            To = to.Length == 0 ? null : Address.Parse(to),
            Value = Word(test.GetProperty("value")[which.GetProperty("value").GetInt32()]),
            Data = Bytes(test.GetProperty("data")[data]),
            AccessList = access ?? [],
            MaxFeePerBlobGas = hasBlobs ? Word(test, "maxFeePerBlobGas") : default,
            BlobHashes = hasBlobs ? Words(test, "blobVersionedHashes") : [],
        };
    }
}
