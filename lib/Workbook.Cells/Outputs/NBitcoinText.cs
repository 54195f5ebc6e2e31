using System.Net;
using System.Reflection;
using Microsoft.DotNet.Interactive.Formatting;

namespace Workbook.Cells;

/// <summary>
/// Short texts for NBitcoin's values, whose properties would fill thousands of lines. The notebook
/// brings the package, so this class knows its types only by name.
/// </summary>
internal static class NBitcoinText
{
    private const int MaxItems = 10;

    /// <summary>The types whose <c>ToString</c> says more than their properties.</summary>
    private static readonly string[] PrintableTypes =
    [
        "uint256", "uint160", "Money", "FeeRate", "Target", "LockTime", "Sequence", "OutPoint", "Network",
        "Script", "WitScript", "Op", "PubKey", "TaprootPubKey", "KeyId", "WitKeyId", "ScriptId", "WitScriptId",
        "IBitcoinString", "KeyPath", "HDFingerprint", "Mnemonic", "TransactionSignature", "ChainedBlock",
    ];

    internal static void Register()
    {
        AppDomain.CurrentDomain.AssemblyLoad += (_, loaded) => Register(loaded.LoadedAssembly);
        // In a page, a stage may have loaded the package before the first cell runs.
        foreach (var assembly in AppDomain.CurrentDomain.GetAssemblies()) Register(assembly);
    }

    private static void Register(Assembly assembly)
    {
        if (assembly.GetName().Name != "NBitcoin") return;
        foreach (var name in PrintableTypes) AddFormatter(name, value => $"{value}");
        AddFormatter("BlockHeader", FormatHeader);
        AddFormatter("TxIn", FormatInput);
        AddFormatter("TxOut", FormatOutput);
        AddFormatter("Transaction", FormatTransaction);
        AddFormatter("Block", FormatBlock);

        void AddFormatter(string name, Func<object, string> format)
        {
            if (assembly.GetType($"NBitcoin.{name}") is not { } type) return;
            Formatter.Register(type, (object value, TextWriter writer) => writer.Write(format(value)));
            Formatter.Register(
                type,
                (object value, TextWriter writer) => writer.Write(
                    $"<div class=\"dni-plaintext\"><pre>{WebUtility.HtmlEncode(format(value))}</pre></div>"),
                HtmlFormatter.MimeType);
        }
    }

    private static string FormatTransaction(object transaction) => FormatId(transaction)
        + FormatItems(transaction, "Inputs", FormatInput)
        + FormatItems(transaction, "Outputs", FormatOutput);

    private static string FormatBlock(object block) =>
        FormatHeader(GetProperty(block, "Header")) + FormatItems(block, "Transactions", FormatId);

    private static string FormatHeader(object header) => $"""
        header {HashOf(header)}
          Version: {GetProperty(header, "Version")}
          HashPrevBlock: {GetProperty(header, "HashPrevBlock")}
          HashMerkleRoot: {GetProperty(header, "HashMerkleRoot")}
          BlockTime: {GetProperty(header, "BlockTime"):yyyy-MM-dd HH:mm:ss} UTC
          Bits: {ToCompactBits(GetProperty(header, "Bits")!):x8}
          Nonce: {GetProperty(header, "Nonce")}
        """;

    /// <summary>NBitcoin can't print a new header's target in full.</summary>
    private static object? ToCompactBits(object target) =>
        target.GetType().GetMethod("ToCompact")!.Invoke(target, null);

    private static string FormatId(object transaction) => $"transaction {HashOf(transaction)}";

    private static string FormatInput(object input) => $"spends {GetProperty(input, "PrevOut")}";

    private static string FormatOutput(object output) =>
        $"pays {GetProperty(output, "Value")} BTC to {GetProperty(output, "ScriptPubKey")}";

    private static string FormatItems(object owner, string property, Func<object, string> format)
    {
        var items = (IReadOnlyList<object>)GetProperty(owner, property);
        return string.Concat(items.Take(MaxItems).Select(item => $"\n  {format(item)}"))
            + (items.Count > MaxItems ? $"\n  and {items.Count - MaxItems} more" : "");
    }

    private static object GetProperty(object owner, string property) =>
        owner.GetType().GetProperty(property)!.GetValue(owner)!;

    private static object? HashOf(object owner) => owner.GetType().GetMethod("GetHash", [])!.Invoke(owner, null);
}
