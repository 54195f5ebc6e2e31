using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>
/// Checks the controller's answers from outside (lab 4A). An administrator makes one change at a
/// time, so each answer must follow from the one before. The checks end once a second or rebooted
/// administrator asks for a change, because the order of changes is then unknown.
/// </summary>
internal sealed class ControllerObserver
{
    public static readonly Property Assignment = new(
        "Assignment", "The controller makes the change that it is asked for.", "A configuration is wrong");

    private static readonly Property Balance = new(
        "Balance", "The groups' shares differ by at most one shard.", "A group has too many shards", PropertyKind.Cost);

    private static readonly Property FewMoves = new(
        "Few moves", "A join or a leave moves as few shards as possible.", "Too many shards move", PropertyKind.Cost);

    private readonly Dictionary<long, (ControllerRequest Request, long LatestNum)> _openCallsById = [];
    private readonly HashSet<string> _administrators = [];
    private Configuration _latest = Configuration.First;
    private long _lastAnsweredSequence;
    private Violation? _firstWrongAnswer;
    private Violation? _firstCostlyAnswer;

    /// <summary>
    /// The first wrong answer, or else the first that is unbalanced or moves too many shards; null
    /// for none.
    /// </summary>
    public Violation? Violation => _firstWrongAnswer ?? _firstCostlyAnswer;

    public void Observe(Delivery delivery)
    {
        if (delivery.Message is Change requestedChange) _administrators.Add(requestedChange.ClientId);
        if (_administrators.Count > 1) return;

        if (delivery is { From.Id.Name: ShardedKeyValueCluster.Admin, Message: ControllerRequest request })
            _openCallsById[delivery.CallNumber] = (request, _latest.Num);

        if (delivery is not { To.Id.Name: ShardedKeyValueCluster.Admin, Message: Configuration answer }) return;
        if (!_openCallsById.Remove(delivery.CallNumber, out var call)) return;
        if (call.Request is Query query) CheckQuery(query, call.LatestNum, answer);

        if (call.Request is not Change change || change.Sequence <= _lastAnsweredSequence) return;
        CheckChange(change, answer);
        _lastAnsweredSequence = change.Sequence;
        _latest = answer;
    }

    private void CheckQuery(Query query, long latestNum, Configuration answer)
    {
        var exists = query.Num >= 0 && query.Num <= latestNum;
        var isRight = exists ? answer.Num == query.Num : answer.Num >= latestNum;
        if (isRight) return;
        _firstWrongAnswer ??=
            new(Assignment, $"A query for {query.Num} gets configuration {answer.Num} of {latestNum}.");
    }

    private void CheckChange(Change change, Configuration next)
    {
        var groups = _latest.Groups.Select(group => group.Id).ToHashSet();
        if (change is Join join) groups.UnionWith(join.Groups.Select(group => group.Id));
        if (change is Leave leave) groups.ExceptWith(leave.Groups);
        if (next.Groups.Count != groups.Count || !groups.SetEquals(next.Groups.Select(group => group.Id)))
            _firstWrongAnswer ??= new(Assignment, $"Configuration {next.Num} has the wrong groups.");

        if (groups.Count == 0) return;
        foreach (var (shard, owner) in next.Shards.Index())
        {
            var isRight = change switch
            {
                Move move when move.Shard == shard && groups.Contains(move.Group) => owner == move.Group,
                Move => owner == _latest.Shards[shard],
                _ => groups.Contains(owner),
            };
            if (isRight) continue;
            _firstWrongAnswer ??= new(Assignment, $"Configuration {next.Num} gives shard {shard} to group {owner}.");
        }

        if (change is not Move) CheckShares(groups, next);
    }

    private void CheckShares(HashSet<GroupId> groups, Configuration next)
    {
        var shares = CountSortedShares(next);
        var smallestShare = shares[0];
        var largestShare = shares[^1];
        if (largestShare > smallestShare + 1) _firstCostlyAnswer ??= new(Balance, $"One has {largestShare} shards.");

        // A group can keep the smaller of its old and new share. The sum of those is highest if the
        // largest old share is paired with the largest new one, and so on.
        var maxUnmovedCount = CountSortedShares(_latest).Zip(shares, Math.Min).Sum();
        var unmovedCount = _latest.Shards.Zip(next.Shards).Count(owners => owners.First == owners.Second);
        if (unmovedCount < maxUnmovedCount)
            _firstCostlyAnswer ??= new(FewMoves, $"Only {unmovedCount} shards stay, although {maxUnmovedCount} could.");

        int[] CountSortedShares(Configuration configuration) =>
            [.. groups.Select(group => configuration.Shards.Count(owner => owner == group)).Order()];
    }
}
