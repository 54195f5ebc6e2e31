using Workbook.Check;

namespace Workbook.Cops;

/// <summary>
/// The clients' operations. The checker needs a value of its own for each put. So if a key gets
/// the same value again, the history calls it <c>online (put 2)</c>, and a read's version says
/// which put it has seen.
/// </summary>
internal sealed class CopsRecorder
{
    private readonly List<Step> _steps = [];

    /// <summary>An operation, with the version of each value. An unanswered put has null.</summary>
    private sealed record Step(CausalOperation Operation, Stamp?[] Versions);

    /// <summary>Records a put, and returns the action that records its version.</summary>
    public Action<Stamp> BeginPut(string session, string key, string value)
    {
        var step = new Step(new(session, IsPut: true, [(key, value)]), Versions: [null]);
        _steps.Add(step);
        return version => step.Versions[0] = version;
    }

    public void AddRead(string session, IReadOnlyList<string> keys, Stored[] results)
    {
        var values = keys.Zip(results, (key, stored) => (key, stored.Value));
        _steps.Add(new(new(session, IsPut: false, [.. values]), [.. results.Select(stored => stored.Version)]));
    }

    /// <summary>The history; null if a read may have seen either of two unanswered puts.</summary>
    public CausalHistory? ToHistory()
    {
        var puts = _steps.FindAll(step => step.Operation.IsPut);
        var putsByValue = puts.ToLookup(put => put.Operation.Values[0]);
        var putsByVersion = puts.ToLookup(put => (put.Operation.Values[0], put.Versions[0]));
        var numberByPut = putsByValue.SelectMany(equalPuts => equalPuts.Index())
            .ToDictionary(put => put.Item, put => put.Index + 1);

        List<CausalOperation> operations = [];
        foreach (var step in _steps)
        {
            List<(string, string?)> values = [];
            foreach (var ((key, value), version) in step.Operation.Values.Zip(step.Versions))
            {
                var isRepeated = putsByValue[(key, value)].Count() > 1;
                List<Step> sources = step.Operation.IsPut ? [step] : [.. putsByVersion[((key, value), version)]];
                if (sources.Count == 0) sources = [.. putsByVersion[((key, value), null)]];
                if (isRepeated && sources.Count != 1) return null;

                var number = isRepeated ? numberByPut[sources[0]] : 1;
                values.Add((key, number == 1 ? value : $"{value} (put {number})"));
            }

            operations.Add(step.Operation with { Values = values });
        }

        return new(operations);
    }
}
