using Workbook.MapReduce;

namespace Workbook.Tests.MapReduce;

/// <summary>Jobs with the types that a reader chooses without a guide.</summary>
public sealed class OrdinaryTypeTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private sealed record Total(int Count, decimal Sum, List<char> Letters);

    private record Animal(string Name);

    private sealed record Dog(string Name, int Tricks) : Animal(Name);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Money_is_summed_by_letter() => Assert.Equal(
        "a 3.60\nb -1\n",
        Print(Emit(('b', -1m), ('a', 1.10m), ('a', 2.50m)).Combine(decimal.Add).Reduce((_, sums) => sums.Sum())));

    [Fact]
    public void A_record_is_printed_whole_and_comes_back_typed()
    {
        var job = Emit((new DateOnly(2024, 3, 1), new Total(1, 2.50m, ['é']))).Identity();

        var result = Run(job);

        Assert.Equal("""2024-03-01 {"Count":1,"Sum":2.50,"Letters":["é"]}""", Print(job).TrimEnd());
        Assert.Equal(['é'], Assert.Single(result.Pairs()).Value.Letters);
        Assert.Contains("é", result.ToMimeBundle().Plain);
        Assert.Contains("Pairs()", Assert.Throws<MapReduceException>(() => result.Top(1)).Message);
    }

    [Fact]
    public void A_result_may_be_a_query_or_a_dictionary()
    {
        var map = Emit((true, "a"), (true, "b"), (true, "a"));

        Assert.Equal("""True ["a","b"]""", Print(map.Reduce((_, names) => names.Distinct())).TrimEnd());
        Assert.Equal("""True ["a","a","b"]""", Print(map.Reduce((_, names) => names.Order())).TrimEnd());
        Assert.Equal(
            """True {"a":2,"b":1}""",
            Print(map.Reduce((_, names) => names.CountBy(name => name).ToDictionary())).TrimEnd());
    }

    [Fact]
    public void Equal_keys_are_one_key()
    {
        Assert.Equal("1.5 2\n", Count(1.50m, 1.5m));
        Assert.Equal("Rex 3 2\n", Count(new Dog("Rex", 3), new Dog("Rex", 3)));
        Assert.Equal("1 a b 2 2\n", Count((1, 'a', "b", 2.0m), (1, 'a', "b", 2m)));
        Assert.Equal("0 2\n", Count(Math.Round(-0.2), 0));
        Assert.Equal("1970-01-01T00:00:00 2\n", Count(DateTime.UnixEpoch, new DateTime(1970, 1, 1)));

        string Count<T>(T first, T second)
            where T : notnull => Print(Emit((first, 1), (second, 1)).Reduce((_, ones) => ones.Sum()));
    }

    [Fact]
    public void A_value_that_would_change_is_refused()
    {
        AssertRefused("A key of type int[]", () => Emit((new int[1], 1)).Identity());
        AssertRefused("A key of type", () => Emit((new Total(1, 1, []), 1)).Identity());
        AssertRefused("subclass", () => Run(Emit<Animal, int>((new Dog("Rex", 3), 1)).Identity()));
        AssertRefused("A value of type object", () => Emit((1, new object())).Identity());
        AssertRefused("as its base", () => Run(Emit<int, Animal>((1, new Dog("Rex", 3))).Identity()));
        AssertRefused("as a list", () => Run(Emit<int, ICollection<int>>((1, new HashSet<int>())).Identity()));

        static void AssertRefused(string reason, Func<object> run) =>
            Assert.Contains(reason, Assert.Throws<MapReduceException>(run).Message);
    }

    private static MapStep<TKey, TValue> Emit<TKey, TValue>(params (TKey Key, TValue Value)[] pairs)
        where TKey : notnull =>
        Job.Map((Line _, Emit<TKey, TValue> emit) => Array.ForEach(pairs, pair => emit(pair.Key, pair.Value)));

    private JobResult<TKey, TResult> Run<TKey, TValue, TResult>(Job<TKey, TValue, TResult> job)
        where TKey : notnull => job.Run(_folder.Write("input.txt", "one line"), reducers: 1);

    private string Print<TKey, TValue, TResult>(Job<TKey, TValue, TResult> job)
        where TKey : notnull => File.ReadAllText(Run(job).Files[0]);
}
