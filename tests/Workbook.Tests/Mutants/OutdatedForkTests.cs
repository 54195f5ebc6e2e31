using Workbook.Mutants;
using Workbook.Mutation;
using Workbook.Tests.Conventions;

namespace Workbook.Tests.Mutants;

/// <summary>
/// A fork survives any update. Each test gives the fork an earlier text, so that today's library is
/// the updated one.
/// </summary>
[Slow]
public sealed class OutdatedForkTests : IDisposable
{
    private const string Server = "Seats/SeatServer.cs";
    private const string CountOnce = "if (_votes.Contains(voter)) return;";
    private const string CountVote = "    private void CountVote(";
    private const string Spare = "    private void BecomeSpare(";

    private static readonly Dictionary<string, Action<Dictionary<string, string>>> OlderLayouts = new()
    {
        ["the edited line"] = files => Replace(files, "_votes.Contains(voter)", "_votes.Any(old => old == voter)"),
        ["another line of the method"] = files => Replace(files, "_votes.Add(voter);", "_votes.Add(voter); _ = 0;"),
        ["the file's name"] = files => Rename(files, Server),
        ["the method's place in its file"] = files =>
        {
            var method = Cut(files, CountVote);
            Replace(files, Spare, method + Spare);
        },
        ["the method's file"] = files =>
        {
            var usings = files[Server][..files[Server].IndexOf("\n/// ", StringComparison.Ordinal)];
            var method = Cut(files, CountVote);
            files["Seats/Votes.cs"] = $"{usings}\npublic sealed partial class SeatServer\n{{\n{method}}}";
            Replace(files, "sealed class SeatServer", "sealed partial class SeatServer");
        },
    };

    private readonly TemporaryFolder _folder = new();

