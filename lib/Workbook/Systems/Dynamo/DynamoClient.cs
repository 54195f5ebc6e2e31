using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>
/// An application that uses Dynamo (§4.1). A get may return several versions. The application
/// merges them, and its next put replaces them all. Overlapping calls run side by side, so
/// overlapping puts of one key become siblings. All scripts on a client share what it has read and
/// written, so give each user a separate client.
/// </summary>
public sealed partial class DynamoClient : ScriptedProcess<DynamoClient>
{
    /// <summary>The key of the shopping cart.</summary>
    public const string CartKey = "cart";

    private readonly IReadOnlyList<NodeId> _servers;
    private readonly DynamoRules _rules;
    private readonly TimeSpan _timeout;

    /// <summary>The versions that this client's next put of each key will replace.</summary>
    private readonly Dictionary<string, Siblings> _seenByKey = [];
    private readonly Dictionary<string, PnCounter> _countersByKey = [];
    private int _putCount;

    internal DynamoClient(NodeId contact, IReadOnlyList<NodeId> servers, DynamoRules rules, DynamoOptions options)
    {
        ContactNode = contact;
        _servers = servers;
        _rules = rules;

        // A node may wait for each of N replicas in turn. Two more timeouts cover fallback nodes.
        _timeout = options.Timeout * (options.N + 2);
    }

    /// <summary>The node that this client asks first: the last one that served it.</summary>
    public NodeId ContactNode { get; set; }

    /// <summary>The versions that this client has last read or written.</summary>
    internal Siblings SeenVersionsOf(string key) => _seenByKey.GetValueOrDefault(key, Siblings.None);

    private static ObservedRemoveSet MergeCarts(Siblings seen) =>
        seen.Values.Select(ObservedRemoveSet.Parse)
            .Aggregate(ObservedRemoveSet.Empty, (all, sibling) => all.Merge(sibling));

    private ObservedRemoveSet RemoveItem(ObservedRemoveSet cart, string item) =>
        _rules.ObservedRemove ? cart.Remove(item) : cart.Forget(item);

    private PnCounter MergeAndAdd(string key, Siblings seen, long amount)
    {
        // A get may miss this client's own last put, so the client remembers its totals.
        var ownCounter = _countersByKey.GetValueOrDefault(key, PnCounter.Zero);
        var merged = seen.Values.Select(PnCounter.Parse)
            .Aggregate(ownCounter, (all, sibling) => all.Merge(sibling));
        var counter = merged.Add(UniqueName, amount);
        _countersByKey[key] = counter;
        return counter;
    }

    private async Task<Siblings?> ReadKey(string key, bool isSingleTry)
    {
        var reply = await SendRequest(new ClientGet(key), isSingleTry);
        if (reply is not Versions found) return null;

        _seenByKey[key] = found.Siblings;
        return found.Siblings;
    }

    private async Task<bool> WriteKey(string key, string value, Siblings seen, string putName, bool isSingleTry)
    {
        var put = new ClientPut(key, value, seen.Context, putName);
        var reply = await SendRequest(put, isSingleTry);
        if (reply is not Written { Version: var version }) return false;

        // With a gap, the clock covers unread versions, which the next put must not replace.
        if (!version.HasGap) _seenByKey[key] = new Siblings([version]);
        return true;
    }

    /// <summary>Asks the nodes in turn, beginning with the contact, until one succeeds.</summary>
    private async Task<Message?> SendRequest(Message request, bool isSingleTry)
    {
        var attempts = new AttemptGroup(reply => reply is not Unavailable);
        var contactIndex = _servers.TakeWhile(server => server != ContactNode).Count();
        for (var index = contactIndex; ; index++)
        {
            var server = _servers[index % _servers.Count];
            var retryAt = Now + _timeout;
            var reply = await Call<Message>(server, request, _timeout, attempts);
            var isAnswered = reply is not (null or Unavailable);
            if (isAnswered) RecordAnswer();
            else if (isSingleTry) RecordFailure(FailureKind.Aborted, $"has tried {server} once, in vain");

            if (isSingleTry) return reply;
            if (isAnswered)
            {
                ContactNode = server;
                return reply;
            }

            if (retryAt > Now) await Sleep(retryAt - Now);
        }
    }

    private string NextPutName()
    {
        _putCount++;
        return $"{UniqueName}/{_putCount}";
    }
}
