using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Tests.Conventions;

/// <summary>
/// Protocol ← Scenarios ← Lesson, within each system and across systems. A test may use a lesson
/// only if it is in a folder named Lesson. These checks read the sources, because the compiled
/// library has no folders, and no trace of a <c>cref</c> or of a constant's use.
/// </summary>
[Slow]
public sealed class SystemLayerTests
{
    private const string Systems = "lib/Workbook/Systems/";

    private const string ImplicitUsings = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Linq;
        global using System.Threading;
        global using System.Threading.Tasks;
        """;

    private enum Layer
    {
        Protocol,
        Scenarios,
        Lesson,
    }

    [Fact]
    public void No_file_uses_a_layer_above_its_own()
    {
        string[] files =
            [.. Repository.Under("lib/Workbook", ".cs"), .. Repository.Under("tests/Workbook.Tests", ".cs")];

        Assert.Contains($"{Systems}Raft/Lesson/ElectionStage.cs", files);
        Complaints.None(UpwardUses(files.Select(file => (file, Repository.Text(file)))));
    }

    [Theory]
    [InlineData(Systems + "A/Scenarios", "class User { object Field = new Stage(); }")]
    [InlineData(Systems + "B/Scenarios", "class User { int Field = Stage.Size; }")]
    [InlineData(Systems + "A/Scenarios", "class User { int Field = new Rules().Draw(); }")]
    [InlineData(Systems + "A/Scenarios", "class User { int Field = new Rules().Width; }")]
    [InlineData(Systems + "A/Scenarios", "/// <see cref=\"Stage\"/>\nclass User;")]
    [InlineData(Systems + "A/Scenarios", "using static Stage;")]
    [InlineData(Systems + "A/Scenarios", "partial class Stage;")]
    [InlineData(Systems + "A", "class User { int Field = Rules.Table; }")]
    [InlineData("tests/A", "class User { string Field = nameof(Stage); }")]
    public void Each_kind_of_use_is_found_unless_a_lesson_makes_it(string folder, string code)
    {
        (string, string)[] system =
        [
            ($"{Systems}A/Rules.cs", "partial class Rules;"),
            ($"{Systems}A/Scenarios/Rules.Table.cs", "partial class Rules { public const int Table = 1; }"),
            ($"{Systems}A/Lesson/Stage.cs", """
                partial class Stage { public const int Size = Rules.Table; }
                static class Pictures
                {
                    public static int Draw(this Rules rules) => 1;
                    extension(Rules rules) { public int Width => 1; }
                }
                """),
        ];

        Assert.Single(UpwardUses([.. system, ($"{folder}/User.cs", code)]));
        Assert.Empty(UpwardUses([.. system, ($"{folder}/Lesson/User.cs", code)]));
    }

    private static IEnumerable<string> UpwardUses(IEnumerable<(string Path, string Text)> files)
    {
        var trees = files.Select(file => CSharpSyntaxTree.ParseText(file.Text, path: file.Path)).ToList();
        var references = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(file => Path.GetFileName(file) is not ("Workbook.dll" or "Workbook.Tests.dll"))
            .Select(file => MetadataReference.CreateFromFile(file));
        var compilation = CSharpCompilation.Create(
            "Workbook", [.. trees, CSharpSyntaxTree.ParseText(ImplicitUsings)], references);
        var types = TypesIn(compilation.Assembly.GlobalNamespace).ToList();
        var layersByName = types.SelectMany(EntryPoints).ToLookup(symbol => symbol.Name, LayerOf);

        var uses =
            from tree in trees
            let layer = LayerOf(tree)
            let model = compilation.GetSemanticModel(tree)
            from name in tree.GetRoot().DescendantNodes(descendIntoTrivia: true).OfType<SimpleNameSyntax>()
            where layersByName[name.Identifier.ValueText].Any(declared => declared > layer)
            let bound = model.GetSymbolInfo(name)
            from used in bound.Symbol is { } symbol ? [symbol] : bound.CandidateSymbols
            where used is not INamespaceSymbol && LayerOf(used) > layer
            select $"{tree.FilePath} uses {used}, which is in {LayerOf(used)}/. Move one of the two.";
        var splitTypes =
            from type in types
            where LayerOf(type) < Layer.Lesson && LayersOf(type).Contains(Layer.Lesson)
            select $"Only a part of {type} is in Lesson/. Give that part a class of its own.";
        return uses.Distinct().Concat(splitTypes);
    }

    /// <summary>
    /// A use of another layer starts with the name of a type, an extension, or a member of a type
    /// that spans two layers. Only those names are bound, which saves most of the time.
    /// </summary>
    private static IEnumerable<ISymbol> EntryPoints(INamedTypeSymbol type) =>
    [
        type,
        .. type.GetTypeMembers().Where(block => block.IsExtension).SelectMany(block => block.GetMembers()),
        .. type.GetMembers()
            .Where(member => member is IMethodSymbol { IsExtensionMethod: true } || LayerOf(member) > LayerOf(type)),
    ];

    private static IEnumerable<INamedTypeSymbol> TypesIn(INamespaceSymbol space) =>
        space.GetTypeMembers().Concat(space.GetNamespaceMembers().SelectMany(TypesIn));

    private static Layer? LayerOf(ISymbol symbol) => LayersOf(symbol).Min();

    private static IEnumerable<Layer?> LayersOf(ISymbol symbol) =>
        symbol.DeclaringSyntaxReferences.Select(declaration => LayerOf(declaration.SyntaxTree));

    /// <summary>Null for the rest of the library, which <see cref="LayerTests"/> checks.</summary>
    private static Layer? LayerOf(SyntaxTree tree)
    {
        var folders = tree.FilePath.Split('/');
        var isTest = folders[0] == "tests";
        if (!isTest && !tree.FilePath.StartsWith(Systems, StringComparison.Ordinal)) return null;
        if (folders.Contains("Lesson")) return Layer.Lesson;

        // ZooKeeper's recipes are programs, so they stand above the client's recorded calls.
        if (tree.FilePath == $"{Systems}ZooKeeper/Recipes.cs") return Layer.Scenarios;
        return isTest || folders.Contains("Scenarios") ? Layer.Scenarios : Layer.Protocol;
    }
}
