using System.Numerics;
using System.Text;

namespace Workbook.Check;

/// <summary>
/// Searches for the tree of the clients' views that has the fewest forks. At each point some
/// clients are together. Either one client's operation comes next for all of them, or they split
/// into groups that are solved separately.
/// </summary>
internal sealed class ForkSearch
{
    private const int MaxClients = 16, MaxConfigurations = 500_000;

    private readonly string[] _clients;
    private readonly string[] _keys;
    private readonly Step[][] _stepsByClient;
    private readonly Dictionary<string, ForkTree?> _treeByConfiguration = [];
    private int _configurationsTried;

    /// <param name="KeyIndex">The number of its file.</param>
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

        // A write without an answer may happen at any time, or never, so it counts as a separate
        // client.
        var done = operations.Where(operation => operation.Outcome == Outcome.Ok).GroupBy(operation => operation.Client)
            .Select(client => (client.Key, client.OrderBy(operation => operation.Invoked).ToArray()));
        var open = operations.Where(operation => operation.Outcome == Outcome.Unknown && operation.Function == "write")
            .Select(operation => ($"{operation.Client}?", new[] { operation }));
        (string Client, Operation[] Operations)[] all = [.. done, .. open];
        if (all.Length > MaxClients)
            throw new ArgumentException(
                $"There are {all.Length} clients and open writes; {MaxClients} can be checked for forks.");
        _clients = [.. all.Select(client => client.Client)];
        _stepsByClient = [.. all.Select(client => client.Operations.Select(
            step => new Step(step, Array.IndexOf(_keys, step.Key ?? ""), step.Outcome == Outcome.Unknown)))
            .Select(steps => steps.ToArray())];
    }

    public ForkConsistency Run() =>
        FindTree() is { } tree ? new() { Verdict = Verdict.Yes, Tree = tree }
        : _configurationsTried > MaxConfigurations ? new() { Verdict = Verdict.Unknown, Reason = "the search was given up", GaveUp = true }
        : new() { Verdict = Verdict.No, Reason = ExplainViolation() };

    /// <summary>
    /// The tree with the fewest forks; null if there is none, or if the search ran out of steps.
    /// </summary>
    private ForkTree? FindTree() => Enumerable.Range(0, Math.Max(1, _clients.Length))
        .Select(forksLeft => Solve((1 << _clients.Length) - 1, new int[_clients.Length], new string?[_keys.Length], forksLeft))
        .FirstOrDefault(tree => tree is not null || _configurationsTried > MaxConfigurations);

    /// <param name="clientMask">The clients that are still together, one bit each.</param>
    /// <param name="progress">The number of each client's operations that are already placed.</param>
    /// <param name="values">The current value of each file.</param>
    /// <param name="forksLeft">The number of forks still allowed.</param>
    private ForkTree? Solve(int clientMask, int[] progress, string?[] values, int forksLeft)
    {
        string[] names = [.. ClientsIn(clientMask).Where(client => !_stepsByClient[client][0].IsOptional)
            .Select(client => _clients[client])];
        var shared = new List<Operation>();
        clientMask = DropFinishedClients(clientMask, progress);

        // A read that fits may come at once: it changes nothing for the others.
        while (ClientsIn(clientMask).FirstOrDefault(
            client => CanComeNext(client, clientMask, progress) && IsLegalRead(client, progress, values), -1) is >= 0 and var reader)
        {
            shared.Add(_stepsByClient[reader][progress[reader]].Operation);
            progress = AdvanceClient(progress, reader);
            clientMask = DropFinishedClients(clientMask, progress);
        }

        if (clientMask == 0) return new(names, shared, []);
        var situation = EncodeConfiguration(clientMask, progress, values, forksLeft);
        if (!_treeByConfiguration.TryGetValue(situation, out var rest) && ++_configurationsTried <= MaxConfigurations)
            _treeByConfiguration[situation] = rest = TryWriteOrFork(clientMask, progress, values, forksLeft);
        return rest is null ? null : new(names, [.. shared, .. rest.Shared], rest.Forks);
    }

    /// <summary>Goes on with a write or with a fork. The caller adds the clients' names.</summary>
    private ForkTree? TryWriteOrFork(int clientMask, int[] progress, string?[] values, int forksLeft)
    {
        foreach (var writer in ClientsIn(clientMask).Where(
            client => _stepsByClient[client][progress[client]].IsWrite && CanComeNext(client, clientMask, progress)))
        {
            var step = _stepsByClient[writer][progress[writer]];
            var after = (string?[])values.Clone();
            after[step.KeyIndex] = step.Operation.Argument;
            if (Solve(clientMask, AdvanceClient(progress, writer), after, forksLeft) is { } rest)
                return new([], [step.Operation, .. rest.Shared], rest.Forks);
        }

        return forksLeft > 0 && TryFork(clientMask, progress, values, forksLeft - 1) is { } parts ? new([], [], parts) : null;
    }

    /// <summary>
    /// Tries each split into two groups, and each way to share the remaining forks between them.
    /// </summary>
    private ForkTree[]? TryFork(int clientMask, int[] progress, string?[] values, int forksLeft)
    {
        var lowest = clientMask & -clientMask;
        for (var group = (clientMask - 1) & clientMask; group > 0; group = (group - 1) & clientMask)
        {
            if ((group & lowest) == 0 || DropFinishedClients(group, progress) == 0 || DropFinishedClients(clientMask & ~group, progress) == 0)
                continue;
            for (var left = 0; left <= forksLeft; left++)
            {
                if (Solve(group, progress, values, left) is { } first
                    && Solve(clientMask & ~group, progress, values, forksLeft - left) is { } second)
                {
                    return [first, second];
                }
            }
        }

        return null;
    }

    private static IEnumerable<int> ClientsIn(int clientMask)
    {
        for (; clientMask != 0; clientMask &= clientMask - 1) yield return BitOperations.TrailingZeroCount(clientMask);
    }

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
        var open = ClientsIn(clientMask).Where(client => progress[client] < _stepsByClient[client].Length).ToList();
        return open.Exists(client => !_stepsByClient[client][progress[client]].IsOptional) ? open.Sum(client => 1 << client) : 0;
    }

    /// <summary>
    /// Whether no other client's next operation ended before this client's next operation began.
    /// </summary>
    private bool CanComeNext(int client, int clientMask, int[] progress) =>
        !ClientsIn(clientMask).Any(other => other != client
            && _stepsByClient[other][progress[other]].Operation.Precedes(_stepsByClient[client][progress[client]].Operation));

    private bool IsLegalRead(int client, int[] progress, string?[] values) =>
        _stepsByClient[client][progress[client]] is { IsWrite: false } step && step.Operation.Result == values[step.KeyIndex];

    private static string EncodeConfiguration(int clientMask, int[] progress, string?[] values, int forksLeft)
    {
        var text = new StringBuilder().Append(clientMask).Append(' ').Append(forksLeft);
        foreach (var client in ClientsIn(clientMask)) text.Append(' ').Append(progress[client]);
        foreach (var value in values) text.Append(' ').Append(Texts.Quoted(value));
        return text.ToString();
    }

    /// <summary>
    /// The smallest part of the history that is not fork consistent either, told in order.
    /// </summary>
    private string ExplainViolation()
    {
        var left = _stepsByClient.SelectMany(steps => steps)
            .Select(step => step.Operation)
            .OrderBy(operation => operation.Invoked)
            .ToList();
        if (left.Find(read => read.Function == "read"
            && read.Result is not null
            && !left.Exists(write => IsSourceOf(write, read))) is { } invented)
        {
            return $"{invented.Client} read {invented.Key} = {Texts.QuoteIfUnclear(invented.Result)}, which nobody has written";
        }

        for (var index = left.Count - 1; index >= 0; index--)
        {
            var without = left.Where((_, place) => place != index).ToList();
            if (!without.Exists(read => read.Function == "read" && IsSourceOf(left[index], read))
                && new ForkSearch(without).IsRefuted())
            {
                left = without;
            }
        }

        return string.Join("; then ", left.Select(DescribeOperation)) + ". No fork explains these reads";
    }

    private bool IsRefuted() => FindTree() is null && _configurationsTried <= MaxConfigurations;

    private static bool IsSourceOf(Operation write, Operation read) =>
        write.Function == "write" && write.Key == read.Key && write.Argument == read.Result;

    private static string DescribeOperation(Operation operation) =>
        operation.Function == "write"
            ? $"{operation.Client} wrote {operation.Key} = {Texts.QuoteIfUnclear(operation.Argument)}"
            : $"{operation.Client} read {(operation.Result is null ? $"no {operation.Key}" : $"{operation.Key} = {Texts.QuoteIfUnclear(operation.Result)}")}";
}
