using Workbook.Draw;
using Workbook.Sim;
using Workbook.Spark.Cluster;

namespace Workbook.Spark;

/// <summary>Finds the tasks that explain a broken property, and gives each a caption.</summary>
internal sealed class SparkExplanation(Simulation run)
{
    private readonly Dictionary<long, string> _captionByIndex = [];

    /// <summary>Follows one partition whose work is done twice.</summary>
    /// <param name="isRelevant">Selects the tasks that do that work.</param>
    /// <param name="describeWork">Says what such a task does, as in "computes partition 2".</param>
    /// <param name="reason">Why the driver asks for the work again.</param>
    /// <param name="isNeedless">Whether the missing rule would have avoided the repetition.</param>
    public void ExplainRepeatedWork(
        Func<TaskFinished, bool> isRelevant,
        Func<TaskFinished, string> describeWork,
        string reason,
        bool isNeedless = false)
    {
        var reports = FindReports(isRelevant)
            .GroupBy(record => ReportOf(record).Launch.Partition)
            .FirstOrDefault(group => group.Count() > 1);
        if (reports is null) return;

        var partition = reports.Key;
        var first = reports.First();
        var second = reports.ElementAt(1);
        AddCaption(first, $"{first.Peer} {describeWork(ReportOf(first))}.");
        foreach (var record in run.Trace.Records.Where(record => record.Index < second.Index))
        {
            if (record.Index > first.Index && DescribeLoss(record, partition) is { } loss) AddCaption(record, loss);
        }

        // If no loss got a caption, the first report's is still the only one.
        var hasNoLoss = _captionByIndex.Count == 1;
        if (hasNoLoss) AddCaption(FindLaunch(first), $"The driver asks {first.Peer} for partition {partition}.");
        AddCaption(FindLaunch(second), reason);
        if (isNeedless) MarkWhereRuleActs(FindLaunch(second));
        AddCaption(second, $"The second time, {second.Peer} {describeWork(ReportOf(second))}.");
    }

    /// <summary>Names the pages at which PageRank loses rank.</summary>
    public void ExplainLeaks(Rdd ranks, (int From, int To)[] links)
    {
        var sources = links.Select(link => link.From);
        var targets = links.Select(link => link.To);
        var unlinkedPages = ListPages(sources.Except(targets));
        var deadEnds = ListPages(targets.Except(sources));

        CaptionFirstReport("links", "groups the links by page. Each page that has links starts with rank 1");
        CaptionFirstReport(
            "ranks 1", $"computes round 1. A page that nobody links to drops out (here: {unlinkedPages})");
        CaptionFirstReport("ranks 2", $"computes round 2. A page without links passes no rank on (here: {deadEnds})");
        foreach (var leak in FindReportsOf("ranks 2").Take(1)) MarkWhereRuleActs(leak);

        var finalReports = FindReports(report => report.HasComputed(ranks)).ToList();
        if (finalReports is [.., var last]) AddCaption(last, $"{last.Peer} finishes the last round.");

        void CaptionFirstReport(string datasetName, string action)
        {
            foreach (var report in FindReportsOf(datasetName).Take(1)) AddCaption(report, $"{report.Peer} {action}.");
        }

        IEnumerable<TraceRecord> FindReportsOf(string datasetName)
        {
            var dataset = SparkContext.WalkLineage(ranks).First(rdd => rdd.Name == datasetName);
            return FindReports(report => report.HasComputed(dataset));
        }

        static string ListPages(IEnumerable<int> pages) =>
            Words.List(pages.Order().Select(page => $"page {page}").DefaultIfEmpty("none"));
    }

    private static string? DescribeLoss(TraceRecord record, int partition) => record switch
    {
        { Event: NodeCrashed } => $"{record.Node} crashes, and loses everything in its memory.",
        { Event: WorkerLost { Worker: var worker } } =>
            $"The driver has lost touch with {worker}, and gives up the partitions there.",
        { Kind: TraceKind.Delivered, Message: TaskFinished report }
            when report.CacheChanges.Any(change => !change.IsCached && change.Partition == partition) =>
            $"{record.Peer}'s memory is full, so it evicts partition {partition} to make room for another.",
        _ => null,
    };

    /// <summary>
    /// Captions an event, and marks it as the one that breaks the property. Each call moves that
    /// mark, so it ends up on the event that is captioned last.
    /// </summary>
    private void AddCaption(TraceRecord target, string caption)
    {
        _captionByIndex[target.Index] = caption;
        run.View = run.View with
        {
            Explains = record => _captionByIndex.GetValueOrDefault(record.Index),
            CanShowViolation = record => record.Index == target.Index,
        };
    }

    private void MarkWhereRuleActs(TraceRecord record) => run.View = run.View with { RuleActsAt = record };

    private IEnumerable<TraceRecord> FindReports(Func<TaskFinished, bool> isRelevant) => run.Trace.Records
        .Where(record => record is { Kind: TraceKind.Delivered, Message: TaskFinished report } && isRelevant(report))
        .DistinctBy(record => ReportOf(record).Attempt);

    /// <summary>The launch of a reported task, or the report if the trace has no launch.</summary>
    private TraceRecord FindLaunch(TraceRecord report) => run.Trace.Records.FirstOrDefault(
        record => record.Message is LaunchTask task && task.Attempt == ReportOf(report).Attempt, defaultValue: report);

    private static TaskFinished ReportOf(TraceRecord record) => (TaskFinished)record.Message!;
}
