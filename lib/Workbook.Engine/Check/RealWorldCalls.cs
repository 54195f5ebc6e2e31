using System.Reflection;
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
    private static readonly ConditionalWeakTable<MemberInfo, string> Known = [];

    /// <summary><c>Start of Server can start a thread</c>; null if no method does.</summary>
    public static string? FirstIn(Node node) =>
        node.Program is null || CodePlace.IsLibrarys(node.Program)
            ? null
            : From(node.Program) ?? From(node.Factory.Method);

    private static string? From(MemberInfo code) =>
        Known.GetValue(code, Search) is { Length: > 0 } found ? found : null;

    private static string Search(MemberInfo start)
    {
        foreach (var (user, used) in CompiledCode.FindUses(start))
        {
            if (used is MethodBase called && Deed(called) is { } deed) return $"{Name(user)} {deed}";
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

    private static string Name(MethodBase method)
    {
        var type = method.DeclaringType!;
        while (CompiledCode.IsGenerated(type) && type.DeclaringType is { } outer) type = outer;
        return $"{CodePlace.Written(method)} of {type.Name.Split('`')[0]}";
    }
}
