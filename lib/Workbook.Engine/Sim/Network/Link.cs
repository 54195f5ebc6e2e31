namespace Workbook.Sim;

/// <summary>
/// The one-way connection between two nodes. It has its own random stream, so the messages of one
/// link do not affect the draws of another.
/// </summary>
internal sealed class Link(Node from, Node to, Rng random)
{
    private Rng? _faultRandom;

    public Node From => from;

    public Node To => to;

    /// <summary>Draws the delays, one for each message.</summary>
    public Rng DelayRandom => random;

    /// <summary>
    /// Draws whether a message is lost, duplicated or held up. It is a separate stream, so these
    /// draws do not change other messages' delays.
    /// </summary>
    public Rng FaultRandom => _faultRandom ??= random.Fork("fate");

    /// <summary>Holds the priority of this link's messages, under a priority schedule.</summary>
    public Lane Lane { get; } = new();

    /// <summary>The number of messages sent over this link.</summary>
    public int SentCount { get; set; }

    /// <summary>The numbers of future messages that will be lost; null for none.</summary>
    public HashSet<int>? NumbersToLose { get; set; }

    /// <summary>Messages that were stopped on their way, with the time they still need.</summary>
    public List<(Delivery Delivery, TimeSpan TimeLeft)>? Parked { get; set; }

    /// <summary>One object for each cut that holds now; null while the link works.</summary>
    public List<object>? CutCauses { get; set; }

    public bool IsCut => CutCauses is not null;

    /// <summary>A delay of its own; null takes the network's.</summary>
    public Delay? Delay { get; set; }

    /// <summary>The extra delay of each message.</summary>
    public TimeSpan ExtraDelay => new(Math.Max(0, (DelayOfScript + DelayOfFaults).Ticks));

    public TimeSpan DelayOfScript { get; set; }

    public TimeSpan DelayOfFaults { get; set; }

    /// <summary>The arrival time of the latest message, on a link that keeps order.</summary>
    public Instant LastArrival { get; set; }

    /// <summary>The messages that wait to be put on the wire.</summary>
    public ServiceQueue TransmitQueue { get; } = new();
}

/// <summary>The links from one node, found by their other end's name.</summary>
internal sealed class Links(Node from)
{
    private const int CacheSize = 8;

    private readonly Dictionary<NodeId, Link> _linkByReceiver = [];

    /// <summary>A direct-mapped cache, indexed by the last character of the name.</summary>
    private readonly Link?[] _cache = new Link?[CacheSize];

    /// <summary>The links that have been looked up so far.</summary>
    public IEnumerable<Link> Used => _linkByReceiver.Values;

    /// <summary>
    /// The link to a node. The lookup is fastest when the name is the same string object as last
    /// time, as it usually is.
    /// </summary>
    public Link this[NodeId to]
    {
        get
        {
            var slot = string.IsNullOrEmpty(to.Name) ? 0 : to.Name[^1] % CacheSize;
            if (_cache[slot] is { } cachedLink && ReferenceEquals(cachedLink.To.Id.Name, to.Name)) return cachedLink;

            if (!_linkByReceiver.TryGetValue(to, out var link))
            {
                link = CreateLink(to);
                _linkByReceiver[to] = link;
            }

            _cache[slot] = link;
            return link;
        }
    }

    private Link CreateLink(NodeId to)
    {
        var receiver = FindReceiver(to);
        var random = from.Simulation.Network.Random.Fork(from.Id.Name).Fork(to.Name);
        return new Link(from, receiver, random);
    }

    private Node FindReceiver(NodeId to)
    {
        try
        {
            return from.Simulation[to];
        }
        catch (ArgumentException error) when (SynchronizationContext.Current is SimulatedHost { RunsUserCode: true })
        {
            // A node learns its program's type only when its first boot has ended.
            var isFirstBoot = from.ProcessType is null;
            var mistake = isFirstBoot
                ? $"{error.Message} Add runs Start at once, so await Sleep(TimeSpan.Zero) before the first message."
                : error.Message;
            BlindSpot.OnMistake(from, mistake);
            throw new ArgumentException(mistake);
        }
    }
}
