using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Mutated.Cops;

/// <summary>
/// The clients' operations. The checker needs a value of its own for each put. So if a key gets
/// the same value again, the history calls it <c>online (put 2)</c>, and a read's version says
/// which put it has seen.
/// </summary>
internal sealed class CopsRecorder
{
    private readonly List<Step> _steps = [];

    public CopsRecorder(Simulation run)
    {
        run.Observe<PutCall>((_, put) => AddPut(put));
        run.Observe<GetCall>((_, get) => get.OnReturn += results => AddGet(get, results));
    }

    /// <summary>An operation, with the version of each value. An unanswered put has null.</summary>
    private sealed record Step(CausalOperation Operation, Stamp?[] Versions);

    /// <summary>Each key's highest version that a client was told of after its put.</summary>
    public Dictionary<string, Stamp> AcknowledgedByKey { get; } = [];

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

    private void AddPut(PutCall put)
    {
        var step = new Step(new(put.Session, IsPut: true, [(put.Key, put.Value)]), Versions: [null]);
        _steps.Add(step);
        put.OnReturn += version =>
        {
            step.Versions[0] = version;
            var highestVersion = AcknowledgedByKey.GetValueOrDefault(put.Key, Stamp.None);
            if (highestVersion.CompareTo(version) < 0) AcknowledgedByKey[put.Key] = version;
        };
    }

    private void AddGet(GetCall get, Stored[] results)
    {
        var values = get.Keys.Zip(results, (key, stored) => (key, stored.Value));
        _steps.Add(new(new(get.Session, IsPut: false, [.. values]), [.. results.Select(stored => stored.Version)]));
    }
}
