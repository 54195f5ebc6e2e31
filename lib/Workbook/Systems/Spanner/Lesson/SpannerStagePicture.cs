using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>A write or a read on a <see cref="SpannerStage"/>. Its times are true times.</summary>
/// <param name="Client">The process that asked. A reboot makes a new one.</param>
/// <param name="BeganAt">The time at which it asked.</param>
internal sealed record StampedOperation(Process Client, TimeSpan BeganAt)
{
    /// <summary>The value that is written, or that was read.</summary>
    public long? Number { get; set; }

    /// <summary>Its timestamp. A write shows it once a majority has stored it.</summary>
    public TimeSpan? Timestamp { get; set; }

    /// <summary>The time at which a majority had stored the write.</summary>
    public TimeSpan? StoredAt { get; set; }

    /// <summary>The time at which the client stopped waiting.</summary>
    public TimeSpan? EndedAt { get; set; }

    /// <summary>Whether the client got its answer.</summary>
    public bool IsDone { get; set; }
}

/// <summary>
/// The picture of a <see cref="SpannerStage"/>. Operations, the clocks' intervals and the versions
/// of x share one axis, so that a timestamp can be compared with the true time.
/// </summary>
/// <param name="cluster">The machines.</param>
/// <param name="captions">Knows the timestamp of each value.</param>
internal sealed class SpannerStagePicture(SpannerCluster cluster, SpannerCaptions captions, SpannerRules rules)
{
    private const string WriteLaneName = "writes";
    private const string ReadLaneName = "reads";
    private const string VersionLaneName = "x";

    // All in milliseconds. The axis scrolls by a whole stride at a time. It grows by the margin
    // while a clock is broken, because that clock's band lies far in the future.
    private const double AxisStride = 50;
    private const double VisiblePast = 210;
    private const double AxisWidth = 350;
    private const double BrokenClockMargin = 300;

    private static readonly StackView Cities = StackView.Row(
        DrawCity("Paris", "c1", "A1"), DrawCity("Dublin", "A3"), DrawCity("London", "A2", "c2"));

    private NodeId _leader = "A1";

    /// <summary>The writes, oldest first.</summary>
    public List<StampedOperation> Writes { get; } = [];

    /// <summary>The reads, oldest first.</summary>
    public List<StampedOperation> Reads { get; } = [];

    /// <summary>A finished write, and the later read that has missed it.</summary>
    public (StampedOperation Write, StampedOperation Read)? StaleRead { get; set; }

    public StageView Current => StackView.Column(Cities with { Weight = 0 }, DrawTimeline());

    private TimeSpan Now => cluster.Run.Now.SinceStart;

    private double AxisStart
    {
        get
        {
            var wholeStrides = Math.Floor((Now.TotalMilliseconds - VisiblePast) / AxisStride);
            return Math.Max(0, wholeStrides * AxisStride);
        }
    }

    /// <summary>Notes who leads, which writes are stored, and which clients have crashed.</summary>
    public void Observe(TraceRecord record)
    {
        if (record is { Kind: TraceKind.Sent, Message: AppendEntries }) _leader = record.Node;
        foreach (var write in Writes.Where(write => write.Timestamp is null))
        {
            if (!captions.StampsByValue.TryGetValue(write.Number!.Value, out var stamp)) continue;
            write.Timestamp = stamp;
            write.StoredAt = Now;
        }

        if (record.Kind != TraceKind.Fault) return;
        foreach (var operation in Writes.Concat(Reads))
        {
            var hasClientCrashed = cluster.Run[operation.Client.Self].Process != operation.Client;
            if (hasClientCrashed) operation.EndedAt ??= Now;
        }
    }

    private static PanelView DrawCity(string name, params string[] machines)
    {
        var views = machines.Select(machine => new MachineView(machine) { Size = 42, IsQuiet = true });
        return new(name, StackView.Row(views)) { IsZone = true, Weight = machines.Length };
    }

    private static double ToMs(TimeSpan time) => Math.Round(time.TotalMilliseconds, 1);

    private static Hue HueOf(long? number) =>
        number is { } value ? (int)(value - SpannerCluster.InitialValue) : Hue.Gray;

    private TimelineView DrawTimeline()
    {
        var isClockBroken = cluster.ClockOf("A1").ErrorShare > 1;
        var end = AxisStart + AxisWidth + (isClockBroken ? BrokenClockMargin : 0);
        var tickSpacing = isClockBroken ? 2 * AxisStride : AxisStride;
        var tickCount = (int)Math.Ceiling((end - AxisStart) / tickSpacing);
        var ticks = Enumerable.Range(0, tickCount).Select(index => AxisStart + index * tickSpacing);

        var writeBands = SelectVisible(Writes).SelectMany(DrawWrite);
        var readBands = SelectVisible(Reads).Select(DrawRead);
        var writeLane = new TimeLane(WriteLaneName, "clock") { Bands = [.. writeBands, DrawClock(_leader)] };
        var readLane = new TimeLane(ReadLaneName, "clock") { Bands = [.. readBands, DrawClock("c2")] };
        var versionLane = new TimeLane(VersionLaneName, "disk") { Bands = [.. DrawVersions(end), .. DrawLag()] };
        return new(end, writeLane, readLane, versionLane)
        {
            Start = AxisStart,
            Marks = [new TimeCursor(ToMs(Now), "true time"), .. DrawTimestamps()],
            Ticks = [.. ticks.Select(tick => (tick, tick == AxisStart ? $"{tick} ms" : $"{tick}"))],
        };
    }

