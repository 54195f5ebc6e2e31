namespace Workbook.Sim;

/// <summary>
/// A process that consists of other processes, such as a service on top of a replicated log. The
/// layers share one node, with its disk, clock and random numbers, and they crash together.
/// </summary>
/// <example><code>
/// class Server(Process log, Process store) : LayeredProcess
/// {
///     protected override void Start() => StartLayers(store, log);
///     protected override Process LayerFor(Message message) => message is LogMessage ? log : store;
/// }
/// </code></example>
public abstract class LayeredProcess : Process
{
    private bool _hasUserLayer;

    internal sealed override bool HasUserCode => _hasUserLayer || base.HasUserCode;

    /// <summary>
    /// Boots the layers on this node, in the given order. Call it from <c>Start</c>. Each boot
    /// needs new objects, or their memory would survive the crash.
    /// </summary>
    protected void StartLayers(params Process[] layers)
    {
        _hasUserLayer |= layers.Any(layer => layer.HasUserCode);
        foreach (var layer in layers) layer.Boot(OwnHost);
    }

    /// <summary>
    /// Chooses the layer that receives a message. A reply to <c>Call</c> finds its caller by
    /// itself. The method must change nothing, because a replay calls it too.
    /// </summary>
    protected abstract Process LayerFor(Message message);

    /// <inheritdoc/>
    protected sealed override void Receive(Message message, Sender from) => LayerFor(message).Deliver(message, from);

    /// <summary>
    /// A replay shows the user's code. So if the receiving layer is the library's, it shows this
    /// process, which has chosen the layer.
    /// </summary>
    internal sealed override Process FindHandler(Message message)
    {
        var layer = LayerFor(message).FindHandler(message);
        return CodePlace.IsLibraryCode(layer.GetType()) ? this : layer;
    }
}
