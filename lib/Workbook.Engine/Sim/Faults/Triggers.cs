using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;

namespace Workbook.Sim;

/// <summary>
/// Sets off a run's <see cref="TriggeredFault"/>s. It sees each message and each flush just before
/// it happens, and sorts these actions into kinds, without knowing the system.
/// </summary>
/// <remarks>
/// Two actions are of one kind if they have the same shape, and follow the same event and action.
/// A trigger favors rare kinds, because a new leader's first message matters more than a heartbeat.
/// </remarks>
internal sealed class Triggers
{
    private const int Depth = 3;

    private static readonly ConcurrentDictionary<Type, (ulong Name, FieldInfo[] Fields)> Layouts = new();

    private readonly List<TriggeredFault> _waiting = [];
    private readonly Dictionary<ulong, int> _counts = [];
    private readonly List<Delivery> _arrived = [];
    private int _total;
    private object? _cause;
    private ulong _previous;
    private Instant? _firedAt;

    public Triggers(Simulation run)
    {
        run.Acting += Before;
        run.BeforeEach += next => (_cause, _previous) = (next is Delivery delivery ? delivery.Message : next, 0);
        run.Network.Arriving += delivery =>
        {
            if (run.Now <= run.FaultsEnd && delivery.From != delivery.To) _arrived.Add(delivery);
        };
    }

    /// <summary>The messages that a node has received since then, by sender and shape.</summary>
    public IEnumerable<Delivery[]> Received(Node node, TimeSpan since) => _arrived
        .Where(delivery => delivery.To == node && delivery.Due.SinceStart >= since)
        .GroupBy(delivery => (delivery.From, Shape(delivery.Message, Depth)), (_, alike) => alike.ToArray());

    public void Add(TriggeredFault fault) => _waiting.Add(fault);

    /// <summary>The node is about to send this message or, with null, to flush its disk.</summary>
    private void Before(Node node, Delivery? sending)
    {
        var run = node.Simulation;
        if (run.Now > run.FaultsEnd || node.Host is not { } life || SynchronizationContext.Current != life) return;
        var shape = Shape(sending?.Message, Depth);
        var kind = Mix(Mix(Shape(_cause, 0), _previous), shape);
        _previous = shape;
        var count = _counts[kind] = _counts.GetValueOrDefault(kind) + 1;
        var rarity = Math.Sqrt((double)++_total / count);
        if (_firedAt == run.Now || (sending is not null && !run.Network.Connects(node.Id, sending.To.Id))) return;
        for (var index = _waiting.Count - 1; index >= 0; index--)
        {
            var fault = _waiting[index];
            if (run.Now.SinceStart > fault.At + fault.Wait)
            {
                _waiting.RemoveAt(index);
            }
            else if (Mix(kind, fault.Choice) < fault.Chance * rarity * ulong.MaxValue && fault.TryFire(node, sending))
            {
                _waiting.RemoveAt(index);
                _firedAt = run.Now;
                if (life.IsOver) throw new LifeIsOverException();
                return;
            }
        }
    }

    /// <summary>
    /// A hash of a value's types, flags and enums, without its numbers and texts. So a granted vote
    /// differs from a refused one, but not from the vote of another term.
    /// </summary>
    private static ulong Shape(object? value, int depth)
    {
        switch (value)
        {
            case null or false or string:
                return 1;
            case true:
                return 2;
            case Enum choice:
                return (ulong)choice.GetHashCode();
            case IEnumerable:
                return depth > 0 && value is IReadOnlyList<object> and [.., var last] ? Shape(last, depth - 1) : 1;
        }

        var (shape, fields) = Layouts.GetOrAdd(value.GetType(), LayoutOf);
        if (depth == 0) return shape;
        foreach (var field in fields) shape = Mix(shape, Shape(field.GetValue(value), depth - 1));
        return shape;
    }

    /// <summary>Only read-only properties count, because a cache may differ in a replay.</summary>
    private static (ulong, FieldInfo[]) LayoutOf(Type type) => (
        new Rng(0).Fork(type.Name).Seed,
        [.. type.GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
            .Where(field => field.IsInitOnly && field.Name.EndsWith("BackingField", StringComparison.Ordinal))
            .Where(field => field.FieldType.IsEnum || !field.FieldType.IsValueType || field.FieldType == typeof(bool))
            .OrderBy(field => field.Name, StringComparer.Ordinal)]);

    private static ulong Mix(ulong first, ulong second)
    {
        var mixed = (first * 31 + second + 1) * 0x9E3779B97F4A7C15;
        return (mixed ^ (mixed >> 32)) * 0x9E3779B97F4A7C15;
    }
}
