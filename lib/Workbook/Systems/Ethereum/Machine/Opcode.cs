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
/// <param name="FixedGas">The fixed part of its cost.</param>
/// <param name="Pops">
/// The number of words that it pops. An invalid instruction pops more than the stack can hold.
/// </param>
/// <param name="MaxHeightAfterPops">
/// The maximum stack height after the pops that leaves room for its results.
/// </param>
/// <param name="Family">The first of its family, or itself.</param>
/// <param name="NumberInFamily">Its place in the family: 2 for DUP2.</param>
internal readonly record struct OpcodeRule(
    ushort FixedGas, short Pops, short MaxHeightAfterPops, Opcode Family, byte NumberInFamily);

/// <summary>The gas that is charged beyond an instruction's fixed cost.</summary>
internal static class GasCosts
{
    // An account or a slot is cold until its first use in a transaction (EIP-2929).
    public const int WarmAccess = 100;
    public const int ColdSlotAccess = 2100;
    public const int ColdAccountAccess = 2600;

    // Writes to storage.
    public const int FillSlot = 20_000;
    public const int UpdateSlot = 2900;
    public const int FrontierUpdateSlot = 5000;
    public const int ClearSlotRefund = 4800;

    // A call that sends money. The callee gets the stipend as free gas.
    public const int CallWithValue = 9000;
    public const int CallStipend = 2300;
    public const int NewAccount = 25_000;

    // Costs per word or per byte.
    public const int CopyWord = 3;
    public const int HashWord = 6;
    public const int InitCodeWord = 2;
    public const int LogByte = 8;
    public const int DeployedByte = 200;

    // The parts of a transaction.
    public const int ZeroDataByte = 4;
    public const int NonZeroDataByte = 16;
    public const int ContractCreation = 32_000;
    public const int AccessListAddress = 2400;
    public const long AccessListSlot = 1900;
}

/// <summary>The instructions and their costs in one fork of Ethereum.</summary>
internal sealed class Fork
{
    public const int StackLimit = 1024;

    private static readonly (int Gas, int Pops, int Pushes, Opcode[] Opcodes)[] Prices =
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

    private static readonly Opcode[] OpcodesAfterFrontier =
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
        var invalidRule = new OpcodeRule(
            FixedGas: 0, Pops: short.MaxValue, MaxHeightAfterPops: 0, Opcode.INVALID, NumberInFamily: 0);
        Array.Fill(Rules, invalidRule);
        foreach (var (gas, pops, pushes, opcodes) in Prices)
        {
            foreach (var opcode in opcodes) AddRule(opcode, family: opcode, number: 0, gas, pops, pushes);
        }

        AddFamilies();
        if (!isFrontier) return;

        foreach (var opcode in OpcodesAfterFrontier) Rules[(int)opcode] = invalidRule;
        SetGas(Opcode.SLOAD, 50);
        SetGas(Opcode.BALANCE, 20);
        SetGas(Opcode.SELFDESTRUCT, 0);
    }

    public bool IsFrontier { get; }

    /// <summary>The gas per byte of an exponent.</summary>
    public int GasPerExponentByte => IsFrontier ? 10 : 50;

    /// <summary>The rule for each of the 256 opcodes.</summary>
    public OpcodeRule[] Rules { get; } = new OpcodeRule[256];

    private void AddFamilies()
    {
        // PUSH1 is a family of its own, because the interpreter has a fast path for it.
        AddRule(Opcode.PUSH1, Opcode.PUSH1, number: 1, gas: 3, pops: 0, pushes: 1);
        for (byte size = 2; size <= 32; size++)
            AddRule(Opcode.PUSH0 + size, Opcode.PUSH2, size, gas: 3, pops: 0, pushes: 1);

        for (byte index = 0; index < 16; index++)
        {
            var number = index + 1;
            AddRule(Opcode.DUP1 + index, Opcode.DUP1, number, gas: 3, pops: number, pushes: number + 1);
            AddRule(Opcode.SWAP1 + index, Opcode.SWAP1, number, gas: 3, pops: number + 1, pushes: number + 1);
        }

        for (byte topics = 0; topics <= 4; topics++)
            AddRule(Opcode.LOG0 + topics, Opcode.LOG0, topics, gas: 375 * (topics + 1), pops: topics + 2, pushes: 0);
    }

    private void SetGas(Opcode opcode, ushort gas) => Rules[(int)opcode] = Rules[(int)opcode] with { FixedGas = gas };

    private void AddRule(Opcode opcode, Opcode family, int number, int gas, int pops, int pushes) =>
        Rules[(int)opcode] = new((ushort)gas, (short)pops, (short)(StackLimit - pushes), family, (byte)number);
}
