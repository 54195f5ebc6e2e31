namespace Workbook.Sim;

/// <summary>
/// The delays and fault rates of the network. Rates are probabilities per message, from 0 to 1. All
/// rates are 0 by default.
/// </summary>
public sealed record NetworkOptions
{
    private static readonly Delay DefaultDelay = Delay.Uniform(0.5.Milliseconds(), 1.5.Milliseconds());

    private readonly Delay? _delay;

    /// <summary>
    /// A message's one-way latency. By default, it is uniform from 0.5 to 1.5 ms, unless the
    /// cluster has a delay of its own.
    /// </summary>
    public Delay Delay
    {
        get => _delay ?? DefaultDelay;
        init => _delay = value;
    }

    /// <summary>The share of messages that are lost.</summary>
    public double Loss { get; init; }

    /// <summary>The share of messages that arrive twice.</summary>
    public double Duplication { get; init; }

    /// <summary>
    /// The share of messages that get the extra delay <see cref="ReorderDelay"/>, so that others
    /// overtake them.
    /// </summary>
    public double Reordering { get; init; }

    /// <summary>
    /// An additional chance of that extra delay for replies sent by <see cref="Sender.Reply"/>.
    /// </summary>
    public double ReplyReordering { get; init; }

    /// <summary>The extra delay of a reordered message; 0 to 200 ms by default.</summary>
    public Delay ReorderDelay { get; init; } = Delay.Uniform(TimeSpan.Zero, 200.Milliseconds());

    /// <summary>
    /// Keeps messages from one node to another in the order they were sent, as one TCP connection
    /// does.
    /// </summary>
    public bool InOrder { get; init; }

    /// <summary>Bytes per second on each link; null is unbounded.</summary>
    public double? LinkBytesPerSecond { get; init; }

    /// <summary>
    /// Bytes per second through each node's network card, each way; null is unbounded.
    /// </summary>
    public double? NicBytesPerSecond { get; init; }

    /// <summary>
    /// The given options, with this network's delay and bandwidths wherever they set none. So a
    /// caller who asks only for losses doesn't also get a faster network. To lift a limit on the
    /// bandwidth, set it to <see cref="double.PositiveInfinity"/>.
    /// </summary>
    /// <param name="options">Null keeps this network as it is.</param>
    public NetworkOptions OverrideWith(NetworkOptions? options) => options is null
        ? this
        : options with
        {
            Delay = options._delay ?? Delay,
            LinkBytesPerSecond = options.LinkBytesPerSecond ?? LinkBytesPerSecond,
            NicBytesPerSecond = options.NicBytesPerSecond ?? NicBytesPerSecond,
        };
}
