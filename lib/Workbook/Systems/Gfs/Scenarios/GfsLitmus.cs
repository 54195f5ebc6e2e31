using System.Text;
using Workbook.Check;
using Workbook.Litmus;
using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>
/// Runs litmus tests on three chunkservers. Each key is a file. A put writes its first bytes, and
/// an append adds a record. The master never fails.
/// </summary>
internal sealed class GfsLitmus : LitmusSystem
{
    /// <summary>A short lease saves a minute of heartbeats in each run with a failure.</summary>
    private static readonly GfsOptions Options = new() { Lease = 5.Seconds() };

    public override string Name => "GFS";

    public override IReadOnlyList<LitmusVerb> Verbs =>
        [LitmusVerb.Put, LitmusVerb.Get, LitmusVerb.Append, LitmusVerb.After];

    internal override IRuleTable RuleTable => GfsRules.Table;

    internal override TimeSpan Recovery => 8.Seconds();

    /// <summary>
    /// After a failure, a client may still know the place of a stale replica (§2.7.1).
    /// </summary>
    internal override ConsistencyModel Model(LitmusQuestion question) =>
        question.Failures ? ConsistencyModel.Eventual : ConsistencyModel.AllReplicas;

    internal override void Check(LitmusTest test)
    {
        base.Check(test);
        var mixed = test.Keys.FirstOrDefault(key => test.WritesOf(key).DistinctBy(write => write.Verb).Count() > 1);
        if (mixed is not null)
            throw new FormatException(
                $"A put would damage the records of “{mixed}” in GFS: use only put or only append.");
    }

    internal override LitmusCluster Boot(LitmusQuestion question, Schedule schedule)
    {
        var test = question.Test;
        var gfs = new GfsCluster(3, test.Programs.Count, schedule, question.Rules<GfsRules>(), Options);
        var logs = test.Steps.Where(step => step.Verb == LitmusVerb.Append).Select(step => step.Key).ToHashSet();
        foreach (var key in test.Keys)
        {
            if (logs.Contains(key)) gfs.Append($"/{key}", "");
            else gfs.Write($"/{key}", 0, Padded(""));
        }

        return new(gfs.Run, gfs.Clients, gfs.Servers, (client, step) => Do((GfsClient)client, step, logs))
        {
            HasCaches = true,
        };
    }

    private static string Padded(string value) => value.PadRight(LitmusParser.LongestWord);

    private static async Task<string?> Do(GfsClient client, LitmusStep step, HashSet<string> logs)
    {
        var file = $"/{step.Key}";
        if (step.Verb == LitmusVerb.Get && logs.Contains(step.Key))
        {
            var (records, _) = await client.Records(file, open: false);
            return records is null ? null : string.Concat(records.Select(record => record.Text));
        }

        var reply = await (step.Verb switch
        {
            LitmusVerb.Put => client.Write(file, 0, Encoding.UTF8.GetBytes(Padded(step.Value))),
            LitmusVerb.Append => client.Append(file, step.Value),
            _ => client.Read(file, 0, LitmusParser.LongestWord),
        });
        return reply is ChunkData data ? Encoding.UTF8.GetString(data.Bytes).TrimEnd() : reply is Written ? "" : null;
    }
}
