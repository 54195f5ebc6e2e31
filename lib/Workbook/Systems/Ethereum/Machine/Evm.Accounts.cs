namespace Workbook.Ethereum;

/// <summary>Instructions that read and change storage and other accounts.</summary>
internal sealed partial class Evm
{
    internal const int MaxInitCodeSize = 2 * MaxCodeSize;

    /// <summary>
    /// Pops an address. Its first use in a transaction costs 2,600 gas in total (EIP-2929).
    /// </summary>
    private Address PopAddress(Frame frame)
    {
        var address = new Address(frame.Pop());
        if (!fork.IsFrontier && state.WarmUp(address))
            frame.ChargeGas(GasCosts.ColdAccountAccess - GasCosts.WarmAccess);
        return address;
    }

    private void LoadSlot(Frame frame)
    {
        var key = frame.Pop();
        if (!fork.IsFrontier && state.WarmUp(frame.Call.Self, key))
            frame.ChargeGas(GasCosts.ColdSlotAccess - GasCosts.WarmAccess);
        frame.Push(state.Load(frame.Call.Self, key));
    }

    private ExitReason StoreSlot(Frame frame)
    {
        var self = frame.Call.Self;
        var key = frame.Pop();
        var newValue = frame.Pop();
        if (frame.Call.IsStatic) return ExitReason.Halted;
        // The free gas that comes with a payment must never suffice for a write (EIP-2200).
        if (!fork.IsFrontier && frame.Gas <= GasCosts.CallStipend) return frame.RunOutOfGas();

        var currentValue = state.Load(self, key);
        if (fork.IsFrontier)
        {
            var fillsSlot = currentValue.IsZero && !newValue.IsZero;
            frame.ChargeGas(fillsSlot ? GasCosts.FillSlot : GasCosts.FrontierUpdateSlot);
        }
        else
        {
            if (state.WarmUp(self, key)) frame.ChargeGas(GasCosts.ColdSlotAccess);
            var originalValue = state.OriginalValueOf(self, key);
            var isFirstChange = originalValue == currentValue && currentValue != newValue;
            frame.ChargeGas(isFirstChange ? CostOfFirstChange(originalValue) : GasCosts.WarmAccess);
            if (currentValue != newValue) UpdateRefund(originalValue, currentValue, newValue);
        }

        if (frame.Gas >= 0 && currentValue != newValue) state.Store(self, key, newValue);
        return ExitReason.None;
    }

    /// <summary>
    /// Freeing a slot earns a gas refund, and filling it again cancels the refund (EIP-2200,
    /// EIP-3529).
    /// </summary>
    private void UpdateRefund(in UInt256 originalValue, in UInt256 currentValue, in UInt256 newValue)
    {
        var refund = 0;
        if (!originalValue.IsZero)
        {
            if (currentValue.IsZero) refund -= GasCosts.ClearSlotRefund;
            else if (newValue.IsZero) refund += GasCosts.ClearSlotRefund;
        }

        // A slot that returns to its original value costs only the access.
        if (newValue == originalValue) refund += CostOfFirstChange(originalValue) - GasCosts.WarmAccess;
        if (refund != 0) state.Refund += refund;
    }

    private static int CostOfFirstChange(in UInt256 originalValue) =>
        originalValue.IsZero ? GasCosts.FillSlot : GasCosts.UpdateSlot;

    /// <summary>
    /// A caller keeps 1/64 of its gas, so that it can continue if the callee runs out (EIP-150).
    /// </summary>
    private static long ForwardableGasOf(Frame frame) => frame.Gas - (frame.Gas / 64);

