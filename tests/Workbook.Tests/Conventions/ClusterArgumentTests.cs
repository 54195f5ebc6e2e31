using System.Reflection;
using Workbook.Bitcoin;
using Workbook.Blockstack;
using Workbook.Clusters;
using Workbook.Ethereum;
using Workbook.MapReduce.Cluster;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Spark;
using Workbook.Spark.Cluster;
using Workbook.Transactions;

namespace Workbook.Tests.Conventions;

/// <summary>Every cluster takes the same arguments, and they reach its machines.</summary>
public sealed class ClusterArgumentTests
{
    private static readonly Dictionary<string, Type> ClusterTypes = typeof(RaftCluster).Assembly.GetExportedTypes()
        .Where(type => type.IsAssignableTo(typeof(ICluster)) && !type.IsAbstract)
        .ToDictionary(type => type.Name);

    /// <summary>These protocols have no options of their own.</summary>
    private static readonly string[] WithoutOptions =
    [
        "BlockstackCluster", "DrivenCluster", "EthereumCluster", "FarmCluster", "RpcCluster", "SeatCluster",
        "SundrCluster", "TransparencyCluster",
    ];

    public static TheoryData<string> Clusters => [.. ClusterTypes.Keys];

    public static TheoryData<string> ServicesOnRaft =>
        [.. ClusterTypes.Keys.Where(name => FindParameter(name, "raft") is not null)];

    [Theory]
    [MemberData(nameof(Clusters))]
    public void Every_cluster_takes_the_same_arguments_under_the_same_names(string name)
    {
        var runsOnRaft = name != nameof(RaftCluster) && FindRaftNodes(Boot(name).Run).Count > 0;

        Assert.Equal(typeof(Schedule), TypeOf("seed"));
        Assert.Equal(typeof(NetworkOptions), TypeOf("network"));
        Assert.EndsWith("Rules", TypeOf("rules")?.Name);
        Assert.Equal(runsOnRaft ? typeof(RaftOptions) : null, TypeOf("raft"));
        if (WithoutOptions.Contains(name)) Assert.Null(TypeOf("options"));
        else Assert.EndsWith("Options", TypeOf("options")?.Name);

        Type? TypeOf(string argument) =>
            FindParameter(name, argument) is { IsOptional: true } parameter ? parameter.ParameterType : null;
    }

    [Theory]
    [MemberData(nameof(Clusters))]
    public void A_longer_delay_makes_the_run_slower(string name)
    {
        var usualDelay = Boot(name).Run.Network.Options.Delay.Draw(new Rng(1));

        Assert.True(TimeRun(2 * usualDelay) > TimeRun(usualDelay));

        TimeSpan TimeRun(TimeSpan delay)
        {
            var network = new NetworkOptions { Delay = Delay.Constant(delay) };
            var cluster = Boot(name, ("network", network));
            Assert.Equal(network.Delay, cluster.Run.Network.Options.Delay);
            if (cluster is SparkCluster spark) return spark.Time(() => new SparkContext(spark).Range(0, 100).Count());

            // A blockchain's load mostly waits for a lucky miner, so time its first message.
            if (cluster is BitcoinCluster or BlockstackCluster or EthereumCluster)
            {
                cluster.Run.RunUntil(() => cluster.Run.Network.Delivered > 0, 1.Hours());
                return cluster.Run.Now.SinceStart;
            }

            LoadReport report = ((dynamic)cluster).Measure(requests: 20);
            return report.Length;
        }
    }

    [Theory]
    [MemberData(nameof(Clusters))]
    public void A_network_that_only_loses_messages_is_as_fast_as_the_usual_one(string name)
    {
        var usual = Boot(name).Run.Network.Options;

        var lossy = Boot(name, ("network", new NetworkOptions { Loss = 0.01 })).Run.Network.Options;

        Assert.Equal(0.01, lossy.Loss);
        Assert.Equal(usual.Delay.Draw(new Rng(1)), lossy.Delay.Draw(new Rng(1)));
        Assert.Equal(usual.NicBytesPerSecond, lossy.NicBytesPerSecond);
    }

