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

    private string Function => FunctionNames.Normalize(Call.Function);

    /// <summary>The event that ends the call. Use it only if there is one.</summary>
    private RecordedEvent Answer => pair.End!.Value;

    private Datum CallValue => Call.Value ?? Datum.Nil;

    private string? Key => isKeyed ? CallValue.Items![0].ToText() : Call.Key;

    private Datum Argument => isKeyed ? CallValue.Items![1] : CallValue;

    private bool IsOk => pair.End?.Type == EventType.Ok;

    private bool IsRead => FunctionNames.ReturnsData(Function);

    public Operation ToOperation()
    {
        if (Call.Value is null && Function is FunctionNames.Write or FunctionNames.Put or FunctionNames.Append)
            throw new HistoryFormatException(
                Call.Line,
                $"this {Texts.Abbreviate(Call.Function)} has no member 'value', which says what it writes.");
        var operation = new Operation(Call.Process, Call.Function, pair.Invoked, pair.Returned)
        {
            Key = Key,
            Outcome = pair.End?.Type switch
            {
                EventType.Ok => Outcome.Ok,
                EventType.Fail => Outcome.Failed,
                _ => Outcome.Unknown,
            },
        };
        var result = IsOk ? ReadResult() : null;
        if (!IsOk && FunctionNames.IsKnown(Function)) CheckEcho();

        // A read's argument is ignored: it is a guess, or a value that was filled in later.
        if (IsRead) return operation with { Result = result };
        if (Function == FunctionNames.CompareAndSet) return WithCompareAndSetValues(operation, result);
        return WithArgumentAndResult(operation, result);
    }

    /// <summary>The value of an answer, without its key; null for nil.</summary>
    private string? ReadResult()
    {
        if (Answer.Value is not { } value)
        {
            if (IsRead) throw CreateMismatchError("no value; say what it found, or nil if it found nothing");
            return null;
        }

        if (!isKeyed) return value.ToText();

        // An update may answer nil, true or false without repeating its key.
        if (!IsRead && (value.IsNil || value.Text is "true" or "false")) return value.ToText();
        if (value.IsPair && value.Items![0].ToText() == Key) return value.Items[1].ToText();
        throw CreateMismatchError(
            $"the value {AbbreviateValue(value.ToText())}; "
                + $"it should be a pair of the key {AbbreviateValue(Key)} and a value, as in the call");
    }

    /// <summary>An outcome other than ok repeats its call's value, or names an error.</summary>
    private void CheckEcho()
    {
        if (Function == FunctionNames.Transaction) return;
        if (pair.End?.Value is not { } echo || Call.Value is not { } argument) return;
        if (IsRead)
        {
            // A read repeats only its key.
            if (!isKeyed || !echo.IsPair) return;
            echo = echo.Items![0];
            argument = argument.Items![0];
        }

        if (MayBeError(echo) || echo.Kind != argument.Kind || echo.ToText() == argument.ToText()) return;
        throw CreateMismatchError(
            $"{AbbreviateValue(echo.ToText())} for the call's {AbbreviateValue(argument.ToText())}; "
                + "it should be the same, or nil");
    }

    /// <summary>
    /// Whether a value may describe an error, as <c>:timeout</c> and <c>[:unavailable 3]</c> do. A
    /// number, or a list of numbers, is data.
    /// </summary>
    private static bool MayBeError(Datum value) => value.Kind switch
    {
        DatumKind.Word => false,
        DatumKind.List => value.Items!.Length == 0 || value.Items[0].Kind == DatumKind.Keyword,
        _ => true,
    };

    /// <summary>
    /// Adds the argument and the result. If a call has an argument, its answer may only repeat that
    /// argument, or be nil, true or false. The exceptions are <c>contains</c>, transactions and
    /// unknown functions. A repeated argument counts as no result.
    /// </summary>
    private Operation WithArgumentAndResult(Operation operation, string? result)
    {
        var argument = Argument.ToText();
        var returnsOtherValue = argument is not null && result is not (null or "true" or "false") && result != argument;
        if (returnsOtherValue
            && FunctionNames.IsKnown(Function)
            && Function is not (FunctionNames.Contains or FunctionNames.Transaction))
        {
            throw new HistoryFormatException(Answer.Line,
                $"the {Texts.Abbreviate(Call.Function)} of {Texts.Abbreviate(argument)} in line {Call.Line} "
                    + $"returns with the value {Texts.Abbreviate(result)}; it should be the same, or nil.");
        }

        return operation with { Argument = argument, Result = result == argument ? null : result };
    }

    private Operation WithCompareAndSetValues(Operation operation, string? result)
    {
        if (!Argument.IsPair)
            throw new HistoryFormatException(Call.Line,
                $"a cas needs the value it expects and the new one, [3 0], "
                + $"not '{Texts.Abbreviate(Argument.ToText())}'.");
        if (result is not (null or "true" or "false") && result != Argument.ToText())
            throw CreateMismatchError($"the value {AbbreviateValue(result)}; "
                + $"it should be {AbbreviateValue(Argument.ToText())}, true or false");

        var swapResult = result == "false" ? "false" : "true";
        return operation with
        {
            Expected = Argument.Items![0].ToText(),
            Argument = Argument.Items[1].ToText(),
            Result = IsOk ? swapResult : null,
        };
    }

    private static string AbbreviateValue(string? value) => Texts.Abbreviate(value ?? "nil");

    private HistoryFormatException CreateMismatchError(string problem) =>
        new(Answer.Line, $"the {Texts.Abbreviate(Call.Function)} of line {Call.Line} returns with {problem}.");
}
