using Workbook.Kernel.Notebooks;
using Workbook.Site.Tests.Publishing;

namespace Workbook.Site.Tests.Pages;

/// <summary>
/// A notebook that uses the library, in a repository that holds some of the library's sources.
/// </summary>
internal static class Names
{
    public const string Page = "05-names";

    /// <summary>The library, with its PDB and documentation beside it.</summary>
    public static string Library => typeof(Workbook.Raft.RaftRules).Assembly.Location;

    /// <summary>The engine, which lies beside the library.</summary>
    public static string Engine => typeof(Workbook.Sim.Simulation).Assembly.Location;

    /// <summary>The repository that the library was built in.</summary>
    public static string Root { get; } = RepositoryRoot.Find(AppContext.BaseDirectory);

    public static (Cell, CellRun?)[] Cells =>
    [
        (
            Samples.Text(
                "# Names\n\nA rule of `RaftRules` is switched off, `RaftCluster.Start` proposes a command, and `Nothing.OfThatName` is not there."),
            null),
        (Samples.Code("load", $"#r \"{Library}\"\nusing Workbook.Raft;\nusing Workbook.Sim;"), Samples.Ran("load")),
        (Samples.Code("start", "var cluster = new RaftCluster(servers: 3);\ncluster.Start(\"x=1\");\nRaftRules.All"),
            Samples.Ran("start")),
    ];

    public static void AddTo(SmallRepository repository)
    {
        const string raft = "lib/Workbook/Systems/Raft";
        foreach (var path in new[] { $"{raft}/Scenarios/RaftCluster.cs", $"{raft}/RaftRules.cs" })
            repository.Write(path, File.ReadAllText(Path.Combine(Root, path)));
        repository.Add(Page, Cells);
    }
}
