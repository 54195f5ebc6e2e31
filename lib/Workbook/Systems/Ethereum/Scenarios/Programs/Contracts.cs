namespace Workbook.Ethereum;

/// <summary>
/// The lecture's contracts, and some famous ones. Storage is never private: anyone can read it.
/// </summary>
/// <remarks>
/// They are written in the language of <see cref="Assembly"/>. <c>arg(n)</c> is an argument of the
/// call, and <c>at(m, key)</c> is the slot of a key in mapping m. <c>call</c> takes the gas, the
/// receiver, the amount, and the offset and size of both its input and its output in memory.
/// A call's input begins with the function's 4-byte selector, which <c>shl(224, …)</c> moves to the
/// front of a word. "L21" marks the examples from the notes of lecture 21.
/// </remarks>
public static class Contracts
{
    /// <summary>
    /// One public message, which anyone can replace by outbidding its writer (L21).
    /// </summary>
    public static Contract Billboard { get; } = Assembly.Parse("Billboard", """
        message = 0; price = 1
        on write(bytes32):
          require(gt(callvalue, sload(price)))
          sstore(price, callvalue)
          sstore(message, arg(0)); stop
        on read():
          answer(sload(message))
        """);

    /// <summary>
    /// A custom currency, with the functions that all wallets know (ERC-20, L21).
    /// </summary>
    public static Contract Token { get; } = Assembly.Parse("Token", """
        TRANSFER = event("Transfer(address,address,uint256)")
        on transfer(address,uint256):
          require(iszero(lt(sload(at(0, caller)), arg(1))))
          sstore(at(0, caller), sub(sload(at(0, caller)), arg(1)))
          sstore(at(0, arg(0)), add(sload(at(0, arg(0))), arg(1)))
          mstore(0, arg(1)); log3(0, 32, TRANSFER, caller, arg(0)); answer(1)
        on balanceOf(address):
          answer(sload(at(0, arg(0))))
        on mint(uint256):
          sstore(at(0, caller), add(sload(at(0, caller)), arg(0))); stop
        """);

    /// <summary>A name registry: the first user to ask for a name owns it (L21).</summary>
    public static Contract Names { get; } = Assembly.Parse("Names", """
        on register(bytes32,bytes32):
          require(iszero(sload(at(0, arg(0)))))
          sstore(at(0, arg(0)), caller)
          sstore(at(1, arg(0)), arg(1)); stop
        on update(bytes32,bytes32):
          require(eq(sload(at(0, arg(0))), caller))
          sstore(at(1, arg(0)), arg(1)); stop
        on ownerOf(bytes32): answer(sload(at(0, arg(0))))
        on valueOf(bytes32): answer(sload(at(1, arg(0))))
        """);

    /// <summary>
    /// A bank with the reentrancy bug that cost the DAO 3.6 million ether in 2016.
    /// </summary>
    public static Contract Bank { get; } = Assembly.Parse("Bank", """
        on deposit():
          sstore(at(0, caller), add(sload(at(0, caller)), callvalue)); stop
        on withdraw():
          require(sload(at(0, caller)))
          require(call(gas, caller, sload(at(0, caller)), 0, 0, 0, 0))
          sstore(at(0, caller), 0); stop
        """);

    /// <summary>
    /// The repaired bank, which sets the balance to 0 before it pays. It holds the amount in
    /// transient storage meanwhile.
    /// </summary>
    public static Contract SafeBank { get; } = Assembly.Parse("SafeBank", """
        on deposit():
          sstore(at(0, caller), add(sload(at(0, caller)), callvalue)); stop
        on withdraw():
          require(sload(at(0, caller)))
          tstore(0, sload(at(0, caller)))
          sstore(at(0, caller), 0)
          require(call(gas, caller, tload(0), 0, 0, 0, 0)); stop
        """);

    /// <summary>
    /// Deposits money in a bank and withdraws it. Whenever the bank pays, it withdraws again.
    /// </summary>
    public static Contract Thief { get; } = Assembly.Parse("Thief", """
        DEPOSIT = function("deposit()"); WITHDRAW = function("withdraw()")
        on attack(address):
          sstore(0, arg(0))
          mstore(0, shl(224, DEPOSIT)); require(call(gas, arg(0), callvalue, 0, 4, 0, 0))
          mstore(0, shl(224, WITHDRAW)); require(call(gas, arg(0), 0, 0, 4, 0, 0)); stop
        otherwise:
          if lt(balance(caller), callvalue) goto done
          mstore(0, shl(224, WITHDRAW)); pop(call(gas, caller, 0, 0, 4, 0, 0))
        done: stop
        """);

    /// <summary>
    /// A double-or-nothing game, decided by a number that comes from the block (L21).
    /// </summary>
    public static Contract Casino { get; } = Assembly.Parse("Casino", """
        on play():
          if and(prevrandao, 1) goto won
          stop
        won:
          require(call(gas, caller, mul(callvalue, 2), 0, 0, 0, 0)); stop
        on fill(): stop
        """);

