using Workbook.Draw;

namespace Workbook.Tests.Draw;

public sealed class ScriptJoinerTests
{
    private const string Strict = "\"use strict\";\n";

    [Fact]
    public void Each_file_comes_once_and_after_the_files_that_it_imports()
    {
        var joiner = Joiner(
            ("app/main.js", """
                import "./first.js";
                import {
                  add,
                  Sum,
                } from "../common/sum.js";
                /** @import { Term } from "./types.js" */

                new Sum(add);
                """),
            ("app/first.js", "import { add } from \"../common/sum.js\";\nadd();\n"),
            ("common/sum.js", "export async function add() {}\nexport class Sum {}\n"));

        Assert.Equal(
            Strict + "async function add() {}\nclass Sum {}\nadd();\nnew Sum(add);\n", joiner.Join("app/main.js"));
    }

    [Fact]
    public void A_later_script_leaves_out_the_files_of_an_earlier_one()
    {
        var joiner = Joiner(
            ("page.js", "export const cells = [];"),
            ("editor.js", "import { cells } from \"./page.js\";\ncells.pop();"),
            ("clash.js", "const cells = 1;"));
        joiner.Join("page.js");

        Assert.Equal(Strict + "cells.pop();\n", joiner.Join("editor.js"));
        Assert.Contains("page.js and clash.js both declare cells", Refusal(joiner, "clash.js"));
    }

    [Fact]
    public void Inner_names_may_repeat_and_a_dynamic_import_stays()
    {
        const string inner = "{\n  const name = 1;\n  import(name);\n}\n";

        Assert.Equal(
            Strict + inner + inner, Joiner(("a.js", "import \"./b.js\";\n" + inner), ("b.js", inner)).Join("a.js"));
    }

    [Theory]
    [InlineData("import \"./b.js\";\nfunction hidden() {}", "b.js and a.js both declare hidden")]
    [InlineData("import { hidden } from \"./b.js\";", "a.js imports hidden, but b.js does not export it")]
    [InlineData("import { shown, other } from \"./b.js\";", "a.js imports other, but b.js does not export it")]
    [InlineData("import \"./circle.js\";", "a.js → circle.js → a.js")]
    public void Files_that_cannot_share_a_scope_are_refused(string text, string reason) => Assert.Contains(
        reason,
        Refusal(
            Joiner(
                ("a.js", text),
                ("b.js", "export const shown = 1;\nfunction hidden() {}"),
                ("circle.js", "import \"./a.js\";")),
            "a.js"));

    [Theory]
    [InlineData("import { a as b } from \"./b.js\";")]
    [InlineData("import * as b from \"./b.js\";")]
    [InlineData("import b from \"./b.js\";")]
    [InlineData("import { a } from \"package\";")]
    [InlineData("export default 1;")]
    [InlineData("export { a };")]
    [InlineData("export const { a } = b;")]
    public void An_unknown_form_is_refused_and_quoted(string line) =>
        Assert.StartsWith($"a.js has “{line}”", Refusal(Joiner(("a.js", line)), "a.js"));

    private static ScriptJoiner Joiner(params (string Path, string Text)[] files) =>
        new(path => files.Single(file => file.Path == path).Text);

    private static string Refusal(ScriptJoiner joiner, string entry) =>
        Assert.Throws<InvalidOperationException>(() => joiner.Join(entry)).Message;
}
