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
        AppendModule(entry, importers: [], script);
        return script.ToString();
    }

    private void AppendModule(string file, string[] importers, StringBuilder script)
    {
        if (_joinedFiles.Contains(file)) return;

        string[] importChain = [.. importers, file];
        if (importers.Contains(file))
            throw new InvalidOperationException($"Scripts import each other: {string.Join(" → ", importChain)}.");

        var code = TypeImportPattern().Replace(readFile(file), "");
        foreach (Match import in ImportPattern().Matches(code))
        {
            var importedFile = ResolvePath(file, import.Groups["path"].Value);
            AppendModule(importedFile, importChain, script);
            foreach (Capture name in import.Groups["name"].Captures) RequireExport(file, importedFile, name.Value);
        }

        code = ImportPattern().Replace(code, "");
        RegisterDeclarations(file, code);
        code = DeclarationPattern().Replace(code, declaration => declaration.Groups["withoutExport"].Value);
        RejectUnsupportedSyntax(file, code);

        _joinedFiles.Add(file);
        if (!string.IsNullOrWhiteSpace(code)) script.Append(code.Trim()).Append('\n');
    }

    private void RequireExport(string importer, string importedFile, string name)
    {
        var declaration = _declarationsByName.GetValueOrDefault(name);
        if (declaration.File != importedFile || !declaration.IsExported)
            throw new InvalidOperationException($"{importer} imports {name}, but {importedFile} does not export it.");
    }

    private void RegisterDeclarations(string file, string code)
    {
        foreach (Match declaration in DeclarationPattern().Matches(code))
        {
            var name = declaration.Groups["name"].Value;
            if (_declarationsByName.TryGetValue(name, out var other))
                throw new InvalidOperationException($"{other.File} and {file} both declare {name}: rename one.");
            _declarationsByName[name] = (file, IsExported: declaration.Groups["export"].Success);
        }
    }

    private static void RejectUnsupportedSyntax(string file, string code)
    {
        var match = UnsupportedSyntaxPattern().Match(code);
        if (!match.Success) return;

        throw new InvalidOperationException($"{file} has “{match.Value.Trim()}”. Use only "
            + "`import { a, b } from \"./x.js\";`, `import \"./x.js\";`, and `export` before a declaration.");
    }

    private static string ResolvePath(string importer, string path)
    {
        var parts = importer.Split('/')[..^1].ToList();
        foreach (var part in path.Split('/'))
        {
            var canGoUp = parts.Count > 0 && parts[^1] != "..";
            if (part == ".." && canGoUp) parts.RemoveAt(parts.Count - 1);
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
        @"^(?<export>export )?(?<withoutExport>((async )?function\*?|class|const|let|var) (?<name>[\w$]+))",
        RegexOptions.Multiline)]
    private static partial Regex DeclarationPattern();

    [GeneratedRegex("""^ *(import|export)[ {*"'].*""", RegexOptions.Multiline)]
    private static partial Regex UnsupportedSyntaxPattern();
}
