using Workbook.Site.Notebooks;

namespace Workbook.Site.Tests;

/// <summary>The clone of the repository in which these tests were built.</summary>
internal static class Clone
{
    internal static string Root { get; } = RepositoryRoot.Find(AppContext.BaseDirectory);

    internal static string Library { get; } = Path.Combine(
        Root, "lib", "Workbook", "bin", "Release", "net10.0", "Workbook.dll");
}
