using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>A point in a run.</summary>
/// <param name="Order">Counts the moments of the run, because many share one time.</param>
/// <param name="RecordIndex">The index of its record, if the run keeps a trace.</param>
/// <param name="Time">The virtual time.</param>
internal sealed record Moment(long Order, long RecordIndex, Instant Time)
{
    /// <summary>
    /// Whether this moment comes first. Null stands for an event that has not happened yet, so
    /// every moment is before null.
    /// </summary>
    public bool IsBefore(Moment? other) => other is null || Order < other.Order;
}

/// <summary>A numbered sentence under a picture, about the event at that moment.</summary>
internal sealed record Caption(Moment At, string Sentence);

/// <summary>One message on the network, and its fate.</summary>
/// <param name="delivery">The message with its two ends.</param>
/// <param name="sentAt">The moment at which it was sent.</param>
/// <param name="request">The request that it answers, if any.</param>
internal sealed class Packet(Delivery delivery, Moment sentAt, Packet? request)
{
    public NodeId From => delivery.From.Id;

    public NodeId To => delivery.To.Id;

    public Delivery Delivery => delivery;

    public Message Message => delivery.Message;

    public Moment SentAt => sentAt;

    public Packet? Request => request;

    /// <summary>The request of this exchange, whether this is that request or its reply.</summary>
    public Packet RequestOrSelf => request ?? this;

    /// <summary>Empty while it travels, or if it is lost. A duplicate arrives twice.</summary>
    public List<Moment> Arrivals { get; } = [];

    public Moment? ArrivedAt => Arrivals.FirstOrDefault();

    /// <summary>A caption at the arrow's head, or at its tail if it has not arrived.</summary>
    public Caption ToCaption(string sentence) => new(ArrivedAt ?? SentAt, sentence);
}
