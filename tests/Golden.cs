using Workbook.Tests.Conventions;

namespace Workbook;

/// <summary>Files that hold an expected result. CONTRIBUTING.md lists them.</summary>
internal static class Golden
{
    /// <summary>Whether this run records the files again.</summary>
    public static bool IsAccepting => Environment.GetEnvironmentVariable("WORKBOOK_ACCEPT") == "1";

    /// <summary>The command that records the files of the running test's class.</summary>
    public static string AcceptCommand =>
        $"dotnet test -e WORKBOOK_ACCEPT=1 --project tests/{typeof(Golden).Assembly.GetName().Name} "
        + $"--filter-class {Xunit.TestContext.Current.TestClass!.TestClassName}";

    /// <summary>Fails at the first line in which a text differs from its file.</summary>
    /// <param name="file">The path from the repository's folder.</param>
    /// <param name="advice">What to check before accepting the change.</param>
    public static void Check(string file, string text, string advice = "Is this change meant?")
    {
        var path = Repository.FullPath(file);
        var recorded = File.Exists(path) ? File.ReadAllText(path) : "";
        if (recorded == text) return;
        if (IsAccepting)
        {
            File.WriteAllText(path, text);
            return;
        }

        var before = recorded.Split('\n');
        var after = text.Split('\n');
        var same = before.Zip(after).TakeWhile(pair => pair.First == pair.Second).Count();
        Xunit.Assert.Fail($"""
            {file} differs in line {same + 1}:
              recorded  {before.ElementAtOrDefault(same) ?? "(end)"}
              now       {after.ElementAtOrDefault(same) ?? "(end)"}
            {advice}
            To accept it: {AcceptCommand}
            """);
    }
}
