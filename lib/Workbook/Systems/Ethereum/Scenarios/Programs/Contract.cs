using System.Globalization;
using System.Numerics;
using System.Text;
using Workbook.Draw;

namespace Workbook.Ethereum;

/// <summary>A contract that can be deployed: its source and its compiled program.</summary>
[TypeFormatterSource]
public sealed class Contract : IDisplay
{
    private readonly Func<int, int> _lineOf;
    private readonly byte[]? _initCode;

    /// <param name="name">The contract's name in pictures.</param>
    /// <param name="source">The source text.</param>
    /// <param name="code">The program.</param>
    /// <param name="functions">
    /// The signatures of the callable functions, such as <c>write(bytes32)</c>.
    /// </param>
    /// <param name="lineOf">The line of the source that an instruction comes from.</param>
    /// <param name="initCode">
    /// The code that deploys the contract, if a compiler has produced it.
    /// </param>
    internal Contract(
        string name,
        string source,
        byte[] code,
        IReadOnlyList<string> functions,
        Func<int, int> lineOf,
        byte[]? initCode = null)
    {
        Name = name;
        Source = source;
        Code = new Code(code);
        Functions = functions;
        _lineOf = lineOf;
        _initCode = initCode;
    }

    /// <summary>The contract's name in pictures.</summary>
    public string Name { get; }

    /// <summary>The source text.</summary>
    public string Source { get; }

    /// <summary>The program.</summary>
    public Code Code { get; }

    /// <summary>The signatures of the callable functions.</summary>
    public IReadOnlyList<string> Functions { get; }

    /// <summary>
    /// The data of the transaction that deploys the contract. By default, this is a ten-byte
    /// program that returns the code after it.
    /// </summary>
    public byte[] InitCode
    {
        get
        {
            if (_initCode is not null) return _initCode;

            const byte LoaderSize = 10;
            return
            [
                // Push the code's length twice.
                (byte)Opcode.PUSH2, (byte)(Code.Length >> 8), (byte)Code.Length, (byte)Opcode.DUP1,

                // Copy the code to the start of the memory, and return it from there.
                (byte)Opcode.PUSH1, LoaderSize, (byte)Opcode.PUSH0, (byte)Opcode.CODECOPY,
                (byte)Opcode.PUSH0, (byte)Opcode.RETURN,
                .. Code.Bytes,
            ];
        }
    }

    /// <summary>
    /// Encodes the input of a call: the function's four-byte selector, and 32 bytes per argument.
    /// </summary>
    /// <exception cref="ArgumentException">There is no such function, it takes other arguments, or
    /// one is neither text, number nor address.</exception>
    public byte[] EncodeCall(string function, params IReadOnlyList<object> arguments)
    {
        var prefix = $"{function}(";
        var signature = Functions.FirstOrDefault(candidate => candidate.StartsWith(prefix, StringComparison.Ordinal));
        if (signature is null)
            throw new ArgumentException($"{Name} has no function {function}; it has {string.Join(", ", Functions)}.");

        var hasParameters = !signature.EndsWith("()", StringComparison.Ordinal);
        var parameterCount = hasParameters ? signature.Split(',').Length : 0;
        if (parameterCount != arguments.Count)
            throw new ArgumentException(
                $"{signature} takes {parameterCount} arguments, and here are {arguments.Count}.");

        var selector = Assembly.SelectorOf(signature).ToBytes()[^4..];
        var encodedArguments = arguments.SelectMany(argument => ToWord(argument).ToBytes());
        return [.. selector, .. encodedArguments];
    }

    internal int LineOf(int offset) => _lineOf(offset);

    /// <summary>The name of the function that an input calls, or null if there is none.</summary>
    internal string? FunctionOf(byte[] input)
    {
        if (input.Length < 4) return null;

        var selector = UInt256.Read(input.AsSpan(0, 4));
        var signature = Functions.FirstOrDefault(function => Assembly.SelectorOf(function) == selector);
        return signature?.Split('(')[0];
    }

    /// <summary>
    /// Encodes an argument as a word. Text is aligned to the left, and everything else is a number.
    /// </summary>
    internal static UInt256 ToWord(object argument) => argument switch
    {
        string text when Encoding.UTF8.GetByteCount(text) <= 32 =>
            UInt256.Read(Precompiles.PadRight(Encoding.UTF8.GetBytes(text), 32)),
        string => throw new ArgumentException("A word has room for a text of 32 bytes; this one is longer."),
        int number => number,
        ulong number => number,
        UInt256 number => number,
        BigInteger number => (UInt256)number,
        Address address => address.Word,
        IHasAddress owner => owner.Address.Word,
        _ => throw new ArgumentException(
            $"A {argument.GetType().Name} does not fit into a word; give a text, a number or an address."),
    };

    /// <summary>
    /// A word as people read it: as a text if it looks like one, else as a number.
    /// </summary>
    internal static string FormatWord(ReadOnlySpan<byte> word)
    {
        if (word.Length > 32) return $"0x{Convert.ToHexStringLower(word)}";

        var text = word.TrimEnd((byte)0);
        var isPrintable = !text.ContainsAnyExceptInRange((byte)' ', (byte)'~');
        var isText = word.Length == 32 && text.Length > 1 && isPrintable;
        return isText ? Encoding.ASCII.GetString(text) : UInt256.Read(word).ToString();
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Source}\n\n# {Code.Length} bytes");
}

/// <summary>A person or a contract that has an address on the chain.</summary>
public interface IHasAddress
{
    /// <summary>The address.</summary>
    Address Address { get; }
}
