using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;

namespace Workbook.Sim;

/// <summary>
/// Sets off a run's <see cref="TriggeredFault"/>s. It sees each message and each flush just before
/// it happens, and sorts these actions into kinds, without knowing the system.
/// </summary>
/// <remarks>
/// The shape of a message is a hash of its types, flags and enums. Two actions are of one kind if
/// they have the same shape, respond to the same type of event, and follow actions of equal shape.
/// A trigger favors rare kinds, because a new leader's first message matters more than a heartbeat.
/// </remarks>
internal sealed class Triggers
{
    private const int ShapeDepth = 3;
    private const ulong BlankShape = 1;
    private const ulong TrueShape = 2;
    private const ulong GoldenRatio = 0x9E3779B97F4A7C15;

    private static readonly ConcurrentDictionary<Type, (ulong NameHash, FieldInfo[] Fields)> Layouts = new();

    private readonly List<TriggeredFault> _waitingFaults = [];
    private readonly Dictionary<ulong, int> _countByKind = [];
    private readonly List<Delivery> _deliveries = [];
    private int _actionCount;

    /// <summary>
    /// The message or other event that is being handled. The name of its class enters the hash, so
    /// renaming an event's class changes the faults of a seed.
    /// </summary>
    private object? _cause;
    private ulong _previousShape;
    private Instant? _firedAt;

    public Triggers(Simulation run)
    {
        run.BeforeAction += OnAction;
        run.BeforeEach += simEvent =>
        {
            _cause = simEvent is Delivery delivery ? delivery.Message : simEvent;
            _previousShape = 0;
        };
        run.Network.Arriving += delivery =>
        {
            if (run.Now <= run.FaultsEnd && delivery.From != delivery.To) _deliveries.Add(delivery);
        };
    }

    /// <summary>The messages that a node has received since then, by sender and shape.</summary>
    public IEnumerable<Delivery[]> GroupReceived(Node node, TimeSpan since) => _deliveries
        .Where(delivery => delivery.To == node && delivery.Due.SinceStart >= since)
        .GroupBy(delivery => (delivery.From, HashShape(delivery.Message, ShapeDepth)))
        .Select(group => group.ToArray());

    public void Add(TriggeredFault fault) => _waitingFaults.Add(fault);

    /// <summary>The node is about to send this message or, with null, to flush its disk.</summary>
    private void OnAction(Node node, Delivery? delivery)
    {
        var run = node.Simulation;
        if (run.Now > run.FaultsEnd) return;

        // Only the actions of the node's own code count, and not those of the script.
        if (node.Host is not { } host || SynchronizationContext.Current != host) return;

        var kind = ClassifyAction(delivery);
        _countByKind[kind] = _countByKind.GetValueOrDefault(kind) + 1;
        _actionCount++;

        // At most one trigger fires per instant.
        if (_firedAt == run.Now) return;
        if (delivery is not null && !run.Network.Connects(node.Id, delivery.To.Id)) return;

        var rarity = Math.Sqrt((double)_actionCount / _countByKind[kind]);
        for (var index = _waitingFaults.Count - 1; index >= 0; index--)
        {
            var fault = _waitingFaults[index];
            if (run.Now.SinceStart > fault.At + fault.MaxWait)
            {
                _waitingFaults.RemoveAt(index);
                continue;
            }

            // The hash serves as a random number that is fixed for this trigger and this kind.
            var threshold = fault.Chance * rarity * ulong.MaxValue;
            var isPicked = MixHashes(kind, fault.Salt) < threshold;
            if (!isPicked) continue;
            if (!fault.TryFire(node, delivery)) continue;

            _waitingFaults.RemoveAt(index);
            _firedAt = run.Now;
            if (host.IsOver) throw new ProcessCrashedException();
            return;
        }
    }

    /// <summary>Returns the action's kind, and remembers its shape for the next action.</summary>
    private ulong ClassifyAction(Delivery? delivery)
    {
        var shape = HashShape(delivery?.Message, ShapeDepth);
        var context = MixHashes(HashShape(_cause, depth: 0), _previousShape);
        _previousShape = shape;
        return MixHashes(context, shape);
    }

    /// <summary>
    /// A hash of a value's types, flags and enums, without its numbers and texts. So a granted vote
    /// differs from a refused one, but not from the vote of another term.
    /// </summary>
    private static ulong HashShape(object? value, int depth)
    {
        switch (value)
        {
            case null or false or string:
                return BlankShape;
            case true:
                return TrueShape;
            case Enum choice:
                return (ulong)choice.GetHashCode();
            case IReadOnlyList<object> list when depth > 0 && list.Count > 0:
                return HashShape(list[^1], depth - 1);
            case IEnumerable:
                return BlankShape;
        }

        var (shape, fields) = Layouts.GetOrAdd(value.GetType(), LayoutOf);
        if (depth == 0) return shape;
        foreach (var field in fields) shape = MixHashes(shape, HashShape(field.GetValue(value), depth - 1));
        return shape;
    }

    private static (ulong NameHash, FieldInfo[] Fields) LayoutOf(Type type)
    {
        // Unlike a string's own hash, a fork's seed is the same in every process.
        var nameHash = new Rng(0).Fork(type.Name).Seed;
        var fields = type.GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
            .Where(IsPartOfShape)
            .OrderBy(field => field.Name, StringComparer.Ordinal);
        return (nameHash, [.. fields]);
    }

    /// <summary>Only read-only properties count, because a cache may differ in a replay.</summary>
    private static bool IsPartOfShape(FieldInfo field)
    {
        var isReadOnlyProperty = field.IsInitOnly && field.Name.EndsWith("BackingField", StringComparison.Ordinal);
        if (!isReadOnlyProperty) return false;
        return field.FieldType.IsEnum || !field.FieldType.IsValueType || field.FieldType == typeof(bool);
    }

    private static ulong MixHashes(ulong first, ulong second)
    {
        var hash = (first * 31 + second + 1) * GoldenRatio;
        return (hash ^ (hash >> 32)) * GoldenRatio;
    }
}