    [Fact]
    public void A_network_in_the_options_of_Bitcoin_keeps_its_delay_too()
    {
        var bitcoin = new BitcoinCluster(options: new() { Network = new() { Loss = 0.01 } });

        Assert.InRange(bitcoin.Run.Network.Options.Delay.Draw(new Rng(1)), 0.1.Seconds(), 1.Seconds());
    }

    [Theory]
    [MemberData(nameof(ServicesOnRaft))]
    public void Raft_options_that_set_nothing_change_nothing(string name) => Assert.Equal(
        $"{((dynamic)Boot(name)).Measure(requests: 20)}",
        $"{((dynamic)Boot(name, ("raft", new RaftOptions()))).Measure(requests: 20)}");

    [Theory]
    [MemberData(nameof(ServicesOnRaft))]
    public void A_longer_election_timeout_delays_every_leader_even_after_a_restart(string name)
    {
        var raft = new RaftOptions { ElectionTimeoutMin = 2.Seconds(), ElectionTimeoutMax = 3.Seconds() };

        Assert.InRange(TimeFirstElection(Boot(name).Run), TimeSpan.Zero, 1.Seconds());
        Assert.InRange(TimeFirstElection(Boot(name, ("raft", raft)).Run), 2.Seconds(), 10.Seconds());

        static TimeSpan TimeFirstElection(Simulation run)
        {
            var nodes = FindRaftNodes(run);
            foreach (var node in nodes) run.Crash(node.Id).Restart(node.Id);
            var start = run.Now;
            run.RunUntil(() => nodes.Any(IsLeader), 20.Seconds());
            return run.Now - start;
        }

        static bool IsLeader(Node node) => node.Process is Replica replica && replica.Raft.GetState().IsLeader;
    }

    [Fact]
    public void Transactions_refuse_Raft_options_that_a_single_replica_would_ignore()
    {
        var error = Assert.Throws<ArgumentException>(() => new TransactionCluster(raft: new RaftOptions()));

        Assert.Contains("replicas: 3", error.Message);
    }

    [Fact]
    public void The_rules_of_MapReduce_replace_those_in_its_options()
    {
        var rules = new MapReduceRules { AtomicRename = false };

        Assert.Equal(rules, new MapReduceCluster(options: new() { Workers = 2 }, rules: rules).Rules);
    }

    [Fact]
    public void The_rules_of_Bitcoin_reach_a_peer_that_has_restarted()
    {
        var rules = new BitcoinRules { MostWorkWins = false };

        var bitcoin = new BitcoinCluster(options: new() { Peers = 2 }, rules: rules).Crash("p1").Restart("p1");

        Assert.Equal(rules, bitcoin["p1"].Chain.RulesInForce);
    }

    [Fact]
    public void A_Spark_cluster_hands_its_rules_to_its_context()
    {
        var rules = new SparkRules { CountUpdatesOnce = false };

        var spark = new SparkContext(new SparkCluster(workers: 2, rules: rules), new SparkOptions { Partitions = 3 });

        Assert.Equal(new SparkOptions { Partitions = 3, Rules = rules }, spark.Options);
    }

    private static ParameterInfo? FindParameter(string cluster, string name) =>
        ClusterTypes[cluster].GetConstructors().Single().GetParameters()
            .SingleOrDefault(parameter => parameter.Name == name);

    private static List<Node> FindRaftNodes(Simulation run) =>
        [.. run.Nodes.Where(node => node.Process is Replica { Raft: RaftServer })];

    /// <summary>Boots a cluster with its defaults, but with replicas where it has none.</summary>
    private static ICluster Boot(string name, params (string Name, object Value)[] arguments)
    {
        var values = arguments.ToDictionary();
        if (name == nameof(TransactionCluster)) values["replicas"] = 3;
        if (name == nameof(SparkCluster)) values["workers"] = 3;

        var constructor = ClusterTypes[name].GetConstructors().Single();
        var parameters = constructor.GetParameters();
        return (ICluster)constructor.Invoke(
            [.. parameters.Select(parameter => values.GetValueOrDefault(parameter.Name!, Type.Missing))]);
    }
}
