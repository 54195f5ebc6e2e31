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

    private const int InitialWriter = -1;
    private const int UnknownWriter = -2;

    private readonly List<Operation> _operations;
    private readonly Access[] _accesses;

    // For each read: the index of the write that it saw, or one of the two constants above.
    private readonly int[] _writerOf;

    // The adjacency matrix: the constraint from one operation to another, if there is one.
    private readonly Constraint?[,] _constraints;
    private int _constraintCount;

    private ValueOrder(List<Operation> operations, Access[] accesses, int[] writerOf)
    {
        _operations = operations;
        _accesses = accesses;
        _writerOf = writerOf;
        _constraints = new Constraint?[operations.Count, operations.Count];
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
        if (core.Count > MaxOperations) return [];

        // With appends, a read may return a value that no single operation wrote.
        if (partition.Any(operation => FunctionNames.Normalize(operation) == FunctionNames.Append)) return [];

        // Take the core's operations, and add the write that each of its reads saw.
        var operations = core.Where(HasKnownEffect).ToList();
        foreach (var operation in core)
        {
            if (model.AccessOf(operation) is not { Reads: true } read) continue;
            var writer = FindOnlyWriter(read.ValueRead, partition, model);
            if (writer is not null && IndexOf(writer) < 0) operations.Add(writer);
        }

        if (operations.Count > MaxOperations) return [];

        Access[] accesses = [.. operations.Select(operation => model.AccessOf(operation)!.Value)];
        return new ValueOrder(operations, accesses, Array.ConvertAll(accesses, FindWriterIndex)).DeriveUntilCycle();

        bool HasKnownEffect(Operation operation) =>
            model.AccessOf(operation) is { } access && (operation.Outcome == Outcome.Ok || !access.Writes);

        int IndexOf(Operation writer) => operations.FindIndex(operation => ReferenceEquals(operation, writer));

        int FindWriterIndex(Access access)
        {
            if (!access.Reads) return UnknownWriter;
            if (FindOnlyWriter(access.ValueRead, partition, model) is { } writer) return IndexOf(writer);
            if (access.ValueRead != model.InitialValue) return UnknownWriter;
            return FindWriters(access.ValueRead, partition, model).Any() ? UnknownWriter : InitialWriter;
        }
    }

    /// <summary>The operations that write a value.</summary>
    public static IEnumerable<Operation> FindWriters(string? value, IReadOnlyList<Operation> partition, Model model) =>
        partition.Where(write => model.AccessOf(write) is { Writes: true } access && access.ValueWritten == value);

    private static Operation? FindOnlyWriter(string? value, IReadOnlyList<Operation> partition, Model model)
    {
        if (value == model.InitialValue) return null;
        var writers = FindWriters(value, partition, model).Take(2).ToList();
        return writers.Count == 1 ? writers[0] : null;
    }

    private IReadOnlyList<Constraint> DeriveUntilCycle()
    {
        for (var from = 0; from < _operations.Count; from++)
        {
            for (var to = 0; to < _operations.Count; to++)
            {
                if (!_operations[from].Precedes(_operations[to])) continue;
                var cycle = AddConstraint(from, to, rule: null, premise: []);
                if (cycle is not null) return cycle;
            }
        }

        for (var read = 0; read < _operations.Count; read++)
        {
            if (_writerOf[read] < 0 || _writerOf[read] == read) continue;
            var cycle = AddConstraint(_writerOf[read], read, ValueRule.Seen, premise: []);
            if (cycle is not null) return cycle;
        }

        // The second rule is used only when the first one finds nothing new.
        while (true)
        {
            var oldCount = _constraintCount;
            var cycle = ApplyRule(OrderAfterRead);
            if (_constraintCount == oldCount) cycle = ApplyRule(OrderBeforeWrite);
            if (cycle is not null) return cycle;
            if (_constraintCount == oldCount) return [];
        }
    }

    /// <summary>Applies a rule to each read and each other write, until a cycle closes.</summary>
    private List<Constraint>? ApplyRule(Func<int, int, List<Constraint>?> rule)
    {
        for (var read = 0; read < _operations.Count; read++)
        {
            if (_writerOf[read] == UnknownWriter || _writerOf[read] == read) continue;
            for (var write = 0; write < _operations.Count; write++)
            {
                if (!_accesses[write].Writes || write == read || write == _writerOf[read]) continue;
                if (rule(read, write) is { } cycle) return cycle;
            }
        }

        return null;
    }

    /// <summary>A write that follows a value's write also follows the value's read.</summary>
    private List<Constraint>? OrderAfterRead(int read, int write)
    {
        if (_writerOf[read] == InitialWriter) return AddConstraint(read, write, ValueRule.Missed, premise: []);
        if (FindPath(_writerOf[read], write) is not { } path) return null;
        return AddConstraint(read, write, ValueRule.Overwritten, path);
    }

    /// <summary>A write that precedes a value's read also precedes the value's write.</summary>
    private List<Constraint>? OrderBeforeWrite(int read, int write)
    {
        if (_writerOf[read] == InitialWriter) return null;
        if (FindPath(write, read) is not { } path) return null;
        return AddConstraint(write, _writerOf[read], ValueRule.ReadLater, path);
    }

    /// <summary>
    /// Adds a constraint, which is one of time if it has no rule. Returns the cycle that it closes,
    /// if any.
    /// </summary>
    private List<Constraint>? AddConstraint(int from, int to, ValueRule? rule, List<Constraint> premise)
    {
        if (_constraints[from, to] is not null) return null;

        var kind = rule is null ? ConstraintKind.Time : ConstraintKind.Value;
        var constraint = new Constraint(_operations[from], _operations[to], kind)
        {
            Rule = rule.GetValueOrDefault(),
            Premise = premise,
        };
        _constraints[from, to] = constraint;
        _constraintCount++;

        return FindPath(to, from) is { } pathBack ? [.. pathBack, constraint] : null;
    }

    /// <summary>The shortest path from one operation to another, by breadth-first search.</summary>
    private List<Constraint>? FindPath(int from, int to)
    {
        var predecessorOf = new int[_operations.Count];
        Array.Fill(predecessorOf, -1);
        predecessorOf[from] = from;

        var queue = new Queue<int>([from]);
        while (queue.TryDequeue(out var current))
        {
            for (var next = 0; next < _operations.Count; next++)
            {
                if (_constraints[current, next] is null || predecessorOf[next] >= 0) continue;
                predecessorOf[next] = current;
                if (next == to) return TracePath(from, to, predecessorOf);
                queue.Enqueue(next);
            }
        }

        return null;
    }

    private List<Constraint> TracePath(int from, int to, int[] predecessorOf)
    {
        var path = new List<Constraint>();
        for (var current = to; current != from; current = predecessorOf[current])
            path.Insert(0, _constraints[predecessorOf[current], current]!);
        return path;
    }
}
