using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// A harness that remembers every message, and the request that each reply answers. So a test can
/// lose exactly one message, and a failure can name the few messages that caused it. It never looks
/// into a server to judge it.
/// </summary>
internal abstract class PacketHarness : Harness
{
    /// <summary>
    /// A report draws 40 events. Each arrow takes two of them, its send and its arrival, and this
    /// limit leaves room for the remarks beside the nodes' lines.
    /// </summary>
    private const int MaxArrows = 16;
    private const int MaxRemarks = 3;

    /// <summary>A message with more attempts than this is not drawn as context.</summary>
    private const int MaxAttemptsDrawn = 3;

    /// <summary>Each client numbers its steps in a range of its own, of this size.</summary>
    private const int StepNumbersPerClient = 1000;

    private readonly List<Packet> _packets = [];
    private readonly Dictionary<long, Packet> _packetsById = [];
    private readonly Dictionary<(NodeId Caller, NodeId Callee, long Call), Packet> _requestsByCall = [];

    /// <summary>The trace indices of the remarks that the harness itself has written.</summary>
    private readonly HashSet<long> _ownRemarks = [];
    private Func<Packet, bool>? _lossFilter;
    private long _momentCount;
    private bool _hasFailed;

    protected PacketHarness(HarnessOptions options, TraceView view)
        : base(options)
    {
        Run.View = view;
        if (options.TraceLimit == TraceLimit.Unlimited) Recorder = new ReplayRecorder(Run, FieldsOf);
    }

    /// <summary>All messages so far, in the order in which they were sent.</summary>
    public IReadOnlyList<Packet> Packets => _packets;

    private protected override ReplayRecorder? Recorder { get; }

    /// <summary>From now on, the network loses the messages that the rule picks.</summary>
    /// <param name="step">The rule in words, for the list of the test's steps.</param>
    /// <param name="filter">The rule.</param>
    public void LoseMessages(string step, Func<Packet, bool> filter)
    {
        if (ShouldTakeStep(step)) _lossFilter = filter;
    }

    /// <summary>Loses only the next message that the rule picks.</summary>
    /// <inheritdoc cref="LoseMessages" path="/param"/>
    public void LoseNextMessage(string step, Func<Packet, bool> filter) => LoseMessages(step, packet =>
    {
        if (!filter(packet)) return false;
        StopLosing();
        return true;
    });

    /// <summary>Ends <see cref="LoseMessages"/>.</summary>
    public void StopLosing() => _lossFilter = null;

    /// <summary>Delivers one more copy of a message, now.</summary>
    public void Redeliver(Packet packet) => Run.Plan(Run.Now, packet.Delivery.Duplicate());

    /// <summary>Waits for a task, and says whether it has ended in time.</summary>
    public async Task<bool> WaitFor(Task task, TimeSpan timeout) =>
        task.IsCompleted || await Task.WhenAny(task, Sleep(timeout)) == task;

    /// <summary>
    /// Several clients at once, each with its own rounds. Every round is a step with its own random
    /// numbers. If shrinking leaves one out, its client stops there.
    /// </summary>
    public Task RunClientRounds(IEnumerable<NodeId> clients, int rounds, Func<NodeId, Rng, Task> play)
    {
        return Task.WhenAll([.. clients.Select(RunClient)]);

        async Task RunClient(NodeId client, int clientIndex)
        {
            for (var round = 1; round <= rounds; round++)
            {
                var stepNumber = StepNumbersPerClient * (clientIndex + 1) + round;
                if (!ShouldTakeStep(stepNumber, $"round {round} of {client}")) return;
                await play(client, Random.Fork(stepNumber));
            }
        }
    }

    /// <summary>Runs code on a node, so that its awaits and exceptions belong there.</summary>
    public Task<T> RunOnNode<T>(NodeId node, Func<Task<T>> code)
    {
        var completion = new TaskCompletionSource<T>();
        Run[node].Host!.Spawn(async () => completion.SetResult(await code()));
        return completion.Task;
    }

    /// <summary>The moment of the next event that the trace records.</summary>
    public Moment NextMoment()
    {
        _momentCount++;
        return new(_momentCount, Run.Trace.Total, Run.Now);
    }

    /// <summary>Writes a remark beside a node's line.</summary>
    public Moment AddRemark(NodeId node, string text)
    {
        var moment = NextMoment();
        _ownRemarks.Add(moment.RecordIndex);
        Run[node].Host!.Note(TraceKind.Note, text);
        return moment;
    }

    /// <summary>
    /// Fails the test, and reduces its picture to the messages that explain the failure.
    /// </summary>
    /// <param name="kind">The kind of failure. Finer kinds give surer hints.</param>
    /// <param name="violation">The broken property, the headline, and one sentence.</param>
    /// <param name="captions">The events that show the cause. The latest gets the ring.</param>
    /// <param name="context">Further messages, which are drawn if there is room.</param>
    public void ReportViolation(
        string kind, Violation violation, IEnumerable<Caption?> captions, IEnumerable<Packet> context)
    {
        if (_hasFailed) return;
        _hasFailed = true;

        var distinctCaptions = captions.OfType<Caption>().DistinctBy(caption => caption.At.Order).ToList();
        if (Run.Trace.IsOn && distinctCaptions.Count > 0) FocusPicture(distinctCaptions, context);

        var sentenceByRecord = new Dictionary<long, string>();
        foreach (var caption in distinctCaptions) sentenceByRecord.TryAdd(caption.At.RecordIndex, caption.Sentence);
        var verdict = violation with { Explains = record => sentenceByRecord.GetValueOrDefault(record.Index) };

        // A failure that is not marked as certain is shrunk by leaving out steps, never messages. A
        // picture with retries but without their lost messages would puzzle the student.
        ReportFailure(kind, violation.Message, isCertain: false, verdict);
    }

