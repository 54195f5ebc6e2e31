using System.Text;
using System.Text.RegularExpressions;

namespace Workbook.Draw;

/// <summary>
/// Joins ES modules into plain scripts. A page that was opened from a file can't load modules, and
/// a notebook's output can't load any file. The joined modules share one scope, so the joiner only
/// removes <c>import</c> and <c>export</c>, and refuses a name that two files declare.
/// </summary>
/// <remarks>
/// It reads lines, not JavaScript. A top-level declaration starts its line and declares one name;
/// ESLint checks the latter (<c>tests/scripts</c>).
/// </remarks>
/// <param name="readFile">Gives the text of a file by its path, which has forward slashes.</param>
internal sealed partial class ScriptJoiner(Func<string, string> readFile)
{
    private readonly Dictionary<string, (string File, bool IsExported)> _declarationsByName = [];
    private readonly HashSet<string> _joinedFiles = [];

    /// <summary>
    /// Joins a module and all that it imports, in the order in which a browser would run them.
    /// The script leaves out the files of this joiner's earlier scripts, so it must run after those
    /// and in their scope.
    /// </summary>
    /// <exception cref="InvalidOperationException">The modules can't share one scope.</exception>
    public string Join(string entry)
    {
        var script = new StringBuilder("\"use strict\";\n");
        AppendModule(entry, [], script);
        return script.ToString();
    }

    private void AppendModule(string file, string[] importers, StringBuilder script)
    {
        if (_joinedFiles.Contains(file)) return;
        string[] chain = [.. importers, file];
        if (importers.Contains(file))
            throw new InvalidOperationException($"Scripts import each other: {string.Join(" → ", chain)}.");

        var text = ImportPattern().Replace(TypeImportPattern().Replace(readFile(file), ""), import =>
        {
            var imported = ResolvePath(file, import.Groups["path"].Value);
            AppendModule(imported, chain, script);
            foreach (Capture name in import.Groups["name"].Captures)
            {
                if (_declarationsByName.GetValueOrDefault(name.Value) != (imported, true))
                    throw new InvalidOperationException($"{file} imports {name}, but {imported} does not export it.");
            }

            return "";
        });
        text = DeclarationPattern().Replace(text, declaration =>
        {
            var name = declaration.Groups["name"].Value;
            if (!_declarationsByName.TryAdd(name, (file, declaration.Groups["export"].Success)))
                throw new InvalidOperationException($"{_declarationsByName[name].File} and {file} both declare {name}: rename one.");
            return declaration.Groups["plain"].Value;
        });
        if (UnsupportedSyntaxPattern().Match(text) is { Success: true } other)
        {
            throw new InvalidOperationException($"{file} has “{other.Value.Trim()}”. Use only "
                + "`import { a, b } from \"./x.js\";`, `import \"./x.js\";`, and `export` before a declaration.");
        }

        _joinedFiles.Add(file);
        if (text.Trim() is [_, ..] code) script.Append(code).Append('\n');
    }

    private static string ResolvePath(string importer, string path)
    {
        var parts = importer.Split('/')[..^1].ToList();
        foreach (var part in path.Split('/'))
        {
            if (part == ".." && parts is [.., not ".."]) parts.RemoveAt(parts.Count - 1);
            else if (part != ".") parts.Add(part);
        }

        return string.Join('/', parts);
    }

    [GeneratedRegex(
        """^import (\{\s*(?<name>[\w$]+)(,\s*(?<name>[\w$]+))*,?\s*\} from )?"(?<path>\.\.?/[^"]+)";\r?$\n?""",
        RegexOptions.Multiline)]
    private static partial Regex ImportPattern();

    /// <summary>JSDoc's import of a type, which only the type checker reads.</summary>
    [GeneratedRegex(@"^/\*\* @import .*\*/\r?\n", RegexOptions.Multiline)]
    private static partial Regex TypeImportPattern();

    [GeneratedRegex(
        @"^(?<export>export )?(?<plain>((async )?function\*?|class|const|let|var) (?<name>[\w$]+))",
        RegexOptions.Multiline)]
    private static partial Regex DeclarationPattern();

    [GeneratedRegex("""^ *(import|export)[ {*"'].*""", RegexOptions.Multiline)]
    private static partial Regex UnsupportedSyntaxPattern();
}
