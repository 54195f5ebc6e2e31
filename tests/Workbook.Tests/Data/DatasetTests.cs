using Workbook.Data;
using Workbook.Downloads;

namespace Workbook.Tests.Data;

[Slow]
public sealed class DatasetTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("workbook's data ").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_damaged_copy_is_replaced_and_a_good_copy_needs_no_network()
    {
        File.WriteAllText(Path.Combine(_folder, NpmFile.MobyDick.Name), "Call me Ahab.");

        var path = Datasets.Fetch(NpmFile.MobyDick, _folder);

        Assert.Contains("Call me Ishmael.", File.ReadAllText(path));
        Assert.Equal([path], Directory.GetFileSystemEntries(_folder));
        Assert.Equal(path, Datasets.Fetch(Unreachable(NpmFile.MobyDick), _folder));
    }

    [Fact]
    public void A_failed_download_names_the_address_and_the_place_for_a_copy()
    {
        var file = Unreachable(NpmFile.UsFlights);

        var error = Assert.Throws<IOException>(() => Datasets.Fetch(file, _folder));

        Assert.Contains(file.Remote, error.Message);
        Assert.Contains(Path.Combine(Path.GetFileName(_folder), file.Name), error.Message);
        Assert.Empty(Directory.GetFileSystemEntries(_folder));
    }

    private static NpmFile Unreachable(NpmFile file) =>
        file with { Package = "./no-such-folder", Remote = "http://127.0.0.1:1/file" };
}
