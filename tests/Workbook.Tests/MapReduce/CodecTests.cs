using System.Buffers;
using System.Text;
using Workbook.Data;
using Workbook.MapReduce;

namespace Workbook.Tests.MapReduce;

public sealed class CodecTests
{
    [Fact]
    public void Numbers_keep_their_order_as_bytes()
    {
        KeepsOrder([int.MinValue, -2, -1, 0, 1, 255, 256, int.MaxValue]);
        KeepsOrder([long.MinValue, -1L << 40, -1, 0, 1, 1L << 40, long.MaxValue]);
        KeepsOrder([
            double.NegativeInfinity, -1e300, -1.5, -double.Epsilon, 0, double.Epsilon, 0.1, 1e300,
            double.PositiveInfinity,
        ]);
    }

    [Fact]
    public void Texts_are_ordered_by_code_point() =>
        KeepsOrder(["", "a", "ab", "b", "z", "é", "日", "\uFFFD", "\U0001F600"]);

    [Fact]
    public void Tuples_are_ordered_item_by_item()
    {
        KeepsOrder(
            [("", "z"), ("a", ""), ("a", "z"), ("a\0", "a"), ("a\0\0", ""), ("a\u0001", ""), ("ab", "a"), ("b", "")]);
        KeepsOrder([("a", -1, 2.5), ("a", 0, -1.0), ("a", 0, 1.0), ("a", 256, 0.0), ("aa", -5, 0.0)]);
        KeepsOrder([((-1, "b"), "x"), ((0, "a"), "y"), ((0, "b"), "a")]);
    }

    [Fact]
    public void Results_are_printed_in_no_countrys_format()
    {
        Assert.Equal("-1234.5", Print(-1234.5));
        Assert.Equal("1234567", Print(1234567L));
        Assert.Equal("a 1 2.5", Print(("a", 1, 2.5)));
    }

    [Fact]
    public void The_other_simple_types_keep_their_order_as_bytes()
    {
        KeepsOrder([decimal.MinValue, -1.5m, -1, -0.25m, 0, 1e-28m, 0.1m, 1m / 3, 9.99m, 10, decimal.MaxValue]);
        KeepsOrder(['\0', 'A', 'a', '日', '\uD83D']);
        KeepsOrder([false, true]);
        KeepsOrder([DayOfWeek.Sunday, DayOfWeek.Friday]);
        KeepsOrder([0UL, 1UL << 63, ulong.MaxValue]);
        KeepsOrder<short>([-300, 0, 300]);
        KeepsOrder([-1.5f, 0, 0.1f]);
        KeepsOrder([DateTime.MinValue, DateTime.UnixEpoch]);
        KeepsOrder([TimeSpan.MinValue, TimeSpan.Zero]);
        KeepsOrder([(DateOnly.MinValue, TimeOnly.MaxValue), (DateOnly.MaxValue, TimeOnly.MinValue)]);
        KeepsOrder([Guid.Empty, Guid.AllBitsSet]);
    }

    [Fact]
    public void A_codec_of_ones_own_serves_for_keys_values_and_results()
    {
        var job = Job.Map((Line line, Emit<DateOnly, DateOnly> emit) => emit(
            DateOnly.Parse(line.Text, null), DateOnly.Parse(line.Text, null).AddDays(1)))
            .WithKeyCodec(new Dates()).WithValueCodec(new Dates()).Reduce((_, dates) => dates.Max(), new Dates());

        Assert.Equal("1999-12-31 2000-01-01\n2022-02-01 2022-02-02\n", Encoding.UTF8.GetString(
            MapReduceInputs.RunByTasks(job, [MapReduceInputs.Input("f", "2022-02-01\n1999-12-31\n2022-02-01")], 1)
                .Single()));
    }

    private static void KeepsOrder<T>(T[] ordered)
    {
        var codec = BuiltInCodecs.ForKey<T>()!;
        var encoded = ordered.Select(value => Bytes(codec.Encode, value)).ToList();
        for (var i = 1; i < encoded.Count; i++)
        {
            Assert.True(
                encoded[i - 1].AsSpan().SequenceCompareTo(encoded[i]) < 0,
                $"{ordered[i - 1]} must sort before {ordered[i]}");
        }

        Assert.Equal(ordered, encoded.Select(bytes => codec.Decode(bytes)));
    }

    private static string Print<T>(T value) =>
        Encoding.UTF8.GetString(Bytes(BuiltInCodecs.ForKey<T>()!.Print, value));

    private static byte[] Bytes<T>(Action<T, IBufferWriter<byte>> write, T value)
    {
        var bytes = new ArrayBufferWriter<byte>();
        write(value, bytes);
        return bytes.WrittenSpan.ToArray();
    }

    private sealed class Dates : Codec<DateOnly>
    {
        public override void Encode(DateOnly value, IBufferWriter<byte> to) =>
            to.Write(Encoding.UTF8.GetBytes(value.ToString("O")));

        public override DateOnly Decode(ReadOnlySpan<byte> bytes) =>
            DateOnly.Parse(Encoding.UTF8.GetString(bytes), null);

        public override void Print(DateOnly value, IBufferWriter<byte> to) => Encode(value, to);
    }
}
