namespace Workbook.Check;

/// <summary>
/// Finds the fields of a parsed history that the library's models would ignore. Such a field
/// suggests that we misunderstand the history's author, so a verdict could mislead.
/// </summary>
internal static class IgnoredFields
{
    /// <summary>Describes a field that the model would ignore; null if there is none.</summary>
    /// <param name="model">One of the library's models.</param>
    /// <param name="first">The first operation of the history.</param>
    public static string? Find(Model model, Operation operation, Operation first)
    {
        var function = FunctionNames.Normalize(operation);
        var result = operation.Result;
        var hasKey = operation.Key is not null;
        var firstHasKey = first.Key is not null;
        if (hasKey != firstHasKey)
            return $"of {first} and {operation}, only one has a key; give every operation a key, or none";
        if (operation.Expected is not null && function != FunctionNames.CompareAndSet)
            return $"{operation} expects a value, which only a cas does";
        if (operation.Argument is not null && !FunctionNames.TakesValue(function))
            return $"{operation} is given a value; if that names the object, make it the key";
        if (operation.Outcome != Outcome.Ok)
            return result is null ? null : $"{operation} has a result, although it did not return";
        if (result is null) return null;
        if (function == FunctionNames.Drain || (function == FunctionNames.Read && model is SetModel))
            return DescribeListError(operation, isSet: model is SetModel);

        var modelUsesResult = model is CounterModel ? CounterModel.IsNumber(result) : HasResult(function);
        if (modelUsesResult || function == FunctionNames.Read) return null;

        // A plain acknowledgment is harmless.
        if (result.ToLowerInvariant() is "true" or "ok") return null;
        return $"{operation} returned {result}, but a {function} returns nothing; "
            + "if it was not done, mark it as failed";
    }

    private static bool HasResult(string function) => function is not (FunctionNames.Write or FunctionNames.Put
        or FunctionNames.Append or FunctionNames.Delete or FunctionNames.Enqueue or FunctionNames.Release);

    private static string? DescribeListError(Operation read, bool isSet)
    {
        if (read.Result is not (['[', .., ']'] or ['#', '{', .., '}'] or ['(', .., ')']))
            return $"{read} returns no list; write its elements in brackets, [1 2]";
        if (!isSet) return null;

        var elements = Texts.ParseElements(read.Result).ToList();
        var hasDuplicate = elements.Distinct().Count() < elements.Count;
        return hasDuplicate ? $"{read} returns an element twice" : null;
    }
}
