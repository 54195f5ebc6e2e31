using System.Reactive.Disposables;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.Scripting;
using Microsoft.DotNet.Interactive;
using Microsoft.DotNet.Interactive.Commands;
using Microsoft.DotNet.Interactive.CSharp;
using Microsoft.DotNet.Interactive.Events;
using Microsoft.DotNet.Interactive.Formatting;
using Microsoft.DotNet.Interactive.Utility;
using Workbook.Cells;

namespace Workbook.Kernel.Running.Host;

/// <summary>
/// The kernels of .NET Interactive. Each call takes the notebook's variables as a script state,
/// and returns the next state.
/// </summary>
internal sealed partial class InteractiveKernels
{
    private CSharpKernel _csharp = new();

    /// <summary>
    /// .NET Interactive swaps the console when its first subscriber comes and when its last one
    /// goes. This subscriber never goes, so no swap loses the output of background work.
    /// </summary>
    internal InteractiveKernels() => ConsoleOutput.Subscribe(_ => Disposable.Empty);

    /// <summary>Most notebooks have no magic command, so this kernel starts on first use.</summary>
    private CompositeKernel MagicKernel => field ??= StartMagicKernel();

    /// <summary>Runs C#. If the code does not compile, the same state comes back.</summary>
    /// <exception cref="OperationCanceledException">The code was interrupted.</exception>
    internal async Task<ScriptState> RunCodeAsync(
        string code, ScriptState state, ScriptOptions options, CancellationToken interrupt)
    {
        var command = new SubmitCode(code);
        using var context = KernelInvocationContext.GetOrCreateAmbientContext(command);
        // Complete the context in advance, because we read the result from the script state. An
        // open context would format the cell's exceptions, without a size limit.
        context.Complete(command);
        _csharp.ContinueFrom(state, options);
        try
        {
            // SendAsync would first cut the code at each "#!" and "#r", even inside a string.
            await ((IKernelCommandHandler<SubmitCode>)_csharp).HandleAsync(command, context).WaitAsync(interrupt);
        }
        catch (OperationCanceledException)
        {
            // The abandoned code may still end, and would then overwrite its kernel's state.
            _csharp = new();
        }

        interrupt.ThrowIfCancellationRequested();
        return _csharp.ScriptState;
    }

    /// <summary>Runs one magic command with its lines. The error is null on success.</summary>
    /// <exception cref="OperationCanceledException">The command was interrupted.</exception>
    internal async Task<(ScriptState State, string? Error)> RunMagicAsync(
        CellPart magic, ScriptState state, ScriptOptions options, CancellationToken interrupt)
    {
        var csharp = MagicKernel.OfType<CSharpKernel>().Single();
        csharp.ContinueFrom(state, options);
        var events = (await MagicKernel.SendAsync(CommandOf(magic), interrupt)).Events;
        interrupt.ThrowIfCancellationRequested();
        foreach (var shown in events.OfType<DisplayedValueProduced>()) ValueForms.Show(shown.FormattedValues);
        var error = events.OfType<CommandFailed>().Select(SummarizeFailure).FirstOrDefault();
        if (magic.Magic == "#!share" && csharp.ScriptState == state)
            error ??= $"“{magic.Command}” finds no such value: check its name.";
        return (csharp.ScriptState, error);
    }

    /// <summary>
    /// The kernel's command for a magic. The body of a <c>#!value</c> is sent directly, because
    /// .NET Interactive's parser would end it at a line such as <c>#r a</c>.
    /// </summary>
    private static KernelCommand CommandOf(CellPart magic)
    {
        if (magic.Body == "" || FindOption("--name") is not { } name) return new SubmitCode(magic.Text.Trim());
        var formattedValue = new FormattedValue(FindOption("--mime-type") ?? "text/plain", magic.Body);
        return new SendValue(name, value: null, formattedValue, targetKernelName: "value");

        string? FindOption(string option) => magic.Command.Split([' ', '"'], StringSplitOptions.RemoveEmptyEntries)
            .SkipWhile(word => word != option).ElementAtOrDefault(1);
    }

    private static string SummarizeFailure(CommandFailed failed) =>
        ErrorPrefixPattern().Replace(failed.Exception?.Message ?? failed.Message, "").Split('\n')[0].Trim();

    private static CompositeKernel StartMagicKernel()
    {
        CompositeKernel kernel = [new CSharpKernel().UseValueSharing(), new KeyValueStoreKernel()];
        kernel.DefaultKernelName = "csharp";
        return kernel;
    }

    /// <summary>
    /// The position before an error message. It is removed, because it counts lines from the
    /// command and not from the top of the cell.
    /// </summary>
    [GeneratedRegex(@"^\(\d+,\d+\): error \w+: ")]
    private static partial Regex ErrorPrefixPattern();
}
