using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>
/// The people and machines of <c>cast.svg</c>, for diagrams. A name decides its symbol, so Alice
/// looks the same in every picture, and no caller has to say that she is a person.
/// </summary>
internal static partial class Cast
{
    /// <summary>
    /// Replaces <c>cast-</c> in the symbols' IDs. A diagram carries only the symbols that it uses.
    /// If a stage on the same page found an original ID, it would not load the full set.
    /// </summary>
    private const string IdPrefix = "wb-cast-";

    /// <summary>Numbered clients cycle through this many of the first people.</summary>
    private const int ClientFaceCount = 4;

    private static readonly (string Symbol, int ShirtHue)[] People =
        [("person", 2), ("person-2", 1), ("person-3", 3), ("person-4", 0), ("person-5", 2), ("person-6", 3)];

    private static readonly (string Symbol, string Names)[] Roles =
    [
        ("person", "alice ada grace client clients clerk customer user browser writer"),
        ("person-2", "bob ben bo frank owner reader"),
        ("person-3", "carol cy cleo erin"),
        ("person-4", "dave dan di charlie trent auditor attacker thief"),
        ("person-5", "ann anna"),
        ("person-6", "eve mallory"),
        ("disk", "database disk storage petal gaia"),
        ("cache", "cache memcache memcached mc"),
        ("server", "s server servers master primary backup standby coordinator controller worker workers replica "
            + "replicas head middle tail follower authority ws zookeeper"),
        ("server-candidate", "candidate"),
        ("server-leader", "leader"),
    ];

    private static readonly Dictionary<string, XElement> SymbolsByHref = XElement
        .Parse(EmbeddedAssets.Engine.ReadText("cast.svg").Replace("cast-", IdPrefix))
        .Elements().ToDictionary(symbol => $"#{symbol.Attribute("id")!.Value}");

    /// <summary>The symbol for <c>Bob</c>, <c>c2</c> or <c>web server</c>; null for none.</summary>
    public static string? FindSymbol(string name)
    {
        var parts = NamePattern().Match(name).Groups;
        var word = parts["word"].Value;
        var lastDigit = parts["digit"].Value;
        var isClient = word is "c" or "u" or "client";
        if (isClient && lastDigit.Length == 1)
        {
            // Client 1 gets the first face. One more cycle keeps client 0 from becoming negative.
            var clientNumber = lastDigit[0] - '0';
            return SymbolOfClient(clientNumber - 1 + ClientFaceCount);
        }

        foreach (var (symbol, names) in Roles)
        {
            if (names.Split(' ').Contains(word.ToLowerInvariant())) return symbol;
        }

        return null;
    }

    /// <summary>A node is a server, unless its name says otherwise.</summary>
    public static string SymbolOfNode(string name) => FindSymbol(name) ?? "server";

    public static string SymbolOfClient(int number) => People[number % ClientFaceCount].Symbol;

    /// <summary>The hue of a person's shirt; null for any other symbol.</summary>
    public static int? ShirtHueOf(string? symbol) =>
        People.Where(person => person.Symbol == symbol).Select(person => (int?)person.ShirtHue).FirstOrDefault();

    /// <summary>Whether a role is a leader's: <c>leader of term 3</c>, <c>primary</c>.</summary>
    public static bool IsLeaderRole(string role) =>
        role.Split(' ', ',')[0].ToLowerInvariant() is "leader" or "leads" or "primary";

    /// <summary>Draws a symbol with its feet at a point. It is 80 pixels high at scale 1.</summary>
    public static XElement Draw(string symbol, double x, double y, double scale) => Svg.Element("use",
        new XAttribute("href", $"#{IdPrefix}{symbol}"),
        new XAttribute("transform", FormattableString.Invariant($"translate({x:0.#} {y:0.#}) scale({scale})")));

    /// <summary>Adds the symbols that a drawing uses, and no others.</summary>
    public static XElement AddUsedSymbols(XElement svg)
    {
        var usedSymbols = FindUsedSymbols(svg).Distinct().ToList();
        foreach (var symbol in usedSymbols) svg.Add(new XElement(symbol));
        return svg;
    }

    /// <summary>An invisible drawing that defines symbols for the HTML around it.</summary>
    public static string DefineSymbols(IEnumerable<string> symbols)
    {
        var uses = symbols.Distinct().Select(symbol => Draw(symbol, x: 0, y: 0, scale: 1));
        var hiddenSvg =
            Svg.Element("svg", new XAttribute("style", "display:none"), new XAttribute("aria-hidden", true), uses);
        return Svg.ToMarkup(AddUsedSymbols(hiddenSvg));
    }

    /// <summary>Removes the symbols that the same HTML, or the other one, already has.</summary>
    public static string RemoveRepeatedSymbols(string html, string otherHtml = "")
    {
        var seenSymbols = DefinitionPattern().Matches(otherHtml).Select(symbol => symbol.Value).ToHashSet();
        return DefinitionPattern().Replace(html, symbol =>
        {
            var isFirstCopy = seenSymbols.Add(symbol.Value);
            return isFirstCopy ? symbol.Value : "";
        });
    }

    private static IEnumerable<XElement> FindUsedSymbols(XElement drawing)
    {
        foreach (var use in drawing.Descendants(Svg.Namespace + "use"))
        {
            var symbol = SymbolsByHref[use.Attribute("href")!.Value];
            foreach (var nestedSymbol in FindUsedSymbols(symbol)) yield return nestedSymbol;
            yield return symbol;
        }
    }

    /// <summary>One or two words, and perhaps a number or a letter: <c>cache X</c>.</summary>
    [GeneratedRegex(@"^(?:\S+[ -])??(?<word>[A-Za-z]+)(?:[ -]?(?<digit>[0-9])+| [A-Z])?$")]
    private static partial Regex NamePattern();

    [GeneratedRegex("<symbol .*?</symbol>")]
    private static partial Regex DefinitionPattern();
}
