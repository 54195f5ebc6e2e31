namespace Workbook.Sim;

/// <summary>
/// An operation that a client can be asked to do at any time: by a button in a page, by a plan, or
/// by a test.
/// </summary>
/// <param name="Client">The client's machine.</param>
/// <param name="Name">The operation in a few words: <c>put x</c>.</param>
/// <param name="Do">
/// Runs the operation on the client's process, and returns the answer in a few words.
/// </param>
public sealed record ClientOperation(NodeId Client, string Name, Func<Process, Task<string>> Do)
{
    /// <summary>
    /// Whether the operation only reads. Clients read again at the end of a scenario, to reveal
    /// lost writes.
    /// </summary>
    public bool IsRead { get; init; }

    /// <summary>
    /// A node that never reads is an operator or an attacker, unless no node reads.
    /// </summary>
    internal static IEnumerable<ClientOperation> OfClients(IReadOnlyList<ClientOperation> operations)
    {
        var readers = operations.Where(operation => operation.IsRead).Select(read => read.Client).ToHashSet();
        return operations.Where(operation => readers.Count == 0 || readers.Contains(operation.Client));
    }

    /// <summary><c>c1 put x</c></summary>
    public override string ToString() => $"{Client} {Name}";
}

/// <summary>An operation that a client was asked for, and its answer once there is one.</summary>
public sealed class ClientRequest
{
    private readonly SimulatedHost? _host;

    internal ClientRequest(ClientOperation operation, SimulatedHost? host)
    {
        Operation = operation;
        _host = host;
    }

    /// <summary>The requested operation.</summary>
    public ClientOperation Operation { get; }

    /// <summary>The answer; null while there is none.</summary>
    public string? Answer { get; internal set; }

    /// <summary>Whether the client is still waiting. False after the client has crashed.</summary>
    public bool IsOpen => Answer is null && _host is { IsOver: false };

    /// <summary><c>c1 put x: done</c></summary>
    public override string ToString()
    {
        if (Answer is not null) return $"{Operation}: {Answer}";
        return IsOpen ? $"{Operation}: no answer yet" : $"{Operation}: its client crashed";
    }
}

/// <summary>Asks a client to run an operation. Nothing happens if its machine is down.</summary>
/// <param name="At">The time since the start of the run.</param>
/// <param name="Client">The client's machine.</param>
/// <param name="Operation">The name of one of its operations, such as <c>put x</c>.</param>
public sealed record PlannedOperation(TimeSpan At, NodeId Client, string Operation) : PlannedFault(At)
{
    internal override void Apply(Simulation run) => run.Ask(Client, Operation);

    public override string ToString() => FormatLine($"{Client} {Operation}");
}
