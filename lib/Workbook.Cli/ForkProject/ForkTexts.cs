using Workbook.Cli.LabProject;
using Workbook.Kernel.Notebooks;
using Workbook.Mutants;
using Workbook.Mutation;

namespace Workbook.Cli.ForkProject;

/// <summary>The files that <c>workbook fork</c> writes around a system's own.</summary>
internal static class ForkTexts
{
    public const string NotebookName = "judge.ipynb";

    private const string GitIgnore = $"""
        bin/
        obj/
        .vs/
        .idea/
        {ProjectTexts.LibraryPathFile}

        """;

    /// <summary>Other extensions claim notebooks, too, but can't run ours.</summary>
    private const string EditorSettings = """
        { "workbench.editorAssociations": { "*.ipynb": "jupyter-notebook" } }

        """;

    public static IEnumerable<(string Path, string Text)> ListFiles(string system) =>
    [
        .. ForkFolder.ListFiles(system, WriteOwnScenarios(system)),
        (NotebookName, NotebookFile.Format(CreateNotebook(system))),
        (".gitignore", GitIgnore),
        (".vscode/settings.json", EditorSettings),
        (ProjectTexts.LibraryPathFile, AppContext.BaseDirectory),
        ($"My{system}.csproj", WriteProject(system)),
    ];

    private static string WriteProject(string system) => $"""
        <!-- This project gives your editor completion and errors. {NotebookName} compiles the files by itself. -->
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <TargetFramework>{LibraryFiles.TargetFramework}</TargetFramework>
            <!-- The library shows its internal members to this name. -->
            <AssemblyName>{MutantCompiler.AssemblyName}</AssemblyName>
            <RootNamespace>{MutantCompiler.Namespace}</RootNamespace>
            <ImplicitUsings>enable</ImplicitUsings>
            <Nullable>annotations</Nullable>
            <AllowUnsafeBlocks>true</AllowUnsafeBlocks>
        {ProjectTexts.LibraryProperties}
          </PropertyGroup>
          <ItemGroup Condition="Exists('$(Library)/Workbook.dll')">
            <Reference Include="$(Library)/Workbook.dll;$(Library)/Workbook.Engine.dll" Private="false" />
            <Reference Include="$(Library)/NBitcoin*.dll;$(Library)/Nethereum*.dll" Private="false" />
            <Reference Include="$(Library)/Plotly*.dll;$(Library)/DynamicObj.dll;$(Library)/FSharp.Core.dll" Private="false" />
          </ItemGroup>
        {ProjectTexts.WriteLibraryCheck($"fork {system}")}
        </Project>

        """;

    private static string WriteOwnScenarios(string system) => $$"""
        using Workbook.Check;
        using Workbook.Clusters;
        using Workbook.Sim;

        namespace Workbook.{{system}};

        // This file is compiled twice, without your change and with it. So use only what both have.
        public static class {{ForkFolder.OwnScenarios}}
        {
            // Measure shows this value for the original, and for your system. It may also be a sweep:
            // Workbook.Sweeps.Sweep.Over("servers", [3, 5]).Measure((servers, seed) => …)
            public static object Cost() => {{UsualLoad.CodeFor(system)}};

            // Judge also plays each scenario that you add here. Scenarios/ has many to copy from:
            // public static ScenarioRun Mine(Schedule seed) => new …Cluster(seed: seed).Play(cluster => …);
        }

        """;

    private static Notebook CreateNotebook(string system) => new(NotebookName,
    [
        new("title", CellKind.Markdown, $"""
            # My change to {system}

            Change the files in the folder `{system}`, save them, and run the cells again. Its folder `Scenarios` holds the tests, which you can leave alone. Add tests of your own to `{ForkFolder.OwnScenarios}.cs`. Keep `{ForkOrigin.FileName}`, which remembers what you started from.
            """, []),
        new("setup", CellKind.Code, "#r \"Workbook.dll\"\nusing Workbook.Mutants;", []),
        new("change", CellKind.Markdown, "## What has changed?", []),
        new("diff", CellKind.Code, "Mutant.From(\".\").Diff()", []),
        new("safety", CellKind.Markdown, "## Is it still right?", []),
        new("verdict", CellKind.Code, "Mutant.From(\".\").Judge()", []),
        new("speed", CellKind.Markdown, $"""
            ## What does it cost?

            This runs `Cost()` from `{system}/{ForkFolder.OwnScenarios}.cs` with and without your change.
            If you let that method return a sweep, you get both systems in one chart.
            """, []),
        new("cost", CellKind.Code, "Mutant.From(\".\").Measure()", []),
    ]);
}
