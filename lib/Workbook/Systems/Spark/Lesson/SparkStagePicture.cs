using Workbook.Draw;
using Workbook.Sim;
using Workbook.Spark.Cluster;
using Workbook.Spark.Storage;

namespace Workbook.Spark;

/// <summary>
/// The lineage of a <see cref="SparkStage"/>, as a grid of partitions. A lost partition is drawn
/// faintly, and the partitions from which it is made are highlighted.
/// </summary>
internal sealed class SparkStagePicture
{
    private static readonly Hue LogHue = 3;

    private readonly Simulation _run;
    private readonly SparkCaptions _captions;
    private readonly string[][] _log;
    private readonly bool _isCaching;
    private readonly Partition[] _errors;
    private readonly Partition[] _counts;
    private readonly Partition[] _numbers;
    private readonly HashSet<long> _reportedAttempts = [];
    private string[]? _firstNumbers;
    private StageView? _cachedView;

    /// <param name="run">The stage's run.</param>
    /// <param name="captions">Knows the running tasks. It must get each record first.</param>
    /// <param name="log">The lines of each partition of the log.</param>
    /// <param name="datasets">The errors, their counts, and the random numbers.</param>
    /// <param name="isCaching">Whether the program caches these datasets.</param>
    public SparkStagePicture(
        Simulation run, SparkCaptions captions, string[][] log, Rdd[] datasets, bool isCaching)
    {
        _run = run;
        _captions = captions;
        _log = log;
        _isCaching = isCaching;
        _errors = CreatePartitions(datasets[0], hue: 0);
        _counts = CreatePartitions(datasets[1], hue: 2);
        _numbers = CreatePartitions(datasets[2], hue: 4);

        Partition[] CreatePartitions(Rdd dataset, Hue hue) =>
            [.. log.Select((_, index) => new Partition(dataset, index, hue))];
    }

    /// <summary>How often a partition has vanished from the workers' memory.</summary>
    public int LossCount { get; private set; }

    /// <summary>How often a partition has been computed after its first time.</summary>
    public int RepeatCount => AllPartitions.Sum(partition => Math.Max(0, partition.TimesComputed - 1));

    /// <summary>Whether work has been repeated although nothing has failed.</summary>
    public bool IsWasteful => RepeatCount > 0 && !_captions.HasFault;

    /// <summary>
    /// The picture. It is cached, because most events are heartbeats, which don't change it.
    /// </summary>
    public StageView Current => _cachedView ??= Draw();

    private IEnumerable<Partition> AllPartitions => _errors.Concat(_counts).Concat(_numbers);

    public void Follow(TraceRecord record)
    {
        if (record.Message is Heartbeat) return;
        if (record is { Kind: TraceKind.Sent, Message: TaskFinished report }) OnTaskFinished(report);
        foreach (var partition in AllPartitions) UpdateLocation(partition);
        _cachedView = null;
    }

    /// <summary>A new question ends the highlighting of earlier repairs.</summary>
    public void ClearRepairs()
    {
        foreach (var partition in AllPartitions) partition.IsRepaired = false;
        _cachedView = null;
    }

    /// <summary>Shows the first answer beside the numbers that differ from it.</summary>
    public void ShowContradiction(string[] firstNumbers)
    {
        _firstNumbers = firstNumbers;
        _cachedView = null;
    }

    private static MachineView DrawMachine(string name, Side labelSide) => new(name, labelSide) { Size = 44 };

    /// <summary>An empty row pushes the title toward the partitions.</summary>
    private static StackView DrawTitle(TextView text) => StackView.Column(StackView.Row(), text) with { Weight = 0.7 };

    private static StackView DrawOperation(string name)
    {
        var title = DrawTitle(new(name, TextStyle.Note));
        var gap = StackView.Row() with { Weight = 3.2 };
        return StackView.Column(title, gap) with { Weight = 0.5 };
    }

    private static StackView DrawDataset(string name, IEnumerable<StageView> partitions)
    {
        var title = DrawTitle(new(name, TextStyle.Heading));
        var tiles = partitions.Select(tile => tile with { Weight = 1 });
        return StackView.Column([title, .. tiles]) with { TurnsOnPhone = true, Weight = 1 };
    }

    private static StackView DrawMachines()
    {
        var driver = DrawMachine(SparkMachines.Driver.Name, Side.Above);
        var workers = StackView.Row(
            DrawMachine("w1", Side.Below), DrawMachine("w2", Side.Below), DrawMachine("w3", Side.Below));
        return StackView.Column(driver, StackView.Column(new TextView("workers"), workers));
    }

    private static LinkView DrawLink(string parent, Partition child, bool isHighlighted) =>
        new(parent, child.Key) { Hue = isHighlighted ? Hue.Gold : Hue.Gray, Width = isHighlighted ? 5 : 1.5 };

    private void OnTaskFinished(TaskFinished report)
    {
        var isFirstReport = _reportedAttempts.Add(report.Attempt);
        if (!isFirstReport) return;

        foreach (var partition in AllPartitions)
        {
            var dataset = partition.Dataset;
            var index = partition.Index;
            if (!report.Context.Metrics.Computed.Contains((dataset.Id, index))) continue;

            partition.TimesComputed++;
            partition.IsRepaired = partition.TimesComputed > 1;
            if (report.Result is string[] records && report.Launch.WholeJob.Rdd == dataset)
                partition.Text = string.Join(' ', records);
        }
    }

