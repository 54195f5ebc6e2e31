using System.Diagnostics.CodeAnalysis;

namespace Workbook.Notebooks;

/// <summary>Makes plotly.js show data as it is written, instead of reading it as markup.</summary>
internal static class ChartText
{
    /// <summary>
    /// Every JavaScript object has these members. plotly.js keeps an axis's labels in an object, so
    /// it would lose the bar of such a label.
    /// </summary>
    private static readonly string[] ObjectMembers =
    [
        "constructor", "hasOwnProperty", "isPrototypeOf", "propertyIsEnumerable", "toLocaleString", "toString",
        "valueOf", "__proto__", "__defineGetter__", "__defineSetter__", "__lookupGetter__", "__lookupSetter__",
    ];

    /// <summary>
    /// Escapes tags, entities, the <c>%{x}</c> of templates and the <c>$x$</c> of formulas. Different
    /// texts stay different. An HTML encoder won't do, because plotly.js doesn't know <c>&amp;quot;</c>.
    /// </summary>
    [return: NotNullIfNotNull(nameof(text))]
    public static string? Escape(string? text)
    {
        if (text is null) return null;
        if (ObjectMembers.Contains(text)) return $"&#{(int)text[0]};{text[1..]}";

        return text.Replace("&", "&amp;")
            .Replace("<", "&lt;")
            .Replace(">", "&gt;")
            .Replace("%{", "%&#123;")
            .Replace("$", "&#36;");
    }
}
