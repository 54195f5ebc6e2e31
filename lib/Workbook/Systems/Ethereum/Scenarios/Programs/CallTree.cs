using Workbook.Draw;

namespace Workbook.Ethereum;

/// <summary>The tree of nested calls in a transaction.</summary>
[TypeFormatterSource]
public sealed class CallTree : IDisplay
{
    private const int MaxRows = 12;
    private const int MaxStrips = 7;
    private const int StripWidth = 20;
    private const string SuccessText = "ok";
    private const char NoBreakSpace = '\u00a0';

    private readonly EthereumCluster _world;
    private readonly List<Row> _rows = [];

    /// <summary>The row of each call that is still running, with the innermost on top.</summary>
    private readonly Stack<int> _runningRows = [];

    internal CallTree(EthereumCluster world) => _world = world;

    /// <summary>The caption above the calls.</summary>
    public string Caption { get; internal set; } = "";

    /// <summary>The outcome of the whole transaction.</summary>
    public Receipt? Receipt { get; internal set; }

    /// <summary>The number of calls.</summary>
    public int Count => _rows.Count;

    /// <summary>The greatest nesting depth. The transaction's own call has depth 0.</summary>
    public int Depth => _rows.Max(row => row.Depth);

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => new(MimeBundle.Text(Caption).Html + Table.ToHtml(), ToString());

    public override string ToString() => $"{Caption}\n{Table.ToText()}";

    private Table Table => Draw.Table.Of(
        $"{Count} calls, {Depth} deep",
        _rows,
        ("depth", row => row.Depth),
        ("who calls", row => row.Call),
        ("sends", row => row.Value is "" ? "nothing" : row.Value),
        ("result", row => row.Outcome)).WithMaxRows(MaxRows);

    /// <summary>The first calls, each indented under the call that waits for it.</summary>
    internal StripDiagram DrawNesting() => new($"The first of {Count} calls", _rows.Take(MaxStrips).Select(DrawStrip));

    /// <summary>Records the end of a call, or its beginning if the result is null.</summary>
    internal void RecordCall(Call call, int depth, CallResult? result)
    {
        if (result is null) BeginCall(call, depth);
        else EndCall(result.Value);
    }

    private void BeginCall(Call call, int depth)
    {
        var function = _world.ContractAt(call.CodeAddress)?.FunctionOf(call.Input);
        var callee = function is null ? NameOf(call.Self) : $"{NameOf(call.Self)}.{function}";
        var value = call.Value.IsZero ? "" : Ether.Format(call.Value).Replace(' ', NoBreakSpace);

        _runningRows.Push(_rows.Count);
        _rows.Add(new(depth, $"{NameOf(call.Caller)} → {callee}", value, Outcome: ""));
    }

    private void EndCall(CallResult result)
    {
        var index = _runningRows.Pop();
        var outcome = result.ExitReason switch
        {
            ExitReason.Stopped => SuccessText,
            ExitReason.Reverted => "reverted",
            _ => result.IsOutOfGas ? "out of gas" : "failed",
        };
        _rows[index] = _rows[index] with { Outcome = outcome };
        if (result.ExitReason == ExitReason.Stopped) return;

        // A failure also undoes the calls inside it, which are all the later rows.
        for (var inner = index + 1; inner < _rows.Count; inner++)
        {
            if (_rows[inner].Outcome == SuccessText) _rows[inner] = _rows[inner] with { Outcome = "undone" };
        }
    }

    private static Strip DrawStrip(Row row)
    {
        var label = $"{row.Call} {row.Value}".TrimEnd();
        return new Strip($"depth {row.Depth}", [new StripCell(row.Depth, StripWidth, label)]);
    }

    private string NameOf(Address address) => _world.NameOf(address) ?? $"{address.ToString()[..8]}…";

    private sealed record Row(int Depth, string Call, string Value, string Outcome);
}
