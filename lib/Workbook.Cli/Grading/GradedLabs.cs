using System.Linq.Expressions;
using System.Reflection;
using System.Security.Cryptography;
using Workbook.Data;
using Workbook.KeyValue;
using Workbook.Labs;
using Workbook.Parts;
using Workbook.Raft;
using Workbook.ShardedKeyValue;
using Workbook.Sim;
using Workbook.Site.Notebooks;

namespace Workbook.Cli.Grading;

/// <summary>
/// The labs as the grader sees them: their parts, and the classes that each part tests.
/// </summary>
internal static class GradedLabs
{
    private const string Raft = "MyRaft";
    private const string Clerk = "MyClerk";
    private const string Server = "MyServer";

    /// <summary>
    /// The library's types that a solution is written with, besides messages and enums. None of
    /// them does a part of a lab, or leads to a type that does.
    /// </summary>
    private static readonly Type[] Tools =
    [
        typeof(LabCoordinator), typeof(LabWorker), typeof(RaftPeer), typeof(ReplicatedService), typeof(Clerk),
        typeof(Process), typeof(Sender), typeof(Caller), typeof(NodeId), typeof(Instant), typeof(Durations),
        typeof(Rng), typeof(Delay), typeof(Alarm), typeof(Tries), typeof(NoteText), typeof(IDisk), typeof(Journal<>),
        typeof(TraceEvent), typeof(NodeHalted), typeof(RoleChange),
        typeof(AssertionException), typeof(RecordText), typeof(StableHash), typeof(LogEntry), typeof(RaftOptions),
        typeof(Session), typeof(KeyValueState), typeof(Group), typeof(GroupId), typeof(ControllerState),
        typeof(ShardServerState), typeof(StoredShard), typeof(KeptShard), typeof(ArrivedShard),
        typeof(FollowerOfTerm), typeof(CandidateOfTerm), typeof(LeaderOfTerm),
    ];

    /// <summary>
    /// The classes that labs 3 and 4 take from the library, unless they are asked for.
    /// </summary>
    internal static string[] Optional => [Clerk, Raft];

    internal static Guid Build => new(SHA256.HashData(
        [.. Assemblies.SelectMany(assembly => assembly.ManifestModule.ModuleVersionId.ToByteArray())])[..16]);

    /// <summary>
    /// The parts of a lab that have these names, or all parts when there are no names.
    /// </summary>
    /// <exception cref="SiteException">The lab has no such part, or no optional
    /// classes.</exception>
    internal static List<GradedPart> Parts(int lab, string[] names, string[] with)
    {
        if (lab < 3 && with.Length > 0) throw new SiteException("--with is for labs 3 and 4; leave it out.");
        var parts = PartsOf(lab).Select(part => part.Graded).ToList();
        if (names.FirstOrDefault(name => !parts.Any(part => IsNamed(part, name))) is { } unknown)
            throw new SiteException(
                $"Lab {lab} has no part {unknown}; its parts are {string.Join(", ", parts.Select(part => part.Name))}.");
        return [.. parts.Where(part => names.Length == 0 || names.Any(name => IsNamed(part, name)))
            .Select(part => part with { Classes = [.. part.Classes, .. Optional.Intersect(with)] })];

        static bool IsNamed(GradedPart part, string name) => part.Name.Equals(name, StringComparison.OrdinalIgnoreCase);
    }

    private static Assembly[] Assemblies => [typeof(Lab1).Assembly, typeof(Message).Assembly];

    internal static LabLibrary Library(int lab) => new(
        Assemblies,
        [.. Imports(lab).Select(folder => $"Workbook.{folder}")],
        [
            .. Tools,
            .. Assemblies.SelectMany(assembly => assembly.GetExportedTypes())
                .Where(type => type.IsEnum || type.IsAssignableTo(typeof(Message))),
        ]);

    /// <summary>Runs the parts one after another, in the submission's process.</summary>
    internal static IEnumerable<GradeReport> Test(GradeSettings settings, Assembly submission)
    {
        var reports = new List<LabReport>();
        foreach (var part in settings.Parts)
        {
            var run = PartsOf(settings.Lab).First(known => known.Graded.Name == part.Name).Run;
            reports.Add(run(new StudentClasses(submission, part.Classes), settings.Seeds));
            var tests = reports[^1].Outcomes.Select(outcome => Result(outcome, settings.Seeds)).ToList();
            var diagnosis = LabReport.Of($"Lab {settings.Lab}", reports).Diagnosis;
            yield return new GradeReport(tests, diagnosis is null ? null : new(diagnosis.Rule, diagnosis.Sentence));
        }
    }

    private static string[] Imports(int lab) => lab switch
    {
        1 => ["Sim", "Labs"],
        2 => ["Sim", "Raft", "Labs"],
        3 => ["Sim", "Parts", "Raft", "Labs"],
        _ => ["Sim", "Parts", "Raft", "KeyValue", "ShardedKeyValue", "Labs"],
    };

