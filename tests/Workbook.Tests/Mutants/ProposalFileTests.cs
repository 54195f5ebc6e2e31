using Workbook.Mutants;

namespace Workbook.Tests.Mutants;

public sealed class ProposalFileTests
{
    private const string Source = """
        class Server
        {
            void Vote()
            {
                if (IsNew
                    && Term < 3)
                {
                    Save();

                    Reply(true);
                }
            }

            void Save() => Flush();
        }
        """;

    [Fact]
    public void An_excerpt_goes_on_until_its_braces_are_closed_and_loses_its_indentation()
    {
        var excerpt = Read("- IsNew\n+ true").Excerpts.Single();

        Assert.Equal((3, 12, 4), (excerpt.FirstLine, excerpt.LastLine, excerpt.Indentation));
        Assert.StartsWith("void Vote()\n{\n    if (IsNew\n", excerpt.Text);
    }

    [Theory]
    [InlineData("- Term < 3\n+ Term <= 3", 6, "-         && Term < 3)|+         && Term <= 3)")]
    [InlineData("- IsNew && Term < 3\n+ IsNew", 5, "-     if (IsNew|-         && Term < 3)|+     if (IsNew)")]
    [InlineData("- Save();", 8, "-         Save();")]
    [InlineData("- Save();\n+ Save();\n+ Save();", 9, "+         Save();")]
    public void A_diff_replaces_a_text_wherever_its_lines_break(string diff, int line, string lines)
    {
        var proposal = Read(diff).Proposals.Single();

        Assert.Equal(line, proposal.Difference.FirstLine);
        Assert.Equal(lines.Split('|'), proposal.Diff);
    }

    [Theory]
    [InlineData("- Flush();", "void Vote", "“Flush();” must occur exactly once in the lines above it.")]
    [InlineData("- );", "void Vote", "must occur exactly once")]
    [InlineData("- IsNew\n+ IsNew", "void Vote", "The diff must change something.")]
    [InlineData("+ IsNew", "void Vote", "Write an argument, a diff")]
    [InlineData("- IsNew", "void", "“void” must be in exactly one line of Toy/Server.cs.")]
    public void A_file_that_does_not_fit_the_source_names_its_section(string diff, string from, string sentence)
    {
        var error = Assert.Throws<FormatException>(() => Read(diff, from));

        Assert.StartsWith("data/proposals/Toy.md, “", error.Message);
        Assert.Contains(sentence, error.Message);
    }

    [Fact]
    public void A_diff_marks_the_words_that_differ_and_no_code_becomes_markup()
    {
        var file = Read("- Term < 3\n+ Term < Last<b>()");

        Assert.Contains("Term &lt; <mark>Last&lt;b&gt;()</mark>)", CodeHtml.WriteDiff(file.Proposals.Single()));
        Assert.Contains("&amp;&amp; Term &lt; <span class=\"cl-number\">3</span>", CodeHtml.Of(file.Excerpts.Single()));
    }

    [Theory]
    [InlineData("- Save();", "- Save();")]
    [InlineData("- Save();\n+ Save();\n+ Reply(true);", "+ Reply(true);")]
    public void An_edit_of_a_cell_can_be_shown_without_that_cell(string diff, string difference)
    {
        var text = $"## Proposal: Another way\n\nAda says so.\n\n```diff\n{diff}\n```\n\n**Safe.** It is.";

        var edit = ProposalFile.ReadEdits("01-toy", text).Proposals.Single();

        Assert.Equal("Save();", edit.Excerpt.Text);
        Assert.Equal(difference, Assert.Single(edit.Diff));
    }

    private static ProposalFile Read(string diff, string from = "void Vote") => ProposalFile.Read("Toy", $$"""
        ## Lines: A vote

        - File: `Toy/Server.cs`
        - From: `{{from}}`
        - To: `{`

        ## Proposal: Another way

        Ada says so.

        ```diff
        {{diff}}
        ```

        **Stuck.** Nobody votes.
        """, _ => Source);
}
