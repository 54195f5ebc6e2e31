using System.Text;
using System.Text.Json;

namespace Workbook.Ethereum;

/// <summary>Parses the test files, in which all numbers are hexadecimal strings.</summary>
public static partial class PublishedTests
{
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
