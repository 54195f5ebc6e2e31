using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Workbook.Check;

/// <summary>One instruction of a method's IL.</summary>
/// <param name="Offset">Its place in the method, in bytes.</param>
/// <param name="OpCode">What it does.</param>
/// <param name="Operand">The number of its variable, or the offset to which it jumps.</param>
/// <param name="Member">The method or the field that it names; or null.</param>
internal sealed record Instruction(int Offset, OpCode OpCode, int Operand, MemberInfo? Member)
{
    /// <summary>The first byte of every opcode that has two bytes.</summary>
    private const byte TwoBytePrefix = 0xFE;

    private static readonly Dictionary<short, OpCode> OpCodeByValue = typeof(OpCodes).GetFields()
        .Select(field => (OpCode)field.GetValue(null)!)
        .ToDictionary(opCode => opCode.Value);

    /// <summary>The table is weak, so that a mutant can be unloaded.</summary>
    private static readonly ConditionalWeakTable<MethodBase, Instruction[]> InstructionsByMethod = [];

    /// <summary>The name that all forms of an opcode share: <c>ldloc</c> for <c>ldloc.s</c>.</summary>
    public string Verb => field ??= OpCode.Name!.Split('.')[0];

    public int? JumpTarget =>
        OpCode.OperandType is OperandType.InlineBrTarget or OperandType.ShortInlineBrTarget ? Operand : null;

    /// <summary>The number of values that it takes from the stack.</summary>
    public int InputCount => OpCode.StackBehaviourPop switch
    {
        StackBehaviour.Pop0 => 0,
        StackBehaviour.Varpop when Member is MethodBase callee =>
            callee.GetParameters().Length + (callee.IsStatic || OpCode == OpCodes.Newobj ? 0 : 1),
        // A name such as Popref_popi_pop1 has one part per value.
        var inputs => $"{inputs}".Split('_').Length,
    };

    /// <summary>The number of values that it puts on the stack.</summary>
    public int OutputCount => OpCode.StackBehaviourPush switch
    {
        StackBehaviour.Push0 => 0,
        StackBehaviour.Push1_push1 => 2,
        StackBehaviour.Varpush => Member is MethodInfo callee && callee.ReturnType != typeof(void) ? 1 : 0,
        _ => 1,
    };

    public static IReadOnlyList<Instruction> ReadAll(MethodBase method) =>
        InstructionsByMethod.GetValue(method, static method => [.. Decode(method)]);

    private static IEnumerable<Instruction> Decode(MethodBase method)
    {
        var code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        var offset = 0;
        while (offset < code.Length)
        {
            var hasTwoBytes = code[offset] == TwoBytePrefix;
            var value = hasTwoBytes ? BinaryPrimitives.ReadInt16BigEndian(code.AsSpan(offset)) : code[offset];
            var opCode = OpCodeByValue[value];
            var operandOffset = offset + opCode.Size;
            var isMember = opCode.OperandType is OperandType.InlineMethod or OperandType.InlineField;
            var member = isMember ? ResolveMember(method, ReadInt32(code, operandOffset)) : null;
            yield return new(offset, opCode, ReadOperand(opCode, code, operandOffset), member);
            offset = operandOffset + CountOperandBytes(opCode.OperandType, code, operandOffset);
        }
    }

    private static int ReadOperand(OpCode opCode, byte[] code, int offset) => opCode.OperandType switch
    {
        OperandType.ShortInlineVar => code[offset],
        OperandType.InlineVar => BinaryPrimitives.ReadUInt16LittleEndian(code.AsSpan(offset)),
        OperandType.ShortInlineBrTarget => offset + 1 + (sbyte)code[offset],
        OperandType.InlineBrTarget => offset + 4 + ReadInt32(code, offset),
        // The first four variables have opcodes of their own, such as ldloc.2.
        _ => opCode.Name is [.., '.', >= '0' and <= '3' and var digit] ? digit - '0' : 0,
    };

    private static int CountOperandBytes(OperandType type, byte[] code, int offset) => type switch
    {
        OperandType.InlineNone => 0,
        OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
        OperandType.InlineVar => 2,
        OperandType.InlineI8 or OperandType.InlineR => 8,
        // A switch has the number of its targets, and then the targets.
        OperandType.InlineSwitch => 4 + 4 * ReadInt32(code, offset),
        _ => 4,
    };

    private static int ReadInt32(byte[] code, int offset) =>
        BinaryPrimitives.ReadInt32LittleEndian(code.AsSpan(offset));

    /// <summary>Null if the member can't be loaded, as in a trimmed program.</summary>
    private static MemberInfo? ResolveMember(MethodBase caller, int token)
    {
        try
        {
            var methodTypeArguments = caller.IsGenericMethod ? caller.GetGenericArguments() : null;
            return caller.Module.ResolveMember(token, caller.DeclaringType?.GetGenericArguments(), methodTypeArguments);
        }
        catch (Exception error) when (error is ArgumentException or BadImageFormatException
            or MissingMemberException or TypeLoadException or IOException)
        {
            return null;
        }
    }
}
