using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Workbook.Check;

/// <summary>Finds the methods and fields that a method's IL names.</summary>
internal static class MethodMembers
{
    /// <summary>The first byte of every opcode that has two bytes.</summary>
    private const byte TwoBytePrefix = 0xFE;

    private static readonly Dictionary<short, OpCode> OpCodeByValue = typeof(OpCodes).GetFields()
        .Select(field => (OpCode)field.GetValue(null)!)
        .ToDictionary(opCode => opCode.Value);

    /// <summary>The table is weak, so that a mutant can be unloaded.</summary>
    private static readonly ConditionalWeakTable<MethodBase, MemberInfo[]> MembersByMethod = [];

    public static IReadOnlyList<MemberInfo> Of(MethodBase method) =>
        MembersByMethod.GetValue(method, static method => [.. Decode(method)]);

    private static IEnumerable<MemberInfo> Decode(MethodBase method)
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
            if (isMember && ResolveMember(method, ReadInt32(code, operandOffset)) is { } member) yield return member;
            offset = operandOffset + CountOperandBytes(opCode.OperandType, code, operandOffset);
        }
    }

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
