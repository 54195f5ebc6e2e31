using Workbook.Sim;
using Pair = (int Key, int Value);

namespace Workbook.Spark;

/// <summary>
/// Runs random operations on Spark, and checks each against the same operation on a plain list.
/// Comparing with our Spark on one machine would miss bugs in the operations, which both share.
/// </summary>
internal sealed class RandomProgram(SparkContext spark, Rng random)
{
    private const int StepCount = 16;
    private const int MaxRecords = 12;
    private const int MaxCartesianPartitions = 9;

    /// <summary>An outer join uses this value for a key that the right side lacks.</summary>
    private const int MissingValue = 9;

    private Violation? _violation;

    /// <summary>A dataset, and the records that it must have in some order.</summary>
    private sealed record Dataset(Rdd<Pair> Rdd, IEnumerable<Pair> Model);

    /// <summary>Runs the program. Returns its first wrong result, or null.</summary>
    public Violation? FindWrongResult()
    {
        Dataset[] pool = [CreateRandomSource(), CreateRandomSource(), CreateRandomSource()];
        for (var step = 0; step < StepCount && _violation is null; step++)
        {
            var (rdd, model) = ApplyRandomTransformation(random.Pick(pool), random.Pick(pool));
            Pair[] records = [.. model];
            if (random.Chance(0.5)) rdd.Unpersist().Persist(random.Pick(Enum.GetValues<StorageLevel>()));
            if (random.Chance(0.1)) rdd.Checkpoint();
            CheckAction(rdd, records);
            CheckResult("Collect", rdd, rdd.Collect().Order(), records.Order());

            var isReusable = records.Length is > 0 and <= MaxRecords;
            var slot = random.Next(pool.Length);
            pool[slot] = isReusable ? new(rdd, records) : CreateRandomSource();
        }

        return _violation;
    }

    private Dataset CreateRandomSource()
    {
        var count = random.Pick([0, 1, 5, 7, 8]);
        var partitions = random.Next(1, 5);
        if (random.Chance(0.3))
        {
            var numbers = spark.Range(-1, count - 1, partitions).Map(number => ((int)number, 1));
            return new(numbers, Enumerable.Range(-1, count).Select(number => (number, 1)));
        }

        Pair[] pairs = [.. Enumerable.Range(0, count).Select(_ => (Key: random.Next(-1, 3), Value: random.Next(3)))];
        return new(spark.Parallelize(pairs, partitions), pairs);
    }

