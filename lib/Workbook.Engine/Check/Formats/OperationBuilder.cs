namespace Workbook.Check;

/// <summary>
/// Makes an operation of a call and its answer. An answer that does not fit its call is refused,
/// because any reading of it would be a guess.
/// </summary>
/// <param name="pair">The call and its answer, if one came.</param>
/// <param name="isKeyed">Whether each value is a pair of a key and the value itself.</param>
internal readonly struct OperationBuilder(EventPairs.Pair pair, bool isKeyed)
{
    private RecordedEvent Call => pair.Call;

    private string Function => FunctionNames.Name(Call.Function);

    private Datum Argument => isKeyed ? Call.Value!.Value.Items![1] : Call.Value ?? Datum.Nil;

    private bool IsOk => pair.End?.Type == EventType.Ok;

    /// <summary>A read's call may carry a guess, or a value that was filled in later.</summary>
    private bool IsRead =>
        Function is FunctionNames.Read or FunctionNames.Get or FunctionNames.Dequeue or FunctionNames.Drain;

    public Operation ToOperation()
    {
        if (Call.Value is null && Function is FunctionNames.Write or FunctionNames.Put or FunctionNames.Append)
            throw new HistoryFormatException(
                Call.Line,
                $"this {Texts.Shown(Call.Function)} has no member 'value', which says what it writes.");
        var operation = new Operation(Call.Process, Call.Function, pair.Invoked, pair.Returned)
        {
            Key = isKeyed ? Call.Value!.Value.Items![0].ToText() : Call.Key,
            Outcome = pair.End?.Type switch
            {
                EventType.Ok => Outcome.Ok,
                EventType.Fail => Outcome.Failed,
                _ => Outcome.Unknown,
            },
        };
        var result = IsOk ? ReadResult() : null;
        if (!IsOk && FunctionNames.IsKnown(Function)) CheckEcho();
        return IsRead ? operation with { Result = result }
            : Function == FunctionNames.CompareAndSet ? WithCompareAndSetValues(operation, result)
            : WithArgumentAndResult(operation, result);
    }

    /// <summary>The value of an answer, without its key; null for nil.</summary>
    private string? ReadResult()
    {
        if (pair.End!.Value.Value is not { } value)
            return IsRead ? throw CreateMismatchError("no value; say what it found, or nil if it found nothing") : null;
        if (!isKeyed) return value.ToText();
        if (!IsRead && value is { IsNil: true } or { Text: "true" or "false" }) return value.ToText();
        var key = Call.Value!.Value.Items![0].ToText();
        return value.IsPair && value.Items![0].ToText() == key
            ? value.Items[1].ToText()
            : throw CreateMismatchError(
                $"the value {AbbreviateValue(value.ToText())}; it should be a pair of the key {AbbreviateValue(key)} and a value, as in the call");
    }

    /// <summary>An outcome other than ok repeats its call's value, or names an error.</summary>
    private void CheckEcho()
    {
        if (pair.End?.Value is not { } echo || Call.Value is not { } argument || Function == FunctionNames.Transaction) return;
        if (IsRead && isKeyed && echo.IsPair) (echo, argument) = (echo.Items![0], argument.Items![0]);
        else if (IsRead) return;
        var isValue = echo is { Kind: DatumKind.Word }
            or { Kind: DatumKind.List, Items: [{ Kind: not DatumKind.Keyword }, ..] };
        if (isValue && echo.Kind == argument.Kind && echo.ToText() != argument.ToText())
            throw CreateMismatchError(
                $"{AbbreviateValue(echo.ToText())} for the call's {AbbreviateValue(argument.ToText())}; it should be the same, or nil");
    }

    /// <summary>
    /// A function that is called without a value returns one; one that is called with a value
    /// returns nothing, or that value. A query or a change may also return true or false, and a
    /// transaction returns its reads. An unknown function may return anything.
    /// </summary>
    private Operation WithArgumentAndResult(Operation operation, string? result)
    {
        var argument = Argument.ToText();
        if (argument is not null && result is not (null or "true" or "false") && result != argument
            && FunctionNames.IsKnown(Function) && Function is not (FunctionNames.Contains or FunctionNames.Transaction))
        {
            throw new HistoryFormatException(
                pair.End!.Value.Line, $"the {Texts.Shown(Call.Function)} of {Texts.Shown(argument)} in line {Call.Line} "
                    + $"returns with the value {Texts.Shown(result)}; it should be the same, or nil.");
        }

        return operation with { Argument = argument, Result = result == argument ? null : result };
    }

    private Operation WithCompareAndSetValues(Operation operation, string? result)
    {
        if (!Argument.IsPair)
            throw new HistoryFormatException(Call.Line,
                $"a cas needs the value it expects and the new one, [3 0], not '{Texts.Shown(Argument.ToText())}'.");
        if (result is not (null or "true" or "false") && result != Argument.ToText())
            throw CreateMismatchError($"the value {AbbreviateValue(result)}; it should be {AbbreviateValue(Argument.ToText())}, true or false");
        return operation with
        {
            Expected = Argument.Items![0].ToText(),
            Argument = Argument.Items[1].ToText(),
            Result = !IsOk ? null : result == "false" ? "false" : "true",
        };
    }

    private static string AbbreviateValue(string? value) => Texts.Shown(value ?? "nil");

    private HistoryFormatException CreateMismatchError(string problem) =>
        new(pair.End!.Value.Line, $"the {Texts.Shown(Call.Function)} of line {Call.Line} returns with {problem}.");
}
