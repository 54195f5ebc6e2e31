using System.Text;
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
public static class PublishedTests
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
        var ended = Execute(test, state);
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

    /// <summary>Runs a published program, for a comparison with another machine.</summary>
    /// <returns>Its name, the gas that it used, and the bytes that it returned.</returns>
    public static (string Name, long Gas, byte[] Output) Execute(string line)
    {
        using var parsed = JsonDocument.Parse(line);
        var test = parsed.RootElement;
        var ended = Execute(test, State(test.GetProperty("pre")));
        return (Text(test, "name"), Long(test.GetProperty("exec"), "gas") - ended.Gas, ended.Output);
    }

    private static CallResult Execute(JsonElement test, WorldState state)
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
        return evm.Run(call with { MovesValue = false });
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

    // The parsers of the test files, in which all numbers are hexadecimal strings.

    /// <summary>Checks an RLP test: a valid encoding, or one that must be refused.</summary>
    internal static bool IsEncodingRight(string line)
    {
        using var parsed = JsonDocument.Parse(line);
        var (content, encoded) = (parsed.RootElement.GetProperty("in"), Bytes(parsed.RootElement, "out"));
        try
        {
            var read = Rlp.Parse(encoded).ToBytes();
            return content.ToString() != "INVALID"
                && read.AsSpan().SequenceEqual(encoded)
                && Item(content).ToBytes().AsSpan().SequenceEqual(encoded);
        }
        catch (FormatException)
        {
            return content.ToString() == "INVALID";
        }
    }

    /// <summary>Checks a trie test: keys and values, with the expected root.</summary>
    internal static bool IsTrieRight(string line)
    {
        using var parsed = JsonDocument.Parse(line);
        var (test, entries) = (parsed.RootElement, new Dictionary<string, byte[]>());
        var pairs = test.GetProperty("in");
        var all = pairs.ValueKind == JsonValueKind.Array
            ? pairs.EnumerateArray().Select(pair => (pair[0].GetString()!, pair[1].GetString()))
            : pairs.EnumerateObject().Select(pair => (pair.Name, pair.Value.GetString()));
        foreach (var (key, value) in all) entries[Convert.ToHexString(TextOrBytes(key))] = TextOrBytes(value ?? "");
        var trie = new MerkleTrie(
            entries.Select(pair => (Convert.FromHexString(pair.Key), pair.Value)),
            test.GetProperty("secure").GetBoolean());
        return trie.Root == Word(test, "root");
    }

    private static Rlp Item(JsonElement content) => content.ValueKind switch
    {
        JsonValueKind.Array => Rlp.List([.. content.EnumerateArray().Select(Item)]),
        JsonValueKind.Number => content.GetUInt64(),
        _ => Encoding.UTF8.GetBytes(content.GetString()!),
    };

    private static byte[] TextOrBytes(string text) =>
        text is ['0', 'x', .. var digits] ? Convert.FromHexString(digits) : Encoding.UTF8.GetBytes(text);

    private static WorldState State(JsonElement accounts)
    {
        var state = new WorldState();
        foreach (var account in accounts.EnumerateObject())
        {
            state.With(
                Address.Parse(account.Name),
                Word(account.Value, "balance"),
                (ulong)Word(account.Value, "nonce"),
                new Code(Bytes(account.Value, "code")),
                account.Value.GetProperty("storage")
                    .EnumerateObject()
                    .Select(slot => (UInt256.Read(Convert.FromHexString(slot.Name[2..])), Word(slot.Value))));
        }

        return state;
    }

    private static BlockContext Block(JsonElement block) => new()
    {
        Number = (ulong)Word(block, "currentNumber"),
        Time = (ulong)Word(block, "currentTimestamp"),
        Coinbase = Account(block, "currentCoinbase"),
        GasLimit = Long(block, "currentGasLimit"),
        PrevRandao = Word(block, block.TryGetProperty("currentRandom", out _) ? "currentRandom" : "currentDifficulty"),
        BaseFee = block.TryGetProperty("currentBaseFee", out var fee) ? Word(fee) : default,
        ExcessBlobGas = block.TryGetProperty("currentExcessBlobGas", out var excess) ? Word(excess) : default,
        HashOf = number => Keccak256.Hash(number.ToString(System.Globalization.CultureInfo.InvariantCulture)),
    };

    private static UInt256 HashOf(IEnumerable<Log> logs) =>
        Keccak256.Hash(Rlp.List([.. logs.Select(log => log.ToRlp())]).ToBytes());

    private static string Text(JsonElement from, string name) => from.GetProperty(name).GetString()!;

    private static byte[] Bytes(JsonElement from, string name) => Bytes(from.GetProperty(name));

    private static byte[] Bytes(JsonElement text) =>
        Convert.FromHexString(text.GetString()! is ['0', 'x', ..] hex ? hex[2..] : text.GetString()!);

    private static UInt256 Word(JsonElement from, string name) => Word(from.GetProperty(name));

    private static UInt256 Word(JsonElement text) => UInt256.Read(Bytes(text));

    private static long Long(JsonElement from, string name) => (long)(ulong)Word(from, name);

    private static Address Account(JsonElement from, string name) => Address.Parse(Text(from, name));

    private static List<UInt256> Words(JsonElement from, string name) =>
        [.. from.GetProperty(name).EnumerateArray().Select(Word)];
}
