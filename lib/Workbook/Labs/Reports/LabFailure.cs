using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>Why a test failed.</summary>
/// <param name="Kind">
/// The kind of failure, in a word or two. A shrunk run must fail with the same kind.
/// </param>
/// <param name="Sentence">The failure in a sentence, with its server and its virtual time.</param>
/// <param name="IsCertain">
/// Whether it is a failure no matter what the test did before, like two leaders in one term. Other
/// failures depend on the test's steps, like no leader although a majority is connected.
/// </param>
internal sealed record LabFailure(string Kind, string Sentence, bool IsCertain)
{
    /// <summary>
    /// False if a repeat would leave another thread behind, or overflow the stack again.
    /// </summary>
    public bool CanBeRepeated { get; init; } = true;

    /// <summary>Whether the real clock ended the run. Its thread may still be running.</summary>
    public bool IsAbandoned { get; init; }

    /// <summary>A checker's own verdict, with its evidence; null where the test judges.</summary>
    public Violation? Verdict { get; init; }

    /// <summary>The first breach of a rule that a monitor saw; null if there was none.</summary>
    public Breach? Breach { get; init; }

    /// <summary>The failure itself as a breach, if the first breach cannot explain it.</summary>
    public Breach? Cause { get; init; }

    /// <summary>The breach that explains the failure best; null if there is none.</summary>
    public Breach? LikeliestBreach => Cause ?? Breach;

    /// <summary>Without a breach, the monitor has seen that the servers kept these rules.</summary>
    public IReadOnlyList<string> KeptRules { get; init; } = [];

    /// <summary>For an exception, a few words on who threw what.</summary>
    public string? ExceptionHeadline { get; init; }

    /// <summary>Most kinds are their own headline. A student's code may also be a client.</summary>
    public string Headline => Kind switch
    {
        RaftFailures.NoLeader => "Nobody leads",
        RaftFailures.NoAgreement => "A command is not committed in time",
        LabFailures.NoAnswer => Property.Answered.Headline,
        LabFailures.Exception => ExceptionHeadline ?? "The code throws an exception",
        LabFailures.Standstill => "A method never returns",
        LabFailures.EventStorm => "The machines never come to rest",
        LabFailures.Silence => "Nothing happens any more",
        LabFailures.OutOfTime => "The test runs out of time",
        RaftFailures.DifferentCommands => "Two servers apply different commands",
        RaftFailures.BackInTime => "A server falls back to an older snapshot",
        LabFailures.WrongValue => "A client reads a wrong value",
        _ => Kind,
    };

    /// <summary>The failure as pictures tell it.</summary>
    public Violation ToViolation() =>
        Verdict ?? new(new Property("", "", Headline), Sentence) { IsLiveness = !IsCertain };
}

/// <summary>Ends the test's own code once it has failed.</summary>
internal sealed class LabFailedException(string sentence) : Exception(sentence);
