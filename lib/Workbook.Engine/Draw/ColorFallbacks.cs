using System.Globalization;
using System.Text.RegularExpressions;

namespace Workbook.Draw;

/// <summary>
/// Gives a style sheet plain colors for browsers that lack <c>light-dark()</c> or
/// <c>color-mix()</c>. A second declaration is not enough: a browser accepts every value that has a
/// variable in it, and paints black when it later can't compute that value.
/// </summary>
internal static partial class ColorFallbacks
{
    /// <summary>Balanced parentheses. The group <c>open</c> counts the unclosed ones.</summary>
    private const string ParenthesesPattern = @"\((?>[^()]+|(?<open>\()|(?<-open>\)))*(?(open)(?!))\)";

    /// <summary>One argument of a function. It may call other functions.</summary>
    private const string ArgumentPattern = $"(?:[^(),]|{ParenthesesPattern})+";

    /// <summary>
    /// Repeats each rule that uses one of the functions, for those browsers only. They get the
    /// light color of a pair, and the larger part of a mixture.
    /// </summary>
    public static string AddTo(string css)
    {
        css = AddFallbackRules(css, LightDarkPattern(), "light-dark(red, red)", PickLightColor);
        return AddFallbackRules(css, ColorMixPattern(), "color-mix(in srgb, red, red)", PickMainColor);
    }

    private static string AddFallbackRules(string css, Regex function, string sampleCall, MatchEvaluator pickColor) =>
        RulePattern().Replace(css, rule =>
        {
            if (!function.IsMatch(rule.Value)) return rule.Value;

            var fallbackRule = function.Replace(rule.Value.Trim(), pickColor);
            return $"{rule.Value}\n@supports not (color: {sampleCall}) {{ {fallbackRule} }}";
        });

    private static string PickLightColor(Match pair) => pair.Groups["light"].Value.Trim();

    private static string PickMainColor(Match mixture)
    {
        var share = int.Parse(mixture.Groups["share"].Value, CultureInfo.InvariantCulture);
        return mixture.Groups[share >= 50 ? "first" : "second"].Value.Trim();
    }

    /// <summary>A rule that has no other rules inside it.</summary>
    [GeneratedRegex(@"(?<=^|[{}]|\*/)[^{}/;]+\{[^{}]*\}")]
    private static partial Regex RulePattern();

    [GeneratedRegex($@"light-dark\((?<light>{ArgumentPattern}),{ArgumentPattern}\)")]
    private static partial Regex LightDarkPattern();

    [GeneratedRegex($@"color-mix\(in \w+,(?<first>{ArgumentPattern}) (?<share>\d+)%,(?<second>{ArgumentPattern})\)")]
    private static partial Regex ColorMixPattern();
}
