using Workbook.Clusters;
using Workbook.Live;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Clusters;

/// <summary>Storage keeps all that it has confirmed, wherever a crash stops a write.</summary>
public sealed class StorageCrashTests
{
    private sealed record Entry(int Number, string Text);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_journal_that_is_torn_at_any_byte_takes_more_records(bool isLive)
    {
        var folder = Directory.CreateTempSubdirectory("journal-");
        using (var live = new LiveDisk(folder.FullName))
        {
            IDisk disk = isLive ? live : new Simulation(1).Add("s", () => new Silent()).Disk;
            var journal = new Journal<Entry>(disk);
            Entry[] written = [new(1, "ü\n"), new(2, "\u001E")];
            journal.Append(written);
            var bytes = disk.Read("journal")!;

            for (var length = 0; length <= bytes.Length; length++)
            {
                disk.Write("journal", bytes.AsSpan(0, length));
                var whole = written[..bytes.AsSpan(0, length).Count((byte)'\n')];
                Assert.Equal(whole, journal.Read());
                journal.Append([new(3, "")], flush: false);
                Assert.Equal([.. whole, new(3, "")], journal.Read());
            }
        }

        folder.Delete(recursive: true);
    }

    [Fact]
    public void A_journal_survives_crashes_at_every_step() => CrashAtEveryStep(
        (disk, number) => new Journal<Entry>(disk).Append([new(number, "é")]),
        disk => [.. new Journal<Entry>(disk).Read().Select(entry => entry.Number)]);

    [Fact]
    public void The_state_of_a_lab_survives_crashes_at_every_step() => CrashAtEveryStep(
        (disk, number) => new StateFile(disk).Write<int[]>(
                [.. new StateFile(disk).ReadState<int[]>() ?? [], number], null),
        disk => new StateFile(disk).ReadState<int[]>() ?? []);

    /// <summary>Each write gets further than the last before its crash, until one ends.</summary>
    private static void CrashAtEveryStep(Action<IDisk, int> add, Func<IDisk, int[]> read)
    {
        for (var seed = 0UL; seed < 100; seed++)
        {
            var run = new Simulation(seed);
            var disk = run.Add("s", () => new Silent()).Disk;
            for (var (number, steps) = (0, 0); number < 20; number++)
            {
                var before = read(disk);
                var stopped = Record.Exception(() => add(new StoppingDisk(disk, steps), number));
                run.Crash("s").Restart("s");

                if (stopped is not null) Assert.IsType<OperationCanceledException>(stopped);
                var after = read(disk);
                Assert.Equal(stopped is null || after.Length > before.Length ? [.. before, number] : before, after);
                steps = stopped is null ? 0 : steps + 1;
            }
        }
    }

    private sealed class StoppingDisk(IDisk disk, int steps) : IDisk
    {
        public byte[]? Read(string file) => disk.Read(file);

        public IReadOnlyList<string> Files() => disk.Files();

        public void Write(string file, ReadOnlySpan<byte> bytes) => Step().Write(file, bytes);

        public void Append(string file, ReadOnlySpan<byte> bytes) => Step().Append(file, bytes);

        public void Rename(string file, string newName) => Step().Rename(file, newName);

        public void Delete(string file) => Step().Delete(file);

        public void Flush() => Step().Flush();

        private IDisk Step() => steps-- > 0 ? disk : throw new OperationCanceledException();
    }

    private sealed class Silent : ScriptedProcess<Silent>;
}