    private IEnumerable<StampedOperation> SelectVisible(List<StampedOperation> operations) =>
        operations.Where(operation => ToMs(operation.EndedAt ?? Now) >= AxisStart);

    private TimeBand DrawClock(NodeId machine)
    {
        var (earliest, latest) = cluster.ClockOf(machine).Now();
        var band = new TimeBand(ToMs(earliest), ToMs(latest), "now is in here", "now?") { Row = 1, Hue = Hue.Gold };
        return earliest > Now ? band with { Text = "a broken clock", ShortText = "broken", Hue = Hue.Bad } : band;
    }

    private IEnumerable<TimeBand> DrawWrite(StampedOperation write)
    {
        var end = write.EndedAt ?? Now;
        var waitsSince = rules.CommitWait && write.StoredAt < end ? write.StoredAt.Value : end;
        var band = new TimeBand(ToMs(write.BeganAt), ToMs(waitsSince), $"write {write.Number}", $"{write.Number}")
        {
            Hue = HueOf(write.Number),
            Finality = write is { EndedAt: not null, Timestamp: null } ? Finality.Lost : Finality.Final,
            IsRinged = StaleRead?.Write == write && !IsStampTooEarly(),
        };
        if (band.End >= AxisStart) yield return band;
        if (waitsSince < end)
        {
            var wait = new TimeBand(band.End, ToMs(end), "commit wait", "wait");
            yield return wait with { Hue = band.Hue, Finality = Finality.Tentative };
        }

        if (write.IsDone) yield return new(ToMs(end), ToMs(end) + 1, "done", "done") { Hue = Hue.Good };
    }

    private TimeBand DrawRead(StampedOperation read) =>
        new(ToMs(read.BeganAt), ToMs(read.EndedAt ?? Now), $"read {read.Number}".Trim(), $"{read.Number}")
        {
            Hue = HueOf(read.Number),
            Finality = read switch
            {
                { IsDone: true } => Finality.Final,
                { EndedAt: null } => Finality.Tentative,
                _ => Finality.Lost,
            },
            IsRinged = StaleRead?.Read == read && !IsStampTooEarly(),
        };

    private bool IsStampTooEarly() => StaleRead is { } clash && clash.Read.Timestamp < clash.Write.Timestamp;

    /// <summary>Each version holds from its timestamp until the next one's.</summary>
    private IEnumerable<TimeBand> DrawVersions(double end)
    {
        var versions = captions.StampsByValue.OrderBy(version => version.Value).ToList();
        for (var index = 0; index < versions.Count; index++)
        {
            var (number, stamp) = versions[index];
            var isNewest = index == versions.Count - 1;
            var until = isNewest ? end : ToMs(versions[index + 1].Value);
            if (until > AxisStart)
                yield return new(ToMs(stamp), until, $"x = {number}", $"{number}") { Hue = HueOf(number) };
        }
    }

    /// <summary>The timestamps of the latest write and read, or of the two that clash.</summary>
    private IEnumerable<TimeMark> DrawTimestamps()
    {
        var write = StaleRead?.Write ?? Writes.FindLast(write => write.Timestamp is not null);
        var read = StaleRead?.Read ?? Reads.LastOrDefault();
        foreach (var (lane, operation) in new[] { (WriteLaneName, write), (ReadLaneName, read) })
        {
            if (operation?.Timestamp is not { } stamp || ToMs(stamp) < AxisStart) continue;
            yield return new TimePoint(lane, ToMs(stamp))
            {
                Text = SpannerCaptions.FormatTime(stamp),
                Target = VersionLaneName,
                IsChange = lane == WriteLaneName,
                Hue = HueOf(operation.Number),
                IsRinged = IsStampTooEarly(),
            };
        }
    }

    /// <summary>Shows London's safe time, while it lacks a version that a read needs.</summary>
    private IEnumerable<TimeBand> DrawLag()
    {
        if (Reads.LastOrDefault()?.Timestamp is not { } readStamp) yield break;
        if (cluster.ServerOn("A2") is not { } replica) yield break;

        var newestStamp = replica.NewestVersionOf(SpannerStage.Key).At;
        var lacksVersion = captions.StampsByValue.Values.Any(stamp => newestStamp < stamp && stamp <= readStamp);
        if (!lacksVersion) yield break;
        yield return new(AxisStart, ToMs(replica.SafeTime), "A2 knows only this far", "A2") { Row = 1, Hue = Hue.Gray };
    }
}
