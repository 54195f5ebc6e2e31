using System.Reflection;
using System.Runtime.CompilerServices;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Reads the IL of the user's methods, to find the methods and fields they use.</summary>
internal static class CompiledCode
{
    private const BindingFlags DeclaredMembers = BindingFlags.Public | BindingFlags.NonPublic
        | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    /// <summary>
    /// Finds each use of a method or a field in a class or a method, and in the reader's other code
    /// that it can reach. The search is breadth first, so the nearest uses come first.
    /// </summary>
    /// <param name="start">The class or the method.</param>
    /// <param name="mayFollow">
    /// Given a callee and its caller, says whether to search the callee.
    /// </param>
    public static IEnumerable<(MethodBase User, MemberInfo Used)> FindUses(
        MemberInfo start, Func<MethodBase, MethodBase, bool> mayFollow)
    {
        var pending = new Queue<MethodBase>(start is Type type ? ListMethods(type) : [(MethodBase)start]);
        var visited = new HashSet<(Module, int Token)>();
        while (pending.TryDequeue(out var method))
        {
            if (!CodePlace.IsUserCode(method)) continue;
            var isNew = visited.Add((method.Module, method.MetadataToken));
            if (!isNew) continue;

            foreach (var member in MethodMembers.Of(method))
            {
                yield return (method, member);
                if (FindCallee(member) is not { } callee) continue;
                if (!CodePlace.IsUserCode(callee) || !mayFollow(callee, method)) continue;

                // Any method of a new object may be called, through an interface.
                var createsObject =
                    callee is { IsConstructor: true, IsStatic: false } && !IsGenerated(callee.DeclaringType!);
                var reachableMethods = createsObject ? ListMethods(callee.DeclaringType) : [callee];
                foreach (var next in reachableMethods) pending.Enqueue(next);
            }

            // The body of an async method or an iterator lives in a class of its own.
            var stateMachine = method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType;
            foreach (var next in ListMethods(stateMachine)) pending.Enqueue(next);
        }
    }

    /// <summary>
    /// Finds the static fields and captured variables that a function uses. A captured variable
    /// may hold another function, such as the factory of a process, which is then searched, too.
    /// </summary>
    public static IEnumerable<Variable> FindVariables(Delegate start)
    {
        List<Delegate> functions = [];
        List<Variable> variables = [];
        var pending = new Queue<Delegate>(start.GetInvocationList());
        while (pending.TryDequeue(out var function))
        {
            if (functions.Contains(function)) continue;
            functions.Add(function);
            foreach (var variable in ListVariables(function))
            {
                variables.Add(variable);
                if (variable.Owner is null || variable.Field.GetValue(variable.Owner) is not Delegate nested) continue;
                foreach (var next in nested.GetInvocationList()) pending.Enqueue(next);
            }
        }

        return variables.Distinct();
    }

    /// <summary>
    /// Whether this is a lambda or a static method of the library. It has no state of its own, but
    /// it may wrap one of the reader's functions.
    /// </summary>
    private static bool IsLibraryFunction(MethodBase method) =>
        CodePlace.IsLibraryCode(method.DeclaringType) && (method.IsStatic || method.Name.StartsWith('<'));

    /// <summary>A cell is a class such as Submission#3. No source can declare that name.</summary>
    public static bool IsCell(Type type) => type.Name.Contains('#');

    public static bool IsInCell(Type? type) => type is not null && (IsCell(type) || IsInCell(type.DeclaringType));

    /// <summary>A reader's <c>file</c> class gets a name such as &lt;Program&gt;F12AB__Stats, too.</summary>
    public static bool IsGenerated(Type type) =>
        type.Name.StartsWith('<') && !type.Name.Contains(">F", StringComparison.Ordinal);

    /// <summary>
    /// A static field may hold a function that its class's initializer has made. A plain value,
    /// such as a timeout, holds none.
    /// </summary>
    private static MethodBase? FindCallee(MemberInfo used)
    {
        if (used is not FieldInfo { IsStatic: true, DeclaringType: { } type } field) return used as MethodBase;
        var holdsNoCode = IsCell(type) || IsGenerated(type) || MessageLayout.IsAlwaysImmutable(field.FieldType);
        return holdsNoCode ? null : type.TypeInitializer;
    }

    /// <summary>
    /// The search for variables stays in one assembly, or in a notebook's cells. Inside a
    /// third-party package it would raise false alarms, such as a cache that fills on first use.
    /// </summary>
    private static bool IsInSearchScope(MethodBase callee, MethodBase caller) =>
        callee.Module.Assembly == caller.Module.Assembly || IsInCell(callee.DeclaringType);

    private static IEnumerable<MethodBase> ListMethods(Type? type)
    {
        if (type is null || type == typeof(object)) return [];
        var inheritedMethods = ListMethods(type.BaseType);
        return [.. type.GetMethods(DeclaredMembers), .. type.GetConstructors(DeclaredMembers), .. inheritedMethods];
    }

    private static IEnumerable<Variable> ListVariables(Delegate function)
    {
        var closures = FindClosures(function.Target);
        var fields = IsLibraryFunction(function.Method)
            ? closures.Select(closure => closure.GetType()).Where(IsGenerated).SelectMany(type => type.GetFields())
            : FindUses(function.Method, IsInSearchScope).Select(use => use.Used).OfType<FieldInfo>();
        return fields.Distinct().SelectMany(field => field.IsStatic
            ? [new(field, Owner: null)]
            : closures.Where(field.DeclaringType!.IsInstanceOfType).Select(owner => new Variable(field, owner)));
    }

    /// <summary>
    /// The objects that hold a function's captured variables. A closure refers to its cell, and a
    /// cell to the earlier cells it uses.
    /// </summary>
    private static HashSet<object> FindClosures(object? target)
    {
        var closures = new HashSet<object>(ReferenceEqualityComparer.Instance);
        Collect(target);
        return closures;

        void Collect(object? value)
        {
            if (value?.GetType() is not { } type || !(IsCell(type) || IsGenerated(type))) return;
            var isNew = closures.Add(value);
            if (!isNew) return;

            var fields = type.GetFields(DeclaredMembers & ~BindingFlags.Static);
            foreach (var field in fields) Collect(field.GetValue(value));
        }
    }

    /// <summary>The owner is a variable's closure or cell, and null for a static field.</summary>
    public sealed record Variable(FieldInfo Field, object? Owner);
}
