using Workbook.Draw;
using Workbook.MapReduce.Cluster;
using Workbook.Sim;

namespace Workbook.MapReduce;

/// <summary>
/// One moment of <see cref="MapReduceStage"/>: splits, partitions of pairs, and piles.
/// </summary>
internal sealed class WordCountPicture
{
    private const int MaxBandWidth = 22;

    private readonly MapReduceCluster _cluster;
    private readonly WordCountInput _input;
    private readonly WordCountFlow _flow;
    private readonly OutputCard[] _outputs;
    private readonly int _bytesWhenDrawn;

    public WordCountPicture(MapReduceCluster cluster, WordCountInput input, WordCountFlow flow)
    {
        _cluster = cluster;
        _input = input;
        _flow = flow;
        _outputs = [.. flow.ExpectedCounts.Select((_, reduce) => DescribeOutput(reduce))];
        _bytesWhenDrawn = BytesInFiles;
    }

    /// <summary>
    /// Whether the files still have the size that they had when this picture was made. A write to a
    /// file leaves no record in the trace, so the stage could not notice it otherwise.
    /// </summary>
    public bool IsCurrent => _bytesWhenDrawn == BytesInFiles;

    /// <summary>
    /// The first pile in the job's output whose count is wrong, if any. A pile holds the pairs of
    /// one word, and its <c>ShouldBe</c> is set only if its count is wrong.
    /// </summary>
    public Pile? WrongPile => Piles.FirstOrDefault(pile => pile.ShouldBe is not null);

    /// <summary>The sum of the counts that the reducers have written.</summary>
    public int CountedWords => Piles.Where(pile => pile.IsCounted).Sum(pile => pile.Count);

    public StageView View => field ??= DrawPhases();

    /// <summary>The coordinator is in the middle, where its links cross no machine.</summary>
    private static StageView[] ReducersAndCoordinator =>
    [
        DrawMachine(MapReduceStage.Reducers[0]),
        DrawMachine(MapReduceCluster.CoordinatorId) with { Weight = 1.4 },
        DrawMachine(MapReduceStage.Reducers[1]),
    ];

    private int BytesInFiles => _cluster.Files.Names.Sum(name => _cluster.Files[name]!.Length);

    private IEnumerable<Pile> Piles => _outputs.SelectMany(output => output.Piles);

    private static PhaseView DrawPhase(string title, string note, double weight, IEnumerable<StageView> members) =>
        new(title, note, StackView.Column(members) with { TurnsOnPhone = true }) { Weight = weight };

    private static LinkView DrawArrow(string start, string end, Hue hue) =>
        new(start, end, LinkStyle.Arrow) { Hue = hue, IsDirect = true };

    private static MachineView DrawMachine(NodeId name) => new(name.Name) { Weight = 1 };

    private static string SplitKey(int split) => $"split {split}";

    private static string PartitionKey(NodeId mapper, int reduce) => $"{mapper} partition {reduce}";

    private static string WordKey(int split, int index) => $"{SplitKey(split)} {index}";

    private StackView DrawPhases()
    {
        var splits = Enumerable.Range(0, WordCountInput.SplitCount).Select(DrawSplit);
        var mappers = MapReduceStage.Mappers.Select(DrawMapper);
        var phases = StackView.Row(
            DrawPhase("Split", "cut the text in three", weight: 15.5, splits),
            DrawPhase("Map", "hash(word) % 2 picks a partition", weight: 31, mappers),
            new PhaseView("Shuffle", "equal words meet", StackView.Row(DrawLinks())) { Weight = 13 },
            DrawPhase("Reduce", "add up each pile", weight: 12, ReducersAndCoordinator),
            DrawPhase("Output", "one line for each word", weight: 25.5, _outputs.Select(DrawCard)));
        return phases with { TurnsOnPhone = true };
    }

