namespace Workbook.Sim;

/// <summary>
/// The one-way connection between two nodes. It has its own random stream, so the messages of one
/// link do not affect the draws of another.
/// </summary>
internal sealed class Link(Node from, Node to, Rng random)
{
    private Rng? _fate;

    public Node From => from;

    public Node To => to;

    /// <summary>Draws the delays, one for each message.</summary>
    public Rng Delays => random;

    /// <summary>
    /// Draws whether a message is lost, duplicated or held up. It is a separate stream, so these
    /// draws do not change other messages' delays.
    /// </summary>
    public Rng Fate => _fate ??= random.Fork("fate");

    public Lane Lane { get; } = new();

    /// <summary>The number of messages sent over this link.</summary>
    public int Sent { get; set; }

    /// <summary>The numbers of future messages that will be lost; null for none.</summary>
    public HashSet<int>? Lost { get; set; }

    /// <summary>Messages that were stopped on their way, with the time they still need.</summary>
    public List<(Delivery Delivery, TimeSpan Left)>? Parked { get; set; }

    public bool IsCut { get; set; }

    /// <summary>A delay of its own; null takes the network's.</summary>
    public Delay? Delay { get; set; }

    /// <summary>The extra delay of each message.</summary>
    public TimeSpan Slowness { get; set; }

    /// <summary>The arrival time of the latest message, on a link that keeps order.</summary>
    public Instant LastArrival { get; set; }

    /// <summary>The messages that wait to be put on the wire.</summary>
    public ServiceQueue Wire { get; } = new();
}

/// <summary>The links from one node, found by their other end's name.</summary>
internal sealed class Links(Node from)
{
    private const int Slots = 8;

    private readonly Dictionary<NodeId, Link> _all = [];
    private readonly Link?[] _recent = new Link?[Slots];

    /// <summary>
    /// The link to a node. The lookup is fastest when the name is the same string object as last
    /// time, as it usually is.
    /// </summary>
    public Link this[NodeId to]
    {
        get
        {
            var slot = string.IsNullOrEmpty(to.Name) ? 0 : to.Name[^1] % Slots;
            if (_recent[slot] is { } recent && ReferenceEquals(recent.To.Id.Name, to.Name)) return recent;
            if (!_all.TryGetValue(to, out var link)) _all[to] = link = Open(to);
            return _recent[slot] = link;
        }
    }

    private Link Open(NodeId to)
    {
        var simulation = from.Simulation;
        return new Link(from, Receiver(to), simulation.Network.Random.Fork(from.Id.Name).Fork(to.Name));
    }

    private Node Receiver(NodeId to)
    {
        try
        {
            return from.Simulation[to];
        }
        catch (ArgumentException unknown) when (SynchronizationContext.Current is SimulatedHost { IsReaders: true })
        {
            var isFirstBoot = from.Program is null;
            var mistake = isFirstBoot
                ? $"{unknown.Message} Add runs Start at once, so await Sleep(TimeSpan.Zero) before the first message."
                : unknown.Message;
            BlindSpot.OnMistake(from, mistake);
            throw new ArgumentException(mistake);
        }
    }
}
