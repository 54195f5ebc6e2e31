using Workbook.Clusters;
using Workbook.Labs;
using Workbook.Sim;
using Workbook.Tests.Labs.Students;

namespace Workbook.Tests.Labs;

/// <summary>Labs 3 and 4 demand answers from a bare majority of each group.</summary>
[Slow]
public sealed class MajorityTests
{
    /// <summary>Each mistake, its lab, its rule, and the tests that find it.</summary>
    public static TheoryData<string, int, string, string[]> Mistakes => new()
    {
        { nameof(Mutant.StartsOverAtSilentServer), 3, "TryOtherServers", ["TestPersistConcurrent"] },
        { nameof(Mutant.GivesUpAtSilentController), 4, "TryWholeController", ConcurrentTests },
        { nameof(Mutant.StaysWithSilentController), 4, "TryWholeController", ConcurrentTests },
        { nameof(Mutant.FetchesFromOneServer), 4, "TryWholeGroup", ConcurrentTests },
    };

    private static string[] ConcurrentTests => ["TestConcurrent1", "TestConcurrent2", "TestConcurrent3"];

    [Theory]
    [MemberData(nameof(Mistakes))]
    public void A_caller_that_depends_on_one_server_fails_and_is_told_so(
        string mutant, int lab, string rule, string[] names)
    {
        var outcomes = Solution.TestsOn(lab, Enum.Parse<Mutant>(mutant)).Where(test => names.Contains(test.Name))
            .Select(test => LabOutcome.Of(test, seeds: lab == 3 ? 3 : 1, Figure3Mode.Off, isDrawn: _ => false));

        var report = new LabReport(mutant, [.. outcomes]);

        Assert.False(report.Passed);
        Assert.Equal(rule, report.Diagnosis?.Rule);
    }

    [Theory]
    [InlineData("TestPersistOneClient")]
    [InlineData("TestSnapshotRecover")]
    public void Servers_that_need_all_their_peers_fail(string name)
    {
        var store = new LabStore { Raft = servers => new StudentRaft(servers, Mutant.CommitsOnlyWithAll) };
        var part = Lab3.Parts.Single(part => part.Tests.Contains(name));

        Assert.Equal(LabFailures.NoAnswer, Solution.Play(part.Test(name, store), seed: 0).Failure?.Kind);
    }

    [Fact]
    public void A_clerk_with_the_longest_timeout_that_the_handout_allows_passes()
    {
        var test = Lab3.A.Test("TestPersistOneClient", new() { Clerk = servers => new PatientClerk(servers) });

        Assert.All(Enumerable.Range(0, 5), seed => Assert.Null(Solution.Play(test, (ulong)seed).Message));
    }

    /// <summary>It waits a second for each server, and always begins with the first one.</summary>
    private sealed class PatientClerk(IReadOnlyList<NodeId> servers) : Clerk
    {
        private long _sequence;

        public override Task<string> Get(string key) => Ask(new Get(Self.Name, ++_sequence, key));

        public override Task Put(string key, string value) => Ask(new Put(Self.Name, ++_sequence, key, value));

        public override Task Append(string key, string value) => Ask(new Append(Self.Name, ++_sequence, key, value));

        private async Task<string> Ask(KeyValueRequest request)
        {
            for (var attempt = 0; ; attempt++)
            {
                var reply = await Call<KeyValueReply>(servers[attempt % servers.Count], request, 1.Seconds());
                if (reply is { Err: not Err.WrongLeader }) return reply.Value ?? "";
                await Sleep(20.Milliseconds());
            }
        }
    }
}
