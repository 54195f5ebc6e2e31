using Workbook.Draw;
using static Workbook.Ethereum.EthereumStage;
using static Workbook.Ethereum.EthereumCaptions;

namespace Workbook.Ethereum;

/// <summary>Draws the calls of one transaction on the stage, each inside its caller.</summary>
internal sealed class BankCalls
{
    /// <summary>Deeper calls are only counted.</summary>
    private const int MaxDepth = 4;

    private const int GaugeCells = 6;

    /// <summary>The amount that each call of “withdraw” pays, from the outermost inwards.</summary>
    private readonly List<UInt256> _payments = [];

    private readonly Transaction _transaction;
    private readonly Receipt _receipt;

    /// <summary>Runs a block again, and watches the transaction that matters most.</summary>
    /// <param name="block">A block with at least one transaction.</param>
    /// <param name="rules">The rules under which it ran.</param>
    public BankCalls(KnownBlock block, EthereumRules rules)
    {
        var transactions = block.Block.Transactions;
        var header = block.Block.Header;
        var mainIndex = FindMainTransaction(transactions);
        Block = block;
        _transaction = transactions[mainIndex];
        _receipt = block.Receipts[mainIndex];

        var context = new BlockContext { Number = header.Number, Coinbase = header.Coinbase };
        var run = new TransactionRun(block.Parent!.State.Copy(), context, rules)
        {
            OnCall = (call, _, result) => RecordPayment(call, result),
        };
        foreach (var transaction in transactions.Take(mainIndex + 1))
        {
            _payments.Clear();
            run.Run(transaction);
        }
    }

    public KnownBlock Block { get; }

    /// <summary>The panel for a call that no limit stops.</summary>
    public static PanelView EndlessLoopPanel { get; } = new("mallory: loop forever", StackView.Column(
        DrawCall("loop", "never ends", Finality.Tentative) with { IsRinged = true },
        new TextView("No **gas** is counted, so nothing stops it.")));

    /// <param name="isAbandoned">Whether the block has left the chain.</param>
    /// <param name="program">A text about the bank's program, shown only for a deposit.</param>
    public PanelView Draw(bool isAbandoned, TextView program)
    {
        // Only alice calls the bank directly. mallory calls the thief or the loop.
        var sender = _transaction.To == Bank ? Alice : Mallory;
        var finality = _receipt.Succeeded && !isAbandoned ? Finality.Final : Finality.Lost;
        var calls = DrawCalls(finality) with { Hue = HueOf(sender) };
        var isDeposit = _transaction.To == Bank && _payments.Count == 0;
        var content = StackView.Column(calls, DrawGasGauge(), isDeposit ? program : null);

        return new($"{sender}: {NameOf(_transaction)}", content)
        {
            Note = isAbandoned ? $"block {Block.Number} is abandoned" : $"in block {Block.Number}",
            Finality = isAbandoned ? Finality.Lost : Finality.Plain,
        };
    }

    /// <summary>The index of the last robbery, or else of the last transaction.</summary>
    private static int FindMainTransaction(IReadOnlyList<Transaction> transactions)
    {
        var lastRobbery = transactions.ToList().FindLastIndex(transaction => transaction.To == Thief);
        return lastRobbery >= 0 ? lastRobbery : transactions.Count - 1;
    }

    private static PanelView DrawCall(string function, string result, Finality finality, StageView? innerCall = null) =>
        new(function, innerCall) { Note = result, Finality = finality };

    private void RecordPayment(Call call, CallResult? result)
    {
        var hasCallEnded = result is not null;
        if (hasCallEnded) return;

        // A withdrawal counts as paying nothing, until the bank makes the call that sends the
        // money.
        var isWithdrawal = call.Self == Bank && call.Value.IsZero;
        if (isWithdrawal) _payments.Add(UInt256.Zero);
        if (call.Caller == Bank) _payments[^1] = call.Value;
    }

    private StackView DrawGasGauge()
    {
        var gasUsed = _receipt.GasUsed;
        var gasLimit = (long)_transaction.GasLimit;
        var filledCells = (int)Math.Ceiling((double)GaugeCells * gasUsed / gasLimit);
        var cells = Enumerable.Range(0, GaugeCells).Select(cell =>
            new TileView("", cell < filledCells ? Finality.Final : Finality.Plain) { IsSmall = true, Hue = 3 });
        var label = new TextView(FormattableString.Invariant($"**gas** {gasUsed:N0} of {gasLimit:N0}"));
        return StackView.Row([.. cells, label]) with { Wraps = true };
    }

    private StageView DrawCalls(Finality finality)
    {
        if (_transaction.To == Loop) return DrawCall("loop", "runs out of gas", finality);
        if (_payments.Count > 0) return DrawWithdrawal(depth: 0, finality);
        return DrawCall("deposit", $"takes {FormatEther(_transaction.Value)}", finality);
    }

    private StageView DrawWithdrawal(int depth, Finality finality)
    {
        if (depth == MaxDepth) return new TextView($"and {_payments.Count - depth} more");
        if (_payments[depth].IsZero) return DrawCall("withdraw", "fails", Finality.Lost);
        var innerCall = depth + 1 < _payments.Count ? DrawWithdrawal(depth + 1, finality) : null;
        return DrawCall("withdraw", $"pays {FormatEther(_payments[depth])}", finality, innerCall);
    }
}