    private Dataset ApplyRandomTransformation(Dataset left, Dataset right)
    {
        var (rdd, model) = left;
        var partitions = random.Pick<int?>([null, null, 1, 2, 3]);
        var leftValues = model.ToLookup(pair => pair.Key, pair => pair.Value);
        var rightValues = right.Model.ToLookup(pair => pair.Key, pair => pair.Value);
        var sums = leftValues.Select(values => (values.Key, values.Sum()));
        var allKeys = leftValues.Concat(rightValues).Select(values => values.Key).Distinct();

        // Each case applies one transformation twice: to the dataset, and to its model.
        return random.Next(16) switch
        {
            0 => new(rdd.Map(Swap), model.Select(Swap)),
            1 => new(rdd.Filter(pair => pair.Value != 1), model.Where(pair => pair.Value != 1)),
            2 => new(rdd.FlatMap(RepeatSwappedPair), model.SelectMany(RepeatSwappedPair)),
            3 => new(
                rdd.FlatMap<Pair>((pair, emit) => RepeatSwappedPair(pair).ForEach(emit)),
                model.SelectMany(RepeatSwappedPair)),
            4 => new(rdd.MapValues(value => 1 - value), model.Select(pair => (pair.Key, 1 - pair.Value))),
            5 => new(rdd.Union(right.Rdd), model.Concat(right.Model)),
            6 => new(rdd.Distinct(partitions), model.Distinct()),
            7 => new(rdd.PartitionBy(new HashPartitioner(partitions ?? 2)), model),
            8 => new(rdd.ReduceByKey((a, b) => a + b, partitions), sums),
            9 => new(rdd.GroupByKey(partitions).MapValues(values => values.Sum()), sums),
            10 => new(
                rdd.Join(right.Rdd, partitions).MapValues(sides => sides.Left - sides.Right),
                model.SelectMany(pair => rightValues[pair.Key], Subtract)),
            11 => new(
                rdd.LeftOuterJoin(right.Rdd, partitions)
                    .MapValues(sides => sides.Left - (sides.Found ? sides.Right : MissingValue)),
                model.SelectMany(pair => rightValues[pair.Key].DefaultIfEmpty(MissingValue), Subtract)),
            12 => new(
                rdd.CoGroup(right.Rdd, partitions).MapValues(sides => sides.Left.Sum() - sides.Right.Sum()),
                allKeys.Select(key => (key, leftValues[key].Sum() - rightValues[key].Sum()))),
            13 when rdd.Partitions * right.Rdd.Partitions <= MaxCartesianPartitions => new(
                rdd.Keys().Cartesian(right.Rdd.Values()),
                model.SelectMany(_ => right.Model, (first, second) => (first.Key, second.Value))),
            14 => ApplyRandomSample(left),
            _ => ApplyRandomSort(left, partitions),
        };

        static Pair Swap(Pair pair) => (pair.Value, pair.Key);
        static Pair Subtract(Pair pair, int amount) => (pair.Key, pair.Value - amount);
        static List<Pair> RepeatSwappedPair(Pair pair) => [.. Enumerable.Repeat(Swap(pair), Math.Abs(pair.Value) % 3)];
    }

    private Dataset ApplyRandomSample(Dataset data)
    {
        // The model can predict only a sample of nothing or of everything.
        var fraction = random.Pick([0, 1, 1]);
        return new(data.Rdd.Sample(fraction, seed: 1), fraction == 0 ? [] : data.Model);
    }

    private Dataset ApplyRandomSort(Dataset data, int? partitions)
    {
        var isAscending = random.Chance(0.5);
        var sorted = data.Rdd.SortByKey(isAscending, partitions);
        var keys = data.Model.Select(pair => pair.Key).OrderBy(key => isAscending ? key : -key);
        var count = random.Pick([1, 3, MaxRecords, MaxRecords]);
        CheckResult($"Take({count})", sorted, sorted.Keys().Take(count), keys.Take(count));
        return new(sorted, data.Model);
    }

    private void CheckAction(Rdd<Pair> rdd, Pair[] model)
    {
        var number = random.Next(4);
        var values = model.Select(pair => pair.Value);
        switch (random.Next(6))
        {
            case 0:
                CheckResult("Count", rdd, [rdd.Count()], [model.LongLength]);
                break;
            case 1:
                CheckResult("Sum", rdd, [rdd.Values().Sum()], [values.Sum()]);
                break;
            case 2 when model.Length > 0:
                CheckResult("Reduce", rdd, [rdd.Values().Reduce(Math.Min)], [values.Min()]);
                break;
            case 3:
                CheckResult($"Take({number}).Length", rdd, [rdd.Take(number).Length], [Math.Min(number, model.Length)]);
                break;
            default:
                var expectedValues = model.Where(pair => pair.Key == number).Select(pair => pair.Value);
                CheckResult($"Lookup({number})", rdd, rdd.Lookup(number).Order(), expectedValues.Order());
                break;
        }
    }

    private void CheckResult<T>(string action, Rdd rdd, IEnumerable<T> actual, IEnumerable<T> expected)
    {
        if (actual.SequenceEqual(expected)) return;
        _violation ??= new(
            SparkProperties.FaultTolerance,
            $"{action} on {rdd.Label} gives [{string.Join(", ", actual)}] instead of [{string.Join(", ", expected)}].");
    }
}
