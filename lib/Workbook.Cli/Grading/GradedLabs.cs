using System.Reflection;
using System.Security.Cryptography;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Labs;
using Workbook.Raft;
using Workbook.Sim;
using Regex = System.Text.RegularExpressions.Regex;

namespace Workbook.Cli.Grading;

/// <summary>A part of a lab, and the way to run it on a student's classes.</summary>
internal sealed record RunnablePart(GradedPart Definition, Func<StudentClasses, int, LabReport> Run);

/// <summary>A lab as the grader sees it.</summary>
/// <param name="Name">Its name on the command line.</param>
/// <param name="TestClassName">The name of the library's class that runs its tests.</param>
/// <param name="Namespaces">The library's namespaces that its notebook imports.</param>
/// <param name="ClassPattern">Matches a class that only this lab asks for.</param>
/// <param name="Parts">Its parts.</param>
internal sealed record GradedLab(
    string Name, string TestClassName, string[] Namespaces, Regex ClassPattern, RunnablePart[] Parts)
{
    /// <summary>The classes that come from the library, unless they are asked for.</summary>
    internal string[] OptionalClasses { get; init; } = [];

    /// <summary>The namespace of its classes in the labs' project.</summary>
    internal string ProjectNamespace => $"My{TestClassName}";

    internal IEnumerable<string> Imports => Namespaces.Select(name => $"Workbook.{name}");
}

/// <summary>
/// The labs as the grader sees them: their parts, and the classes that each part tests.
/// </summary>
internal static class GradedLabs
{
    private const string RaftClass = "MyRaft";
    private const string ClerkClass = "MyClerk";
    private const string ServerClass = "MyServer";

    /// <summary>The library and its engine, which submissions are compiled against.</summary>
    internal static readonly Assembly[] Assemblies = [typeof(Lab1).Assembly, typeof(Message).Assembly];

    internal static IReadOnlyList<GradedLab> All { get; } =
        [DefineLab1(), DefineLab2(), DefineLab3(), DefineLab4(), DefineLockLab(), DefineCommitLab()];

    /// <summary>The names of the classes that any lab tests.</summary>
    internal static IEnumerable<string> ClassNames => All
        .SelectMany(lab => lab.Parts.SelectMany(part => part.Definition.Classes).Concat(lab.OptionalClasses))
        .Distinct();

    /// <summary>A hash that changes with the library, the engine and the grader.</summary>
    internal static Guid BuildId
    {
        get
        {
            const int GuidBytes = 16;
            var versionIds = Assemblies.Append(typeof(GradedLabs).Assembly).Append(typeof(AllowedCode).Assembly)
                .SelectMany(assembly => assembly.ManifestModule.ModuleVersionId.ToByteArray());
            var hash = SHA256.HashData([.. versionIds]);
            return new(hash[..GuidBytes]);
        }
    }

