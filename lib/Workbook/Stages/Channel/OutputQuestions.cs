using System.Diagnostics;
using System.Reflection;
using Workbook.Notebooks;

namespace Workbook.Topics;

internal sealed record QuestionReply(string Text, bool IsRefusal);

/// <summary>
/// Passes the questions of an editor's outputs to <see cref="LiveTopics"/>. Each question has a
/// thread of its own, so it waits neither for a cell nor for a stage that never ends.
/// </summary>
/// <param name="limitSeconds">The work on a question is stopped after this time.</param>
/// <param name="adoptThread">See <see cref="EditorKernel.AdoptThread"/>.</param>
internal sealed class OutputQuestions(int limitSeconds, Action<string, CancellationToken>? adoptThread)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The session that answered last. It can go on with a run where it ended.</summary>
    private Session? _idleSession;

    internal QuestionReply Ask(string topic, string question, Func<bool> isStopped)
    {
        var session = Interlocked.Exchange(ref _idleSession, null)
            ?? new Session(new LiveTopics(), new CancellationTokenSource());
        QuestionReply? reply = null;
        var worker = new Thread(() => reply = Answer(session, topic, question)) { IsBackground = true };
        var clock = Stopwatch.StartNew();
        worker.Start();
        while (!worker.Join(PollInterval))
        {
            if (!isStopped() && clock.Elapsed.TotalSeconds < limitSeconds) continue;
            session.Interrupt.Cancel();
            var hasStopped = worker.Join(StopTimeout);
            return Refuse(hasStopped
                ? $"The stage was stopped after {limitSeconds} s: look for an endless loop in its code."
                : $"The stage is stuck after {limitSeconds} s, and can't be stopped: restart the kernel.");
        }

        if (!reply!.IsRefusal) _idleSession = session;
        return reply;
    }

    private QuestionReply Answer(Session session, string topic, string question)
    {
        try
        {
            // A question's first line names the stage. For a stage from a cell, that is
            // “Type@compilationId”.
            var stageName = question.Split('\n', 2)[0];
            var compilationId = stageName.Split('@')[^1];
            adoptThread?.Invoke(compilationId, session.Interrupt.Token);
            return new(session.Topics.Answer(topic, question), IsRefusal: false);
        }
        catch (Exception error)
        {
            // A reader's stage may throw anything. Uncaught, that would end the kernel, and the
            // notebook would lose its variables.
            var cause = error is TargetInvocationException { InnerException: { } inner } ? inner : error;
            return Refuse(cause is FormatException ? cause.Message : $"{cause.GetType().Name}: {cause.Message}");
        }
    }

    private static QuestionReply Refuse(string sentence) => new(sentence, IsRefusal: true);

    /// <summary>
    /// The questions of a session share one cancellation source. A later question may continue a
    /// run, whose async methods still watch the token of the question that began it.
    /// </summary>
    private sealed record Session(LiveTopics Topics, CancellationTokenSource Interrupt);
}