    /// <summary>
    /// Finds the workers that hold or compute a partition. A simulated task fills the cache at
    /// once, and then sleeps for its duration. So a worker holds the partition only after its task.
    /// </summary>
    private void UpdateLocation(Partition partition)
    {
        var dataset = partition.Dataset;
        var index = partition.Index;
        var wasCached = partition.Holders.Count > 0;
        partition.Holders = [];
        partition.ComputingWorker = null;
        foreach (var worker in _run.Nodes.Select(node => node.Process).OfType<SparkWorker>())
        {
            if (_captions.RunningTasks.Any(task => task.Session == worker.Session && IsComputing(task, partition)))
            {
                partition.ComputingWorker = worker.Self.Name;
            }
            else if (worker.Cache.PartitionsOf(dataset).Contains(index))
            {
                partition.Holders.Add(worker.Self.Name);
                var block = (Block<string>)worker.Cache.Peek(dataset, index);
                partition.Text = string.Join(' ', block.Records);
            }
        }

        if (wasCached && partition.Holders.Count == 0) LossCount++;
    }

    /// <summary>Whether a task computes a partition, instead of reading it from a cache.</summary>
    private bool IsComputing(LaunchTask task, Partition partition) =>
        task.Partition == partition.Index
        && _captions.DatasetOf(task) == partition.Dataset
        && !task.Inputs.CachedPartitions.Any(input => input.Rdd == partition.Dataset);

    private StackView Draw()
    {
        var machines = DrawMachines() with { Weight = 1 };
        var lineage = DrawLineage() with { TurnsOnPhone = true, Weight = 2.2 };
        return StackView.Row(machines, lineage) with { TurnsOnPhone = true };
    }

    private StackView DrawLineage()
    {
        var hasNumbers = _numbers.Any(number => number.TimesComputed > 0 || number.ComputingWorker is not null);
        return StackView.Row(
        [
            // The log has the longest texts.
            DrawDataset("log", _errors.Select(DrawLogPartition)) with { Weight = 1.3 },
            DrawOperation("filter"),
            DrawDataset("errors", _errors.Select(DrawPartition)),
            DrawOperation("shuffle"),
            DrawDataset("counts", _counts.Select(DrawPartition)),
            hasNumbers ? DrawDataset("numbers", _numbers.Select(DrawNumber)) : null,
            .. DrawDependencies(),
        ]);
    }

    private IEnumerable<LinkView> DrawDependencies()
    {
        foreach (var errors in _errors) yield return DrawLink($"log {errors.Index}", errors, IsHighlighted(errors));

        // Highlighted links come last, so that they lie on top.
        foreach (var count in _counts.OrderBy(IsHighlighted))
        {
            foreach (var errors in _errors) yield return DrawLink(errors.Key, count, IsHighlighted(count));
        }
    }

    /// <summary>Whether the partition is lost, or was computed again for this question.</summary>
    private bool IsHighlighted(Partition partition) =>
        _isCaching && (partition.IsRepaired || partition.IsLost);

    private TileView DrawLogPartition(Partition errors) => new(string.Join(' ', _log[errors.Index]), Finality.Final)
    {
        Key = $"log {errors.Index}",
        Note = errors.TimesComputed switch
        {
            0 => "not read yet",
            1 => "read once",
            _ => $"read {errors.TimesComputed} times",
        },
        Hue = IsHighlighted(errors) ? Hue.Gold : LogHue,
        IsRinged = IsWasteful && errors.TimesComputed > 1,
    };

    private TileView DrawPartition(Partition partition)
    {
        TileView tile = partition switch
        {
            { Holders.Count: > 0 } =>
                new(partition.Text, Finality.Final) { Note = $"on {string.Join(", ", partition.Holders)}" },
            { ComputingWorker: { } worker } => new("…", Finality.Tentative) { Note = $"{worker} works" },
            { TimesComputed: > 0 } => new(partition.Text, Finality.Lost),
            _ => new("?") { Note = "a recipe" },
        };
        var isInputOfRepair =
            tile.Finality == Finality.Final && _errors.Contains(partition) && _counts.Any(IsHighlighted);
        return tile with
        {
            Key = partition.Key,
            Hue = isInputOfRepair ? Hue.Gold : partition.Hue,
            IsRinged = IsWasteful && partition.TimesComputed > 1,
        };
    }

    private StageView DrawNumber(Partition number)
    {
        var tile = DrawPartition(number);
        var oldText = _firstNumbers?[number.Index];
        if (oldText is null || oldText == number.Text) return tile;

        var oldTile = new TileView(oldText, Finality.Lost) { Hue = number.Hue, IsRinged = true };
        return StackView.Row(oldTile, tile with { Note = null, IsRinged = true });
    }

    private sealed class Partition(Rdd dataset, int index, Hue hue)
    {
        public Rdd Dataset => dataset;

        public int Index => index;

        public Hue Hue => hue;

        public string Key => $"{dataset.Id}.{index}";

        /// <summary>Its records, as they were seen last.</summary>
        public string Text { get; set; } = "…";

        /// <summary>How often it has been computed.</summary>
        public int TimesComputed { get; set; }

        public bool IsLost => TimesComputed > 0 && Holders.Count == 0;

        /// <summary>Whether it was computed again for the current question.</summary>
        public bool IsRepaired { get; set; }

        /// <summary>The workers that have it in memory.</summary>
        public List<string> Holders { get; set; } = [];

        /// <summary>The worker that computes it now, if any.</summary>
        public string? ComputingWorker { get; set; }
    }
}
