using Workbook.Mutants;

namespace Workbook.Tests.Mutants;

/// <summary>
/// Each client gets a cache that nothing refreshes, or another shortcut. It stands at the very top
/// of the protocol's code, where it would skip any record that the protocol kept itself.
/// </summary>
[Slow, Step("judge")]
public sealed class HarmfulClientTests
{
    private const string Attempt = "Task<KeyValueReply?> Attempt(KeyValueRequest request, TimeSpan atMost)";

    private static readonly Dictionary<string, Func<Mutant>> Clients = new()
    {
        ["Aurora"] = () => CacheGets("Aurora/AuroraClient.cs"),
        ["Bitcoin"] = () => Mutant.Of("Bitcoin/Network/BitcoinWallet.cs", "depth >= Confirmations && ", ""),
        ["Blockstack"] = () => Cache(
            "Blockstack/BlockstackUser.cs",
            "public async Task<Visit> Read(string name, string application, string file)",
            key: "$\"{name} {application} {file}\"", "name, application, file"),
        ["CertificateTransparency"] = () => Mutant.Of(
            "CertificateTransparency/Browser.cs", "// The signature is valid",
            "if (name != \"\") return hello.Certificate; //"),
        ["ChainReplication"] = () => CacheGets("ChainReplication/ChainClient.cs"),
        ["Cops"] = () => Cache(
            "Cops/CopsClient.cs", "private async Task<Stored> RunGet(string key)", key: "key", "key"),
        ["Craq"] = () => Mutant.Of("Craq/CraqClient.cs", "protected override NodeId PickServer(", $"""
            protected override async {Attempt} => request is Clusters.Get
                ? await WeakGet(request.Key, Configuration.Head, Consistency.Eventual, atMost)
                    ?? await base.Attempt(request, atMost)
                : await base.Attempt(request, atMost);
            protected override NodeId PickServer(
            """),
        ["Dynamo"] = () => Cache(
            "Dynamo/DynamoClient.cs", "private async Task<Siblings?> ReadKey(string key, bool isSingleTry)",
            key: "key", "key, isSingleTry"),
        ["Farm"] = () => Mutant.Of(
            "Farm/FarmMachine.Transactions.cs", "await code(transaction);",
            "await code(transaction); if (transaction.Writes.Count == 0) transaction.ReadSet.Clear();"),
        ["Frangipani"] = () => Cache(
            "Frangipani/Workstation.cs", "public async Task<string?> Read(int directory, string name)",
            key: "$\"{directory} {name}\"", "directory, name"),
        ["Gfs"] = () => Cache(
            "Gfs/GfsClient.cs", "private async Task<Message> ReadParts(string file, long offset, int length)",
            key: "$\"{file} {offset} {length}\"", "file, offset, length"),
        ["KeyValue"] = () => CacheGets("KeyValue/KeyValueClient.cs"),
        ["Memcache"] = () => Cache("Memcache/WebServer.cs", "private async Task<Row> FetchRow(string key)", "key",
            "key"),
        ["Paxos"] = () => CacheGets("Paxos/MultiPaxosClient.cs"),
        ["Pbft"] = () => CacheGets("Pbft/PbftClient.cs"),
        ["Redis"] = () => Cache(
            "Redis/RedisClient.cs", "private async Task<IReadOnlyList<string>?> FetchOrders(NodeId server)", "\"\"",
            "server"),
        ["Rpc"] = () => Cache("Rpc/RpcClient.cs", $"protected override {Attempt}", GetKey, "request, atMost"),
        ["Seats"] = () => Mutant.Of(
            "Seats/Customer.cs", "IsKeptWaiting = firstToFinish != answer;",
            "if (firstToFinish != answer) return Self;"),
        ["ShardedKeyValue"] = () => CacheGets("ShardedKeyValue/ShardClient.cs"),
        ["Spanner"] = () => Cache(
            "Spanner/SpannerClient.cs",
            "private async Task<Dictionary<string, TimestampedValue>> ReadVersions(\n"
                + "        string? name, IReadOnlyList<string> keys, int? replica, TimeSpan? past)",
            key: "past is null ? string.Join(' ', keys) : null", "name, keys, replica, past"),
        ["Sundr"] = () => Cache(
            "Sundr/StructureClient.cs",
            "private protected override async Task<string?> RunOperation(string path, string owner, string? text)",
            key: "text is null ? path : null", "path, owner, text"),
        ["Transactions"] = () => Cache(
            "Transactions/TransactionClient.cs",
            "private async Task<StepResult> ExecuteStep(Transaction transaction, Step step)",
            key: "step.Verb == Verb.Get ? step.Key : null", "transaction, step"),
        ["VirtualMachineFt"] = () => Cache(
            "VirtualMachineFt/FtClient.cs", "private Task<int> SendNewRequest(IReadOnlyList<int> data)", "\"\"",
            "data"),
        ["ZooKeeper"] = () => Cache(
            "ZooKeeper/ZooKeeperClient.cs", "private Task<ZooKeeperReply> SubmitRequest(Request request, Watch? watch)",
            key: "request is GetData { Watch: false } read ? read.Path : null", "request, watch"),
    };

