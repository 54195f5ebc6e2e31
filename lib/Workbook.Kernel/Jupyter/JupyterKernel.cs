using System.Text;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Workbook.Kernel.Running;
using Workbook.Kernel.Running.Host;

namespace Workbook.Kernel.Jupyter;

/// <summary>
/// A Jupyter kernel for C#. It takes requests from the front end that started it, and runs the
/// cells in a second process, so that no cell can take the kernel down.
/// </summary>
public sealed class JupyterKernel
{
    private const string ExecuteRequest = "execute_request";
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _shutdown;
    private readonly MessageFormat _format;
    private readonly KernelNotebook _notebook;
    private readonly KernelInput _input;

    /// <summary>Sends on Jupyter's IOPub channel, which broadcasts to all front ends.</summary>
    private readonly Send _iopub;

    private readonly Channel<JupyterRequest> _shell = Channel.CreateUnbounded<JupyterRequest>();

    /// <summary>Interrupts and shutdowns have their own queue, so they overtake cells.</summary>
    private readonly Channel<JupyterRequest> _control = Channel.CreateUnbounded<JupyterRequest>();

    private JupyterKernel(ConnectionFile connection, KernelSockets sockets, CancellationTokenSource shutdown)
    {
        _shutdown = shutdown;
        _format = new MessageFormat(connection.Key);
        _iopub = sockets.OpenPublisher(connection.IopubPort, ConfirmSubscription);
        sockets.OpenRouter(connection.ShellPort, CreateReceiver(_shell));
        sockets.OpenRouter(connection.ControlPort, CreateReceiver(_control));
        sockets.OpenEcho(connection.HbPort);
        _input = new KernelInput(sockets.OpenRouter(connection.StdinPort, OnInput), _format);
        _notebook = new KernelNotebook(Environment.CurrentDirectory, new KernelOutput(Publish), _input, shutdown.Token);
        sockets.Start();
    }

    /// <summary>
    /// Serves a front end until it asks for a shutdown or is gone. Cells run in the working
    /// directory, which front ends set to the notebook's folder.
    /// </summary>
    /// <param name="connectionFile">The file in which the front end says where to listen.</param>
    /// <param name="stop">Ends the kernel, and all programs that its cells have started.</param>
    /// <exception cref="EngineException">The file is invalid, or its ports are taken.</exception>
    public static async Task RunAsync(string connectionFile, CancellationToken stop)
    {
        var frontEndId = OwnProcessGroup.ParentId;
        var connection = ConnectionFile.Read(connectionFile);
        using var shutdown = CancellationTokenSource.CreateLinkedTokenSource(stop);
        using var sockets = new KernelSockets(connection);
        await new JupyterKernel(connection, sockets, shutdown).ServeAsync(frontEndId);
    }

    private async Task ServeAsync(int frontEndId)
    {
        Task[] loops = [ServeAsync(_shell.Reader), ServeAsync(_control.Reader), WatchFrontEndAsync(frontEndId)];
        var first = await Task.WhenAny(loops);
        await _shutdown.CancelAsync();
        await Task.WhenAll(loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _notebook.DisposeAsync();
        // Rethrow the exception that ended the first loop, if there was one.
        if (first.IsFaulted) await first;
    }

    /// <summary>Ends when the front end is gone: a killed editor asks for no shutdown.</summary>
    private async Task WatchFrontEndAsync(int frontEndId)
    {
        while (OwnProcessGroup.IsChildOf(frontEndId)) await Task.Delay(PollInterval, _shutdown.Token);
    }

    private async Task ServeAsync(ChannelReader<JupyterRequest> requests)
    {
        // "Run All" sends all cells at once. The cells that wait behind a failed one are not run.
        var queuedBehindFailure = 0;
        await foreach (var request in requests.ReadAllAsync(_shutdown.Token))
        {
            Publish("status", request, new() { ["execution_state"] = "busy" });
            var isAborted = queuedBehindFailure > 0 && request.Type == ExecuteRequest;
            if (queuedBehindFailure > 0) queuedBehindFailure--;

            var reply = isAborted ? new JsonObject { ["status"] = "aborted" } : await TryAnswerAsync(request);
            if (reply is not null)
            {
                reply["status"] ??= "ok";
                if (ShouldAbortQueue(request, reply)) queuedBehindFailure = requests.Count;
                var replyType = request.Type.Replace("_request", "_reply");
                request.Reply(_format.Write(request.Route, replyType, request, reply));
            }

            Publish("status", request, new() { ["execution_state"] = "idle" });
            if (request.Type == "shutdown_request" && (string?)reply?["status"] == "ok") return;
        }
    }

    private static bool ShouldAbortQueue(JupyterRequest request, JsonObject reply) =>
        request.Type == ExecuteRequest
        && (string?)reply["status"] == "error"
        && request.StopsOnError;

    private async Task<JsonObject?> TryAnswerAsync(JupyterRequest request)
    {
        try
        {
            return await AnswerAsync(request);
        }
        catch (Exception error) when (!_shutdown.IsCancellationRequested)
        {
            // A request that makes no sense gets an error, and the kernel goes on.
            var reply = KernelOutput.CreateErrorContent([new(error.GetType().Name, error.Message, "")]);
            reply["status"] = "error";
            return reply;
        }
    }

    /// <summary>The content of the reply to a request; null when it gets none.</summary>
    private async Task<JsonObject?> AnswerAsync(JupyterRequest request)
    {
        var content = request.Content;
        switch (request.Type)
        {
            case ExecuteRequest: return await _notebook.RunAsync(request);
            case "complete_request": return await new CodeQuestion(_notebook, content).CompleteAsync();
            case "inspect_request": return await new CodeQuestion(_notebook, content).InspectAsync();
            case "is_complete_request": return await new CodeQuestion(_notebook, content).IsCompleteAsync();
            case "history_request": return _notebook.History.Answer(content);
            case "kernel_info_request": return KernelSpec.CreateInfoReply();
            case "shutdown_request": return new() { ["restart"] = (bool?)content["restart"] ?? false };
            case "comm_info_request": return new() { ["comms"] = new JsonObject() };
            case "comm_open":
                // There are no widgets here. The protocol refuses a channel by closing it.
                var refusal = new JsonObject { ["comm_id"] = (string?)content["comm_id"], ["data"] = new JsonObject() };
                Publish("comm_close", request, refusal);
                return null;
            case "interrupt_request":
                _notebook.Interrupt();
                return [];
            default: return null;
        }
    }

    private Action<Send, byte[][]> CreateReceiver(ChannelWriter<JupyterRequest> queue) => (reply, frames) =>
    {
        if (_format.Read(reply, frames) is { } request) queue.TryWrite(request);
    };

    private void OnInput(Send reply, byte[][] frames) => _input.OnReply(_format.Read(reply, frames));

    /// <summary>Confirms a subscription, so the front end knows that it misses nothing.</summary>
    private void ConfirmSubscription(Send publish, byte[] topic)
    {
        var content = new JsonObject { ["subscription"] = Encoding.UTF8.GetString(topic) };
        publish(_format.Write([topic], "iopub_welcome", parent: null, content));
    }

    private void Publish(string type, JupyterRequest? parent, JsonObject content)
    {
        (type, content) = SolutionOutput.FoldIfSolution(parent, type, content);
        _iopub(_format.Write([Encoding.ASCII.GetBytes(type)], type, parent, content));
    }
}
