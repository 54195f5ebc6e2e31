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
        var putsByValue = _steps.Where(step => step.Operation.IsPut).ToLookup(put => put.Operation.Values[0]);
        List<CausalOperation> operations = [];
        foreach (var step in _steps)
        {
            List<(string, string?)> values = [];
            foreach (var ((key, value), version) in step.Operation.Values.Zip(step.Versions))
            {
                var puts = putsByValue[(key, value)].ToList();
                var sources = step.Operation.IsPut ? [step] : puts.FindAll(put => put.Versions[0] == version);
                if (sources.Count == 0) sources = puts.FindAll(put => put.Versions[0] is null);
                if (puts.Count > 1 && sources.Count != 1) return null;

                var number = puts.Count > 1 ? puts.IndexOf(sources[0]) + 1 : 1;
                values.Add((key, number == 1 ? value : $"{value} (put {number})"));
            }

            operations.Add(step.Operation with { Values = values });
        }

        return new(operations);
    }
}
