using System.Text.RegularExpressions;
using System.Xml.Linq;
using Mono.Cecil;

namespace Workbook.Tests.Conventions;

/// <summary>The engine is a testing library, and the course is only one of its users.</summary>
public sealed partial class EngineBorderTests
{
    private const string Internals = "tests/Workbook.Tests/Conventions/EngineInternals.txt";

    private static readonly string[] ThingsOfTheCourse =
    [
        "Course", "Lecture", "Lesson", "Lab", "Student", "Exercise", "Challenge", "Paper", "Site", "Stage", "Toy",
        "Litmus", "Proposal", "Mutant", "OutcomeSheet", "OutcomeGrid", "TestTable",
        // These three systems have the names of general ideas.
        .. Directory.GetDirectories(Repository.FullPath("lib/Workbook/Systems"))
            .Select(folder => Path.GetFileName(folder)).Except(["KeyValue", "Limits", "Threads"]),
    ];

    [Fact]
    public void No_type_or_resource_of_the_engine_names_a_thing_of_the_course() => Complaints.None(
        from name in Library.Engine.GetTypes().Select(type => type.FullName!).Where(name => !name.Contains('<'))
            .Concat(Library.Engine.GetManifestResourceNames())
        let words = WordsOf(name)
        from thing in ThingsOfTheCourse
        where words.Contains(WordsOf(thing)) || words.Contains(WordsOf($"{thing}s"))
        select $"{name} names a thing of the course ({thing}): move it to lib/Workbook.");

    [Fact]
    public void The_engine_embeds_only_files_that_its_own_code_uses()
    {
        var code = string.Concat(Repository.Under("lib/Workbook.Engine", ".cs", ".js", ".css").Select(Repository.Text));

        Complaints.None(Library.Engine.GetManifestResourceNames().Select(name => name.Split(':')[^1])
            .Where(file => !code.Contains($"\"{file}\"") && !code.Contains($"/{file}\""))
            .Select(file => $"The engine embeds {file} and doesn't use it: move it to its user."));
    }

    [Fact]
    public void The_documentation_of_the_engine_cites_no_lecture_lab_or_stage() => Complaints.None(
        from member in XDocument.Load(Path.ChangeExtension(Library.Engine.Location, ".xml")).Descendants("member")
        where Citation().IsMatch(member.Value)
        select $"The comment of {member.Attribute("name")!.Value} must make sense without the course.");

    /// <summary>
    /// <c>WORKBOOK_ACCEPT=1</c> removes lines from the list, and never adds one. After a rename,
    /// edit the line, or delete the file and accept. Constants leave no trace in compiled code.
    /// </summary>
    [Fact]
    public void The_list_of_internals_that_other_code_uses_only_shrinks()
    {
        var used = InternalsUsedBy(Library.Course.Location).Union(InternalsUsedBy(Repository.Program))
            .Order(StringComparer.Ordinal).ToList();
        var file = Repository.FullPath(Internals);
        if (Golden.IsAccepting)
        {
            var remaining = File.Exists(file) ? used.Intersect(File.ReadAllLines(file)) : used;
            File.WriteAllText(file, string.Join('\n', remaining) + "\n");
        }

        var listed = File.ReadAllLines(file);
        Complaints.None([
            .. used.Except(listed).Select(name =>
                $"{name} is internal to the engine: use its public API, or make this public and document it."),
            .. listed.Except(used).Select(name => $"{name} is no longer used: remove it from {Internals}.")]);
    }

    private static List<string> InternalsUsedBy(string assembly)
    {
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(AppContext.BaseDirectory);
        using var module = ModuleDefinition.ReadModule(assembly, new() { AssemblyResolver = resolver });
        return
        [
            .. module.GetTypeReferences().Where(IsOfEngine).Where(type => !IsVisible(type.Resolve())).Select(NameOf),
            .. module.GetMemberReferences()
                .Where(member => IsOfEngine(member.DeclaringType) && !IsVisible(member.Resolve()))
                .Select(member => $"{NameOf(member.DeclaringType)}.{Accessor().Replace(member.Name, "")}"),
        ];

        static bool IsOfEngine(TypeReference type) => !type.IsArray && type.Scope.Name == "Workbook.Engine";

        static string NameOf(TypeReference type) =>
            (type.DeclaringType is { } outer ? $"{NameOf(outer)}." : "") + type.Name.Split('`')[0];
    }

    private static bool IsVisible(IMemberDefinition member) =>
        (member.DeclaringType is null || IsVisible(member.DeclaringType)) && member switch
        {
            TypeDefinition type =>
                type.IsPublic || type.IsNestedPublic || type.IsNestedFamily || type.IsNestedFamilyOrAssembly,
            MethodDefinition method => method.IsPublic || method.IsFamily || method.IsFamilyOrAssembly,
            FieldDefinition field => field.IsPublic || field.IsFamily || field.IsFamilyOrAssembly,
            _ => false,
        };

    /// <summary><c>TestTable</c> and <c>test-table</c> both give <c>-test-table-</c>.</summary>
    private static string WordsOf(string name) => $"-{string.Join('-', Word().Matches(name))}-".ToLowerInvariant();

    [GeneratedRegex("[A-Z]?[a-z]+")]
    private static partial Regex Word();

    [GeneratedRegex(@"\b(lecture|lab|stage)s?\b", RegexOptions.IgnoreCase)]
    private static partial Regex Citation();

    [GeneratedRegex(@"^(get_|set_|\.)")]
    private static partial Regex Accessor();
}
