using System.Runtime.CompilerServices;
using Microsoft.DotNet.Interactive.Formatting;

namespace Workbook.Cells;

/// <summary>
/// Plain text for values that .NET Interactive prints badly. It takes an array of tuples for a
/// tuple, and prints NBitcoin's hashes as "Size: 32".
/// </summary>
internal static class ReadableText
{
    private const string PlainMimeType = PlainTextFormatter.MimeType;

    internal static void Register()
    {
        var arrayFormatter = Formatter.GetPreferredFormatterFor(typeof(Array), PlainMimeType);
        Formatter.Register<ITuple>((tuple, context) =>
            WriteItems("(", Enumerable.Range(0, tuple.Length).Select(index => tuple[index]), ")", context));
        Formatter.Register<Array>((array, context) =>
        {
            if (!HoldsTuples(array.GetType())) return arrayFormatter.Format(array, context);
            var limit = Formatter.ListExpansionLimit;
            var ending = array.Length > limit ? $" ... ({array.Length - limit} more) ]" : " ]";
            return WriteItems("[ ", array.Cast<object?>().Take(limit), ending, context);
        });
        NBitcoinText.Register();
    }

    private static bool HoldsTuples(Type type) =>
        type.GetElementType() is { } item ? HoldsTuples(item) : type.IsAssignableTo(typeof(ITuple));

    private static bool WriteItems(string opening, IEnumerable<object?> items, string ending, FormatContext context)
    {
        context.Writer.Write(opening);
        foreach (var (index, item) in items.Index())
        {
            if (index > 0) context.Writer.Write(", ");
            item.FormatTo(context, PlainMimeType);
        }

        context.Writer.Write(ending);
        return true;
    }
}
