using System.Net;
using System.Net.Sockets;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Trials;

/// <summary>
/// The links of a <see cref="Trial"/>. A proxy in front of each port holds back the bytes of a cut
/// link. As in TCP, nothing is lost: the bytes arrive when the link is healed. Clients count as
/// nodes here, by their names c1, c2 and so on. Any other name that no node has is an
/// <see cref="ArgumentException"/>.
/// </summary>
public sealed class TrialNetwork
{
    private readonly Trial _trial;
    private readonly Lock _gate = new();
    private readonly HashSet<(NodeId From, NodeId To)> _cuts = [];
    private readonly Dictionary<(NodeId From, NodeId To), TimeSpan> _delayByLink = [];
    private readonly Dictionary<string, NodeId[][]> _partitionByName = [];
    private readonly HashSet<string> _usedPartitionNames = [];
    private readonly List<IDisposable> _resources = [];
    private readonly CancellationTokenSource _shutdown = new();
    private TaskCompletionSource _nextChange = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal TrialNetwork(Trial trial) => _trial = trial;

    /// <summary>True while no link is cut or slow.</summary>
    internal bool IsHealthy
    {
        get { lock (_gate) return _cuts.Count + _partitionByName.Count + _delayByLink.Count == 0; }
    }

    /// <summary>Cuts a link in one direction.</summary>
    internal void CutOneWay(NodeId from, NodeId to) => ChangeLinks(() =>
    {
        _trial.CheckNames(from, to);
        _cuts.Add((from, to));
        _trial.Recorder.BeginFault(FormatLink(from, to), RecordedFault.Cut);
    });

    /// <summary>Heals a link in one direction. The bytes that were held back arrive.</summary>
    internal void HealOneWay(NodeId from, NodeId to) => ChangeLinks(() =>
    {
        _trial.Recorder.EndFault(FormatLink(from, to), RecordedFault.Cut);
        _trial.CheckNames(from, to);
        _cuts.Remove((from, to));
    });

    /// <summary>Adds to a link's delay in one direction; a negative time takes it back.</summary>
    internal void SlowOneWay(NodeId from, NodeId to, TimeSpan by) => ChangeLinks(() =>
    {
        _trial.CheckNames(from, to);
        var wasSlow = _delayByLink.Remove((from, to), out var oldDelay);
        if (wasSlow) _trial.Recorder.EndFault(FormatLink(from, to), DescribeDelay(oldDelay));

        var newDelay = oldDelay + by;
        if (newDelay <= TimeSpan.Zero) return;
        _delayByLink[(from, to)] = newDelay;
        _trial.Recorder.BeginFault(FormatLink(from, to), DescribeDelay(newDelay));
    });

    /// <summary>
    /// Divides nodes and clients into groups that cannot reach each other. All that are not named
    /// form one more group.
    /// </summary>
    public void Partition(string name, params NodeId[][] groups) => ChangeLinks(() =>
    {
        foreach (var group in groups) _trial.CheckNames(group);
        _usedPartitionNames.Add(name);
        Heal(name);
        _partitionByName[name] = groups;
        _trial.Recorder.BeginFault(FormatGroups(groups), RecordedFault.CutOff);
    });

    /// <summary>Ends the partition of that name.</summary>
    /// <exception cref="ArgumentException">No partition ever had that name.</exception>
    public void Heal(string name) => ChangeLinks(() =>
    {
        if (!_usedPartitionNames.Contains(name))
            throw new ArgumentException(
                $"The trial has no partition “{name}”: use the name that it was given, or call trial.Heal().");
        if (_partitionByName.Remove(name, out var groups))
            _trial.Recorder.EndFault(FormatGroups(groups), RecordedFault.CutOff);
    });

    /// <summary>Ends all cuts and partitions.</summary>
    internal void HealAll() => ChangeLinks(() =>
    {
        _partitionByName.Keys.ToList().ForEach(Heal);
        foreach (var (from, to) in _cuts.ToList()) HealOneWay(from, to);
    });

