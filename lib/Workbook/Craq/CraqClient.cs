using Workbook.ChainReplication;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Craq;

/// <summary>A client of a chain whose servers all answer queries.</summary>
/// <param name="master">The master, whom it asks who serves.</param>
/// <param name="first">The chain that the service begins with.</param>
/// <param name="rules">The precautions.</param>
/// <param name="options">How long things take.</param>
public sealed class CraqClient(NodeId master, Configuration first, CraqRules rules, ChainOptions options)
    : ConfiguredClient(master, first, options)
{
    /// <summary>
    /// Asks one server, once, and is content with less than the truth. It is no part of the
    /// history, for it promises less.
    /// </summary>
    /// <returns>Null when no answer came in time.</returns>
    public Task<KeyValueReply?> WeakGet(string key, NodeId server, Consistency consistency, TimeSpan atMost) =>
        Call<KeyValueReply>(server, new WeakGet(key, consistency), atMost);

    /// <inheritdoc/>
    protected override NodeId Server(KeyValueRequest request)
    {
        if (request is not Parts.Get) return Configuration.Head;
        if (!rules.ReadAnywhere) return Configuration.Tail;
        return AnyServer();
    }
}
