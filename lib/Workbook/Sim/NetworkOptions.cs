namespace Workbook.Sim;

/// <summary>
/// How the network treats messages. Rates are probabilities for each message, from 0 to 1.
/// </summary>
public sealed record NetworkOptions
{
    /// <summary>The time that messages spend in transit.</summary>
    public Delay Delay { get; init; } = Delay.Uniform(0.5.Milliseconds(), 1.5.Milliseconds());

    /// <summary>The share of messages that are lost.</summary>
    public double Loss { get; init; }

    /// <summary>The share of messages that arrive twice.</summary>
    public double Duplication { get; init; }

    /// <summary>
    /// The share of messages that are held up by <see cref="Straggling"/> on top, and so overtaken.
    /// </summary>
    public double Reordering { get; init; }

    /// <summary>
    /// The share of answers, sent by <see cref="Sender.Reply"/>, that are held up in the same way,
    /// besides.
    /// </summary>
    public double AnswerReordering { get; init; }

    /// <summary>How long messages that are held up wait on top.</summary>
    public Delay Straggling { get; init; } = Delay.Uniform(TimeSpan.Zero, 200.Milliseconds());

    /// <summary>
    /// Keeps messages from one node to another in the order they were sent, as one TCP connection
    /// does.
    /// </summary>
    public bool InOrder { get; init; }

    /// <summary>Bytes a second on each link; null is unbounded.</summary>
    public double? LinkBytesPerSecond { get; init; }

    /// <summary>
    /// Bytes a second through each node's network card, each way; null is unbounded.
    /// </summary>
    public double? CardBytesPerSecond { get; init; }
}