    /// <summary>
    /// Once a split is mapped, each of its words has the color of its partition.
    /// </summary>
    private BucketView DrawSplit(int split)
    {
        var partitions = _flow.MapResults.LastOrDefault(result => result.MapTask == split)?.Partitions;
        var words = _input.TokensBySplit[split].Select((token, index) =>
            new BucketItem(token.Text.Trim(), WordKey(split, index)) { Hue = HueOf(token.Word) });
        return new(SplitKey(split), [.. words]) { IsPaper = true, Key = SplitKey(split), Weight = 1 };

        Hue? HueOf(string word)
        {
            if (partitions is null) return null;
            return partitions[0].Contains(word) ? 0 : 1;
        }
    }

    private StageView DrawMapper(NodeId mapper)
    {
        var partitions = _outputs.Select((_, reduce) => DrawPartition(mapper, reduce));
        var disk = StackView.Column(partitions) with { Weight = 2.2 };
        return StackView.Row(DrawMachine(mapper), disk) with { TurnsOnPhone = true, Weight = 1 };
    }

    /// <summary>
    /// The newest pairs come first, because a partition may be too small for all.
    /// </summary>
    private BucketView DrawPartition(NodeId mapper, int reduce)
    {
        var results = _flow.MapResults.Where(result => result.Worker.Self == mapper).Reverse().ToList();
        var pairs = new List<BucketItem>();
        foreach (var result in results)
        {
            foreach (var (index, token) in _input.TokensBySplit[result.MapTask].Index())
            {
                if (!result.Partitions[reduce].Contains(token.Word)) continue;
                var wordKey = WordKey(result.MapTask, index);
                pairs.Add(new($"({token.Word}, 1)", $"{mapper} {wordKey}") { Hue = reduce, From = wordKey });
            }
        }

        var output = _outputs[reduce];
        var isOvercounted = output.Piles.Any(pile => pile.Count > pile.ShouldBe);
        var isFetchedTwice = results.Exists(result => output.Execution?.Input.CountCopies(result.MapTask) > 1);
        return new($"{reduce}", [.. pairs])
        {
            Key = PartitionKey(mapper, reduce),
            Description = $"Partition {reduce} on {mapper}'s disk",
            Hue = reduce,
            Weight = 1,
            IsLost = results.Exists(result => !_flow.IsAlive(result.Worker)),
            IsRinged = isOvercounted && isFetchedTwice,
        };
    }

    /// <summary>Arrows show who works on what, and bands show the fetched pairs.</summary>
    private IEnumerable<LinkView> DrawLinks()
    {
        foreach (var mapper in MapReduceStage.Mappers)
        {
            if (_cluster.Run[mapper].Process is not DataWorker worker) continue;
            var maps = _flow.MapResults.Where(result => result.Worker == worker).Select(result => result.MapTask);
            foreach (var map in maps.Union(worker.RunningTasks.Values))
                yield return DrawArrow(SplitKey(map), mapper.Name, Hue.Gray);
        }

        foreach (var (reduce, output) in _outputs.Index())
        {
            if (output.Execution is not { } execution || !_flow.IsAlive(execution.Worker)) continue;
            var reducer = execution.Worker.Self.Name;
            yield return DrawArrow(reducer, $"output {reduce}", reduce);
            foreach (var (mapper, pairs) in _flow.GetFetchedPairs(execution).CountBy(pair => pair.Mapper))
            {
                var width = Math.Min(3 + 2 * pairs, MaxBandWidth);
                yield return new(PartitionKey(mapper, reduce), reducer, LinkStyle.Band) { Hue = reduce, Width = width };
            }
        }
    }

    private PanelView DrawCard(OutputCard output, int reduce)
    {
        var expectedCounts = _flow.ExpectedCounts.SelectMany(file => file.Values);
        var maxCount = Piles.Select(pile => pile.Count).Concat(expectedCounts).DefaultIfEmpty().Max();
        var piles = new PilesView(output.Piles, maxCount) { Key = $"piles {reduce}" };
        return new(output.Title, piles)
        {
            Key = $"output {reduce}",
            Note = output.Note,
            Finality = output.Finality,
            Hue = reduce,
            Weight = 1,
        };
    }

