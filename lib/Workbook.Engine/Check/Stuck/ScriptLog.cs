using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Keeps the facts that explain a script's run, and that its trace lacks. Only a run with a trace
/// has a log, so an exploration does not pay for it.
/// </summary>
internal sealed class ScriptLog
{
    private const int MaxWrongReplies = 3;

    private readonly Simulation _run;
    private readonly Dictionary<Process, List<NodeField>> _atBoot = new(ReferenceEqualityComparer.Instance);
    private readonly List<(TimeSpan At, WrongReply Wrong)> _wrongReplies = [];

    public ScriptLog(Simulation run)
    {
        _run = run;
        run.Booting += process => _atBoot[process] = NodeFields.Read(process);
        run.Calling += (host, call, request) => Calls.Add(new(host, call, request));
        run.Discarding += wrong => _wrongReplies.Add((run.Now.SinceStart, wrong));
        run.Network.Sending += delivery => Messages[delivery.MessageId] = delivery;
    }

    /// <summary>One attempt of a request.</summary>
    public sealed record Call(SimulatedHost Host, PendingCall Pending, Message Request);

    public List<Call> Calls { get; } = [];

    /// <summary>All messages, by their ids in the trace.</summary>
    public Dictionary<long, Delivery> Messages { get; } = [];

    public IEnumerable<Mark> MarkWrongReplies() => _wrongReplies.Select(reply => new Mark(
        reply.Wrong.Caller.Name,
        reply.At,
        $"expects {reply.Wrong.Expected.Name}, not {reply.Wrong.Reply.GetType().Name}"));

    public IEnumerable<string> DescribeWrongReplies() => _wrongReplies.Select(reply => reply.Wrong)
        .DistinctBy(wrong => (wrong.Expected, wrong.Reply.GetType()))
        .Take(MaxWrongReplies)
        .Select(wrong => $"{wrong.Callee} answered {wrong.Request.GetType().Name} with {wrong.Reply.GetType().Name}, "
            + $"but {wrong.Caller}'s call expects {wrong.Expected.Name}, so that counts as no reply.");

    /// <summary>The faults that really struck, planned or not, each at its first time.</summary>
    public List<(TimeSpan At, string Clause)> ListFaults()
    {
        var words = new TraceWords(_run);
        var slowLinks = new HashSet<(NodeId, NodeId)>();
        List<(TimeSpan At, string Clause)> faults = [];
        foreach (var record in _run.Trace.Records)
        {
            if (record.Event is LinkSlowed link) slowLinks.Add((record.Node, link.To));
            var message = record.Message?.GetType().Name;
            var clause = record.Kind switch
            {
                TraceKind.Fault when !TraceWords.IsRepair(record) => words.Clause(record),
                TraceKind.Dropped when record.Text == SimulatedNetwork.Lost =>
                    $"{record.Peer}'s {message} to {record.Node} is lost",
                TraceKind.Sent when IsLate(record.MessageId) && !slowLinks.Contains((record.Node, record.Peer)) =>
                    $"{record.Node}'s {message} to {record.Peer} is delayed",
                _ => null,
            };
            if (clause is not null) faults.Add((record.Time.SinceStart, clause));
        }

        return [.. faults.DistinctBy(fault => fault.Clause)];
    }

    public bool IsLate(long message) => Messages[message].Lateness > TimeSpan.Zero;

    /// <summary>The nodes' final state, without unchanged parameters; null if empty.</summary>
    public Table? TabulateFields()
    {
        var rows = _run.Nodes.Select(node => (Node: node, Fields: DescribeFields(node)))
            .Where(row => row.Fields.Length > 0).ToList();
        return rows.Count == 0
            ? null
            : Table.Of("The state at the end", rows, ("node", row => $"{row.Node}"), ("fields", row => row.Fields));
    }

    private string DescribeFields(Node node) => string.Join(" · ",
        from field in NodeFields.Read(node)
        where field.Kind != FieldKind.Parameter || !_atBoot[node.Process!].Contains(field)
        select $"{field.Label}:\u00A0{field.Value.Text}");
}
