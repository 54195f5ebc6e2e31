using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Finds code that uses real threads, clocks, files or sockets. .NET announces timers and work for
/// its pool, but not these, so a wrong protocol could pass without a run noticing them. The search
/// reads a process's compiled methods, and those of the reader's other classes that they use.
/// </summary>
internal static class RealWorldCalls
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic
        | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly ConditionalWeakTable<MemberInfo, string> Known = [];

    private static readonly Dictionary<short, OperandType> Operands = typeof(OpCodes).GetFields()
        .Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => code.Value, code => code.OperandType);

    /// <summary><c>Start of Server can start a thread</c>; null if no method does.</summary>
    public static string? FirstIn(Node node) =>
        node.Program is null || CodePlace.IsLibrarys(node.Program)
            ? null
            : From(node.Program) ?? From(node.Factory.Method);

    private static string? From(MemberInfo code) =>
        Known.GetValue(code, Search) is { Length: > 0 } found ? found : null;

    private static string Search(MemberInfo start)
    {
        var open = new Queue<MethodBase>(start is Type type ? Methods(type) : [(MethodBase)start]);
        var seen = new HashSet<(Module, int)>();
        while (open.TryDequeue(out var method))
        {
            if (!CodePlace.IsReaders(method) || !seen.Add((method.Module, method.MetadataToken))) continue;
            foreach (var called in Calls(method))
            {
                if (Deed(called) is { } deed) return $"{Name(method)} {deed}";
                if (!CodePlace.IsReaders(called) || !IsNear(called, method)) continue;
                // Any method of a new object may be called, through an interface.
                var isObject = called.IsConstructor && !IsGenerated(called.DeclaringType!);
                foreach (var next in isObject ? Methods(called.DeclaringType) : [called]) open.Enqueue(next);
            }

            // The body of an async method or an iterator lives in a class of its own.
            foreach (var next in Methods(method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType))
                open.Enqueue(next);
        }

        return "";
    }

    private static string? Deed(MethodBase called) =>
        (called.DeclaringType?.Namespace, called.DeclaringType?.Name.Split('`')[0], called.Name) switch
        {
            ("System.Threading", "Thread", ".ctor")
                or ("System.Threading", _, "RegisterWaitForSingleObject" or "UnsafeRegisterWaitForSingleObject")
                or ("System.Threading.Tasks", "Task", ".ctor")
                or ("System.Threading.Tasks", "TaskFactory", "StartNew") => "can start a thread",
            ("System.Net.Sockets", "Socket" or "UdpClient", ".ctor") => "can open a real socket",
            ("System.Diagnostics", "Process", "Start") => "can start a program",
            ("System.IO", "FileSystemWatcher", ".ctor") => "can watch real files",
            ("System", "DateTime" or "DateTimeOffset", "get_Now" or "get_UtcNow" or "get_Today")
                or ("System", "Environment", "get_TickCount" or "get_TickCount64")
                or ("System", "TimeProvider", "get_System")
                or ("System.Diagnostics", "Stopwatch", _) => "can read the real clock",
            ("System.Threading", "Thread", "Sleep") => "can sleep in real time",
            ("System.IO", "File", var name) when !name.Contains("Read") && name is not ("Exists" or "OpenText") =>
                "can change a real file",
            _ => null,
        };

    /// <summary>
    /// The search stays in one assembly, or in a notebook's cells. A package has many threads that
    /// its caller never starts.
    /// </summary>
    private static bool IsNear(MethodBase called, MethodBase caller) =>
        called.Module.Assembly == caller.Module.Assembly || IsInCell(called.DeclaringType);

    /// <summary>A cell is a class such as Submission#3. No source can declare that name.</summary>
    private static bool IsInCell(Type? type) =>
        type is not null && (type.Name.Contains('#') || IsInCell(type.DeclaringType));

    private static bool IsGenerated(Type type) => type.Name.StartsWith('<');

    private static string Name(MethodBase method)
    {
        var type = method.DeclaringType!;
        while (IsGenerated(type) && type.DeclaringType is { } outer) type = outer;
        return $"{CodePlace.Written(method)} of {type.Name.Split('`')[0]}";
    }

    private static IEnumerable<MethodBase> Methods(Type? type) => type is null || type == typeof(object)
        ? []
        : [.. type.GetMethods(Declared), .. type.GetConstructors(Declared), .. Methods(type.BaseType)];

    /// <summary>The methods that a method calls, or makes a delegate of.</summary>
    private static IEnumerable<MethodBase> Calls(MethodBase method)
    {
        var code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (var at = 0; at < code.Length;)
        {
            var first = code[at++];
            var operand = Operands[first == 0xFE ? (short)((first << 8) | code[at++]) : first];
            if (operand == OperandType.InlineMethod && Resolved(method, Number(at)) is { } called) yield return called;
            at += operand switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 + 4 * Number(at),
                _ => 4,
            };
        }

        int Number(int at) => BinaryPrimitives.ReadInt32LittleEndian(code.AsSpan(at));
    }

    /// <summary>Null if the method can't be loaded, as in a trimmed program.</summary>
    private static MethodBase? Resolved(MethodBase caller, int token)
    {
        try
        {
            var own = caller.IsGenericMethod ? caller.GetGenericArguments() : null;
            return caller.Module.ResolveMethod(token, caller.DeclaringType?.GetGenericArguments(), own);
        }
        catch (Exception error) when (error is ArgumentException or BadImageFormatException
            or MissingMemberException or TypeLoadException or IOException)
        {
            return null;
        }
    }
}
