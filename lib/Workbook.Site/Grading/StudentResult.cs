using System.Text.Json;
using System.Text.Json.Serialization;

namespace Workbook.Site.Grading;

/// <summary>How one test went.</summary>
/// <param name="Name">The test.</param>
/// <param name="Checks">What it checks, in a line.</param>
/// <param name="Passed">How many seeds passed.</param>
public sealed record TestResult(string Name, string Checks, int Passed)
{
    /// <summary>The smallest failing run; null when all seeds passed.</summary>
    public FailingRun? Smallest { get; init; }
}

/// <summary>A run that failed.</summary>
/// <param name="Story">Its seed, what went wrong, and what the test did.</param>
/// <param name="Repeat">The line that repeats it in the lab's notebook.</param>
/// <param name="Svg">Its picture; null when it is not drawn.</param>
/// <param name="Captions">The sentences for the numbers in the picture.</param>
/// <param name="Events">The picture as text.</param>
public sealed record FailingRun(
    string Story, string Repeat, string? Svg, IReadOnlyList<string> Captions, string Events);

/// <summary>The rule that a submission probably lacks.</summary>
/// <param name="Name">The rule's name.</param>
/// <param name="Sentence">The explanation for the student.</param>
public sealed record MissingRule(string Name, string Sentence);

/// <summary>What a submission's process reports after compiling, and after each part.</summary>
/// <param name="Tests">The tests that have run since the last report.</param>
/// <param name="Rule">The missing rule, judged by all tests so far.</param>
/// <param name="Problem">One sentence that says why grading stops here; null when it goes
/// on.</param>
public sealed record GradeReport(IReadOnlyList<TestResult> Tests, MissingRule? Rule = null, string? Problem = null);

/// <summary>One row of the table.</summary>
/// <param name="Student">The name of the submission.</param>
/// <param name="Tests">The tests that have run.</param>
/// <param name="Rule">The rule that the submission probably lacks.</param>
/// <param name="Problem">Why the other tests did not run; null when all did.</param>
public sealed record StudentResult(string Student, IReadOnlyList<TestResult> Tests, MissingRule? Rule, string? Problem)
{
    /// <summary>How many tests passed from every seed.</summary>
    public int Passed(GradeSettings settings) => Tests.Count(test => test.Passed == settings.Seeds);
}

/// <summary>What a submission's process is asked to do.</summary>
/// <param name="Settings">What to test.</param>
/// <param name="Files">The submission.</param>
/// <param name="Key">Signs the reports, see <see cref="SignedLines"/>.</param>
internal sealed record GradeRequest(GradeSettings Settings, IReadOnlyList<SubmittedFile> Files, byte[] Key);

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(GradeRequest))]
[JsonSerializable(typeof(GradeReport))]
[JsonSerializable(typeof(ShardFile))]
internal sealed partial class GradeJson : JsonSerializerContext;
