using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Reads a reader's compiled methods, to find the methods and fields they use.</summary>
internal static class CompiledCode
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic
        | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly Dictionary<short, OperandType> Operands = typeof(OpCodes).GetFields()
        .Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => code.Value, code => code.OperandType);

    /// <summary>
    /// Finds each use of a method or a field in a class or a method, and in the reader's other code
    /// that it can reach. The nearest uses come first.
    /// </summary>
    public static IEnumerable<(MethodBase User, MemberInfo Used)> FindUses(MemberInfo start)
    {
        var open = new Queue<MethodBase>(start is Type type ? ListMethods(type) : [(MethodBase)start]);
        var seen = new HashSet<(Module, int)>();
        while (open.TryDequeue(out var method))
        {
            if (!CodePlace.IsReaders(method) || !seen.Add((method.Module, method.MetadataToken))) continue;
            foreach (var used in ReadOperands(method))
            {
                yield return (method, used);
                if (used is not MethodBase called || !CodePlace.IsReaders(called) || !IsNear(called, method)) continue;
                // Any method of a new object may be called, through an interface.
                var isObject = called.IsConstructor && !IsGenerated(called.DeclaringType!);
                foreach (var next in isObject ? ListMethods(called.DeclaringType) : [called]) open.Enqueue(next);
            }

            // The body of an async method or an iterator lives in a class of its own.
            foreach (var next in ListMethods(method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType))
                open.Enqueue(next);
        }
    }

    /// <summary>A cell is a class such as Submission#3. No source can declare that name.</summary>
    public static bool IsCell(Type type) => type.Name.Contains('#');

    public static bool IsInCell(Type? type) => type is not null && (IsCell(type) || IsInCell(type.DeclaringType));

    public static bool IsGenerated(Type type) => type.Name.StartsWith('<');

    /// <summary>
    /// The search stays in one assembly, or in a notebook's cells. A package has many threads that
    /// its caller never starts.
    /// </summary>
    private static bool IsNear(MethodBase called, MethodBase caller) =>
        called.Module.Assembly == caller.Module.Assembly || IsInCell(called.DeclaringType);

    private static IEnumerable<MethodBase> ListMethods(Type? type) => type is null || type == typeof(object)
        ? []
        : [.. type.GetMethods(Declared), .. type.GetConstructors(Declared), .. ListMethods(type.BaseType)];

    /// <summary>The methods and fields that a method's instructions name.</summary>
    private static IEnumerable<MemberInfo> ReadOperands(MethodBase method)
    {
        var code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (var at = 0; at < code.Length;)
        {
            var first = code[at++];
            var operand = Operands[first == 0xFE ? (short)((first << 8) | code[at++]) : first];
            var isMember = operand is OperandType.InlineMethod or OperandType.InlineField;
            if (isMember && Resolve(method, Number(at)) is { } used) yield return used;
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

    /// <summary>Null if the member can't be loaded, as in a trimmed program.</summary>
    private static MemberInfo? Resolve(MethodBase caller, int token)
    {
        try
        {
            var own = caller.IsGenericMethod ? caller.GetGenericArguments() : null;
            return caller.Module.ResolveMember(token, caller.DeclaringType?.GetGenericArguments(), own);
        }
        catch (Exception error) when (error is ArgumentException or BadImageFormatException
            or MissingMemberException or TypeLoadException or IOException)
        {
            return null;
        }
    }
}
