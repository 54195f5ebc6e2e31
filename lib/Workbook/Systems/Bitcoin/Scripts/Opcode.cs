namespace Workbook.Bitcoin;

/// <summary>The instructions that our own scripts use. NBitcoin runs all the others, too.</summary>
public enum Opcode : byte
{
    /// <summary>Pushes 1, which means true.</summary>
    OP_1 = 0x51,

    /// <summary>Fails at once.</summary>
    OP_RETURN = 0x6a,

    /// <summary>Copies the top item.</summary>
    OP_DUP = 0x76,

    /// <summary>Replaces the top two items with whether they are equal.</summary>
    OP_EQUAL = 0x87,

    /// <summary>Removes the top two items, and fails if they differ.</summary>
    OP_EQUALVERIFY = 0x88,

    /// <summary>Replaces the top item with its hash of 20 bytes.</summary>
    OP_HASH160 = 0xa9,

    /// <summary>Replaces a signature and a public key with whether they match.</summary>
    OP_CHECKSIG = 0xac,
}
