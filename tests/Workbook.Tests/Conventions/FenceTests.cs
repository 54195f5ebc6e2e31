using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Workbook.Tests.Conventions;

/// <summary>
/// The determinism fence stands: an analyzer refuses wall clock, threads and process-dependent
/// hashes in the engine and the library, in every build, except in the places listed here.
/// </summary>
public sealed partial class FenceTests
{
    private const string Bans = "lib/Workbook.Engine/BannedSymbols.txt";
    private const string Rule = "RS0030";
    private const string Error = $"dotnet_diagnostic.{Rule}.severity = error";

    /// <summary>
    /// Sections of .editorconfig in which the fence is down: what runs for real, what spreads whole
    /// runs, searches or nonces over the cores, what gives up on servers that loop, what looks up a
    /// line of the source for a picture, what puts pictures into a file, and what serves editors.
    /// </summary>
    private static readonly string[] Exempt =
    [
        "lib/Workbook.Engine/{Files,Live,Trials}/**.cs",
        "lib/Workbook.Engine/{Check/Explore,Check/Linearizable/SearchClock,Check/Replays/SourceLines}.cs",
        "lib/Workbook/Systems/{MapReduce,Memcache,Spark,ZooKeeper}/Real/**.cs",
        "lib/Workbook/Systems/{Bitcoin/Formats/HeaderFile,Bitcoin/Mining/MiningRun,Rpc/Lesson/*Process*}.cs",
        "lib/Workbook/{Labs/Harness/LabRunner,Labs/Reports/FailureFiles,Shared/Data/AllCores,Shared/Data/OutputFolder,Shared/Data/TextInput,Shared/Sweeps/SweepResult}.cs",
        "lib/Workbook/Stages/Channel/*.cs",
        "lib/Workbook/Shared/Data/Datasets.cs",
    ];

    [Theory]
    [InlineData("lib/Workbook.Engine/Workbook.Engine.csproj", "BannedSymbols.txt")]
    [InlineData("lib/Workbook/Workbook.csproj", "../Workbook.Engine/BannedSymbols.txt")]
    public void The_analyzer_reads_the_bans_and_its_warning_is_an_error(string file, string bans)
    {
        var project = XDocument.Parse(Repository.Text(file));
        Assert.Contains(
            project.Descendants("PackageReference"),
            item => (string?)item.Attribute("Include") == "Microsoft.CodeAnalysis.BannedApiAnalyzers");
        Assert.Contains(project.Descendants("AdditionalFiles"), item => (string?)item.Attribute("Include") == bans);

        Assert.Contains($"[lib/{{Workbook.Engine,Workbook}}/**.cs]\n{Error}\n", Repository.Text(".editorconfig"));
    }

    [Fact]
    public void The_fence_is_down_only_in_the_places_that_work_for_real()
    {
        var section = "";
        var down = new List<string>();
        foreach (var (_, line) in Repository.Lines(".editorconfig"))
        {
            if (line.StartsWith('[')) section = line.Trim('[', ']');
            else if (line.Contains(Rule, StringComparison.Ordinal) && line != Error) down.Add(section);
        }

        Assert.Equal(Exempt, down);
    }

    /// <summary>
    /// The same seed gives the same run only if no earlier run has left a setting in the library.
    /// Caches may stay, and so may the numbers of temporary files and a benchmark's result.
    /// The formatter learns once whether it writes for an editor, which no run can see.
    /// </summary>
    [Fact]
    public void No_static_field_can_be_changed() =>
        Complaints.None(
            from type in Library.Types
            where !type.FullName!.Contains('<')
            from field in type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
            where field is { IsInitOnly: false, IsLiteral: false } && !field.IsDefined(typeof(ThreadStaticAttribute))
            where type.Name is not ("TemporaryFiles" or "TemporaryOutput" or "BusyWork" or "DisplayFormatter")
            select $"{type}.{field.Name} is static and not readonly.");

    /// <summary>
    /// The same holds for objects that all runs get. Only a table of rules can grow, because a
    /// reader may add a rule.
    /// </summary>
    [Fact]
    public void No_shared_object_can_be_changed() =>
        Complaints.None(
            from type in Library.PublicTypes
            from shared in type.GetProperties(BindingFlags.Static | BindingFlags.Public)
            where shared.GetMethod!.IsDefined(typeof(CompilerGeneratedAttribute))
            where shared.PropertyType.Name != "RuleTable`1"
            from change in shared.PropertyType.GetMethods(BindingFlags.Instance | BindingFlags.Public)
            where Regex.IsMatch(change.Name, "^(set_|Set|Add|Insert|Remove|Clear)") && change.ReturnType == typeof(void)
            where !change.ReturnParameter.GetRequiredCustomModifiers().Contains(typeof(IsExternalInit))
            select $"{change.Name} changes {type.Name}.{shared.Name} for everybody.");

    [Fact]
    public void No_source_and_no_project_lifts_the_fence_for_itself() =>
        Complaints.None(
            from file in Repository.Files
            where file.EndsWith(".csproj", StringComparison.Ordinal)
                || file.EndsWith(".props", StringComparison.Ordinal)
                || (file.StartsWith("lib/", StringComparison.Ordinal) && file.EndsWith(".cs", StringComparison.Ordinal))
            from line in Repository.Lines(file)
            where line.Text.Contains(Rule, StringComparison.Ordinal)
            select $"{file}({line.Number}) turns {Rule} off; the places where the library works for real are listed in .editorconfig.");

    [Fact]
    public void Every_ban_names_something_that_exists_and_what_to_use_instead()
    {
        var lines = Repository.Lines(Bans).Where(line => line.Text.Length > 0).ToList();

        Assert.NotEmpty(lines);
        Complaints.None(lines.Where(line => Ban().Match(line.Text) is not { Success: true } ban || !Exists(ban))
            .Select(line => $"{Bans}({line.Number}) bans nothing, or does not say what to use instead: {line.Text}"));
    }

    private static bool Exists(Match ban)
    {
        var name = ban.Groups["name"].Value;
        if (ban.Groups["kind"].Value == "T") return Find(name) is not null;
        var dot = name.LastIndexOf('.');
        var member = name[(dot + 1)..].Replace("#ctor", ".ctor", StringComparison.Ordinal).Split('`')[0];
        return Find(name[..dot])?.GetMember(
            member, BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static).Length > 0;
    }

    /// <summary>
    /// A type of .NET: <c>netstandard.dll</c> forwards what it has to where it lives, and newer
    /// types live in the core or beside <c>Dns</c>.
    /// </summary>
    private static Type? Find(string name) =>
        typeof(object).Assembly.GetType(name)
        ?? Type.GetType($"{name}, netstandard")
        ?? typeof(System.Net.Dns).Assembly.GetType(name);

    [GeneratedRegex(@"^(?<kind>[TPMF]):(?<name>[\w.#`]+)(\([^;]*\))?;.{10,}$")]
    private static partial Regex Ban();
}
