using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// A primary with its backups, master and clients, in virtual time, for comparison with a chain.
/// </summary>
[TypeFormatterSource]
public sealed class PrimaryBackupCluster : ConfiguredCluster<PrimaryBackupCluster, PrimaryBackupServer>
{
    /// <summary>
    /// Boots the master, servers s1, s2… with the primary first, and clients c1, c2…, at virtual
    /// time 0.
    /// </summary>
    /// <inheritdoc cref="ChainCluster(int, int, Schedule, ChainRules, ChainOptions,
    /// NetworkOptions)"/>
    public PrimaryBackupCluster(
        int servers = 3,
        int clients = 2,
        Schedule? seed = null,
        PrimaryBackupRules? rules = null,
        ChainOptions? options = null,
        NetworkOptions? network = null)
        : base(seed, network)
    {
        rules ??= PrimaryBackupRules.All;
        options ??= new ChainOptions();
        Run.View = ChainDiagrams.View with { Title = "A primary and its backups" };
        Boot(
            servers,
            clients,
            options,
            (initial, clientNames) => new PrimaryBackupMaster(initial, clientNames, rules, options),
            initial => new PrimaryBackupServer(Master, initial, rules, options),
            initial => new PrimaryBackupClient(Master, initial, options));

        // A run without a rule should show how clients suffer, so it skips this internal check.
        if (rules == PrimaryBackupRules.All) WatchForSplitBrain(() => ChainInvariants.CheckOnePrimary(this));
    }
}
