namespace Workbook.MapReduce;

/// <summary>
/// Text of any size whose word frequencies are as skewed as in a natural language. The word of rank
/// k appears with a frequency proportional to 1/k (Zipf's law). The same seed gives the same text.
/// </summary>
public static partial class ZipfText
{
    private const int LineLength = 70;

    /// <summary>Writes a text.</summary>
    /// <param name="to">The stream to write to.</param>
    /// <param name="bytes">
    /// The most bytes to write. The text ends with the last word that fits, and a line break.
    /// </param>
    /// <param name="words">The size of the vocabulary.</param>
    /// <param name="seed">Decides the text.</param>
    /// <exception cref="ArgumentOutOfRangeException">Fewer than 1 word, or a negative
    /// length.</exception>
    public static void Write(Stream to, long bytes, int words = 100_000, ulong seed = 1)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(bytes);
        ArgumentOutOfRangeException.ThrowIfLessThan(words, 1);
        var vocabulary = Enumerable.Range(0, words).Select(SpellWord).ToArray();
        var ranks = new AliasTable([.. Enumerable.Range(1, words).Select(rank => 1.0 / rank)]);
        var buffer = new byte[1 << 16];
        var draws = new int[64];
        var usedBytes = 0;
        var lineStart = 0;
        for (var i = 0; ; i++)
        {
            // We draw many words at once, so that the processor can overlap their memory reads.
            if (i % draws.Length == 0) ranks.Draw(draws, ref seed);
            var word = vocabulary[draws[i % draws.Length]];
            bytes -= word.Length + 1;
            if (bytes < 0) break;
            if (usedBytes + word.Length + 1 > buffer.Length)
            {
                to.Write(buffer, 0, usedBytes);
                lineStart -= usedBytes;
                usedBytes = 0;
            }

            word.CopyTo(buffer.AsSpan(usedBytes));
            usedBytes += word.Length;
            var isLineFull = usedBytes - lineStart >= LineLength;
            buffer[usedBytes] = (byte)(isLineFull ? '\n' : ' ');
            usedBytes++;
            if (isLineFull) lineStart = usedBytes;
        }

        if (usedBytes > 0) buffer[usedBytes - 1] = (byte)'\n';
        to.Write(buffer, 0, usedBytes);
    }

    /// <summary>
    /// Spells the word of a rank, from 0. Each syllable is a digit of the rank, so rare words are
    /// longer. A consonant ends the word.
    /// </summary>
    private static byte[] SpellWord(int rank)
    {
        // The most common letters of English come first.
        var consonants = "tnsrhldcmfpgwybvkxjz"u8;
        var vowels = "eaoiu"u8;
        var syllableCount = consonants.Length * vowels.Length;
        var letters = new List<byte>();

        // Subtracting 1 counts as spreadsheet columns do (Z, AA, AB), so no spelling is skipped.
        for (var rest = rank; rest >= 0; rest = (rest / syllableCount) - 1)
        {
            var syllable = rest % syllableCount;
            letters.Add(consonants[syllable % consonants.Length]);
            letters.Add(vowels[syllable / consonants.Length]);
        }

        // With another modulus, the last letter doesn't simply repeat the first.
        letters.Add(consonants[rank % (consonants.Length - 1)]);
        return [.. letters];
    }

    /// <summary>
    /// SplitMix64 (Steele, Lea, Flood 2014): good numbers from a counter, in two multiplications.
    /// </summary>
    private static ulong NextRandom(ref ulong state)
    {
        state += 0x9E3779B97F4A7C15;
        var z = state;
        z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EB;
        return z ^ (z >> 31);
    }

    /// <summary>
    /// Draws from any distribution in constant time (Walker 1977). Think of a bar chart in which
    /// every column is brought to the average height: short columns get a piece of one tall column.
    /// A random column and a random height then pick an outcome.
    /// </summary>
    private sealed class AliasTable
    {
        /// <summary>A draw below the height picks this column. Any other picks its alias.</summary>
        private record struct Column(float Height, int Alias);

        private readonly Column[] _columns;

        public AliasTable(double[] weights)
        {
            var average = weights.Sum() / weights.Length;
            _columns = [.. weights.Select((weight, i) => new Column((float)(weight / average), i))];
            var indexes = Enumerable.Range(0, weights.Length);
            var shortColumns = new Stack<int>(indexes.Where(i => _columns[i].Height < 1));
            var tallColumns = new Stack<int>(indexes.Where(i => _columns[i].Height >= 1));
            while (shortColumns.Count > 0 && tallColumns.Count > 0)
            {
                var receiver = shortColumns.Pop();
                var donor = tallColumns.Pop();
                _columns[receiver].Alias = donor;
                _columns[donor].Height -= 1 - _columns[receiver].Height;
                if (_columns[donor].Height < 1) shortColumns.Push(donor);
                else tallColumns.Push(donor);
            }
        }

        /// <summary>
        /// Multiplies one random fraction by the number of columns. The whole part picks the
        /// column, and the rest picks the height.
        /// </summary>
        public void Draw(Span<int> outcomes, ref ulong seed)
        {
            const int FloatBits = 24;
            foreach (ref var outcome in outcomes)
            {
                var random = NextRandom(ref seed);
                var column = (int)Math.BigMul(random, (ulong)_columns.Length, out var fraction);
                var topBits = fraction >> (64 - FloatBits);
                var height = topBits * (1f / (1 << FloatBits));
                outcome = height < _columns[column].Height ? column : _columns[column].Alias;
            }
        }
    }
}
