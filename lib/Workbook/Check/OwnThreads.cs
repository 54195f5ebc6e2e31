using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Finds code that starts a thread of its own. .NET announces timers and work for its pool, but no
/// thread, so a run can end before it notices one. The search reads a process's compiled methods.
/// </summary>
internal static class OwnThreads
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic
        | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    // The last byte of a token that names a method of another assembly.
    private const byte Imported = 0x0A;

    private static readonly ConditionalWeakTable<Type, string> Known = [];

    /// <summary>A method of the class that starts a thread; null if there is none.</summary>
    public static string? StartedBy(Type? process) =>
        process is null || process.Assembly == typeof(OwnThreads).Assembly ? null
        : Known.GetValue(process, Search) is { Length: > 0 } method ? method
        : StartedBy(process.BaseType);

    private static string Search(Type process) =>
        Methods(process).FirstOrDefault(Starts) is { } method ? $"{CodePlace.Written(method)} of {process.Name}" : "";

    /// <summary>Lambdas and async methods live in nested types.</summary>
    private static IEnumerable<MethodBase> Methods(Type type) =>
    [
        .. type.GetMethods(Declared),
        .. type.GetConstructors(Declared),
        .. type.GetNestedTypes(Declared).SelectMany(Methods),
    ];

    private static bool Starts(MethodBase method)
    {
        var code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        return Enumerable.Range(0, Math.Max(0, code.Length - 4)).Any(at =>
            (code[at] == OpCodes.Newobj.Value || code[at] == OpCodes.Call.Value || code[at] == OpCodes.Callvirt.Value)
            && code[at + 4] == Imported
            && Called(method, BinaryPrimitives.ReadInt32LittleEndian(code.AsSpan(at + 1))) is
        { DeclaringType.FullName: "System.Threading.Thread", IsConstructor: true }
                or { DeclaringType.Name: nameof(TaskFactory), Name: nameof(TaskFactory.StartNew) });
    }

    /// <summary>Null if the bytes only look like a call, or name a generic parameter.</summary>
    private static MethodBase? Called(MethodBase caller, int token)
    {
        try
        {
            return caller.Module.ResolveMethod(token);
        }
        catch (Exception error) when (error is ArgumentException or BadImageFormatException)
        {
            return null;
        }
    }
}
