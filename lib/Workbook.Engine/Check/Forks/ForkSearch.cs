using System.Numerics;
using System.Text;

namespace Workbook.Check;

/// <summary>
/// Searches for the tree of the clients' views that has the fewest forks. At each point some
/// clients are together. Either one client's operation comes next for all of them, or they split
/// into groups that are solved separately.
/// </summary>
/// <remarks>
/// The search allows no fork at first, then one, and so on (iterative deepening). A
/// <em>configuration</em> consists of the four arguments of <see cref="Solve"/>. Each one is solved
/// only once.
/// </remarks>
internal sealed class ForkSearch
{
    public const int MaxClients = 16;
    private const int MaxConfigurations = 500_000;

    private readonly string[] _clients;
    private readonly string[] _keys;
    private readonly Step[][] _stepsByClient;

    // A null tree means that the configuration has no solution.
    private readonly Dictionary<string, ForkTree?> _treeByConfiguration = [];
    private int _configurationsTried;

    /// <param name="KeyIndex">The index of the key that it uses. In SUNDR, a key is a file.</param>
    /// <param name="IsOptional">Whether its outcome is unknown.</param>
    private sealed record Step(Operation Operation, int KeyIndex, bool IsOptional)
    {
        public bool IsWrite => Operation.Function == "write";
    }

    public ForkSearch(IReadOnlyList<Operation> operations)
    {
        if (operations.FirstOrDefault(operation => operation.Function is not ("read" or "write")) is { } other)
            throw new ArgumentException(
                $"{other.Function} is neither read nor write: only those can be checked for forks.");
        _keys = [.. operations.Select(operation => operation.Key ?? "").Distinct()];

        var clients = new List<(string Name, Step[] Steps)>();
        var answeredOperations = operations.Where(operation => operation.Outcome == Outcome.Ok);
        foreach (var client in answeredOperations.GroupBy(operation => operation.Client))
        {
            var steps = client.OrderBy(operation => operation.Invoked).Select(ToStep).ToArray();
            clients.Add((client.Key, steps));
        }

        // A write without an answer may happen at any time, or never, so it counts as a separate
        // client.
        foreach (var operation in operations)
        {
            if (operation is { Outcome: Outcome.Unknown, Function: "write" })
                clients.Add(($"{operation.Client}?", [ToStep(operation)]));
        }

        if (clients.Count > MaxClients)
            throw new ArgumentException(
                $"There are {clients.Count} clients and open writes; {MaxClients} can be checked for forks.");
        _clients = [.. clients.Select(client => client.Name)];
        _stepsByClient = [.. clients.Select(client => client.Steps)];
    }

    private bool HasGivenUp => _configurationsTried > MaxConfigurations;

    public ForkConsistency Run()
    {
        if (FindTree() is { } tree) return new() { Verdict = Verdict.Yes, Tree = tree };
        if (HasGivenUp) return new() { Verdict = Verdict.Unknown, Reason = "the search was given up", GaveUp = true };
        return new() { Verdict = Verdict.No, Reason = ExplainViolation() };
    }

    private Step ToStep(Operation operation) =>
        new(operation, Array.IndexOf(_keys, operation.Key ?? ""), IsOptional: operation.Outcome == Outcome.Unknown);

    /// <summary>
    /// The tree with the fewest forks; null if there is none, or if the search gave up.
    /// </summary>
    private ForkTree? FindTree()
    {
        var allClients = (1 << _clients.Length) - 1;
        var maxForks = Math.Max(0, _clients.Length - 1);
        for (var forks = 0; forks <= maxForks; forks++)
        {
            var tree = Solve(allClients, new int[_clients.Length], new string?[_keys.Length], forks);
            if (tree is not null || HasGivenUp) return tree;
        }

        return null;
    }

    /// <param name="clientMask">The clients that are still together, one bit each.</param>
    /// <param name="progress">The number of each client's operations placed so far.</param>
    /// <param name="values">The current value of each file.</param>
    /// <param name="forksLeft">The number of forks still allowed.</param>
    private ForkTree? Solve(int clientMask, int[] progress, string?[] values, int forksLeft)
    {
        LongWork.ThrowIfInterrupted();
        // The tree doesn't name the extra clients that stand for unanswered writes.
        var realClients = ClientsIn(clientMask).Where(client => !_stepsByClient[client][0].IsOptional);
        string[] names = [.. realClients.Select(client => _clients[client])];
        clientMask = DropFinishedClients(clientMask, progress);

        // A read of the current value can be placed at once, because it changes nothing for the
        // other clients.
        var reads = new List<Operation>();
        while (FindReadyReader(clientMask, progress, values) is { } reader)
        {
            reads.Add(NextStepOf(reader, progress).Operation);
            progress = AdvanceClient(progress, reader);
            clientMask = DropFinishedClients(clientMask, progress);
        }

        if (clientMask == 0) return new(names, reads, Forks: []);

        var configuration = EncodeConfiguration(clientMask, progress, values, forksLeft);
        if (!_treeByConfiguration.TryGetValue(configuration, out var subtree))
        {
            _configurationsTried++;
            if (HasGivenUp) return null;
            subtree = TryWriteOrFork(clientMask, progress, values, forksLeft);
            _treeByConfiguration[configuration] = subtree;
        }

        return subtree is null ? null : new(names, [.. reads, .. subtree.Shared], subtree.Forks);
    }

    private int? FindReadyReader(int clientMask, int[] progress, string?[] values)
    {
        foreach (var client in ClientsIn(clientMask))
        {
            if (CanComeNext(client, clientMask, progress) && IsLegalRead(NextStepOf(client, progress), values))
                return client;
        }

        return null;
    }

