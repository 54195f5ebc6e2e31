using System.Globalization;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>
/// A client of the driven design, whose groups have no duplicate table. Each value begins with its
/// version, as in <c>3 abc</c>, and a put is a compare-and-set from one version to the next (lab 2
/// of 2025). A repeated put finds a newer version and changes nothing.
/// </summary>
/// <param name="store">The configuration store.</param>
public sealed class VersionClient(NodeId store, DrivenRules? rules = null) : ShardClient([store])
{
    private readonly DrivenRules _rules = rules ?? DrivenRules.All;
    private long _lastAttemptedSequence;

    /// <summary>
    /// Prefixes a value with the version after that of the old text: <c>1 abc</c> for a new key.
    /// </summary>
    public static string WithNextVersion(string? oldValue, string value)
    {
        if (string.IsNullOrEmpty(oldValue)) return $"1 {value}";
        var oldVersion = long.Parse(oldValue.Split(' ')[0], CultureInfo.InvariantCulture);
        return $"{oldVersion + 1} {value}";
    }

    /// <summary>
    /// A retried put that finds a new version can't tell whether its own earlier attempt or another
    /// client has made it. So the client answers <see cref="Err.Maybe"/>.
    /// </summary>
    protected override async Task<KeyValueReply?> Attempt(KeyValueRequest request, TimeSpan atMost)
    {
        var isRetry = _lastAttemptedSequence == request.Sequence;
        _lastAttemptedSequence = request.Sequence;
        var reply = await base.Attempt(request, atMost);

        var isWrongVersion = request is CompareAndSet && reply is { Value: "false" };
        return isWrongVersion && isRetry && _rules.RememberEarlierAttempt ? new KeyValueReply(Err.Maybe) : reply;
    }
}
