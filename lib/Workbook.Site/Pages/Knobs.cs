using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;
using Microsoft.CodeAnalysis.Text;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// Finds the values in a cell that are worth changing: the seed of a run, a rule that is off or on,
/// and each number that the author passes by name. The page offers other values for them.
/// </summary>
/// <remarks>
/// Trying every value would multiply the time of a render. So the cell's published output decides
/// whether a reader is likely to see a difference.
/// </remarks>
internal static partial class Knobs
{
    private const string Seed = "seed";

    /// <summary>The names of those literals in one cell, by where they begin.</summary>
    public static IReadOnlyDictionary<int, string> In(SemanticModel model, TextSpan cell, CellRun? run)
    {
        var shown = string.Join('\n', run?.Outputs.Select(TextOf) ?? []);
        return (from literal in model.SyntaxTree.GetRoot().DescendantNodes(cell).OfType<LiteralExpressionSyntax>()
                where literal.Token.Value is int or bool
                let name = NameOf(literal, model)
                where name is not null && shown.Length > 0 && Matters(literal, name, shown, model)
                select (literal.SpanStart, name)).ToDictionary();
    }

    /// <summary>
    /// A cluster gives the same answers whatever its size and seed: that is its job. Its size shows
    /// only in an output that names its last machine, and its seed only in times or in the
    /// machines' roles. An extra client has nothing to do. <c>runs</c> only limits a search.
    /// </summary>
    private static bool Matters(LiteralExpressionSyntax literal, string name, string shown, SemanticModel model)
    {
        var type = literal.Parent?.Parent?.Parent switch
        {
            BaseObjectCreationExpressionSyntax creation => model.GetTypeInfo(creation).Type,
            InvocationExpressionSyntax call when name == Seed => model.GetTypeInfo(call).Type,
            _ => null,
        };
        if (type?.Name.EndsWith("Cluster", StringComparison.Ordinal) != true) return name != "runs";

        var machines = MachineNumber().Matches(shown).Select(number => number.Value).ToHashSet();
        return name switch
        {
            Seed => machines.Count > 1 || Time().IsMatch(shown),
            "clients" => false,
            [.., 's'] when literal.Token.Value is int => machines.Count > 1 && machines.Contains(literal.Token.Text),
            _ => true,
        };
    }

    private static string TextOf(CellOutput output) => output switch
    {
        StreamOutput stream => stream.Text,
        DisplayOutput display => display.Data.GetValueOrDefault("text/plain") ?? string.Concat(display.Data.Values),
        _ => "",
    };

    /// <summary>The 3 of <c>s3</c>, but not of client <c>c3</c> or version <c>v3</c>.</summary>
    [GeneratedRegex(@"(?<=\b(?![cv]\d)[A-Za-z]{1,2})\d+\b")]
    private static partial Regex MachineNumber();

    [GeneratedRegex(@"\d\s?[mµ]?s\b")]
    private static partial Regex Time();

    private static string? NameOf(LiteralExpressionSyntax literal, SemanticModel model) => Whole(literal) switch
    {
        { Parent: ArgumentSyntax { NameColon.Name.Identifier.ValueText: var name } } => name,
        { Parent: ArgumentSyntax argument } => IsSeed(argument, model) ? Seed : null,
        { Parent: AssignmentExpressionSyntax { Left: IdentifierNameSyntax property } assignment }
            when assignment.Parent is InitializerExpressionSyntax => property.Identifier.ValueText,
        _ => null,
    };

    /// <summary>The 50 in <c>50.Milliseconds()</c> represents the whole expression.</summary>
    private static SyntaxNode Whole(LiteralExpressionSyntax literal) =>
        literal.Parent?.Parent is InvocationExpressionSyntax { ArgumentList.Arguments.Count: 0 } call
        && call.Expression == literal.Parent
            ? call
            : literal;

    /// <summary>A scenario's schedule is drawn from a seed, too, and may be given as one.</summary>
    private static bool IsSeed(ArgumentSyntax argument, SemanticModel model) =>
        argument.Expression is LiteralExpressionSyntax { Token.Value: int }
        && model.GetOperation(argument) is IArgumentOperation { Parameter: { } parameter }
        && (parameter.Name == Seed || parameter.Type.Name == "Schedule");
}