    private static Part[] PartsOf(int lab) => lab switch
    {
        1 => [Of(Lab1.All, ["MyCoordinator", "MyWorker"], MapReduce, "mine")],
        2 => [.. new[] { Lab2.A, Lab2.B, Lab2.C, Lab2.D }
            .Select(part => Of(part, [Raft], Peer, "servers => new MyRaft(servers)"))],
        3 => [Of(Lab3.A, [Server], Store, "mine"), Of(Lab3.B, [Server], Store, "mine")],
        _ =>
        [
            Of(Lab4.A, ["MyController"], Shards, "new() { Controller = () => new MyController() }"),
            Of(Lab4.B, [Server], Shards, "mine"),
            Of(Lab4.Challenges, [Server], Shards, "mine", name: "challenges"),
        ],
    };

    private static Part Of<TMake>(
        LabPart<TMake> part, string[] classes, Func<StudentClasses, TMake> make, string inNotebook, string? name = null)
        where TMake : class => new(
            new(name ?? part.Name, part.Tests, classes),
            (student, seeds) => part.Run(make(student), seeds, inNotebook));

    private static LabMapReduce MapReduce(StudentClasses student) => new()
    {
        Coordinator = student.Instead(LabMapReduce.Library.Coordinator, "MyCoordinator"),
        Worker = student.Instead(LabMapReduce.Library.Worker, "MyWorker"),
    };

    private static Func<IReadOnlyList<NodeId>, RaftPeer> Peer(StudentClasses student) =>
        student.Instead(LabStore.Library.Raft, Raft);

    private static LabStore Store(StudentClasses student) => new()
    {
        Server = student.Instead(LabStore.Library.Server, Server),
        Clerk = student.Instead(LabStore.Library.Clerk, Clerk),
        Raft = Peer(student),
    };

    private static LabShards Shards(StudentClasses student) => new()
    {
        Controller = student.Instead(LabShards.Library.Controller, "MyController"),
        Server = student.Instead(LabShards.Library.Server, Server),
        Clerk = student.Instead(LabShards.Library.Clerk, Clerk),
        Raft = student.Instead(LabShards.Library.Raft, Raft),
    };

    private static TestResult Result(LabOutcome outcome, int seeds)
    {
        // The lab abandons such a run by the real clock, but its thread keeps running. Later
        // results would then depend on the machine.
        if (outcome.Runs < seeds || outcome.Counterexample?.Failure is { IsAbandoned: true })
            throw new SubmissionException(
                $"The submission never ends: in {outcome.Test.Name}, its code loops or blocks without awaiting.");
        var result = new TestResult(outcome.Test.Name, outcome.Test.Asks, outcome.Runs - outcome.Failed);
        if (outcome.Counterexample is not { } run) return result;
        var diagram = run.Scenario.Run.Trace.Kept > 0 ? run.SpaceTime() : null;
        var events = diagram?.ToText() ?? "";
        var captions = diagram?.Callouts.OrderBy(callout => callout.At).Select(callout => callout.Sentence)
            .Where(sentence => events.Contains(sentence, StringComparison.Ordinal));
        return result with
        {
            Counterexample = new($"{run}", outcome.Repeat!, diagram?.ToSvg(), [.. captions ?? []], events),
        };
    }

    private sealed record Part(GradedPart Graded, Func<StudentClasses, int, LabReport> Run);

    /// <summary>The classes of a submission that one part tests.</summary>
    private sealed class StudentClasses(Assembly submission, IReadOnlyList<string> tested)
    {
        /// <summary>
        /// The constructor of the student's class, or the library's if it isn't tested.
        /// </summary>
        public TMake Instead<TMake>(TMake library, string name)
            where TMake : Delegate
        {
            if (!tested.Contains(name)) return library;
            var shape = typeof(TMake).GetMethod(nameof(Action.Invoke))!;
            var parameters = shape.GetParameters().Select(given => Expression.Parameter(given.ParameterType)).ToList();
            var constructor = submission.GetTypes()
                .Where(type => type.Name == name && !type.IsAbstract && type.IsSubclassOf(shape.ReturnType))
                .Select(type => type.GetConstructor([.. parameters.Select(parameter => parameter.Type)]))
                .FirstOrDefault(found => found?.GetParameters().Select(taken => taken.ParameterType)
                    .SequenceEqual(parameters.Select(parameter => parameter.Type)) == true)
                ?? throw new SubmissionException(
                    $"{name} must derive from {shape.ReturnType.Name} and keep the constructor from the skeleton.");
            return Expression.Lambda<TMake>(Expression.New(constructor, parameters), parameters).Compile();
        }
    }
}
