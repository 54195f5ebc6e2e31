using Workbook.Draw;
using Workbook.Rpc;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The harness of the lock lab's part C: the library's server and clerks, and a reader's lock. A
/// client holds a lock from the return of <c>Acquire</c> to the call of <c>Release</c>.
/// </summary>
internal sealed class LockHarness(
    HarnessOptions options, Func<VersionClerk, string, LabLock> make, Func<LockHarness, Task> script)
    : PacketHarness(options, LockLabView.View with { Title = "A lock" })
{
    /// <summary>The name of the lock in tests that have only one.</summary>
    public const string DefaultLock = "door";

    /// <summary>A lock may stay free for this long while a client waits for it.</summary>
    private static readonly TimeSpan MaxWait = 5.Seconds();

    private static readonly Property MutualExclusion = new(
        "Mutual exclusion", "At most one client holds a lock.", "Two clients hold the lock");

    private static readonly Property Progress = new(
        "Progress", "If nobody holds a lock, a client that waits for it gets it.", "Nobody gets the lock",
        PropertyKind.Liveness);

    private readonly Dictionary<(NodeId Client, string Name), LabLock> _locks = [];
    private readonly List<Turn> _turns = [];

    public override IReadOnlyList<NodeId> Servers { get; } = [VersionHarness.Server];

    /// <summary>Boots one more client: c1, c2…</summary>
    public NodeId NewClient() => Run.Add($"c{Run.Nodes.Count}", () => new LibraryVersionClerk()).Id;

    public async Task Acquire(NodeId client, string name = DefaultLock)
    {
        var turn = new Turn(client, name, NextMoment());
        _turns.Add(turn);
        var acquiring = RunOnNode(client, async () =>
        {
            await LockOf(client, name).Acquire();
            var holder = HolderOf(name);
            turn.AcquiredAt = AddRemark(client, $"holds {name}");
            if (holder is not null) ReportTwoHolders(holder, turn);
            return true;
        });
        while (!await WaitFor(acquiring, 1.Seconds()))
        {
            var lastRelease = _turns.Where(other => other.Name == name).Max(other => other.ReleasedAt?.Time);
            var waitingTime = Run.Now - turn.AskedAt.Time;
            var freeTime = Run.Now - (lastRelease ?? turn.AskedAt.Time);
            if (HolderOf(name) is null && freeTime >= MaxWait && waitingTime >= MaxWait) ReportStuckClient(turn);
        }
    }

    public async Task Release(NodeId client, string name = DefaultLock)
    {
        var turn = _turns.FindLast(turn => turn.Client == client && turn.Name == name)!;
        turn.ReleasedAt = AddRemark(client, $"releases {name}");
        var releasing = RunOnNode(client, async () =>
        {
            await LockOf(client, name).Release();
            return true;
        });
        if (!await WaitFor(releasing, MaxWait)) ReportStuckRelease(turn, turn.ReleasedAt);
    }

    /// <summary>Acquires the lock, holds it for a while, and releases it.</summary>
    public async Task TakeTurn(NodeId client, TimeSpan holdTime, string name = DefaultLock)
    {
        await Acquire(client, name);
        await Sleep(holdTime);
        await Release(client, name);
    }

    protected override void BootNodes() => Run.Add(VersionHarness.Server, () => new VersionServer());

    protected override Task RunScript() => script(this);

    private protected override string? FindShortcut() => _turns
        .Where(turn => turn.AcquiredAt is not null)
        .DistinctBy(turn => (turn.Client, turn.Name))
        .Where(firstTurn => !PacketsOf(firstTurn).Exists(IsSuccessfulPut))
        .Select(turn => $"{turn.Client} has held {turn.Name} without a successful put. Keep the lock in the store.")
        .FirstOrDefault();

    protected override IEnumerable<(string Field, ReplayView View)> FieldsOf(Process process)
    {
        var fields = LockLabView.FieldsOf(process).ToList();
        foreach (var (key, handle) in _locks)
        {
            if (key.Client != process.Self) continue;
            foreach (var (field, view) in ProcessFields.OfStudentClass(handle))
                fields.Add(($"{key.Name}.{field}", view));
        }

        return fields;
    }

    private static bool IsPutReply(Packet packet) => packet.Request?.Message is PutVersion;

    private static bool IsGetReply(Packet packet) => packet.Request?.Message is GetVersion;

    private static bool IsDeliveredGetReply(Packet packet) => IsGetReply(packet) && packet.ArrivedAt is not null;

    /// <summary>Without a retry, a call has only a request and a reply.</summary>
    private static bool HasRetry(List<Packet> callPackets) => callPackets.Count > 2;

    private static bool IsSuccessfulPut(Packet packet) =>
        packet is { Request.Message: PutVersion, Message: VersionReply { Result: VersionResult.Done } };

    private static PutVersion PutOf(Packet reply) => (PutVersion)reply.Request!.Message;

    private static Caption? DescribePut(Packet? reply)
    {
        if (reply is null) return null;

        var put = PutOf(reply);
        return reply.Request!.ToCaption(
            $"{reply.To} puts “{put.Value}” into {put.Key}, which now has version {put.Version + 1}.");
    }

    private static Caption? DescribeGet(Packet? reply) => reply is { Request.Message: GetVersion get }
        ? reply.ToCaption($"{reply.To} reads {get.Key}, and gets {LockLabView.LabelOf(reply.Message)}.")
        : null;

    private LabLock LockOf(NodeId client, string name)
    {
        if (_locks.TryGetValue((client, name), out var handle)) return handle;

        var clerk = Run.Process<VersionClerk>(client);
        handle = RequireInstance(make(clerk, name), "lock").AttachTo(Run[client].Host!);
        _locks[(client, name)] = handle;
        return handle;
    }

    private Turn? HolderOf(string name) =>
        _turns.Find(turn => turn.Name == name && turn is { AcquiredAt: not null, ReleasedAt: null });

    /// <summary>A client's requests between two moments, and the replies to them.</summary>
    private List<Packet> PacketsOf(NodeId client, Moment since, Moment? until) =>
    [
        .. from packet in Packets
           let request = packet.RequestOrSelf
           where request.From == client && since.IsBefore(request.SentAt) && request.SentAt.IsBefore(until)
           select packet,
    ];

    private List<Packet> PacketsOf(Turn turn) => PacketsOf(turn.Client, turn.AskedAt, turn.AcquiredAt);

    /// <summary>
    /// Either one holder has never written the key, or somebody has overwritten it.
    /// </summary>
    private void ReportTwoHolders(Turn first, Turn second)
    {
        var firstPut = PacketsOf(first).FindLast(IsSuccessfulPut);
        var secondPut = PacketsOf(second).FindLast(IsSuccessfulPut);
        var finding = FindCause();

        var sentence = $"{second.Client}'s Acquire returns while {first.Client} still holds {first.Name}.";
        Caption?[] captions =
        [
            DescribePut(firstPut),
            DescribePut(secondPut),
            .. finding.Captions,
            new(first.AcquiredAt!, $"{first.Client}'s Acquire returns."),
            new(second.AcquiredAt!, $"{second.Client}'s Acquire returns, too."),
        ];
        Packet?[] context = [.. finding.Context, firstPut, secondPut];
        ReportViolation(finding.Kind, new(MutualExclusion, sentence), captions, context.OfType<Packet>());

        Finding FindCause()
        {
            if (secondPut is null) return ExplainMissingPut(second, rivalPut: firstPut);
            if (firstPut is null) return ExplainMissingPut(first, rivalPut: secondPut);
            return ExplainOverwrite(firstPut, secondPut, second);
        }
    }

    private Finding ExplainMissingPut(Turn turn, Packet? rivalPut)
    {
        var packets = PacketsOf(turn);
        if (packets.Count == 0) return new("Two holders, no request", Captions: [], Context: []);

        var lastPacket = packets[^1];
        var puts = packets.FindAll(packet => packet.RequestOrSelf.Message is PutVersion);
        var lastRequest = lastPacket.Request?.Message;
        var attempts = puts.FindAll(packet => ReferenceEquals(packet.RequestOrSelf.Message, lastRequest));
        if (HasRetry(attempts))
            return new("Two holders after Maybe", [.. LockLabView.DescribeLoss(attempts)], attempts.TakeLast(3));
        if (attempts.Count > 0)
        {
            var refusal = lastPacket.ToCaption($"The server refuses {turn.Client}'s put.");
            return new("Two holders after a refusal", [refusal], attempts);
        }

        var ownMessages = Packets.Where(packet => packet.From == turn.Client).Select(packet => packet.Message);
        var ownValues = ownMessages.OfType<PutVersion>().Select(put => put.Value);
        var isSameName = rivalPut is not null && ownValues.Contains(PutOf(rivalPut).Value);
        return new(
            isSameName ? "Two holders, one name" : "Two holders without a put",
            [.. LockLabView.DescribeLoss(puts), DescribeGet(packets.FindLast(IsDeliveredGetReply))],
            packets.TakeLast(2));
    }

    private Finding ExplainOverwrite(Packet firstPut, Packet secondPut, Turn secondTurn)
    {
        var key = PutOf(secondPut).Key;
        if (PutOf(firstPut).Key != key) return new("Two holders, two keys", Captions: [], Context: []);

        var putBetween = Packets
            .Where(packet => IsSuccessfulPut(packet) && PutOf(packet).Key == key)
            .LastOrDefault(
                packet => firstPut.SentAt.IsBefore(packet.SentAt) && packet.SentAt.IsBefore(secondPut.SentAt));
        if (putBetween is null)
        {
            var packets = PacketsOf(secondTurn);
            var lastRead = packets.FindLast(IsDeliveredGetReply);
            return new("Holder is overwritten", [DescribeGet(lastRead)], packets.TakeLast(4));
        }

        var releaser = putBetween.To;
        var releasedAt = _turns.FindLast(turn => turn.Client == releaser && turn.ReleasedAt is not null)?.ReleasedAt;
        var releasePackets = releasedAt is null ? [] : PacketsOf(releaser, releasedAt, putBetween.Request!.SentAt);
        Caption?[] captions = [.. LockLabView.DescribeLoss(releasePackets), DescribePut(putBetween)];
        return new("Freed by another", captions, [putBetween]);
    }

    /// <summary>
    /// A Release that in the end only reads the key, while another client holds the lock, waits for
    /// that client.
    /// </summary>
    private void ReportStuckRelease(Turn turn, Moment releasedAt)
    {
        var packets = PacketsOf(turn.Client, releasedAt, until: null);
        var firstPackets = packets.Take(8).ToList();
        var sentence = $"{turn.Client}'s Release has not returned for {Words.Time(MaxWait)}.";
        Caption?[] captions =
            [new(releasedAt, $"{turn.Client} calls Release."), .. LockLabView.DescribeLoss(firstPackets)];

        if (HolderOf(turn.Name) is { AcquiredAt: { } acquiredAt } holder
            && PacketsOf(turn.Client, acquiredAt, until: null) is { Count: >= 4 } laterPackets
            && laterPackets.TakeLast(4).All(packet => packet.RequestOrSelf.Message is GetVersion))
        {
            sentence += $" It keeps reading {turn.Name}, although {holder.Client} holds that lock by now.";
            var nextTurn = new Caption(acquiredAt, $"{holder.Client}'s Acquire returns.");
            Report("Release waits", [.. captions, nextTurn, DescribeGet(laterPackets.Find(IsDeliveredGetReply))]);
        }
        else
        {
            Report("Release never returns", captions);
        }

        void Report(string kind, Caption?[] shown)
        {
            var violation = new Violation(Property.Answered, sentence)
            {
                Headline = "Release never returns",
                IsLiveness = true,
            };
            ReportViolation(kind, violation, shown, firstPackets);
        }
    }

    /// <summary>
    /// Reports a client that waits for a free lock. The explanation begins at the last successful
    /// put into the key that this client keeps reading.
    /// </summary>
    private void ReportStuckClient(Turn waiter)
    {
        var packets = PacketsOf(waiter);
        var lastGet = packets.FindLast(IsDeliveredGetReply)?.Request!.Message as GetVersion;
        var put = Packets.Where(IsSuccessfulPut)
            .LastOrDefault(reply => lastGet is null || PutOf(reply).Key == lastGet.Key);
        var writer = _turns.FindLast(turn => turn.Client == put?.To && turn.AskedAt.IsBefore(put.Request!.SentAt));
        var packetsSincePut = packets.FindAll(packet => put is null || put.SentAt.IsBefore(packet.SentAt));
        var nextRead = packetsSincePut.Find(IsDeliveredGetReply);

        // The writer is the turn that made the last put. It may still wait in Acquire, or hold
        // another lock under the same key, or have called Release without changing the key.
        if (writer is { AcquiredAt: null })
        {
            Fail($"{writer.Client} waits for itself", ExplainUnnoticedPut(writer, put!));
        }
        else if (writer is { ReleasedAt: null })
        {
            var otherLock = new Caption(writer.AcquiredAt, $"{writer.Client} holds {writer.Name}.");
            Fail("One lock blocks another", new("Locks share a key", [otherLock, DescribeGet(nextRead)], Context: []));
        }
        else if (writer is not null && put!.Request!.SentAt.IsBefore(writer.ReleasedAt))
        {
            var finding = ExplainFailedRelease(writer.Client, writer.ReleasedAt, packetsSincePut);
            Fail("Release does not free the lock", finding);
        }
        else if (packetsSincePut.Find(IsPutReply) is { } refusal)
        {
            var sentence = $"The server refuses {waiter.Client}'s put for version {PutOf(refusal).Version}.";
            Caption?[] captions = [DescribeGet(nextRead), refusal.ToCaption(sentence)];
            Fail(Progress.Headline, new("Acquire is refused", captions, packetsSincePut.Take(6)));
        }
        else
        {
            var kind = put is null ? "New lock is not taken" : "Stays free";
            Fail(Progress.Headline, new(kind, [DescribeGet(nextRead)], packetsSincePut.Take(6)));
        }

        void Fail(string headline, Finding finding)
        {
            var sentence = $"{waiter.Client} has waited {Words.Time(MaxWait)} for {waiter.Name}, "
                + "although no other client is using it.";
            var violation = new Violation(Progress, sentence) { Headline = headline, IsLiveness = true };
            ReportViolation(finding.Kind, violation, [DescribePut(put), .. finding.Captions], finding.Context);
        }
    }

    private Finding ExplainUnnoticedPut(Turn writer, Packet put)
    {
        var packets = PacketsOf(writer);
        var attempts = packets.FindAll(packet => packet.RequestOrSelf.Message == PutOf(put));
        var nextRead = packets.Find(packet => IsGetReply(packet) && put.SentAt.IsBefore(packet.SentAt));
        var kind = HasRetry(attempts) ? "Waits for itself" : "Ignores its success";
        return new(kind, [.. LockLabView.DescribeLoss(attempts), DescribeGet(nextRead)], attempts);
    }

    private Finding ExplainFailedRelease(NodeId holder, Moment releasedAt, List<Packet> waiterPackets)
    {
        var nextTurn = _turns.Find(turn => turn.Client == holder && releasedAt.IsBefore(turn.AskedAt));
        var releasePackets = PacketsOf(holder, releasedAt, nextTurn?.AskedAt);
        var refusal = releasePackets.FindLast(IsPutReply);
        var releaseEnd = refusal?.SentAt ?? releasedAt;
        var nextRead = waiterPackets.Find(packet => IsGetReply(packet) && releaseEnd.IsBefore(packet.SentAt));
        Caption?[] captions =
        [
            new(releasedAt, $"{holder} calls Release."),
            refusal?.ToCaption($"The server answers its put for version {PutOf(refusal).Version} with "
                + $"{LockLabView.LabelOf(refusal.Message)}."),
            DescribeGet(nextRead),
        ];
        return new(refusal is null ? "Release puts nothing" : "Release is refused", captions, releasePackets);
    }

    /// <summary>
    /// A kind of failure, the events that show it, and further packets to draw. The context is cut
    /// to a few packets, so that the picture stays small.
    /// </summary>
    private sealed record Finding(string Kind, Caption?[] Captions, IEnumerable<Packet> Context);

    /// <summary>One client's use of a lock, from its call of <c>Acquire</c>.</summary>
    private sealed record Turn(NodeId Client, string Name, Moment AskedAt)
    {
        public Moment? AcquiredAt { get; set; }

        public Moment? ReleasedAt { get; set; }
    }
}
