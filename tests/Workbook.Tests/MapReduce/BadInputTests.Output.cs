using Workbook.MapReduce;
using static Workbook.Tests.MapReduce.MapReduceInputs;

namespace Workbook.Tests.MapReduce;

// The output folder: what is in it already, and what a job that fails leaves there.
public sealed partial class BadInputTests
{
    [Fact]
    public void Output_that_exists_is_not_touched()
    {
        using var folder = new TemporaryFolder();
        var file = folder.Write("in.txt", "new words");
        Directory.CreateDirectory(folder.Output);
        File.WriteAllText($"{folder.Output}/mr-out-0", "old");

        Assert.StartsWith(
            $"The output folder {folder.Output} is not empty; name another one",
            Refused(() => Words.Run([file], folder.Output)).Message,
            StringComparison.Ordinal);
        Assert.StartsWith(
            $"The output folder {file} is a file",
            Refused(() => Words.Run([file], file)).Message,
            StringComparison.Ordinal);
        Assert.Equal("old", File.ReadAllText($"{folder.Output}/mr-out-0"));

        Words.Run([file], folder.Output, 1, new RunOptions { Overwrite = true });
        Assert.Equal("new 1\nwords 1\n", File.ReadAllText($"{folder.Output}/mr-out-0"));

        File.WriteAllText($"{folder.Output}/thesis.txt", "ten years of work");
        Assert.StartsWith(
            $"The output folder {folder.Output} holds thesis.txt, which no job has written",
            Refused(() => Words.Run([file], folder.Output, 1, new RunOptions { Overwrite = true })).Message,
            StringComparison.Ordinal);
        Assert.Equal("ten years of work", File.ReadAllText($"{folder.Output}/thesis.txt"));
        Assert.Empty(folder.Others("in.txt", "out"));
    }

    [Theory]
    [InlineData("mr-out-0.bak")]
    [InlineData("mr-out-all")]
    [InlineData("mr-out-7/notes.txt")]
    public void A_file_whose_name_only_begins_like_an_output_is_not_replaced(string name)
    {
        using var folder = new TemporaryFolder();
        var file = folder.Write("in.txt", "some words");
        var mine = Path.Combine(folder.Output, name);
        Directory.CreateDirectory(Path.GetDirectoryName(mine)!);
        File.WriteAllText(mine, "mine");

        Refused(() => Words.Run([file], folder.Output, 1, new RunOptions { Overwrite = true }));

        Assert.Equal("mine", File.ReadAllText(mine));
    }

    [Fact]
    public void A_failed_job_leaves_the_output_that_it_was_to_replace()
    {
        using var folder = new TemporaryFolder();
        var file = folder.Write("in.txt", "some words");
        Words.Run([file], folder.Output, 1);
        var failing = Job.Map((Line _, Emit<string, int> emit) => emit("", 1))
            .Reduce((string _, IEnumerable<int> _) => int.Parse("x"));

        Refused(() => failing.Run([file], folder.Output, 1, new RunOptions { Overwrite = true }));

        Assert.Equal("some 1\nwords 1\n", File.ReadAllText($"{folder.Output}/mr-out-0"));
        Assert.Empty(folder.Others("in.txt", "out"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    [InlineData(9)]
    public void A_canceled_job_leaves_nothing(int afterTasks)
    {
        using var folder = new TemporaryFolder();
        var file = folder.Write("in.txt", Zipf("z", 50_000, 100, 1).Bytes);
        using var cancel = new CancellationTokenSource();
        var options = new RunOptions
        {
            SplitSize = 10_000,
            Cancel = cancel.Token,
            Progress = new CancelAfter(afterTasks, cancel),
        };

        Assert.Throws<OperationCanceledException>(() => Words.Run([file], folder.Output, 5, options));
        Assert.Empty(folder.Others("in.txt"));
    }

    [Fact]
    public void Missing_parents_of_the_output_are_created_only_by_a_job_that_succeeds()
    {
        using var folder = new TemporaryFolder();
        var file = folder.Write("in.txt", "a");
        var output = $"{folder.Path}/new/deep/out";
        var failing = Job.Map((Line line, Emit<int, int> emit) => emit(int.Parse(line.Text), 1)).Identity();

        Refused(() => failing.Run([file], output));
        Assert.Empty(folder.Others("in.txt"));

        Assert.Equal(["a 1"], Words.Run([file], output).Lines());
        Assert.Equal(["new"], folder.Others("in.txt"));
    }

    [Fact]
    public void The_next_job_with_the_same_output_removes_the_files_of_a_killed_job()
    {
        using var folder = new TemporaryFolder();
        var file = folder.Write("in.txt", "a");
        var left = Directory.CreateDirectory($"{folder.Path}/.out.unfinished-0123");
        File.WriteAllText($"{left.FullName}/lock", "");
        File.WriteAllText($"{left.FullName}/mr-0-0", "half of it");
        var running = Directory.CreateDirectory($"{folder.Path}/.out.unfinished-4567");
        using var held = new FileStream($"{running.FullName}/lock", FileMode.Create, FileAccess.Write, FileShare.None);

        Words.Run([file], folder.Output);

        Assert.Equal([".out.unfinished-4567"], folder.Others("in.txt", "out"));
    }

    /// <summary>The map tasks fill a disk of one megabyte, if this user may mount one.</summary>
    [Fact, Slow]
    public void A_full_disk_is_reported_and_left_clean()
    {
        using var folder = new TemporaryFolder();
        var file = folder.Write("in.txt", Zipf("z", 3_000_000, 100_000, 1).Bytes);
        var disk = Directory.CreateDirectory($"{folder.Path}/disk").FullName;
        Assert.SkipUnless(
            OperatingSystem.IsLinux() && Run("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", disk),
            "This user may not mount a small disk.");
        try
        {
            var pairs = Job.Map((Line line, Emit<string, long> emit) =>
            {
                foreach (var word in line.Words()) emit(word, line.Offset);
            })
                .Identity();

            var refused = Refused(() => pairs.Run([file], $"{disk}/out", 4));

            Assert.Contains("No space left on device", refused.Message, StringComparison.Ordinal);
            Assert.Empty(Directory.EnumerateFileSystemEntries(disk));
        }
        finally
        {
            Run("umount", disk);
        }
    }

    private static bool Run(string program, params string[] arguments)
    {
        using var process = System.Diagnostics.Process.Start(
            new System.Diagnostics.ProcessStartInfo(program, arguments) { RedirectStandardError = true })!;
        process.WaitForExit();
        return process.ExitCode == 0;
    }

    private sealed class CancelAfter(int tasks, CancellationTokenSource cancel) : IProgress<JobProgress>
    {
        public void Report(JobProgress value)
        {
            if (value.MapsDone + value.ReducesDone == tasks) cancel.Cancel();
        }
    }
}