    /// <summary>True if the bytes that one node sends reach the other.</summary>
    public bool Connects(NodeId from, NodeId to)
    {
        using var lockScope = _gate.EnterScope();
        _trial.CheckNames(from, to);
        return !FindBlockingFaults(from, to).Any();
    }

    internal static int PortOf(Socket socket) => ((IPEndPoint)socket.LocalEndPoint!).Port;

    /// <summary>A socket on a free port of 127.0.0.1, until the trial ends.</summary>
    internal Socket BindFreePort()
    {
        var socket = DisposeOnClose(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        socket.Bind(new IPEndPoint(IPAddress.Loopback, port: 0));
        return socket;
    }

    internal HttpClient CreateHttpClient(TrialAddress address) =>
        DisposeOnClose(new HttpClient(new TrialHttp()) { BaseAddress = new($"http://{address}") });

    /// <summary>Opens a proxy to a node's port, for one caller or, without one, for all.</summary>
    internal TrialAddress OpenProxy(NodeId? caller, NodeId node, int port)
    {
        var listener = BindFreePort();
        listener.Listen();
        var proxy = new LinkProxy(_trial, caller, node, port, _shutdown.Token);
        _ = Task.Run(() => proxy.AcceptConnections(listener));
        return new(PortOf(listener));
    }

    /// <summary>
    /// The link's extra delay. If it has one, the recorder learns that this fault has affected some
    /// bytes.
    /// </summary>
    internal TimeSpan GetDelayAndMarkUsed(NodeId from, NodeId to)
    {
        using var lockScope = _gate.EnterScope();
        if (_delayByLink.TryGetValue((from, to), out var delay))
            _trial.Recorder.MarkFaultUsed(FormatLink(from, to), DescribeDelay(delay));
        return delay;
    }

    internal async Task WaitForLink(NodeId from, NodeId to, CancellationToken cancel)
    {
        while (true)
        {
            Task nextChange;
            lock (_gate)
            {
                if (!FindBlockingFaults(from, to).Any()) return;
                foreach (var (where, what) in FindBlockingFaults(from, to)) _trial.Recorder.MarkFaultUsed(where, what);

                // A request that is held back gets no reply, so no bytes may ever wait in the
                // opposite direction. If that direction is cut too, its cut also counts as used.
                if (_cuts.Contains((from, to))) _trial.Recorder.MarkFaultUsed(FormatLink(to, from), RecordedFault.Cut);
                nextChange = _nextChange.Task;
            }

            await nextChange.WaitAsync(cancel);
        }
    }

    internal void Close()
    {
        _shutdown.Cancel();
        lock (_gate) _resources.ForEach(resource => resource.Dispose());
    }

    private static string FormatLink(NodeId from, NodeId to) => $"{from} → {to}";

    private static string FormatGroups(NodeId[][] groups) =>
        string.Join(" | ", groups.Select(group => string.Join(' ', group)));

    private static string DescribeDelay(TimeSpan delay) => $"slow by {Words.Time(delay)}";

    /// <summary>The faults that hold back the bytes of a link.</summary>
    private IEnumerable<(string Where, string What)> FindBlockingFaults(NodeId from, NodeId to)
    {
        if (from != to && _cuts.Contains((from, to))) yield return (FormatLink(from, to), RecordedFault.Cut);
        foreach (var groups in _partitionByName.Values)
        {
            if (GroupIndexOf(groups, from) != GroupIndexOf(groups, to))
                yield return (FormatGroups(groups), RecordedFault.CutOff);
        }

        // All nodes that no group names get -1, so they form one more group.
        static int GroupIndexOf(NodeId[][] groups, NodeId node) =>
            Array.FindIndex(groups, group => group.Contains(node));
    }

    private T DisposeOnClose<T>(T resource)
        where T : IDisposable
    {
        using var lockScope = _gate.EnterScope();
        if (_shutdown.IsCancellationRequested) resource.Dispose();
        else _resources.Add(resource);
        return resource;
    }

    /// <summary>Makes a change under the lock, and wakes all that wait for a link.</summary>
    private void ChangeLinks(Action change)
    {
        using var lockScope = _gate.EnterScope();
        change();
        _nextChange.SetResult();
        _nextChange = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
