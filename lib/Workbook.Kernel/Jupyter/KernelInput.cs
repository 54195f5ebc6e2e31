using System.Text.Json;
using System.Text.Json.Nodes;

namespace Workbook.Kernel.Jupyter;

/// <summary>Asks the reader for a line, over Jupyter's stdin channel.</summary>
internal sealed class KernelInput(Send send, MessageFormat format)
{
    /// <summary>Consoles send this for Ctrl-D.</summary>
    private const string EndOfInput = "\u0004";

    private volatile Question? _openQuestion;

    /// <summary>Whether the front end that sent a cell can answer.</summary>
    internal static bool IsAllowed(JupyterRequest cell) =>
        cell.Content["allow_stdin"]?.GetValueKind() == JsonValueKind.True;

    /// <summary>Replaces any open question. The line is null for the end of the input.</summary>
    internal Task<string?> AskAsync(JupyterRequest cell, string prompt)
    {
        // A front end has the same identity on the shell and stdin channels. So the route by which
        // its cell came also works for this request.
        var frames = format.Write(
            cell.Route, "input_request", cell, new() { ["prompt"] = prompt, ["password"] = false });
        var header = frames[^MessageFormat.JsonFrameCount];
        var question = new Question([MessageFormat.ReadMessageId(header), MessageFormat.ReadMessageId(cell.Header)]);
        _openQuestion = question;
        send(frames);
        return question.Line.Task;
    }

    /// <summary>Takes a message from the stdin channel; it may answer the question.</summary>
    internal void OnReply(JupyterRequest? reply)
    {
        if (reply?.Type != "input_reply" || _openQuestion is not { } question) return;
        // Jupyter's own client names no parent. An editor does, so we can drop its late replies.
        if (reply.ParentId is not null && !question.ParentIds.Contains(reply.ParentId)) return;
        try
        {
            if (reply.Content["value"] is JsonValue value && value.TryGetValue(out string? line))
                question.Line.TrySetResult(line == EndOfInput ? null : line);
        }
        catch (InvalidOperationException)
        {
            // The text is not valid Unicode, so the question stays open.
        }
    }

    /// <param name="ParentIds">The messages that a reply may name as its parent.</param>
    private sealed record Question(string?[] ParentIds)
    {
        internal TaskCompletionSource<string?> Line { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
