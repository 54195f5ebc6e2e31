using Workbook.Data;
using Workbook.MapReduce;
using Workbook.Tests.Spark;

namespace Workbook.Tests.MapReduce;

public sealed class WordsTests
{
    [Theory]
    [InlineData("“Yes,” Yes—Yes", "Yes Yes Yes")]
    [InlineData("don't 42 naïve, Ω-- x2 😀水𠮷", "don t naïve Ω x 水𠮷")]
    public void A_word_of_MIT_is_a_run_of_letters(string text, string words) =>
        Assert.Equal(words, string.Join(' ', Prose.MitWords(text)));

    [Theory]
    [InlineData("Don't sail, DON’T!", "don't sail don't")]
    [InlineData("'Twas 42 knots -- the sailors' x2", "twas 42 knots the sailors x2")]
    [InlineData("ÉTÉ, Корабль", "été корабль")]
    [InlineData("船在海上，ship船。𠮷", "船 在 海 上 ship 船 𠮷")]
    [InlineData("私はパンです", "私 はパンです")]
    [InlineData("हिन्दी भाषा", "हिन्दी भाषा")]
    [InlineData("⛵😀 … a😀b", "a b")]
    [InlineData("“Yes,” Yes—Yes", "yes yes yes")]
    [InlineData("ΟΔΟΣ οδος İki 𐐀𐐨", "οδος οδος iki 𐐨𐐨")]
    [InlineData("E\u0301te\u0301 har\u00ADbor\u00A0a\u200Cb\u200C", "\u00E9t\u00E9 harbor a\u200Cb")]
    [InlineData("I\u0307zmir \u0130zmir vi\u00EA\u0323t", "izmir izmir vi\u1EC7t")]
    [InlineData("caf\u00E9 cafe\u0301", "caf\u00E9 caf\u00E9")]
    [InlineData("Vie\u0323\u0302t \u0418\u0306 \u304B\u3099 q\u0301", "vi\u1EC7t \u0439 \u304C q\u0301")]
    [InlineData("ﬁrst First oﬃce", "first first office")]
    [InlineData("ЁЛКА Ёлка, ȺB ǅ Ωß·x 'Я' д’Арк", "ёлка ёлка ⱥb ǆ ωß x я д'арк")]
    [InlineData("", "")]
    public void Prose_has_words_in_any_language(string text, string words) =>
        Assert.Equal(words, string.Join(' ', Prose.Words(text)));

    [Fact]
    public void Every_letter_gets_the_lower_case_that_dotnet_gives_it()
    {
        var letters = Enumerable.Range(0, 0x3000).Select(code => (char)code).Where(char.IsLetter).Except("İ");

        Assert.All(letters, letter => Assert.Equal(
            [$"{letter}a{letter}a".ToLowerInvariant(), "b"], Prose.Words($" {letter}A{letter}a b")));
    }

    [Fact]
    public void A_word_in_bytes_equals_its_text() => Assert.True(ByteString.From("кит").Equals("кит"));

    [Fact]
    public void Half_a_character_is_no_word() => Assert.Equal(["a", "b"], Prose.Words("\udc00a\ud83db\ud83d"));

    [Theory, Slow]
    [InlineData("books/alice.txt", 26_689, 2_629, "alice", 386)]
    [InlineData("books/being-earnest.txt", 20_748, 2_650, "i", 794)]
    [InlineData("books/frank*", 75_176, 7_049, "monster", 31)]
    [InlineData("books/sherlock-holmes.txt", 105_435, 8_018, "elementary", 1)]
    [InlineData("books", 228_048, 12_539, "the", 12_081)]
    public void Both_engines_count_real_books_as_Python_does(
        string name, long words, int different, string word, long count)
    {
        var path = OutsideData.PathOf(name);

        var counts = Jobs.WordCount.Run(path).Pairs().ToDictionary();

        Assert.Equal((words, different, count), (counts.Values.Sum(), counts.Count, counts[word]));
        Assert.Equal(counts, WordCounts.Of(SparkInputs.Context().TextFile(path)).Collect().ToDictionary());
    }

    [Fact, Slow]
    public void With_its_rule_both_engines_give_the_output_of_MITs_program()
    {
        var books = OutsideData.PathOf("books");
        var answer = File.ReadLines(OutsideData.PathOf("answers/books.counts.txt"));
        var bySpark = WordCounts.Of(SparkInputs.Context().TextFile(books), words: Prose.MitWords).Collect();

        Assert.Equal(answer, Jobs.MitWordCount.Run(books, reducers: 1).Lines());
        Assert.Equal(answer, bySpark.Select(pair => $"{pair.Key} {pair.Value}").Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Fields_stand_between_spaces_and_tabs() =>
        Assert.Equal(
            ["GET", "/a,b", "200"],
            new Line("f", 0, ByteString.From("  GET\t/a,b 200 ")).Fields().Select(field => field.ToString()));

    [Fact]
    public void A_line_has_the_same_words_as_bytes_even_when_it_is_read_twice_at_once()
    {
        string[] pieces = ["Whale", "ÉTÉ", "Корабль", "don't", "船", "x2", " ", " ", ", ", "—", "’", new('w', 70)];
        var random = new Workbook.Sim.Rng(6824);
        for (var attempt = 0; attempt < 500; attempt++)
        {
            var text = string.Concat(Enumerable.Range(0, random.Next(40)).Select(_ => random.Pick(pieces)));
            var line = new Line("in.txt", offset: 0, ByteString.From(text));
            List<ByteString> words = [];
            foreach (var word in line.ByteWords()) words.Add(word);
            foreach (var word in line.ByteWords()) words.Add(word);

            Assert.Equal([.. line.Words(), .. line.Words()], words.Select(word => $"{word}"));
        }
    }

    [Fact]
    public void A_map_function_may_keep_its_lines_and_their_words()
    {
        var texts = Enumerable.Range(0, 20_000).Select(number => $"word{number}").ToList();
        List<(ByteString Line, ByteString Field, ByteString Word)> kept = [];
        var job = Job
            .Map((Line line, Emit<ByteString, int> emit) =>
            {
                foreach (var word in line.ByteWords()) kept.Add((line.Bytes, line.Fields().Single(), word));
            })
            .CombineAndReduce((a, b) => a + b);
        using var folder = new TemporaryFolder();

        job.Run(folder.Write("in.txt", string.Join('\n', texts)), Path.Join(folder.Path, "out"));

        Assert.Equal(texts.Select(text => $"({text}, {text}, {text})").Order(), kept.Select(view => $"{view}").Order());
    }
}