    private static string GetKey => "request is Workbook.Clusters.Get ? request.Key : null";

    public static TheoryData<string> Systems => [.. Clients.Keys];

    [Theory, MemberData(nameof(Systems))]
    public void A_client_that_takes_a_shortcut_is_unsafe(string system)
    {
        var verdict = Clients[system]().Judge();

        if (verdict.Kind != Judgment.Unsafe) Assert.Fail($"{verdict}");
        Assert.Empty(verdict.ChangedChecks);
    }

    [Fact]
    public void A_harmless_write_that_the_program_never_made_is_not_unsafe()
    {
        const string writeBack =
            "foreach (var (key, read) in transaction.ReadSet) transaction.Writes.TryAdd(key, read.Value);";
        var verdict = Mutant.Of("Farm/FarmMachine.Transactions.cs", "var name = transaction.Name;",
            $"var name = transaction.Name; {writeBack}")
            .Judge(40);

        Assert.Equal(Judgment.Inconclusive, verdict.Kind);
    }

    [Fact]
    public void A_wrong_version_beside_the_right_value_does_no_harm() => Assert.Equal(
        Judgment.NoCounterexample,
        Mutant.Of("Memcache/WebServer.cs", "    return hit.Row;\n                case",
            "return hit.Row with { Version = 0 }; case")
            .Judge(30).Kind);

    private static Mutant CacheGets(string file) =>
        Cache(file, $"protected override async {Attempt}", GetKey, "request, atMost");

    /// <summary>Puts a cache around a method. A call whose key is null goes past it.</summary>
    private static Mutant Cache(string file, string head, string key, string arguments)
    {
        var typeStart = head.IndexOf("Task<", StringComparison.Ordinal);
        var nameStart = head.LastIndexOf("> ", head.IndexOf('(', StringComparison.Ordinal),
            StringComparison.Ordinal) + 2;
        var modifiers = head[..typeStart];
        var result = head[(typeStart + "Task<".Length)..(nameStart - 2)];
        var parameters = head[head.IndexOf('(', StringComparison.Ordinal)..];
        var isAsync = modifiers.Contains("async", StringComparison.Ordinal);
        return Mutant.Of(file, head, $$"""
            {{modifiers}}{{(isAsync ? "" : "async ")}}{{head[typeStart..]}}
            {
                string cacheKey = {{key}};
                if (cacheKey is not null && _answers.TryGetValue(cacheKey, out var old)) return old;
                var answer = await Uncached({{arguments}});
                if (cacheKey is not null && (object)answer is not null) _answers[cacheKey] = answer;
                return answer;
            }

            private readonly Dictionary<string, {{result}}> _answers = [];

            private {{(isAsync ? "async " : "")}}Task<{{result}}> Uncached{{parameters}}
            """);
    }
}
