using System.Text.Json;
using System.Text.Json.Serialization;

namespace Workbook.Cli.Grading;

/// <summary>The result of one test.</summary>
/// <param name="Part">The part of the lab.</param>
/// <param name="Name">The test.</param>
/// <param name="Checks">One line that says what the test checks.</param>
/// <param name="Passed">The number of seeds that passed.</param>
internal sealed record TestResult(string Part, string Name, string Checks, int Passed)
{
    /// <summary>The counterexample; null when all seeds passed.</summary>
    public FailingRun? Counterexample { get; init; }
}

/// <summary>A run that failed.</summary>
/// <param name="Story">Its seed, what went wrong, and what the test did.</param>
/// <param name="Repeat">The line that repeats it in the lab's notebook.</param>
/// <param name="Svg">Its picture; null when it is not drawn.</param>
/// <param name="Captions">The sentences for the numbers in the picture.</param>
/// <param name="Events">The picture as text.</param>
internal sealed record FailingRun(
    string Story, string Repeat, string? Svg, IReadOnlyList<string> Captions, string Events);

/// <summary>The rule that a submission probably lacks.</summary>
/// <param name="Name">The rule's name.</param>
/// <param name="Sentence">The explanation for the student.</param>
internal sealed record MissingRule(string Name, string Sentence);

/// <summary>
/// A report of a submission's process. It sends one after finding the copies of the graded class,
/// one after compiling, and one after each part.
/// </summary>
/// <param name="Tests">The tests that have run since the last report.</param>
/// <param name="Rule">The missing rule, judged by all tests so far.</param>
/// <param name="Problem">One sentence that says why grading stops here; null when it goes
/// on.</param>
/// <param name="Lines">
/// In the first report, the places that declare the graded class. In the second, the notes from
/// compiling.
/// </param>
internal sealed record GradeReport(
    IReadOnlyList<TestResult> Tests, MissingRule? Rule = null, string? Problem = null,
    IReadOnlyList<string>? Lines = null);

/// <summary>The result of a submission, or of some of its parts.</summary>
/// <param name="Tests">The tests that have run.</param>
/// <param name="Rule">The rule that the submission probably lacks.</param>
/// <param name="Problem">Why the other tests did not run; null when all did.</param>
/// <param name="Notes">Sentences that say what counted, where there was a choice.</param>
internal sealed record WorkResult(
    IReadOnlyList<TestResult> Tests, MissingRule? Rule, string? Problem, IReadOnlyList<string> Notes)
{
    /// <summary>Whether some copy of a graded class was not found, or did not compile.</summary>
    public bool HasCompileError { get; init; }

    /// <summary>Whether the work has no grade, not even 0, through no fault of its own.</summary>
    public bool IsUngraded { get; init; }

    /// <summary>The number of tests that passed from every seed.</summary>
    public int CountPassedTests(GradeSettings settings) => Tests.Count(test => test.Passed == settings.Seeds);

    /// <summary>The problem and the missing rule, if there are any, and then the notes.</summary>
    internal IEnumerable<string> ListRemarks()
    {
        if (Problem is not null) yield return Problem;
        if (Rule is not null) yield return Rule.Sentence;
        foreach (var note in Notes) yield return note;
    }

    /// <summary>Null when the test did not run.</summary>
    internal TestResult? ResultOf(GradedTest test) =>
        Tests.FirstOrDefault(result => result.Part == test.Part && result.Name == test.Name);
}

/// <summary>One row of the table.</summary>
internal sealed record StudentResult(Student Student, WorkResult Work);

/// <summary>The request to a submission's process.</summary>
/// <param name="Settings">The lab, the tests and their limits.</param>
/// <param name="Files">The submission.</param>
/// <param name="IsIsolated">Whether the process runs in a <see cref="Sandbox"/>.</param>
/// <param name="Copy">Which copy of the graded class to test, from 0.</param>
internal sealed record GradeRequest(
    GradeSettings Settings, IReadOnlyList<SubmittedFile> Files, bool IsIsolated, int Copy = 0);

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(GradeRequest))]
[JsonSerializable(typeof(GradeReport))]
[JsonSerializable(typeof(ShardFile))]
internal sealed partial class GradeJson : JsonSerializerContext;
