using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The labels and captions of lab 1's pictures. All of a reader's messages are drawn. Of the
/// library's, only reduce tasks and repeated tasks are.
/// </summary>
internal static class Lab1View
{
    public static TraceView Of(Simulation run) => new()
    {
        Title = "A MapReduce job",
        Shows = message => message is not
            (AskForTask or LabTask { File: not null } or LabTask { Number: < 0 } or TaskIsDone { Task.File: not null }),
        Label = Label,
        Explains = record => Explain(run, record),
    };

    /// <summary>A reader's message shows its first number, which is usually the task's.</summary>
    private static string Label(Message message) => message switch
    {
        LabTask { Number: < 0 } => "all done",
        LabTask task => $"{(task.File is null ? "reduce" : "map")} {task.Number}",
        TaskIsDone report => $"{Label(report.Task)} is done",
        _ => $"{message.GetType().Name} {FirstNumber(message)}".TrimEnd(),
    };

    private static object? FirstNumber(Message message) => message.GetType().GetProperties()
        .Where(property => property.PropertyType == typeof(int) && property.GetIndexParameters().Length == 0)
        .MinBy(property => property.MetadataToken)?.GetValue(message);

    /// <summary>
    /// Follows the tasks that are handed out twice, and the lines appended twice.
    /// </summary>
    private static string? Explain(Simulation run, TraceRecord record)
    {
        var same = run.Trace.Records.Where(
            other => other.Kind == record.Kind && other.Text == record.Text && other.Message == record.Message);
        return record switch
        {
            { Text: "crash" } when record.Node != MapReduceBench.Coordinator =>
                $"{record.Node} crashes in the middle of a task. Its files stay.",
            { Kind: TraceKind.Sent, Message: LabTask { Number: >= 0 } task } when same.First() != record =>
                $"After ten seconds, the coordinator hands out {Label(task)} again.",
            { Kind: TraceKind.Note } when record.Text!.Split(' ') is ["appends", var key] && same.Count() > 1 =>
                $"{record.Node} appends the line for {key}{(same.First() == record ? "" : " a second time")}.",
            _ => null,
        };
    }
}
