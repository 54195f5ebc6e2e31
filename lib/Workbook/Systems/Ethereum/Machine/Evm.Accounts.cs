namespace Workbook.Ethereum;

/// <summary>Instructions that read and change storage and other accounts.</summary>
internal sealed partial class Evm
{
    private const int Stipend = 2300;
    private const int LargestInitCode = 2 * LargestCode;

    /// <summary>
    /// Pops an address. Its first use in a transaction costs 2,600 gas in total (EIP-2929).
    /// </summary>
    private Address PopAddress(Frame frame)
    {
        var address = new Address(frame.Pop());
        if (!fork.IsFrontier && state.WarmUp(address)) frame.Pay(2500);
        return address;
    }

    private void Load(Frame frame)
    {
        var key = frame.Pop();
        if (!fork.IsFrontier && state.WarmUp(frame.Call.Self, key)) frame.Pay(2000);
        frame.Push(state.Load(frame.Call.Self, key));
    }

    private Ending Store(Frame frame)
    {
        var (self, key, value) = (frame.Call.Self, frame.Pop(), frame.Pop());
        if (frame.Call.IsStatic || (frame.Gas <= Stipend && !fork.IsFrontier)) return Ending.Halted;
        var now = state.Load(self, key);
        if (fork.IsFrontier)
        {
            frame.Pay(now.IsZero && !value.IsZero ? 20_000 : 5000);
        }
        else
        {
            if (state.WarmUp(self, key)) frame.Pay(2100);
            var before = state.Original(self, key);
            frame.Pay(before != now || now == value ? 100 : before.IsZero ? 20_000 : 2900);
            if (now != value) Refund(before, now, value);
        }

        if (frame.Gas >= 0 && now != value) state.Store(self, key, value);
        return Ending.None;
    }

    /// <summary>
    /// Freeing a slot earns a gas refund, and filling it again cancels the refund (EIP-2200,
    /// EIP-3529).
    /// </summary>
    private void Refund(in UInt256 before, in UInt256 now, in UInt256 value)
    {
        var refund = 0;
        if (!before.IsZero) refund += now.IsZero ? -4800 : value.IsZero ? 4800 : 0;
        if (value == before) refund += before.IsZero ? 19_900 : 2800;
        if (refund != 0) state.Refund += refund;
    }

    private Ending Ask(Frame frame, Opcode opcode)
    {
        var (self, asked, address) = (frame.Call, frame.Pop(), PopAddress(frame));
        var hasValue = opcode is Opcode.CALL or Opcode.CALLCODE;
        var value = hasValue ? frame.Pop() : default;
        var (inAt, inSize, outAt, outSize) = (frame.Pop(), frame.Pop(), frame.Pop(), frame.Pop());
        if (self.IsStatic && opcode == Opcode.CALL && !value.IsZero) return Ending.Halted;
        if (!frame.Touch(inAt, inSize) || !frame.Touch(outAt, outSize)) return Ending.Halted;
        if (!value.IsZero && !frame.Pay(9000 + (opcode == Opcode.CALL && !state.Exists(address) ? 25_000 : 0)))
            return Ending.Halted;
        if (frame.Gas < 0) return Ending.Halted;

        // The caller keeps 1/64 of its gas, so that it can continue if the callee runs out
        // (EIP-150).
        var gas = Math.Min(frame.Gas - (frame.Gas / 64), asked.BitLength > 62 ? long.MaxValue : (long)asked.W0);
        frame.Pay(gas);
        var input = frame.Range(inAt, inSize).ToArray();
        frame.Output = outSize.IsZero ? default : ((int)outAt.W0, (int)outSize.W0);
        var isDelegate = opcode == Opcode.DELEGATECALL;
        var target = isDelegate || opcode == Opcode.CALLCODE ? self.Self : address;
        var (caller, seen) = isDelegate ? (self.Caller, self.Value) : (self.Self, value);
        _next = new Call(caller, target, state.CodeOf(address), input, seen, gas + (value.IsZero ? 0 : Stipend))
        {
            From = address,
            MovesValue = !isDelegate,
            IsStatic = self.IsStatic || opcode == Opcode.STATICCALL,
        };
        return Ending.Calls;
    }

    private Ending Create(Frame frame, Opcode opcode)
    {
        var (self, value, at, size) = (frame.Call.Self, frame.Pop(), frame.Pop(), frame.Pop());
        var salt = opcode == Opcode.CREATE2 ? frame.Pop() : default;
        if (frame.Call.IsStatic || size > LargestInitCode || !frame.Touch(at, size)) return Ending.Halted;
        if (!frame.Pay((opcode == Opcode.CREATE2 ? 8 : 2) * Words(size))) return Ending.Halted;
        var gas = frame.Gas - (frame.Gas / 64);
        frame.Pay(gas);
        frame.Output = default;
        var code = frame.Range(at, size);
        var address = opcode == Opcode.CREATE2
            ? Address.OfCreation(self, salt, code)
            : Address.OfCreation(self, state.NonceOf(self));
        _next = new Call(self, address, new Code(code), [], value, gas) { IsCreation = true };
        return Ending.Calls;
    }

    /// <summary>
    /// Sends the whole balance to an heir. The contract is deleted only if this transaction created
    /// it (EIP-6780).
    /// </summary>
    private Ending Destroy(Frame frame)
    {
        var (self, heir) = (frame.Call.Self, new Address(frame.Pop()));
        if (frame.Call.IsStatic) return Ending.Halted;
        var balance = state.BalanceOf(self);
        if (!fork.IsFrontier)
        {
            if (state.WarmUp(heir)) frame.Pay(2600);
            if (!balance.IsZero && !state.Exists(heir)) frame.Pay(25_000);
            if (frame.Gas < 0) return Ending.Halted;
        }

        state.Move(self, heir, balance);
        if (fork.IsFrontier || state.IsNew(self))
        {
            state.SetBalance(self, default);
            state.Doom(self);
        }

        frame.Returned = [];
        return Ending.Stopped;
    }
}
