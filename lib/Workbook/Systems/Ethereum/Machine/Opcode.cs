namespace Workbook.Ethereum;

/// <summary>
/// The EVM's instructions as of the Cancun fork (March 2024). DUP, SWAP, PUSH and LOG are families:
/// only their first members are listed, and the others have the following values.
/// </summary>
public enum Opcode : byte
{
    STOP, ADD, MUL, SUB, DIV, SDIV, MOD, SMOD, ADDMOD, MULMOD, EXP, SIGNEXTEND,
    LT = 0x10, GT, SLT, SGT, EQ, ISZERO, AND, OR, XOR, NOT, BYTE, SHL, SHR, SAR,
    KECCAK256 = 0x20,
    ADDRESS = 0x30, BALANCE, ORIGIN, CALLER, CALLVALUE, CALLDATALOAD, CALLDATASIZE, CALLDATACOPY, CODESIZE, CODECOPY,
    GASPRICE, EXTCODESIZE, EXTCODECOPY, RETURNDATASIZE, RETURNDATACOPY, EXTCODEHASH,
    BLOCKHASH, COINBASE, TIMESTAMP, NUMBER, PREVRANDAO, GASLIMIT, CHAINID, SELFBALANCE, BASEFEE, BLOBHASH, BLOBBASEFEE,
    POP = 0x50, MLOAD, MSTORE, MSTORE8, SLOAD, SSTORE, JUMP, JUMPI, PC, MSIZE, GAS, JUMPDEST, TLOAD, TSTORE, MCOPY,
    PUSH0, PUSH1, PUSH2,
    DUP1 = 0x80,
    SWAP1 = 0x90,
    LOG0 = 0xa0,
    CREATE = 0xf0, CALL, CALLCODE, RETURN, DELEGATECALL, CREATE2,
    STATICCALL = 0xfa, REVERT = 0xfd, INVALID, SELFDESTRUCT,
}

/// <summary>An instruction's stack use and minimum cost.</summary>
/// <param name="Gas">The fixed part of its cost.</param>
/// <param name="Takes">
/// The number of words that it pops. An invalid instruction pops more than the stack can hold.
/// </param>
/// <param name="Room">
/// The maximum stack height after the pops that leaves room for its results.
/// </param>
/// <param name="Family">The first of its family, or itself.</param>
/// <param name="Number">Its place in the family: 2 for DUP2.</param>
internal readonly record struct OpcodeRule(ushort Gas, short Takes, short Room, Opcode Family, byte Number);

/// <summary>The instructions and their costs in one fork of Ethereum.</summary>
internal sealed class Fork
{
    public const int StackLimit = 1024;

    private static readonly (int Gas, int Takes, int Gives, Opcode[] Opcodes)[] Prices =
    [
        (0, 0, 0, [Opcode.STOP]),
        (0, 2, 0, [Opcode.RETURN, Opcode.REVERT, Opcode.SSTORE]),
        (1, 0, 0, [Opcode.JUMPDEST]),
        (2, 0, 1,
        [
            Opcode.ADDRESS, Opcode.ORIGIN, Opcode.CALLER, Opcode.CALLVALUE, Opcode.CALLDATASIZE, Opcode.CODESIZE,
            Opcode.GASPRICE, Opcode.RETURNDATASIZE, Opcode.COINBASE, Opcode.TIMESTAMP, Opcode.NUMBER, Opcode.PREVRANDAO,
            Opcode.GASLIMIT, Opcode.CHAINID, Opcode.BASEFEE, Opcode.BLOBBASEFEE, Opcode.PC, Opcode.MSIZE, Opcode.GAS,
            Opcode.PUSH0,
        ]),
        (2, 1, 0, [Opcode.POP]),
        (3, 1, 1, [Opcode.ISZERO, Opcode.NOT, Opcode.CALLDATALOAD, Opcode.BLOBHASH, Opcode.MLOAD]),
        (3, 2, 1,
        [
            Opcode.ADD, Opcode.SUB, Opcode.LT, Opcode.GT, Opcode.SLT, Opcode.SGT, Opcode.EQ, Opcode.AND, Opcode.OR,
            Opcode.XOR, Opcode.BYTE, Opcode.SHL, Opcode.SHR, Opcode.SAR,
        ]),
        (3, 2, 0, [Opcode.MSTORE, Opcode.MSTORE8]),
        (5, 2, 1, [Opcode.MUL, Opcode.DIV, Opcode.SDIV, Opcode.MOD, Opcode.SMOD, Opcode.SIGNEXTEND]),
        (5, 0, 1, [Opcode.SELFBALANCE]),
        (8, 3, 1, [Opcode.ADDMOD, Opcode.MULMOD]),
        (8, 1, 0, [Opcode.JUMP]),
        (10, 2, 0, [Opcode.JUMPI]),
        (10, 2, 1, [Opcode.EXP]),
        (3, 3, 0, [Opcode.CALLDATACOPY, Opcode.CODECOPY, Opcode.RETURNDATACOPY, Opcode.MCOPY]),
        (20, 1, 1, [Opcode.BLOCKHASH]),
        (30, 2, 1, [Opcode.KECCAK256]),
        (100, 1, 1, [Opcode.BALANCE, Opcode.EXTCODESIZE, Opcode.EXTCODEHASH, Opcode.SLOAD, Opcode.TLOAD]),
        (100, 4, 0, [Opcode.EXTCODECOPY]),
        (100, 2, 0, [Opcode.TSTORE]),
        (32000, 3, 1, [Opcode.CREATE]),
        (32000, 4, 1, [Opcode.CREATE2]),
        (100, 7, 1, [Opcode.CALL, Opcode.CALLCODE]),
        (100, 6, 1, [Opcode.DELEGATECALL, Opcode.STATICCALL]),
        (5000, 1, 0, [Opcode.SELFDESTRUCT]),
    ];