    public static TheoryData<string> Updates => [.. OlderLayouts.Keys];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Updates))]
    public void A_fork_is_judged_from_its_own_files_after_an_update_of(string update)
    {
        ForkSeats();
        MakeOlder(OlderLayouts[update]);
        Edit(files => Replace(files, "return;\n        _votes.Add(voter);", "{ }\n        _votes.Add(voter);"));

        var mutant = Mutant.From(_folder.Path);
        var verdict = mutant.Judge(1).KeepLooking(1500);

        Assert.Equal(Judgment.Unsafe, verdict.Kind);
        AssertSaysOwnFiles(verdict);
        Assert.Empty(verdict.ChangedChecks);
        Assert.Single(mutant.Diff().Split('\n'), line => line.StartsWith('+'));
    }

    [Fact]
    public void An_update_of_other_methods_joins_the_edit()
    {
        ForkSeats();
        MakeOlder(files => Replace(files, Spare, $"    private void Unused() {{ }}\n\n{Spare}"));
        Edit(files => Replace(files, CountOnce, ""));

        var verdict = Mutant.From(_folder.Path).Judge();

        Assert.Equal((Judgment.Unsafe, ""), (verdict.Kind, verdict.Fork!.Note));
    }

    [Fact]
    public void An_edit_may_use_a_name_that_an_update_has_removed()
    {
        ForkSeats();
        MakeOlder(files => Replace(files, Spare, $"    private bool IsCareful => false;\n\n{Spare}"));
        Edit(files => Replace(files, CountOnce, $"if (IsCareful) {CountOnce}"));

        var verdict = Mutant.From(_folder.Path).Judge();

        Assert.Equal(Judgment.Unsafe, verdict.Kind);
        AssertSaysOwnFiles(verdict);
    }

    [Fact]
    public void The_original_is_the_code_that_the_reader_started_from()
    {
        ForkSeats("public static object Cost() => Older.Cost;");
        const string older = "namespace Workbook.Seats;\nclass Older { public const int Cost = 1; }";
        MakeOlder(files => files["Seats/Older.cs"] = older);
        Edit(files => Replace(files, "Cost = 1", "Cost = 2"));

        var cost = Mutant.From(_folder.Path).And("Seats/Older.cs", "Cost = 2", "Cost = 3").Measure();

        Assert.Equal([1, 3], [cost.Original.Value, cost.Edited.Value]);
    }

    [Fact]
    public void A_mistake_that_an_update_has_mended_is_not_blamed_on_the_edit()
    {
        ForkSeats();
        MakeOlder(files => Replace(files, CountOnce, "_ = 1;"));
        Edit(files => Replace(files, "_ = 1;", "_ = 2;"));

        Assert.Equal(Judgment.NoCounterexample, Mutant.From(_folder.Path).Judge(100).Kind);
    }

    [Fact]
    public void An_error_names_the_readers_own_file()
    {
        ForkSeats();
        MakeOlder(files => Rename(files, Server));
        Edit(files => Replace(files, CountOnce, "Missing();"));

        var error = Assert.Single(Mutant.From(_folder.Path).Judge().Errors);

        Assert.Contains("Missing();", File.ReadAllLines(error.File)[error.Line - 1], StringComparison.Ordinal);
    }

    /// <summary>
    /// This fails as soon as the engine lacks something that a stored fork needs.
    /// </summary>
    [Theory]
    [InlineData("2.0/fork", Server)]
    [InlineData("2.0/forks/raft", "Raft/RaftServer.RequestVote.cs")]
    [InlineData("2.0/forks/transactions", "Transactions/TransactionCoordinator.cs")]
    [InlineData("2.0/forks/cops", "Cops/CopsClient.cs")]
    public void A_frozen_fork_gets_its_verdict_from_its_own_files(string sample, string editedFile)
    {
        FrozenSamples.Copy(sample, _folder.Path);
        MakeOlder(files => Rename(files, editedFile));

        var verdict = Mutant.From(_folder.Path).Judge();

        Assert.True(verdict.Kind == Judgment.Unsafe, $"{verdict}");
        AssertSaysOwnFiles(verdict);
    }

    [Theory]
    [InlineData("Raft/RaftServer.RequestVote.cs")]
    [InlineData("ChainReplication/Messages.cs")]
    public void A_system_on_top_judges_an_outdated_fork_as_long_as_it_fits(string file)
    {
        Fork(SystemSources.SystemOf(file), "");
        Edit(files => files[file] += "\nclass Mine;");
        MakeOlder(files => Rename(files, file));

        var verdict = Mutant.From(_folder.Path).Judge(0);

        Assert.Empty(verdict.Errors);
        AssertSaysOwnFiles(verdict);
        Assert.Empty(verdict.Fork!.LeftOutSystems);
    }

    [Fact]
    public void A_system_on_top_that_no_longer_fits_is_left_out_and_named()
    {
        FrozenSamples.Copy("2.0/forks/raft", _folder.Path);
        MakeOlder(files =>
        {
            Rename(files, "Raft/RaftServer.RequestVote.cs");
            Replace(files, "ReplicatedService", "OlderService");
        });

        var mutant = Mutant.From(_folder.Path);
        var verdict = mutant.Judge();
        var cost = mutant.Measure();

        Assert.Equal(Judgment.Unsafe, verdict.Kind);
        Assert.Contains("KeyValue", verdict.Reason, StringComparison.Ordinal);
        Assert.Contains("RaftCluster", $"{cost}", StringComparison.Ordinal);
        Assert.All([cost.Original, cost.Edited], outcome => Assert.IsType<Workbook.Clusters.LoadReport>(outcome.Value));
    }

    private static void AssertSaysOwnFiles(MutantVerdict verdict)
    {
        Assert.NotEmpty(verdict.Fork!.Note);
        Assert.Contains(verdict.Fork.Note.Trim(), verdict.ToMimeBundle().Plain, StringComparison.Ordinal);
    }

    private static void Replace(Dictionary<string, string> files, string old, string @new)
    {
        var paths = files.Keys.Where(path => files[path].Contains(old, StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(paths);
        foreach (var path in paths) files[path] = files[path].Replace(old, @new, StringComparison.Ordinal);
    }

    private static void Rename(Dictionary<string, string> files, string path)
    {
        files[Path.ChangeExtension(path, ".Older.cs")] = files[path];
        files.Remove(path);
    }

    private static string Cut(Dictionary<string, string> files, string methodStart)
    {
        const string methodEnd = "\n    }\n";
        var rest = files[Server][files[Server].IndexOf(methodStart, StringComparison.Ordinal)..];
        var method = rest[..(rest.IndexOf(methodEnd, StringComparison.Ordinal) + methodEnd.Length)];
        Replace(files, method, "");
        return method;
    }

    private void ForkSeats(string ownMembers = "") => Fork("Seats", ownMembers);

    private void Fork(string system, string ownMembers)
    {
        var scenarios = $"namespace Workbook.{system};\npublic static class MyScenarios {{ {ownMembers} }}";
        foreach (var (path, text) in ForkFolder.ListFiles(system, scenarios)) _folder.Write(path, text);
    }

    /// <summary>Changes the reader's files, and the files that they were copied from.</summary>
    private void MakeOlder(Action<Dictionary<string, string>> change)
    {
        Edit(change);
        var origin = ForkOrigin.Read(_folder.Path);
        change(origin.Files);
        _folder.Write(ForkOrigin.FileName, origin.ToJson());
    }

    /// <summary>Changes only the reader's files.</summary>
    private void Edit(Action<Dictionary<string, string>> change)
    {
        var paths = Directory.GetFiles(_folder.Path, "*.cs", SearchOption.AllDirectories);
        var files = paths.ToDictionary(
            path => Path.GetRelativePath(_folder.Path, path).Replace('\\', '/'), File.ReadAllText);
        change(files);
        foreach (var path in paths) File.Delete(path);
        foreach (var (path, text) in files) _folder.Write(path, text);
    }
}
