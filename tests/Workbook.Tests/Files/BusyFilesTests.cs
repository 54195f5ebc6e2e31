using Workbook.Files;

namespace Workbook.Tests.Files;

public sealed class BusyFilesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("workbook-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact, Slow]
    public void A_rename_outlasts_a_program_that_has_the_file_open()
    {
        Assert.SkipUnless(OperatingSystem.IsWindows(), "Only Windows locks a file that is open.");
        var (fresh, old) = (Path.Combine(_folder, "new"), Path.Combine(_folder, "old"));
        File.WriteAllText(fresh, "new");
        using var scanner = File.Create(old);
        var attempts = 0;

        BusyFiles.Retry(() =>
        {
            if (++attempts == 3) scanner.Dispose();
            File.Move(fresh, old, overwrite: true);
        });

        Assert.Equal((3, "new"), (attempts, File.ReadAllText(old)));
    }

    [Fact]
    public void A_read_only_tree_is_deleted_and_the_target_of_its_link_stays_as_it_is()
    {
        var tree = Directory.CreateDirectory(Path.Combine(_folder, "tree"));
        var inner = tree.CreateSubdirectory("inner");
        var file = new FileInfo(Path.Combine(inner.FullName, "file"));
        file.Create().Dispose();
        var target = Directory.CreateDirectory(Path.Combine(_folder, "target"));
        if (!OperatingSystem.IsWindows()) Directory.CreateSymbolicLink($"{inner.FullName}/link", target.FullName);
        foreach (var entry in (FileSystemInfo[])[file, inner, tree, target])
            entry.Attributes |= FileAttributes.ReadOnly;

        BusyFiles.DeleteFolder(tree.FullName);

        Assert.Equal([target.FullName], Directory.GetFileSystemEntries(_folder));
        Assert.True(File.GetAttributes(target.FullName).HasFlag(FileAttributes.ReadOnly));
        BusyFiles.ClearReadOnly(target);
    }

    [Fact]
    public void A_missing_file_is_reported_without_a_retry()
    {
        var attempts = 0;

        Assert.Throws<FileNotFoundException>(() =>
            BusyFiles.Retry(
                () => File.Move(Path.Combine(_folder, $"missing-{++attempts}"), Path.Combine(_folder, "to"))));

        Assert.Equal(1, attempts);
    }
}
