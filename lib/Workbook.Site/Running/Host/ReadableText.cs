using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.DotNet.Interactive.Formatting;

namespace Workbook.Site.Running.Host;

/// <summary>
/// Plain text for values that .NET Interactive prints badly. It takes an array of tuples for a
/// tuple, and prints NBitcoin's hashes as "Size: 32".
/// </summary>
internal static class ReadableText
{
    private const string Plain = PlainTextFormatter.MimeType;

    /// <summary>NBitcoin's types whose <c>ToString</c> says more than their properties.</summary>
    private static readonly string[] Printable =
    [
        "uint256", "uint160", "Money", "FeeRate", "Target", "LockTime", "Sequence", "OutPoint", "Network",
        "Script", "WitScript", "Op", "PubKey", "TaprootPubKey", "KeyId", "WitKeyId", "ScriptId", "WitScriptId",
        "IBitcoinString", "KeyPath", "HDFingerprint", "Mnemonic", "TransactionSignature",
    ];

    internal static void Register()
    {
        var ofArrays = Formatter.GetPreferredFormatterFor(typeof(Array), Plain);
        Formatter.Register<ITuple>((tuple, context) =>
            Join("(", Enumerable.Range(0, tuple.Length).Select(index => tuple[index]), ")", context));
        Formatter.Register<Array>((array, context) =>
        {
            if (!HoldsTuples(array.GetType())) return ofArrays.Format(array, context);
            var limit = Formatter.ListExpansionLimit;
            var ending = array.Length > limit ? $" ... ({array.Length - limit} more) ]" : " ]";
            return Join("[ ", array.Cast<object?>().Take(limit), ending, context);
        });
        AppDomain.CurrentDomain.AssemblyLoad += (_, loaded) => RegisterNBitcoin(loaded.LoadedAssembly);
    }

    private static void RegisterNBitcoin(Assembly assembly)
    {
        if (assembly.GetName().Name != "NBitcoin") return;
        foreach (var type in Printable.Select(name => assembly.GetType($"NBitcoin.{name}")).OfType<Type>())
            Formatter.Register(type, (object value, TextWriter writer) => writer.Write(value.ToString()));
    }

    private static bool HoldsTuples(Type type) =>
        type.GetElementType() is { } item ? HoldsTuples(item) : type.IsAssignableTo(typeof(ITuple));

    private static bool Join(string opening, IEnumerable<object?> items, string ending, FormatContext context)
    {
        context.Writer.Write(opening);
        foreach (var (index, item) in items.Index())
        {
            if (index > 0) context.Writer.Write(", ");
            item.FormatTo(context, Plain);
        }

        context.Writer.Write(ending);
        return true;
    }
}
