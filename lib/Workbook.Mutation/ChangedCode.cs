using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Workbook.Mutation;

/// <summary>Finds where an edited file differs from the original, in more than layout and comments.</summary>
internal static class ChangedCode
{
    public static bool IsSame(string before, string after) =>
        before == after || WordsOf(MutantCompiler.Parse("", before).GetRoot())
            == WordsOf(MutantCompiler.Parse("", after).GetRoot());

    /// <summary>Whether a merged text has each edited member exactly as it was edited.</summary>
    public static bool KeepsEditedMembers(string original, string edited, string merged)
    {
        return !ListMembers(edited).Except(ListMembers(original)).Except(ListMembers(merged)).Any();

        static IEnumerable<string> ListMembers(string text) => ListOutsideBodies(MutantCompiler.Parse("", text))
            .OfType<MemberDeclarationSyntax>()
            .Where(member => member is not (BaseTypeDeclarationSyntax or BaseNamespaceDeclarationSyntax))
            .Select(WordsOf);
    }

    /// <summary>The changed parts of each function's body, and the start of each new body.</summary>
    public static IEnumerable<TextSpan> FindInBodies(SyntaxTree before, SyntaxTree after)
    {
        var oldBodiesByHead = ListOutsideBodies(before).Where(IsBody).ToLookup(HeadOf);
        foreach (var body in ListOutsideBodies(after).Where(IsBody))
        {
            var oldBodies = oldBodiesByHead[HeadOf(body)];
            if (oldBodies.Any(old => WordsOf(old) == WordsOf(body))) continue;
            var spans = oldBodies.FirstOrDefault() is { } oldBody
                ? TextDiff.FindChangedSpans(oldBody.ToString(), body.ToString())
                : [new TextSpan(start: 1, length: 0)];
            foreach (var span in spans) yield return new(body.SpanStart + span.Start, span.Length);
        }

        static string HeadOf(SyntaxNode body) =>
            string.Join(' ', body.Parent!.DescendantTokens().TakeWhile(token => token.SpanStart < body.SpanStart));
    }

    /// <summary>Whether a field or a parameter has another first value. No probe sees that.</summary>
    public static bool HasChangedValue(SyntaxTree before, SyntaxTree after)
    {
        var oldValuesByName = ListValues(before).ToLookup(NameOf, WordsOf);
        return ListValues(after).Any(value =>
            oldValuesByName.Contains(NameOf(value)) && !oldValuesByName[NameOf(value)].Contains(WordsOf(value)));

        static IEnumerable<SyntaxNode> ListValues(SyntaxTree tree) =>
            ListOutsideBodies(tree).OfType<EqualsValueClauseSyntax>();

        static string NameOf(SyntaxNode value) => WordsOf(value.Parent!).Split('=')[0];
    }

    private static string WordsOf(SyntaxNode node) => string.Join(' ', node.DescendantTokens());

    private static IEnumerable<SyntaxNode> ListOutsideBodies(SyntaxTree tree) =>
        tree.GetRoot().DescendantNodes(node => !IsBody(node));

    private static bool IsBody(SyntaxNode node) => node is BlockSyntax or ArrowExpressionClauseSyntax;
}
