using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// The words and colors of a history's operations in a picture. They are those of the stage: a bar
/// says <c>write 1</c>, has the color of its value, and is solid if it changes the object.
/// </summary>
internal sealed class OperationStyle
{
    /// <summary>The palette's last color. All colors before it are for values.</summary>
    private static readonly int Gray = Palette.Count - 1;

    private readonly bool _hasSeveralKeys;
    private readonly Dictionary<string, int> _hueByValue = [];

    public OperationStyle(History history)
    {
        var operations = history.Operations;
        _hasSeveralKeys = operations.Any(operation => operation.Key != operations[0].Key);

        // A small number has the same color in every history. Other values get the colors that are
        // left, in turn. A value that nobody writes stays gray, and so does 0.
        var values = operations.Select(ValueOf).ToHashSet();
        var hues = Enumerable.Range(0, Gray).ToList();
        foreach (var hue in hues.Where(hue => values.Contains($"{hue + 1}"))) _hueByValue[$"{hue + 1}"] = hue;

        var spareHues = hues.OrderBy(_hueByValue.ContainsValue).ToList();
        var writtenValues = operations.OrderBy(operation => operation.Invoked).Select(operation => operation.Argument);
        var otherValues = writtenValues.OfType<string>().Except([.. _hueByValue.Keys, "0"]);
        foreach (var (index, value) in otherValues.Index()) _hueByValue[value] = spareHues[index % spareHues.Count];
    }

    /// <summary>An operation's bar between two times. It has no end if it never returns.</summary>
    public TimelineBar CreateBar(Operation operation, double from, double? to) =>
        new(operation.Client, from, to, WriteLabel(operation))
        {
            Hue = _hueByValue.GetValueOrDefault(ValueOf(operation), Gray),
            IsSolid = ChangesObject(operation),
            GaveUp = operation.Outcome == Outcome.Unknown,
        };

    /// <summary><c>write 1</c>, or <c>write x=1</c> in a history with several keys.</summary>
    public string WriteLabel(Operation operation)
    {
        var function = FunctionNames.Normalize(operation);
        var label = operation.Function;
        var separator = " ";
        if (_hasSeveralKeys && operation.Key is { } key)
        {
            label += $" {key}";
            var isOfRegister = FunctionNames.IsRead(function) || FunctionNames.IsWrite(function);
            separator = isOfRegister && ValueOf(operation) != "" ? "=" : ": ";
        }

        if (DescribeValues(operation, function) is { } values) label += separator + values;
        return HasFailed(operation) ? $"{label} (failed)" : label;
    }

    /// <summary>The argument and the result; null if there is neither.</summary>
    private static string? DescribeValues(Operation operation, string function)
    {
        var argument = FormatValue(operation.Argument);
        var result = FormatValue(operation.Result);
        if (function == FunctionNames.CompareAndSet) return $"{FormatValue(operation.Expected)} → {argument}";
        if (FunctionNames.IsWrite(function)) return argument;
        if (FunctionNames.ReturnsData(function)) return operation.Outcome == Outcome.Ok ? result : null;

        return (operation.Argument, operation.Result) switch
        {
            (null, null) => null,
            (_, null) => argument,
            (null, _) => result,
            _ => $"{argument} = {result}",
        };
    }

    private static string FormatValue(string? value) => value is null ? "nothing" : Texts.QuoteIfUnclear(value);

    private static string ValueOf(Operation operation) => operation.Argument ?? operation.Result ?? "";

    private static bool HasFailed(Operation operation) => operation.Outcome == Outcome.Failed
        || (FunctionNames.Normalize(operation) == FunctionNames.CompareAndSet && operation.Result == "false");

    private static bool ChangesObject(Operation operation)
    {
        var function = FunctionNames.Normalize(operation);
        return !FunctionNames.ReturnsData(function) && function != FunctionNames.Contains && !HasFailed(operation);
    }
}
