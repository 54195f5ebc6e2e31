using System.Text.Json;
using System.Text.Json.Serialization;
using Workbook.Kernel.Running;

namespace Workbook.Kernel.Jupyter;

/// <summary>
/// Answers the questions of our extension for VS Code. It has a cell process of its own, which runs
/// no cell. So it answers before the first run, and while the notebook's kernel is busy.
/// </summary>
public static class CodeAssistant
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMinutes(2);
    private static readonly JsonSerializerOptions Json =
        new(JsonSerializerDefaults.Web) { Converters = { new JsonStringEnumConverter() } };

    /// <summary>Answers each line of JSON with one line, until the input ends.</summary>
    /// <param name="folder">The notebooks' folder.</param>
    /// <param name="questions">The extension's questions.</param>
    /// <param name="answers">Gets <c>{}</c> for a question without an answer.</param>
    /// <param name="stop">Ends the cell process.</param>
    /// <exception cref="EngineException">A line is invalid, or the compiler is stuck.</exception>
    public static async Task RunAsync(string folder, TextReader questions, TextWriter answers, CancellationToken stop)
    {
        await using var process = await CellProcess.StartAsync(folder, KernelNotebook.Limits, _ => { }, stop);
        while (await questions.ReadLineAsync(stop).AsTask().WaitAsync(stop) is { } line)
        {
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
            timeout.CancelAfter(AnswerTimeout);
            var answer = await process.AskAsync<HostAnswer>(ParseQuestion(line), timeout.Token)
                ?? throw new EngineException("The compiler gave no answer, so its process was ended.");
            await answers.WriteAsync(JsonSerializer.Serialize(answer, answer.GetType(), Json) + "\n");
        }
    }

    private static AskAboutDraft ParseQuestion(string line)
    {
        try
        {
            return JsonSerializer.Deserialize<AskAboutDraft>(line, Json) ?? throw new JsonException();
        }
        catch (JsonException error)
        {
            throw new EngineException("The line is not a question: let the extension start this command.", error);
        }
    }
}
