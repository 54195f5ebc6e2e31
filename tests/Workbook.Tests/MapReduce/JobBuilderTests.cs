using System.Buffers;
using System.Text;
using Workbook.Data;
using Workbook.MapReduce;
using static Workbook.Tests.MapReduce.MapReduceInputs;

namespace Workbook.Tests.MapReduce;

/// <summary>A job that can be built gives the output that its functions describe.</summary>
public sealed class JobBuilderTests
{
    private static readonly MapStep<string, int> Ones = Job.Map((Line line, Emit<string, int> emit) =>
    {
        foreach (var word in line.Words()) emit(word, 1);
    });

    [Fact]
    public void An_async_map_function_is_refused() =>
        Assert.Throws<MapReduceException>(() => Job.Map(async (Line _, Emit<string, int> emit) =>
        {
            await Task.Yield();
            emit("late", 1);
        }));

    [Fact]
    public void An_async_reduce_function_is_refused() =>
        Assert.Throws<MapReduceException>(() => Ones.Reduce<int>(async (_, ones, write) =>
        {
            await Task.Yield();
            write(ones.Sum());
        }));

    [Fact]
    public void One_function_both_combines_and_reduces()
    {
        var job = Ones.CombineAndReduce((sum, count) => sum + count);
        var file = Input("one.txt", "a b a a");
        var split = Split.Cut(file.Name, file.Bytes, long.MaxValue).Single();

        Assert.Equal("a 4\nb 1\n", Run(job, file, Input("two.txt", "a")));
        Assert.True(CountShuffledBytes(job) < CountShuffledBytes(Ones.Identity()));

        int CountShuffledBytes(Job counted) => counted.RunMapTask(split, file.Bytes, reducers: 1).Segments[0].Length;
    }

    [Fact]
    public void Keys_and_results_with_a_codec_of_their_own_are_written_with_their_data()
    {
        var job = Job.Map((Line _, Emit<byte[], byte[]> emit) => emit([1, 2], [3]))
            .WithKeyCodec(new BytesCodec())
            .WithValueCodec(new BytesCodec())
            .CombineAndReduce((first, second) => [.. first, .. second]);

        Assert.Equal("[1,2] [3,3]\n", Run(job, Input("in.txt", "a\nb")));
    }

    private static string Run(Job job, params InputFile[] files) =>
        Encoding.UTF8.GetString(RunByTasks(job, files, reducers: 1)[0]);

    private sealed class BytesCodec : Codec<byte[]>
    {
        public override void Encode(byte[] value, IBufferWriter<byte> to) => to.Write(value);

        public override byte[] Decode(ReadOnlySpan<byte> bytes) => bytes.ToArray();
    }
}
