using System.Reflection;
using System.Runtime.CompilerServices;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Finds code that may use real threads, clocks, files or sockets. <see cref="RuntimeWatch"/>
/// notices only the calls for which .NET raises an event, so a wrong protocol could pass by using
/// others. This search reads a process's compiled methods and the code that they reach, and
/// reports the first call that is not among the <see cref="HarmlessCalls"/>.
/// </summary>
internal static class RealWorldCalls
{
    /// <summary>An empty text means that the code makes no such call.</summary>
    private static readonly ConditionalWeakTable<MemberInfo, string> FirstCallByCode = [];

    /// <summary>
    /// <c>Start of Server calls System.DateTime.Now</c>; null if all calls are harmless.
    /// </summary>
    public static string? FindFirstIn(Node node)
    {
        foreach (var type in node.UserClasses)
        {
            if (FindFirstIn(type) is { } call) return call;
        }

        return node.UserClasses.Length > 0 ? FindFirstIn(node.ProcessFactory.Method) : null;
    }

    /// <summary>The same for a class or a method.</summary>
    public static string? FindFirstIn(MemberInfo code)
    {
        var description = FirstCallByCode.GetValue(code, FindCall);
        return description.Length > 0 ? description : null;
    }

    /// <summary>
    /// The uses in a process's class or factory. The search follows calls into the reader's other
    /// projects, and into every package that is not known to be harmless.
    /// </summary>
    public static IEnumerable<(MethodBase User, MemberInfo Used)> FindUses(MemberInfo code) =>
        CompiledCode.FindUses(code, mayFollow: (callee, _) => !IsInHarmlessPackage(callee));

    /// <summary>The name of a call into .NET or into native code; null if it is harmless.</summary>
    public static string? NameUnlessHarmless(MethodBase callee)
    {
        var isNative = callee.Attributes.HasFlag(MethodAttributes.PinvokeImpl);
        if (isNative) return $"the native function {callee.Name}";
        if (callee.DeclaringType is not { IsArray: false } || !CodePlace.IsFrameworkCode(callee)) return null;

        var isAccessor = callee.IsSpecialName && callee.Name is ['g' or 's', 'e', 't', '_', ..];
        var member = isAccessor ? callee.Name["get_".Length..] : callee.Name;
        var firstParameter = isAccessor ? null : callee.GetParameters().FirstOrDefault()?.Name;
        return HarmlessCalls.NameUnlessHarmless(GetOutermostName(callee), member, firstParameter);
    }

    private static string FindCall(MemberInfo start)
    {
        foreach (var (caller, member) in FindUses(start))
        {
            if (member is not MethodBase callee) continue;
            if (NameUnlessHarmless(callee) is { } name) return $"{DescribeMethod(caller)} calls {name}";
        }

        return "";
    }

    private static bool IsInHarmlessPackage(MethodBase method) =>
        HarmlessCalls.HasPackageOf(GetOutermostName(method));

    private static string GetOutermostName(MethodBase method)
    {
        var type = method.DeclaringType!;
        while (type.DeclaringType is { } outer) type = outer;
        return $"{type.Namespace}.{GetNameWithoutArity(type)}";
    }

    private static string DescribeMethod(MethodBase method)
    {
        var type = method.DeclaringType!;
        while (CompiledCode.IsGenerated(type) && type.DeclaringType is { } outer) type = outer;
        return $"{CodePlace.SourceNameOf(method)} of {GetNameWithoutArity(type)}";
    }

    private static string GetNameWithoutArity(Type type) => type.Name.Split('`')[0];
}
