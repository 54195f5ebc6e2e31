using System.Diagnostics;
using System.Reflection;

namespace Workbook.Sim;

/// <summary>Code in a run has left the run's clock or its thread.</summary>
/// <param name="mistake">The mistake and the advice, as one of the constants.</param>
/// <param name="stack">The calls that led to it, if they are known.</param>
/// <param name="code">The code that was to run on another thread, if it is known.</param>
internal sealed class EscapeException(string mistake, StackTrace? stack = null, MethodBase? code = null)
    : Exception($"{DescribeCaller(stack, code)} {mistake}")
{
    public const string Timer = $"waits for real time. {Advice}";

    public const string Pool = $"hands work to another thread. {Advice}, and use Disk for files";

    /// <summary>
    /// For work that went to the pool's shared queue, where a run can't take it back.
    /// </summary>
    public const string SharedPool = $"hands work to another thread. {Advice}. "
        + "Read a Channel with ReadAsync or WaitToReadAsync, without ConfigureAwait(false), and not with ReadAllAsync";

    public const string Network = "uses the real network. In a run use Send and Call";

    public const string Blocking =
        "blocks the only thread, so nothing can end the wait. In a run use await, not Wait or Result";

    public const string Thread = $"came back on another thread. {Advice}";

    private const string Advice = "In a run use Sleep, After, Call and Spawn, not Task.Delay, Task.Run or timers";

    public StackTrace? Stack { get; } = stack;

    public MethodBase? Code { get; } = code;

    /// <summary>
    /// A browser's .NET refuses to block before a run can notice it. Null for any other exception.
    /// </summary>
    public static EscapeException? FromRefusedWait(Exception exception)
    {
        if (exception is not PlatformNotSupportedException) return null;

        var isWait = CodePlace.ListMethods(new StackTrace(exception))
            .TakeWhile(CodePlace.IsFrameworkCode)
            .Any(method => method.Name.Contains(nameof(Task.Wait), StringComparison.Ordinal));
        return isWait ? new($"{CodePlace.Locate(exception)} {Blocking}".TrimStart()) : null;
    }

    /// <summary><c>Task.Delay in Start (Server.cs, line 12)</c>.</summary>
    private static string DescribeCaller(StackTrace? stack, MethodBase? code)
    {
        if (stack is null || CodePlace.Of(stack) is not { } place)
            return code is null ? "its code" : $"a task in {CodePlace.SourceNameOf(code)}";

        var apiMethod = CodePlace.ListMethods(stack)
            .TakeWhile(method => !CodePlace.IsUserCode(method))
            .LastOrDefault(IsPublicApi);
        if (apiMethod is null) return $"the code in {place}";

        var typeName = apiMethod.DeclaringType!.Name.Split('`')[0];
        if (apiMethod.IsConstructor) return $"new {typeName} in {place}";

        var memberName = apiMethod.Name.Replace("get_", "", StringComparison.Ordinal);
        return $"{typeName}.{memberName} in {place}";
    }

    /// <summary>
    /// Whether a public method of .NET has that name. The stack may show only a private overload.
    /// </summary>
    private static bool IsPublicApi(MethodBase method) =>
        method.DeclaringType is { IsPublic: true, Namespace: not "System.Diagnostics.Tracing" } type
        && CodePlace.IsFrameworkCode(method)
        && type.GetMember(method.Name).Length > 0;
}
