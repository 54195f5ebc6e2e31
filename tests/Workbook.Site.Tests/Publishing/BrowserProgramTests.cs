using Workbook.Site.Publishing;
using Workbook.Tests.Conventions;
using Xunit;

namespace Workbook.Site.Tests.Publishing;

public sealed class BrowserProgramTests
{
    [Theory]
    [InlineData("Workbook.Browser/New.cs", true)]
    [InlineData("Workbook.Cells/Outputs/New.cs", true)]
    [InlineData("Workbook.Mutation/New.cs", true)]
    [InlineData("Workbook.Cells/obj/New.cs", false)]
    [InlineData("Workbook/Systems/Raft/New.cs", false)]
    public void Only_a_source_of_the_program_publishes_it_again(string source, bool isPublished)
    {
        using var repository = new SmallRepository();
        repository.Write("Directory.Packages.props", "<Project />");
        foreach (var name in (string[])["Workbook.Browser", "Workbook.Cells", "Workbook.Mutation"])
        {
            var project = $"lib/{name}/{name}.csproj";
            repository.Write(project, File.ReadAllText(Path.Combine(Repository.Root, project)));
        }

        var program = new BrowserProgram(repository.Root, cacheFolder: "", retriesFailures: false);
        var before = program.ComputeKey();

        repository.Write($"lib/{source}", "class New;");

        Assert.Equal(isPublished, program.ComputeKey() != before);
    }
}