    private ExitReason PrepareCall(Frame frame, Opcode opcode)
    {
        var currentCall = frame.Call;
        var requestedGas = frame.Pop();
        var address = PopAddress(frame);
        var hasValue = opcode is Opcode.CALL or Opcode.CALLCODE;
        var value = hasValue ? frame.Pop() : default;
        var inputOffset = frame.Pop();
        var inputSize = frame.Pop();
        var outputOffset = frame.Pop();
        var outputSize = frame.Pop();

        if (currentCall.IsStatic && opcode == Opcode.CALL && !value.IsZero) return ExitReason.Halted;
        if (!frame.TryExpandMemory(inputOffset, inputSize)) return ExitReason.Halted;
        if (!frame.TryExpandMemory(outputOffset, outputSize)) return ExitReason.Halted;
        if (!value.IsZero)
        {
            frame.ChargeGas(GasCosts.CallWithValue);
            if (opcode == Opcode.CALL && !state.Exists(address)) frame.ChargeGas(GasCosts.NewAccount);
        }

        if (frame.Gas < 0) return ExitReason.Halted;

        // Such a request exceeds any real amount of gas, and may not fit in a long.
        var isUnlimited = requestedGas.BitLength > 62;
        var gasLimit = isUnlimited ? long.MaxValue : (long)requestedGas.W0;
        var gas = Math.Min(ForwardableGasOf(frame), gasLimit);
        frame.ChargeGas(gas);
        if (!value.IsZero) gas += GasCosts.CallStipend;

        var input = frame.MemoryAt(inputOffset, inputSize).ToArray();
        frame.OutputRange = outputSize.IsZero ? default : ((int)outputOffset.W0, (int)outputSize.W0);

        // CALLCODE and DELEGATECALL run the other account's code on our own storage. DELEGATECALL
        // also keeps our caller and value.
        var isDelegate = opcode == Opcode.DELEGATECALL;
        var target = isDelegate || opcode == Opcode.CALLCODE ? currentCall.Self : address;
        var caller = isDelegate ? currentCall.Caller : currentCall.Self;
        var apparentValue = isDelegate ? currentCall.Value : value;
        _nestedCall = new Call(caller, target, state.CodeOf(address), input, apparentValue, gas)
        {
            CodeAddress = address,
            MovesValue = !isDelegate,
            IsStatic = currentCall.IsStatic || opcode == Opcode.STATICCALL,
        };
        return ExitReason.Suspended;
    }

    private ExitReason PrepareCreation(Frame frame, Opcode opcode)
    {
        var self = frame.Call.Self;
        var value = frame.Pop();
        var offset = frame.Pop();
        var size = frame.Pop();
        var salt = opcode == Opcode.CREATE2 ? frame.Pop() : default;

        if (frame.Call.IsStatic || size > MaxInitCodeSize) return ExitReason.Halted;
        if (!frame.TryExpandMemory(offset, size)) return ExitReason.Halted;
        var gasPerWord = GasCosts.InitCodeWord + (opcode == Opcode.CREATE2 ? GasCosts.HashWord : 0);
        if (!frame.ChargeGas(gasPerWord * CountWords(size))) return ExitReason.Halted;

        var gas = ForwardableGasOf(frame);
        frame.ChargeGas(gas);
        frame.OutputRange = default;

        var code = frame.MemoryAt(offset, size);
        var address = opcode == Opcode.CREATE2
            ? Address.OfCreation(self, salt, code)
            : Address.OfCreation(self, state.NonceOf(self));
        _nestedCall = new Call(self, address, new Code(code), Input: [], value, gas) { IsCreation = true };
        return ExitReason.Suspended;
    }

    /// <summary>
    /// Sends the whole balance to a beneficiary. The contract is deleted only if this transaction
    /// created it (EIP-6780).
    /// </summary>
    private ExitReason SelfDestruct(Frame frame)
    {
        var self = frame.Call.Self;
        var beneficiary = new Address(frame.Pop());
        if (frame.Call.IsStatic) return ExitReason.Halted;

        var balance = state.BalanceOf(self);
        if (!fork.IsFrontier)
        {
            if (state.WarmUp(beneficiary)) frame.ChargeGas(GasCosts.ColdAccountAccess);
            if (!balance.IsZero && !state.Exists(beneficiary)) frame.ChargeGas(GasCosts.NewAccount);
            if (frame.Gas < 0) return ExitReason.Halted;
        }

        state.Transfer(self, beneficiary, balance);
        if (fork.IsFrontier || state.IsNewContract(self))
        {
            state.SetBalance(self, default);
            state.MarkForDeletion(self);
        }

        frame.ReturnData = [];
        return ExitReason.Stopped;
    }
}