    private static readonly Opcode[] Later =
    [
        Opcode.SHL, Opcode.SHR, Opcode.SAR, Opcode.RETURNDATASIZE, Opcode.RETURNDATACOPY, Opcode.EXTCODEHASH,
        Opcode.CHAINID, Opcode.SELFBALANCE, Opcode.BASEFEE, Opcode.BLOBHASH, Opcode.BLOBBASEFEE, Opcode.TLOAD,
        Opcode.TSTORE, Opcode.MCOPY, Opcode.PUSH0, Opcode.DELEGATECALL, Opcode.CREATE2, Opcode.STATICCALL,
        Opcode.REVERT,
    ];

    // These fields must follow the tables above, because static fields are initialized in order.

    /// <summary>The rules from March 2024 on.</summary>
    public static readonly Fork Cancun = new(isFrontier: false);

    /// <summary>
    /// The original rules of 2015, which the oldest published tests use. Calls are not implemented
    /// for them.
    /// </summary>
    public static readonly Fork Frontier = new(isFrontier: true);

    private Fork(bool isFrontier)
    {
        IsFrontier = isFrontier;
        Array.Fill(Rules, new OpcodeRule(0, short.MaxValue, 0, Opcode.INVALID, 0));
        foreach (var (gas, takes, gives, opcodes) in Prices)
        {
            foreach (var opcode in opcodes) Add(opcode, opcode, 0, gas, takes, gives);
        }

        for (var number = 1; number <= 32; number++)
            Add((Opcode)(0x5f + number), number == 1 ? Opcode.PUSH1 : Opcode.PUSH2, number, 3, 0, 1);
        for (var number = 1; number <= 16; number++)
        {
            Add((Opcode)(0x7f + number), Opcode.DUP1, number, 3, number, number + 1);
            Add((Opcode)(0x8f + number), Opcode.SWAP1, number, 3, number + 1, number + 1);
        }

        for (var topics = 0; topics <= 4; topics++)
            Add((Opcode)(0xa0 + topics), Opcode.LOG0, topics, 375 * (topics + 1), topics + 2, 0);
        if (!isFrontier) return;
        foreach (var opcode in Later) Rules[(int)opcode] = Rules[(int)Opcode.INVALID];
        foreach (var (opcode, gas) in ((Opcode, int)[])[
            (Opcode.SLOAD, 50),
            (Opcode.BALANCE, 20),
            (Opcode.SELFDESTRUCT, 0),
        ])
        {
            Rules[(int)opcode] = Rules[(int)opcode] with { Gas = (ushort)gas };
        }
    }

    public bool IsFrontier { get; }

    /// <summary>The gas per byte of an exponent.</summary>
    public int ExponentByte => IsFrontier ? 10 : 50;

    /// <summary>The rule for each of the 256 opcodes.</summary>
    public OpcodeRule[] Rules { get; } = new OpcodeRule[256];

    private void Add(Opcode opcode, Opcode family, int number, int gas, int takes, int gives) =>
        Rules[(int)opcode] = new((ushort)gas, (short)takes, (short)(StackLimit - gives), family, (byte)number);
}
