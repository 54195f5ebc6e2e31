namespace Workbook.Check;

/// <summary>
/// Derives constraints between reads and writes, if each value read was written only once. Real
/// time gives the first ones. A write precedes its reads. No other write may come between a write
/// and its read, so it goes before both or after both. If the constraints form a cycle, there is no
/// order.
/// </summary>
internal sealed class ValueOrder
{
    /// <summary>A cycle among more operations would be too long to read.</summary>
    public const int MaxOperations = 48;
    private const int Initially = -1, Unknown = -2;

    private readonly List<Operation> _operations;
    private readonly Access[] _accesses;
    private readonly int[] _writer;
    private readonly List<(int From, int To, Constraint Constraint)> _edges = [];
    private readonly int[,] _edge;

    private ValueOrder(List<Operation> operations, Access[] accesses, int[] writer)
    {
        _operations = operations;
        _accesses = accesses;
        _writer = writer;
        _edge = new int[operations.Count, operations.Count];
    }

    /// <summary>
    /// A cycle of constraints, each beginning where the previous one ends; empty if there is none.
    /// </summary>
    /// <param name="core">The operations to look at.</param>
    /// <param name="partition">All operations of the object.</param>
    /// <param name="model">The object's model.</param>
    public static IReadOnlyList<Constraint> FindCycle(
        IReadOnlyList<Operation> core, IReadOnlyList<Operation> partition, Model model)
    {
        if (core.Count > MaxOperations || partition.Any(operation => FunctionNames.Name(operation) == FunctionNames.Append))
            return [];
        var operations = core.Where(
            operation => model.AccessOf(operation) is { } access && (operation.Outcome == Outcome.Ok || !access.Writes))
            .ToList();
        foreach (var read in core.Select(model.AccessOf).OfType<Access>().Where(access => access.Reads))
        {
            if (FindOnlyWriter(read.ValueRead, partition, model) is { } writer
                && !operations.Any(known => ReferenceEquals(known, writer)))
            {
                operations.Add(writer);
            }
        }

        if (operations.Count > MaxOperations) return [];
        Access[] accesses = [.. operations.Select(operation => model.AccessOf(operation)!.Value)];
        var writers = accesses.Select(access => !access.Reads ? Unknown
            : FindOnlyWriter(access.ValueRead, partition, model) is { } writer
                ? operations.FindIndex(operation => ReferenceEquals(operation, writer))
            : access.ValueRead == model.InitialValue && !FindWriters(access.ValueRead, partition, model).Any() ? Initially : Unknown);
        return new ValueOrder(operations, accesses, [.. writers]).Find();
    }

    /// <summary>The operations that write a value.</summary>
    public static IEnumerable<Operation> FindWriters(string? value, IReadOnlyList<Operation> partition, Model model) =>
        partition.Where(operation => model.AccessOf(operation) is { Writes: true } access && access.ValueWritten == value);

    private static Operation? FindOnlyWriter(string? value, IReadOnlyList<Operation> partition, Model model)
    {
        if (value == model.InitialValue) return null;
        var writers = FindWriters(value, partition, model).Take(2).ToList();
        return writers.Count == 1 ? writers[0] : null;
    }

    private IReadOnlyList<Constraint> Find()
    {
        for (var from = 0; from < _operations.Count; from++)
        {
            for (var to = 0; to < _operations.Count; to++)
            {
                if (_operations[from].Precedes(_operations[to]) && Add(from, to, null, []) is { } cycle)
                    return cycle;
            }
        }

        for (var read = 0; read < _operations.Count; read++)
        {
            if (_writer[read] >= 0
                && _writer[read] != read
                && Add(_writer[read], read, ValueRule.Seen, []) is { } cycle)
            {
                return cycle;
            }
        }

        for (var known = -1; known != _edges.Count;)
        {
            known = _edges.Count;
            if (Derive(OrderAfterRead) is { } cycle) return cycle;
            if (known == _edges.Count && Derive(OrderBeforeWrite) is { } other) return other;
        }

        return [];
    }

    private IReadOnlyList<Constraint>? Derive(Func<int, int, IReadOnlyList<Constraint>?> rule)
    {
        for (var read = 0; read < _operations.Count; read++)
        {
            if (_writer[read] == Unknown || _writer[read] == read) continue;
            for (var write = 0; write < _operations.Count; write++)
            {
                if (!_accesses[write].Writes || write == read || write == _writer[read]) continue;
                if (rule(read, write) is { } cycle) return cycle;
            }
        }

        return null;
    }

    /// <summary>A write that follows a value's write also follows the value's read.</summary>
    private IReadOnlyList<Constraint>? OrderAfterRead(int read, int write)
    {
        if (_writer[read] == Initially) return Add(read, write, ValueRule.Missed, []);
        return Path(_writer[read], write) is { } path ? Add(read, write, ValueRule.Overwritten, path) : null;
    }

    /// <summary>A write that precedes a value's read also precedes the value's write.</summary>
    private IReadOnlyList<Constraint>? OrderBeforeWrite(int read, int write) =>
        _writer[read] >= 0 && Path(write, read) is { } path
            ? Add(write, _writer[read], ValueRule.ReadLater, path)
            : null;

    /// <summary>
    /// Adds a constraint, which is one of time if it has no rule. Returns the cycle that it closes,
    /// if any.
    /// </summary>
    private List<Constraint>? Add(int from, int to, ValueRule? rule, List<int> premise)
    {
        if (_edge[from, to] != 0) return null;
        var kind = rule is null ? ConstraintKind.Time : ConstraintKind.Value;
        _edges.Add((from, to, new(_operations[from], _operations[to], kind)
        {
            Rule = rule.GetValueOrDefault(),
            Premise = Constraints(premise),
        }));
        _edge[from, to] = _edges.Count;
        return Path(to, from) is { } back ? Constraints([.. back, _edges.Count - 1]) : null;
    }

    private List<Constraint> Constraints(List<int> edges) => edges.ConvertAll(edge => _edges[edge].Constraint);

    /// <summary>The shortest way from one operation to another.</summary>
    private List<int>? Path(int from, int to)
    {
        var came = new int[_operations.Count];
        Array.Fill(came, -1);
        var waiting = new Queue<int>([from]);
        while (waiting.TryDequeue(out var at))
        {
            for (var next = 0; next < _operations.Count; next++)
            {
                if (_edge[at, next] == 0 || came[next] >= 0 || next == from) continue;
                came[next] = _edge[at, next] - 1;
                if (next == to)
                {
                    var path = new List<int>();
                    for (var back = to; back != from; back = _edges[came[back]].From) path.Insert(0, came[back]);
                    return path;
                }

                waiting.Enqueue(next);
            }
        }

        return null;
    }
}