    /// <summary>
    /// A contract that looks at the casino's number first, and plays only when it will win.
    /// </summary>
    public static Contract Cheat { get; } = Assembly.Parse("Cheat", """
        on attack(address):
          require(and(prevrandao, 1))
          mstore(0, shl(224, function("play()"))); require(call(gas, arg(0), callvalue, 0, 4, 0, 0))
          require(call(gas, caller, selfbalance, 0, 0, 0, 0)); stop
        otherwise: stop
        """);

    /// <summary>A casino that takes its number from the block after the bet.</summary>
    public static Contract LaterCasino { get; } = Assembly.Parse("LaterCasino", """
        on play():
          require(iszero(sload(at(0, caller))))
          sstore(at(0, caller), number); sstore(at(1, caller), callvalue); stop
        on settle():
          require(lt(add(sload(at(0, caller)), 1), number))
          tstore(0, mul(sload(at(1, caller)), 2)); tstore(1, add(sload(at(0, caller)), 1))
          sstore(at(0, caller), 0); sstore(at(1, caller), 0)
          if and(blockhash(tload(1)), 1) goto won
          stop
        won:
          require(call(gas, caller, tload(0), 0, 0, 0, 0)); stop
        on fill(): stop
        """);

    /// <summary>
    /// Forwards every call to the program whose address is in slot 0. That program works on the
    /// proxy's storage. The first call sets the address.
    /// </summary>
    public static Contract Proxy { get; } = Assembly.Parse("Proxy", """
        if sload(0) goto pass
        sstore(0, arg(0)); stop
        pass:
        calldatacopy(0, 0, calldatasize)
        require(delegatecall(gas, sload(0), 0, calldatasize, 0, 0))
        returndatacopy(0, 0, returndatasize); return(0, returndatasize)
        """);

    /// <summary>A contract that loops forever.</summary>
    public static Contract Loop { get; } = Assembly.Parse("Loop", """
        on run():
        again: goto again
        """);

    /// <summary>
    /// A counter with the given storage slot and step. Behind a proxy, it can install its
    /// successor.
    /// </summary>
    public static Contract CreateCounter(int slot = 1, int step = 1) => Assembly.Parse(
        $"Counter by {step}, slot {slot}",
        $"""
        on count():
          sstore({slot}, add(sload({slot}), {step}))
          answer(sload({slot}))
        on upgrade(address): sstore(0, arg(0)); stop
        """);

    /// <summary>Lends any of its money to anybody, for the duration of one call.</summary>
    public static Contract Lender { get; } = Assembly.Parse("Lender", """
        on lend(uint256):
          tstore(0, selfbalance)
          require(call(gas, caller, arg(0), 0, 0, 0, 0))
          require(iszero(lt(selfbalance, tload(0)))); stop
        otherwise: stop
        """);

    /// <summary>Borrows an amount, and repays the amount in its third argument.</summary>
    public static Contract Borrower { get; } = Assembly.Parse("Borrower", """
        on borrow(address,uint256,uint256):
          tstore(0, arg(2))
          mstore(0, shl(224, function("lend(uint256)"))); mstore(4, arg(1))
          require(call(gas, arg(0), 0, 0, 36, 0, 0)); stop
        otherwise:
          # Here is the money: whatever one can do with 50 ether in one call is done here.
          require(call(gas, caller, tload(0), 0, 0, 0, 0)); stop
        """);

    /// <summary>
    /// Writes 1 to slot 0, and calls a function that runs out of gas. Then <c>careless()</c> fails
    /// too, but <c>careful()</c> continues.
    /// </summary>
    public static Contract Caller { get; } = Assembly.Parse("Caller", """
        on careless(address):
          sstore(0, 1); mstore(0, shl(224, function("run()")))
          require(call(20000, arg(0), 0, 0, 4, 0, 0)); stop
        on careful(address):
          sstore(0, 1); mstore(0, shl(224, function("run()")))
          pop(call(20000, arg(0), 0, 0, 4, 0, 0)); stop
        on read(): answer(sload(0))
        """);

    /// <summary>
    /// A registry that resists front-running. A user first commits to a hash of name, secret and
    /// owner, and reveals the name in a later block.
    /// </summary>
    public static Contract CommittedNames { get; } = Assembly.Parse("CommittedNames", """
        on commit(bytes32):
          require(iszero(sload(at(0, arg(0)))))
          sstore(at(0, arg(0)), number); stop
        on register(bytes32,bytes32):
          mstore(0, arg(0)); mstore(32, arg(1)); mstore(64, caller)
          tstore(0, keccak256(0, 96))
          require(sload(at(0, tload(0))))
          require(lt(sload(at(0, tload(0))), number))
          require(iszero(sload(at(1, arg(0)))))
          sstore(at(1, arg(0)), caller); stop
        on ownerOf(bytes32): answer(sload(at(1, arg(0))))
        """);
}