    /// <exception cref="CommandException">There is no such lab.</exception>
    internal static GradedLab GetByName(string name) =>
        All.FirstOrDefault(lab => lab.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
        ?? throw new CommandException($"There is no lab {name}; the labs are {JoinNames(All)}.");

    /// <summary>The lab that one student's work is for.</summary>
    /// <exception cref="CommandException">The work fits no lab, or several.</exception>
    internal static GradedLab DetectLab(IReadOnlyList<SubmittedFile> files)
    {
        var code = files
            .SelectMany(file => file.Kind == FileKind.Notebook ? ClassCopies.CellsOf(file) : [file])
            .ToList();
        var labs = All.Where(lab => code.Any(file => lab.ClassPattern.IsMatch(file.Text))).ToList();
        // The work for lab 3 may hold the student's Raft, too. The tests that it calls decide.
        var testedLabs = labs.FindAll(lab =>
            code.Any(file => file.Text.Contains($"{lab.TestClassName}.", StringComparison.Ordinal)));
        if (testedLabs.Count > 0) labs = testedLabs;

        if (labs.Count == 0)
            throw new CommandException("The work has no class with a skeleton's name, such as MyRaft; "
                + "rename yours, or name the lab with --lab.");
        if (labs.Count > 1)
            throw new CommandException(
                $"The work has classes for the labs {JoinNames(labs)}; choose one, as in --lab {labs[0].Name}.");
        return labs[0];
    }

    /// <summary>
    /// The parts of a lab that have these names, or all parts when there are no names.
    /// </summary>
    /// <exception cref="CommandException">The lab has no such part, or no such optional
    /// class.</exception>
    internal static List<GradedPart> SelectParts(GradedLab lab, string[] names, string[] requestedClasses)
    {
        if (requestedClasses.Except(lab.OptionalClasses).FirstOrDefault() is { } unknownClass)
            throw new CommandException(lab.OptionalClasses.Length == 0
                ? $"Lab {lab.Name} has no optional classes; leave --with out."
                : $"--with takes {string.Join(" or ", lab.OptionalClasses)}, not '{unknownClass}'.");

        var parts = lab.Parts.Select(part => part.Definition).ToList();
        var knownNames = parts.ConvertAll(part => part.Name);
        if (names.Except(knownNames, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } unknownName)
            throw new CommandException(
                $"Lab {lab.Name} has no part {unknownName}; its parts are {string.Join(", ", knownNames)}.");

        if (names.Length > 0)
            parts = parts.FindAll(part => names.Contains(part.Name, StringComparer.OrdinalIgnoreCase));
        var extraClasses = lab.OptionalClasses.Intersect(requestedClasses);
        return parts.ConvertAll(part => part with { Classes = [.. part.Classes.Union(extraClasses)] });
    }

    /// <summary>Runs the parts one after another, in the submission's process.</summary>
    internal static IEnumerable<GradeReport> RunTests(GradeSettings settings, CompiledWork work)
    {
        var reports = new List<LabReport>();
        foreach (var part in settings.Parts)
        {
            var runnablePart = GetByName(settings.Lab).Parts.First(candidate => candidate.Definition.Name == part.Name);
            var report = runnablePart.Run(new StudentClasses(work.Classes), settings.Seeds);
            reports.Add(report);

            var tests = report.Outcomes.Select(outcome => ToTestResult(part, outcome, settings.Seeds)).ToList();
            var diagnosis = LabReport.Of($"Lab {settings.Lab}", reports).Diagnosis;
            var missingRule = diagnosis is null ? null : new MissingRule(diagnosis.Rule, diagnosis.Message);
            yield return new GradeReport(tests, missingRule);
        }
    }

    internal static string JoinNames(IEnumerable<GradedLab> labs) => string.Join(", ", labs.Select(lab => lab.Name));

    private static GradedLab DefineLab1()
    {
        var pattern = CreateClassPattern(@"MyCoordinator\b[^{]*\bLabCoordinator\b");
        var part = DefinePart(Lab1.All, CreateMapReduce);
        return new("1", nameof(Lab1), ["Sim", "Labs"], pattern, [part]);
    }

    private static GradedLab DefineLab2()
    {
        var parts = Lab2.Parts.Select(part => DefinePart(part, CreateRaftFactory, "servers => new MyRaft(servers)"));
        return new("2", nameof(Lab2), ["Sim", "Raft", "Labs"], CreateClassPattern(@"MyRaft\b"), [.. parts]);
    }

    private static GradedLab DefineLab3()
    {
        // Lab 4 has a MyServer, too, but that one mentions GroupId.
        const string WithoutGroupId = @"(?![\s\S]*\bGroupId\b)";
        var pattern = CreateClassPattern(@"MyServer\s*(\(\s*long\b[^{]*)?:\s*ReplicatedService\b" + WithoutGroupId);
        RunnablePart[] parts = [.. Lab3.Parts.Select(part => DefinePart(part, CreateStore))];
        return new("3", nameof(Lab3), ["Sim", "Clusters", "Raft", "Labs"], pattern, parts)
        {
            OptionalClasses = [ClerkClass, RaftClass],
        };
    }

    private static GradedLab DefineLab4()
    {
        var pattern = CreateClassPattern(@"(MyController\b|MyServer\b[\s\S]*\bGroupId\b)");
        RunnablePart[] parts =
        [
            DefinePart(Lab4.A, CreateShards, "new() { Controller = () => new MyController() }"),
            DefinePart(Lab4.B, CreateShards),
            DefinePart(Lab4.Challenges, CreateShards, name: "challenges"),
        ];
        string[] namespaces = ["Sim", "Clusters", "Raft", "KeyValue", "ShardedKeyValue", "Labs"];
        return new("4", nameof(Lab4), namespaces, pattern, parts) { OptionalClasses = [ClerkClass, RaftClass] };
    }

    private static GradedLab DefineLockLab()
    {
        var pattern = CreateClassPattern(
            @"(MyLock\b|MyServer\s*(\(\))?\s*:\s*Process\b|MyClerk\b[^{]*\bVersionClerk\b)");
        RunnablePart[] parts =
        [
            DefineOneClassPart(LockLab.A, "() => new MyServer()", name: "A"),
            DefineOneClassPart(LockLab.B, "() => new MyClerk()", name: "B"),
            DefineOneClassPart(LockLab.C, "(clerk, name) => new MyLock(clerk, name)", name: "C"),
        ];
        return new("lock", nameof(LockLab), ["Sim", "Rpc", "Labs"], pattern, parts);
    }

    private static GradedLab DefineCommitLab()
    {
        var pattern = CreateClassPattern(@"(MyParticipant\b|MyCoordinator\b[^{]*\bBankServer\b)");
        RunnablePart[] parts =
        [
            DefinePart(CommitLab.A, CreateBank, name: "A"),
            DefinePart(CommitLab.B, CreateBank, name: "B"),
        ];
        return new("commit", nameof(CommitLab), ["Sim", "Transactions", "Labs"], pattern, parts);
    }

    private static Regex CreateClassPattern(string pattern) => new($@"\bclass\s+{pattern}");

    /// <param name="part">The library's tests.</param>
    /// <param name="createFactory">Turns the student's classes into the argument of the tests.</param>
    /// <param name="factoryCode">That argument as the lab's notebook spells it.</param>
    /// <param name="name">The part's name on the command line, if it is not the library's.</param>
    private static RunnablePart DefinePart<TFactory>(
        LabPart<TFactory> part,
        Func<StudentClasses, TFactory> createFactory,
        string factoryCode = "mine",
        string? name = null)
        where TFactory : class
    {
        var definition = new GradedPart(name ?? part.Name, part.Tests, part.Classes);
        return new(definition, (student, seeds) => part.Run(createFactory(student), seeds, factoryCode));
    }

    private static RunnablePart DefineOneClassPart<TFactory>(LabPart<TFactory> part, string factoryCode, string name)
        where TFactory : Delegate =>
        DefinePart(part, student => student.CreateFactory<TFactory>(part.Classes.Single()), factoryCode, name);

    private static LabMapReduce CreateMapReduce(StudentClasses student) => new()
    {
        Coordinator = student.CreateFactoryOrDefault(LabMapReduce.Library.Coordinator, "MyCoordinator"),
        Worker = student.CreateFactoryOrDefault(LabMapReduce.Library.Worker, "MyWorker"),
    };

    private static Func<IReadOnlyList<NodeId>, RaftPeer> CreateRaftFactory(StudentClasses student) =>
        student.CreateFactoryOrDefault(LabStore.Library.Raft, RaftClass);

    private static LabStore CreateStore(StudentClasses student) => new()
    {
        Server = student.CreateFactoryOrDefault(LabStore.Library.Server, ServerClass),
        Clerk = student.CreateFactoryOrDefault(LabStore.Library.Clerk, ClerkClass),
        Raft = CreateRaftFactory(student),
    };

    private static LabShards CreateShards(StudentClasses student) => new()
    {
        Controller = student.CreateFactoryOrDefault(LabShards.Library.Controller, "MyController"),
        Server = student.CreateFactoryOrDefault(LabShards.Library.Server, ServerClass),
        Clerk = student.CreateFactoryOrDefault(LabShards.Library.Clerk, ClerkClass),
        Raft = student.CreateFactoryOrDefault(LabShards.Library.Raft, RaftClass),
    };

    private static LabBank CreateBank(StudentClasses student) => new()
    {
        Participant = student.CreateFactoryOrDefault(LabBank.Library.Participant, "MyParticipant"),
        Coordinator = student.CreateFactoryOrDefault(LabBank.Library.Coordinator, "MyCoordinator"),
    };

    private static TestResult ToTestResult(GradedPart part, LabOutcome outcome, int seeds)
    {
        // When a run takes too much real time, the lab abandons it, but its thread keeps running.
        // Later results would then depend on the machine, so grading stops here.
        if (outcome.Runs < seeds || outcome.Counterexample?.Failure is { IsAbandoned: true })
            throw new SubmissionException(
                $"The submission never ends: in {outcome.Test.Name}, its code loops or blocks without awaiting.");

        var passedSeeds = outcome.Runs - outcome.Failed;
        var result = new TestResult(part.Name, outcome.Test.Name, outcome.Test.Requirement, passedSeeds);
        if (outcome.Counterexample is not { } run) return result;

        var diagram = run.Scenario.Run.Trace.Retained > 0 ? run.SpaceTime() : null;
        var events = diagram?.ToText() ?? "";
        var captions = diagram?.Callouts
            .OrderBy(callout => callout.At)
            .Select(callout => callout.Text)
            .Where(sentence => events.Contains(sentence, StringComparison.Ordinal))
            .ToList();
        return result with
        {
            Counterexample = new($"{run}", outcome.ReproCode!, diagram?.ToSvg(), captions ?? [], events),
        };
    }
}
