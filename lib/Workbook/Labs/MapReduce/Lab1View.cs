using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The labels and captions of lab 1's pictures. All of a student's messages are drawn. Of the
/// library's messages, only those about reduce tasks and about repeated tasks are drawn.
/// </summary>
internal static class Lab1View
{
    public static TraceView Of(Simulation run) => new()
    {
        Title = "A MapReduce job",
        Shows = IsDrawn,
        Label = LabelOf,
        Explains = record => ExplainRecord(run, record),
    };

    /// <summary>For a job that never ends: also says where each worker got stuck.</summary>
    public static TraceView ForUnfinishedJob(Simulation run) =>
        Of(run) with { Explains = record => ExplainRecord(run, record) ?? ExplainEnd(run, record) };

    private static bool IsDrawn(Message message) => message switch
    {
        AskForTask => false,
        // A task without an input file is a reduce task.
        LabTask task => task.File is null && task.Number != LabTask.AllDone,
        TaskIsDone report => report.Task.File is null,
        _ => true,
    };

    private static string? ExplainEnd(Simulation run, TraceRecord record)
    {
        if (record is { Kind: TraceKind.Delivered, Message: { } request }
            && record.Node == MapReduceHarness.Coordinator)
        {
            var isAnswered = run.Trace.Records.Any(other => other.Index > record.Index && other.Peer == record.Peer);
            if (!isAnswered)
                return $"The coordinator does not answer {record.Peer}'s last message, {LabelOf(request)}.";
        }

        return record.Event is LabWorkerExited ? $"{record.Node} exits, although the job is not done." : null;
    }

    /// <summary>A reader's message shows its first number, which is usually the task's.</summary>
    private static string LabelOf(Message message) => message switch
    {
        LabTask { Number: LabTask.AllDone } => "all done",
        LabTask { File: null } task => $"reduce {task.Number}",
        LabTask task => $"map {task.Number}",
        TaskIsDone report => $"{LabelOf(report.Task)} is done",
        _ => $"{message.GetType().Name} {FirstNumberOf(message)}".TrimEnd(),
    };

    private static object? FirstNumberOf(Message message)
    {
        var numberProperties = message.GetType().GetProperties()
            .Where(property => property.PropertyType == typeof(int) && property.GetIndexParameters().Length == 0);
        var firstDeclared = numberProperties.MinBy(property => property.MetadataToken);
        return firstDeclared?.GetValue(message);
    }

    /// <summary>
    /// Follows the tasks that are handed out twice, and the lines appended twice.
    /// </summary>
    private static string? ExplainRecord(Simulation run, TraceRecord record)
    {
        var isWorkerCrash = record.Event is NodeCrashed && record.Node != MapReduceHarness.Coordinator;
        if (isWorkerCrash && IsRelevant(run, TaskAt(run, record)))
            return $"{record.Node} crashes in the middle of a task. Its files stay.";

        var occurrences = run.Trace.Records.Where(
            other => other.Kind == record.Kind && other.Event == record.Event && other.Message == record.Message);
        if (record.Kind == TraceKind.Sent && record.Message is LabTask { Number: not LabTask.AllDone } task)
        {
            if (IsRepeat() && IsRelevant(run, task))
                return $"After ten seconds, the coordinator hands out {LabelOf(task)} again.";
        }

        if (record.Event is LineAppended line && occurrences.Count() > 1)
        {
            var suffix = IsRepeat() ? " a second time" : "";
            return $"{record.Node} appends the line for “{line.Key}”{suffix}.";
        }

        return null;

        bool IsRepeat() => occurrences.First() != record;
    }

    /// <summary>If lines were appended twice, only the tasks that wrote them matter.</summary>
    private static bool IsRelevant(Simulation run, LabTask? task)
    {
        var repeatedLines = run.Trace.Records
            .Where(record => record.Event is LineAppended)
            .GroupBy(record => record.Event)
            .Where(appends => appends.Count() > 1);
        var tasksToBlame = repeatedLines.Select(appends => TaskAt(run, appends.First())).ToList();
        return tasksToBlame.Count == 0 || tasksToBlame.Contains(task);
    }

    private static LabTask? TaskAt(Simulation run, TraceRecord moment) => run.Trace.LookBackFrom(moment)
        .Where(record => record.Kind == TraceKind.Delivered && record.Node == moment.Node)
        .Select(record => record.Message).OfType<LabTask>().FirstOrDefault();
}
