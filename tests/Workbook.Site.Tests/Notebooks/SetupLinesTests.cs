using Workbook.Kernel.Notebooks;
using Xunit;

namespace Workbook.Site.Tests.Notebooks;

/// <summary>The folding of setup lines at the top of a cell.</summary>
public sealed class SetupLinesTests
{
    [Theory]
    [InlineData("#r \"a.dll\"\nusing A.B;\nusing static A.C;\nusing D = A.D;\n\n", 4, true)]
    [InlineData("using A;\n\nRun();\nusing B;", 2, false)]
    [InlineData("using A; Run();", 0, false)]
    [InlineData("using var file = other;", 0, false)]
    [InlineData("using (file) Run();", 0, false)]
    public void Only_leading_references_and_namespaces_are_setup(string code, int lines, bool areAll) =>
        Assert.Equal((lines, areAll), (SetupLines.Count(code), SetupLines.IsOnlySetup(code)));
}
