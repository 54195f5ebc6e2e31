using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Workbook.Kernel.Notebooks;

namespace Workbook.Kernel.Running.Host;

/// <summary>
/// Knows which run of an editor's cell has declared each type. A type is replaced once its cell is
/// deleted, or has run again with other types. Without an id from the editor, no type ever is.
/// </summary>
internal sealed class CellVersions
{
    private readonly Dictionary<string, Version> _latestByCell = [];
    private readonly Dictionary<string, Version> _versionByAssembly = [];
    private Version? _running;

    internal bool HasReplacedTypes => _versionByAssembly.Values.Any(IsReplaced);

    internal void BeginRun(RunCell cell)
    {
        foreach (var deleted in cell.DeletedEditorIds) _latestByCell.Remove(deleted);
        _running = cell.EditorId is { } id ? new(id, Types: []) : null;

        // A cell that fails on purpose replaces its earlier version only if it compiles.
        if (_running is not null && !cell.Tags.Contains(CellTag.RaisesException))
            _latestByCell[_running.Cell] = _running;
    }

    /// <param name="code">
    /// A part of the running cell that has compiled, with the files that it loads.
    /// </param>
    /// <param name="rewritten">The same code as it has run, which later cells refer to.</param>
    internal void RememberSuccess(Compilation code, Compilation rewritten)
    {
        if (_running is null) return;
        _latestByCell[_running.Cell] = _running;

        var types = code.SyntaxTrees.SelectMany(tree => tree.GetRoot().ChildNodes())
            .OfType<BaseTypeDeclarationSyntax>();
        _running.Types.AddRange(types);
        _versionByAssembly[code.AssemblyName!] = _running;
        _versionByAssembly[rewritten.AssemblyName!] = _running;
    }

    internal bool IsEarlierRunOfThisCell(Compilation code) =>
        _versionByAssembly.TryGetValue(code.AssemblyName!, out var version)
        && version.Cell == _running?.Cell
        && !ReferenceEquals(version, _running);

    internal bool IsReplaced(ISymbol symbol) => symbol is INamedTypeSymbol
        && _versionByAssembly.TryGetValue(symbol.ContainingAssembly.Name, out var version)
        && IsReplaced(version);

    /// <summary>A cell's types may use each other, so a change of one replaces them all.</summary>
    private bool IsReplaced(Version version)
    {
        var latestTypes = _latestByCell.GetValueOrDefault(version.Cell)?.Types ?? [];
        return !version.Types.TrueForAll(type => latestTypes.Exists(latest => IsSame(type, latest)));

        static bool IsSame(SyntaxNode first, SyntaxNode second) => first.IsEquivalentTo(second, topLevel: false);
    }

    private sealed record Version(string Cell, List<BaseTypeDeclarationSyntax> Types);
}
