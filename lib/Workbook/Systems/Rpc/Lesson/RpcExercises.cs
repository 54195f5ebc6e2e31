using Workbook.Clusters;
using Workbook.Notebooks;
using Workbook.Sim;

namespace Workbook.Rpc;

/// <summary>
/// Checks the exercise on remote procedure calls (lecture 2): it says what is wrong, not just that
/// something is.
/// </summary>
public static class RpcExercises
{
    /// <summary>
    /// In the run of <see cref="RpcScenarios.ForgottenTooEarly"/> with all rules, when may the
    /// server forget its reply to the first call?
    /// </summary>
    /// <param name="moment">The earliest safe moment, to the millisecond.</param>
    public static ExerciseResult CheckForget(TimeSpan moment)
    {
        var records = RpcScenarios.ForgottenTooEarly(Schedule.FromSeed(1)).Run.Trace.Records.ToList();
        var replySentAt = FindFirstTime(TraceKind.Sent, message => message is KeyValueReply);
        var replyReceivedAt = FindFirstTime(TraceKind.Delivered, message => message is KeyValueReply);
        var acknowledgedAt = FindFirstTime(TraceKind.Delivered, message => message is RpcRequest { SeenUpTo: > 0 });

        if (moment < replySentAt)
            return ExerciseResult.NotYet(
                $"There is nothing to forget yet: the call is answered after {replySentAt.TotalMilliseconds:0} ms.");
        if (moment < replyReceivedAt)
            return ExerciseResult.NotYet(
                "That reply is lost. The repeated call would look new, and the server would append again.");
        if (moment < acknowledgedAt)
            return ExerciseResult.NotYet("The client has the reply now. But how does the server know?");
        if (moment >= acknowledgedAt + 1.Milliseconds())
            return ExerciseResult.NotYet("That is safe, but the server could have discarded it earlier.");
        return ExerciseResult.Right(
            "At that moment call #2 arrives, and tells the server that c1 has the reply to call #1.");

        TimeSpan FindFirstTime(TraceKind kind, Func<Message?, bool> matches) =>
            records.First(record => record.Kind == kind && matches(record.Message)).Time.SinceStart;
    }
}
