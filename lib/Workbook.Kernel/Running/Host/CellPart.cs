using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running.Packages;

namespace Workbook.Kernel.Running.Host;

/// <summary>A stretch of C# in a cell, or one of .NET Interactive's magic commands.</summary>
/// <param name="Magic">The command's name, such as <c>#!time</c>; null for C#.</param>
/// <param name="Text">The part's lines.</param>
/// <param name="Line">The number of its first line in the cell, from 1.</param>
internal sealed partial record CellPart(string? Magic, string Text, int Line)
{
    private static readonly string[] SupportedMagics =
        ["#!time", "#!who", "#!whos", "#!html", "#!value", "#!set", "#!share", "#!import"];

    /// <summary>
    /// The text with empty lines in front, so that each line keeps its number in the cell.
    /// </summary>
    internal string Code => new string('\n', Line - 1) + Text;

    /// <summary>A magic command's own line.</summary>
    internal string Command => Text.Split('\n')[0].Trim();

    /// <summary>The lines that <c>#!html</c> or <c>#!value</c> takes; otherwise empty.</summary>
    internal string Body => Text.Split('\n', 2) is [_, var body] ? body.TrimEnd('\r', '\n') : "";

    /// <summary>Cuts a cell at its magic commands. Their texts add up to the cell.</summary>
    internal static IReadOnlyList<CellPart> Of(string source)
    {
        List<CellPart> parts = [];
        var line = 1;
        while (source.Length > 0)
        {
            var part = FindFirstMagic(source) switch
            {
                null => new CellPart(Magic: null, source, line),
                { Index: > 0 } later => new(Magic: null, source[..later.Index], line),
                var magic => new(magic.Groups["name"].Value, magic.Value, line),
            };
            parts.Add(part);
            source = source[part.Text.Length..];
            line += part.Text.AsSpan().Count('\n');
        }

        return parts;
    }

    /// <summary>The error for an unknown command or a malformed package; otherwise null.</summary>
    internal ErrorOutput? FindError()
    {
        if (Magic is null) return FindMalformedPackage();
        if (SupportedMagics.Contains(Magic)) return null;
        if (Magic == "#i")
            return CreateError(
                "“#i” does not work here: name the package source in a NuGet.Config beside the notebook.");

        var kernel = Magic["#!".Length..];
        var isCSharp = CellLanguage.IsCSharp(kernel);
        if (isCSharp && Text.Trim() == Magic) return null;
        if (!isCSharp && CellLanguage.TitleOf(kernel) is { } language)
            return CreateError($"“{Magic}” begins {language}, which does not run here: write this cell in C#.");

        var alternatives = string.Join(", ", SupportedMagics);
        return CreateError($"“{Text.Trim()}” is not a magic command here: remove it, or use {alternatives}.");
    }

    internal ErrorOutput CreateError(string sentence, int lineOffset = 0)
    {
        var message = Magic is null ? sentence : $"{sentence}\n{PolyglotAdvice.SeeGuide}";
        return new("Directive", message, $"line {Line + lineOffset}");
    }

    /// <summary>Scripting would read a malformed package as the name of a file.</summary>
    private ErrorOutput? FindMalformedPackage()
    {
        foreach (var directive in CellEngine.Parse(Text).GetCompilationUnitRoot().GetReferenceDirectives())
        {
            var line = directive.ToString().Trim();
            var argument = line["#r".Length..].TrimStart(' ', '\t', '"');
            if (!PackageDirective.IsPackageReference(argument)) continue;

            var reference = directive.File.ValueText;
            if (!directive.ContainsDiagnostics && PackageDirective.Parse(reference) is not null) continue;

            var wrongText = directive.ContainsDiagnostics ? line : reference;
            return CreateError(
                $"“{wrongText}” is not a valid package reference; write it as #r \"nuget: Name, Version\".",
                directive.GetLocation().GetLineSpan().StartLinePosition.Line);
        }

        return null;
    }

    /// <summary>C#'s parser decides, so a line in a string or a comment is no command.</summary>
    private static Match? FindFirstMagic(string source)
    {
        var matches = MagicPattern().Matches(source);
        if (matches.Count == 0) return null;

        var root = CellEngine.Parse(source).GetRoot();
        return matches.FirstOrDefault(match => root.FindTrivia(match.Groups["name"].Index).IsDirective);
    }

    /// <summary>
    /// A magic command, which is usually one line. <c>#!html</c> and <c>#!value</c> also take the
    /// lines up to the next command, unless a <c>--from-…</c> option supplies their content.
    /// </summary>
    [GeneratedRegex(
        @"^[ \t]*((?<name>#!(html|value))(?!\S|.* --from-).*(\n(?!#!).*)*|(?<name>#!\S*|#i\b).*)\n?",
        RegexOptions.Multiline)]
    private static partial Regex MagicPattern();
}