    /// <summary>Goes on with a write or with a fork. The caller adds the clients' names.</summary>
    private ForkTree? TryWriteOrFork(int clientMask, int[] progress, string?[] values, int forksLeft)
    {
        foreach (var client in ClientsIn(clientMask))
        {
            var step = NextStepOf(client, progress);
            if (!step.IsWrite || !CanComeNext(client, clientMask, progress)) continue;

            var newValues = (string?[])values.Clone();
            newValues[step.KeyIndex] = step.Operation.Argument;
            if (Solve(clientMask, AdvanceClient(progress, client), newValues, forksLeft) is { } subtree)
                return new(Clients: [], [step.Operation, .. subtree.Shared], subtree.Forks);
        }

        if (forksLeft == 0) return null;
        var branches = TryFork(clientMask, progress, values, forksLeft - 1);
        return branches is null ? null : new(Clients: [], Shared: [], branches);
    }

    /// <summary>
    /// Tries each split into two groups, and each way to share the remaining forks between them.
    /// </summary>
    private ForkTree[]? TryFork(int clientMask, int[] progress, string?[] values, int forksLeft)
    {
        var firstClientBit = 1 << BitOperations.TrailingZeroCount(clientMask);
        for (var group = GetNextSubset(clientMask); group > 0; group = GetNextSubset(group))
        {
            // The first client stays in the first group, so that no split is tried twice.
            if ((group & firstClientBit) == 0) continue;
            var otherGroup = clientMask & ~group;
            if (DropFinishedClients(group, progress) == 0 || DropFinishedClients(otherGroup, progress) == 0) continue;

            for (var forks = 0; forks <= forksLeft; forks++)
            {
                if (Solve(group, progress, values, forks) is not { } branch) continue;
                if (Solve(otherGroup, progress, values, forksLeft - forks) is { } otherBranch)
                    return [branch, otherBranch];
            }
        }

        return null;

        // Counts down, using only the bits of the mask.
        int GetNextSubset(int subset) => (subset - 1) & clientMask;
    }

    private static IEnumerable<int> ClientsIn(int clientMask)
    {
        while (clientMask != 0)
        {
            var client = BitOperations.TrailingZeroCount(clientMask);
            yield return client;
            clientMask &= ~(1 << client);
        }
    }

    private Step NextStepOf(int client, int[] progress) => _stepsByClient[client][progress[client]];

    private static int[] AdvanceClient(int[] progress, int client)
    {
        var next = (int[])progress.Clone();
        next[client]++;
        return next;
    }

    /// <summary>
    /// The clients that still have operations; none if all remaining operations are optional.
    /// </summary>
    private int DropFinishedClients(int clientMask, int[] progress)
    {
        var activeMask = 0;
        var hasRequiredStep = false;
        foreach (var client in ClientsIn(clientMask))
        {
            if (progress[client] == _stepsByClient[client].Length) continue;
            activeMask |= 1 << client;
            if (!NextStepOf(client, progress).IsOptional) hasRequiredStep = true;
        }

        return hasRequiredStep ? activeMask : 0;
    }

    /// <summary>
    /// Whether no other client's next operation ended before this client's next operation began.
    /// </summary>
    private bool CanComeNext(int client, int clientMask, int[] progress)
    {
        var operation = NextStepOf(client, progress).Operation;
        foreach (var other in ClientsIn(clientMask))
        {
            if (other != client && NextStepOf(other, progress).Operation.Precedes(operation)) return false;
        }

        return true;
    }

    private static bool IsLegalRead(Step step, string?[] values) =>
        !step.IsWrite && step.Operation.Result == values[step.KeyIndex];

    private static string EncodeConfiguration(int clientMask, int[] progress, string?[] values, int forksLeft)
    {
        var text = new StringBuilder().Append(clientMask).Append(' ').Append(forksLeft);
        foreach (var client in ClientsIn(clientMask)) text.Append(' ').Append(progress[client]);
        foreach (var value in values) text.Append(' ').Append(Texts.Quote(value));
        return text.ToString();
    }

    /// <summary>
    /// The smallest part of the history that is not fork consistent either, told in order.
    /// </summary>
    private string ExplainViolation()
    {
        var core = _stepsByClient.SelectMany(steps => steps)
            .Select(step => step.Operation)
            .OrderBy(operation => operation.Invoked)
            .ToList();
        foreach (var read in core.Where(operation => operation is { Function: "read", Result: not null }))
        {
            if (!core.Exists(write => IsSourceOf(write, read)))
                return $"{DescribeOperation(read)}, which nobody has written";
        }

        // Drop each operation that the violation doesn't need. A write stays as long as its value
        // is read.
        for (var index = core.Count - 1; index >= 0; index--)
        {
            var rest = core.ToList();
            rest.RemoveAt(index);
            var hasReader = rest.Exists(read => read.Function == "read" && IsSourceOf(core[index], read));
            if (!hasReader && new ForkSearch(rest).IsRefuted()) core = rest;
        }

        return string.Join("; then ", core.Select(DescribeOperation)) + ". No fork explains these reads";
    }

    private bool IsRefuted() => FindTree() is null && !HasGivenUp;

    private static bool IsSourceOf(Operation write, Operation read) =>
        write.Function == "write" && write.Key == read.Key && write.Argument == read.Result;

    private static string DescribeOperation(Operation operation)
    {
        if (operation.Function == "write")
            return $"{operation.Client} wrote {operation.Key} = {Texts.QuoteIfUnclear(operation.Argument)}";
        if (operation.Result is null) return $"{operation.Client} read no {operation.Key}";
        return $"{operation.Client} read {operation.Key} = {Texts.QuoteIfUnclear(operation.Result)}";
    }
}