    /// <summary>
    /// The output file, if it exists. It lies in the shared file system, so no crash can harm it.
    /// Until then, the execution that has come furthest stands for the task.
    /// </summary>
    private OutputCard DescribeOutput(int reduce)
    {
        var execution = FindFurthestExecution(reduce);
        var name = $"mr-out-{reduce}";
        if (execution is { IsDone: true }) return CreateCard(name, "the finished file", Finality.Final, file: name);
        if (_cluster.Files[name] is not null)
            return CreateCard(name, "only a part of the file", Finality.Final, file: name);

        var isLost = execution is not null && !_flow.IsAlive(execution.Worker);
        if (execution?.File is { } temporaryFile)
        {
            return isLost
                ? CreateCard(temporaryFile, "abandoned, never read", Finality.Lost)
                : CreateCard(temporaryFile, "a temporary file", Finality.Tentative, file: temporaryFile);
        }

        if (execution is null || execution.Input.FetchedMapCount == 0)
            return CreateCard($"Partition {reduce}", "nothing has arrived yet", Finality.Plain);

        var memory = $"{execution.Worker.Self}'s memory";
        return isLost
            ? CreateCard(memory, "lost in the crash", Finality.Lost)
            : CreateCard(memory, $"pairs of {execution.Input.FetchedMapCount} of the 3 splits", Finality.Plain);

        OutputCard CreateCard(string title, string note, Finality finality, string? file = null)
        {
            var writtenCounts = WordCountFlow.ParseCounts(file is null ? null : _cluster.Files[file]);
            return new(title, note, finality, execution, CreatePiles(reduce, execution, writtenCounts, finality));
        }
    }

    private WordCountFlow.ReduceExecution? FindFurthestExecution(int reduce) => _flow.ReduceExecutions
        .Where(execution => execution.ReduceTask == reduce)
        .OrderByDescending(execution => execution.IsDone)
        .ThenByDescending(execution => _flow.IsAlive(execution.Worker))
        .ThenByDescending(execution => execution.File is not null)
        .ThenByDescending(execution => execution.Input.FetchedMapCount)
        .FirstOrDefault();

    /// <summary>A pile shows its written count, or else the pairs that wait in memory.</summary>
    private List<Pile> CreatePiles(
        int reduce, WordCountFlow.ReduceExecution? execution, Dictionary<string, int> writtenCounts, Finality finality)
    {
        var fetchedPairs = execution is null ? [] : _flow.GetFetchedPairs(execution);
        var sourcesByWord = fetchedPairs.ToLookup(pair => pair.Word, pair => PartitionKey(pair.Mapper, reduce));
        var words = writtenCounts.Keys.Union(sourcesByWord.Select(pile => pile.Key));
        if (_cluster.IsDone)
        {
            var outputWords = _cluster.Output.SelectMany(file => WordCountFlow.ParseCounts(file).Keys);
            var missingWords = _flow.ExpectedCounts[reduce].Keys.Except(outputWords);
            words = words.Union(missingWords);
        }

        var sortedWords = words.OrderByDescending(_flow.ExpectedCountOf).ThenBy(word => word, StringComparer.Ordinal);
        return [.. sortedWords.Select(CreatePile)];

        Pile CreatePile(string word)
        {
            if (!writtenCounts.TryGetValue(word, out var count) && !_cluster.IsDone)
            {
                var outline = finality == Finality.Lost ? Finality.Lost : Finality.Plain;
                return new(word, sourcesByWord[word].Count(), outline) { Sources = [.. sourcesByWord[word]] };
            }

            var expectedCount = _flow.ExpectedCountOf(word);

            // A word that the text lacks comes from a garbled line, so even a count of 0 is wrong.
            var isWrong = finality == Finality.Final && (count != expectedCount || expectedCount == 0);
            return new(word, count, finality) { IsCounted = true, ShouldBe = isWrong ? expectedCount : null };
        }
    }

    /// <summary>The card of one reduce task.</summary>
    private sealed record OutputCard(
        string Title,
        string Note,
        Finality Finality,
        WordCountFlow.ReduceExecution? Execution,
        IReadOnlyList<Pile> Piles);
}
