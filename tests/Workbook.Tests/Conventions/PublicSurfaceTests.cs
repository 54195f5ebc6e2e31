using PublicApiGenerator;

namespace Workbook.Tests.Conventions;

/// <summary>A change of the engine's public API shows in the commit's diff.</summary>
public sealed class PublicSurfaceTests
{
    private const string Snapshot = "tests/Workbook.Tests/Conventions/PublicSurface.txt";

    private static readonly string[] Ground =
    [
        "Workbook.Sim", "Workbook.Check", "Workbook.Draw", "Workbook.Data", "Workbook.Crypto", "Workbook.Clusters",
        "Workbook.Stages", "Workbook.Notebooks",
    ];

    [Fact, Slow]
    public void The_engine_has_the_public_API_that_is_written_down()
    {
        var api = Library.Engine.GeneratePublicApi(new() { IncludeAssemblyAttributes = false });

        Golden.Check(Snapshot, api.ReplaceLineEndings("\n").TrimEnd() + "\n");
    }

    [Fact]
    public void No_system_has_a_type_with_the_name_of_one_that_all_notebooks_use() => Assert.Empty(
        Library.PublicTypes.Where(type => !type.IsNested)
            .GroupBy(type => type.Name)
            .Where(alike => alike.Count() > 1 && alike.Any(type => Ground.Contains(type.Namespace)))
            .Select(alike => string.Join(" and ", alike)));

    [Fact]
    public void A_cell_can_use_NBitcoin_and_charts_beside_our_Bitcoin_without_an_ambiguous_name()
    {
        string[] usings =
        [
            .. Ground, "Workbook.Bitcoin", "Workbook.Blockstack",
            "Workbook.Spark.Apps", "NBitcoin", "Plotly.NET.CSharp",
        ];
        Type[] packages = [typeof(NBitcoin.Block), typeof(Plotly.NET.CSharp.Chart)];

        Assert.Empty(packages.SelectMany(type => type.Assembly.ExportedTypes).Concat(Library.PublicTypes)
            .Where(type => !type.IsNested && usings.Contains(type.Namespace))
            .GroupBy(type => type.Name)
            .Where(alike => alike.Count() > 1)
            .Select(alike => string.Join(" and ", alike)));
    }
}