    /// <summary>Boots the nodes.</summary>
    protected abstract void BootNodes();

    /// <summary>Looks at a message as it leaves.</summary>
    protected virtual void OnSend(Packet packet)
    {
    }

    /// <summary>Looks at a message just before its receiver does.</summary>
    protected virtual void OnArrival(Packet packet)
    {
    }

    /// <summary>The fields that a replay shows for a process.</summary>
    protected abstract IEnumerable<(string Field, ReplayView View)> FieldsOf(Process process);

    /// <inheritdoc/>
    protected sealed override void BootServers()
    {
        Run.Network.Sending += NoteSending;
        Run.Network.Arriving += NoteArrival;
        BootNodes();
    }

    private void NoteSending(Delivery delivery)
    {
        var request = delivery.Kind == DeliveryKind.Request
            ? null
            : _requestsByCall.GetValueOrDefault((delivery.To.Id, delivery.From.Id, delivery.CallNumber));
        var packet = new Packet(delivery, NextMoment(), request);
        _packetsById[delivery.MessageId] = packet;
        _packets.Add(packet);
        OnSend(packet);

        if (_lossFilter is not null && _lossFilter(packet))
        {
            delivery.Link.NumbersToLose ??= [];
            delivery.Link.NumbersToLose.Add(delivery.NumberOnLink);
        }
    }

    private void NoteArrival(Delivery delivery)
    {
        var packet = _packetsById[delivery.MessageId];
        packet.Arrivals.Add(NextMoment());
        if (delivery.Kind != DeliveryKind.Reply)
            _requestsByCall[(packet.From, packet.To, delivery.CallNumber)] = packet;
        OnArrival(packet);
    }

    /// <summary>
    /// Narrows the run's picture to the packets with captions. It adds context, the latest first,
    /// for as long as there is room.
    /// </summary>
    private void FocusPicture(List<Caption> captions, IEnumerable<Packet> context)
    {
        var moments = captions.Select(caption => caption.At).ToHashSet();
        var end = moments.MaxBy(moment => moment.Order)!;
        var drawnPackets =
            _packets.FindAll(packet => moments.Contains(packet.SentAt) || packet.Arrivals.Any(moments.Contains));

        // A view picks messages, not packets, and all attempts of a request may share one message.
        var attemptsByMessage = _packets.ToLookup(packet => (object)packet.Message, ReferenceEqualityComparer.Instance);
        var contextMessages = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var candidates = context
            .Where(packet => packet.SentAt.IsBefore(end))
            .OrderByDescending(packet => packet.SentAt.Order);
        foreach (var candidate in candidates)
        {
            var newPackets = attemptsByMessage[candidate.Message].Except(drawnPackets).ToList();
            var arrowCount = drawnPackets.Concat(newPackets).Sum(packet => Math.Max(1, packet.Arrivals.Count));
            if (newPackets.Count > MaxAttemptsDrawn || arrowCount > MaxArrows) continue;

            drawnPackets.AddRange(newPackets);
            contextMessages.Add(candidate.Message);
        }

        var start = moments.Concat(drawnPackets.Select(packet => packet.SentAt)).MinBy(moment => moment.Order)!;
        var markedRecords = moments.Select(moment => moment.RecordIndex).ToHashSet();
        markedRecords.UnionWith(FindRemarks(drawnPackets, start, end).TakeLast(MaxRemarks));
        Run.View = Run.View with
        {
            Nodes = [.. ChooseLanes(drawnPackets).Select(node => node.Name)],
            StartTime = start.Time.SinceStart,
            Shows = contextMessages.Contains,
            Mark = record => markedRecords.Contains(record.Index) ? record.Text : null,
            // The picture rings the last event with a caption as the one that broke the run.
            CanShowViolation = record => record.Index == end.RecordIndex,
        };
    }

    /// <summary>The indices of the notes that these packets' senders wrote in that time.</summary>
    private IEnumerable<long> FindRemarks(List<Packet> packets, Moment start, Moment end) =>
        from record in Run.Trace.Records
        where record.Kind is TraceKind.Note or TraceKind.State
        where !_ownRemarks.Contains(record.Index)
        where record.Index >= start.RecordIndex && record.Index <= end.RecordIndex
        where packets.Exists(packet => packet.From == record.Node)
        select record.Index;

    private List<NodeId> ChooseLanes(List<Packet> packets)
    {
        var lanes = Run.Nodes
            .Select(node => node.Id)
            .Where(node => packets.Exists(packet => packet.From == node || packet.To == node))
            .ToList();

        // A single server goes between its clients, so that their arrows do not cross.
        if (Servers is [var server] && lanes.Count > 1 && lanes.Contains(server))
        {
            lanes.Remove(server);
            lanes.Insert(1, server);
        }

        return lanes;
    }
}
