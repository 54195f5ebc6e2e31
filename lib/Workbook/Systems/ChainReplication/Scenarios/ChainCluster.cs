using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// A chain of servers with its master and clients, in virtual time: drive it step by step, break
/// it, look at what the clients saw.
/// </summary>
/// <example><code>
/// var chain = new ChainCluster(servers: 3, clients: 2, seed: 7);
/// chain.Put("x", "1").SpaceTime()                       // down the line and back
/// chain.Crash("s1").Crash("s3").RunFor(200.Milliseconds());
/// chain.Put("x", "2").Get("x")                          // s2 goes on alone
/// </code></example>
[TypeFormatterSource]
public sealed class ChainCluster : ConfiguredCluster<ChainCluster, ChainServer>
{
    /// <summary>
    /// Boots the master, servers s1, s2… with the head first, and clients c1, c2…, at virtual time
    /// 0.
    /// </summary>
    /// <param name="servers">
    /// The number of servers. The chain works as long as one of them is left.
    /// </param>
    /// <param name="clients">The number of clients, 1 to 1,000.</param>
    /// <param name="seed">Decides every random choice; 1 by default.</param>
    /// <param name="options">The timeouts and intervals.</param>
    /// <param name="network">By default, a message takes about 1 ms and is never lost.</param>
    public ChainCluster(
        int servers = 3,
        int clients = 2,
        Schedule? seed = null,
        ChainRules? rules = null,
        ChainOptions? options = null,
        NetworkOptions? network = null)
        : base(seed, network, inOrder: (rules ?? ChainRules.All).KeepOrder)
    {
        rules ??= ChainRules.All;
        options ??= new ChainOptions();
        Run.View = ChainDiagrams.View;
        Boot(
            servers,
            clients,
            options,
            (initial, clientNames) => new ChainMaster(initial, clientNames, options),
            initial => new ChainServer(Master, initial, rules, options),
            initial => new ChainClient(Master, initial, rules, options));
        Recorder = ChainDiagrams.CreateRecorder(Run);
        Run.Always(() => ChainInvariants.Check(Run));

        // A run without a rule should show how clients suffer, so it skips this internal check.
        if (rules == ChainRules.All) WatchForSplitBrain(() => ChainInvariants.CheckOneTail(Run));
    }
}
