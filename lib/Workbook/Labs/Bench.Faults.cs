using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>The faults that a test causes around the servers.</summary>
public abstract partial class Bench
{
    private readonly HashSet<NodeId> _disconnected = [];
    private readonly List<LabStep> _steps = [];
    private int _next;

    /// <summary>A network that loses nothing; about 1 ms per message.</summary>
    public static NetworkOptions Reliable { get; } = new();

    /// <summary>
    /// The labs' unreliable network: one message in ten is lost, requests and replies alike, and
    /// all take up to 27 ms.
    /// </summary>
    public static NetworkOptions Unreliable { get; } =
        new() { Delay = Delay.Uniform(0.5.Milliseconds(), 27.Milliseconds()), Loss = 0.1 };

    /// <summary>
    /// The labs' long reordering: on top of <see cref="Unreliable"/>, two of three replies are
    /// delayed by 0.2 to 2.2 s. So a leader gets replies from much earlier terms.
    /// </summary>
    public static NetworkOptions LongReordering { get; } =
        Unreliable with
        {
            AnswerReordering = 2.0 / 3,
            Straggling = Delay.Uniform(200.Milliseconds(), 2200.Milliseconds()),
        };

    /// <summary>
    /// Whether the test takes all its steps. A check that relies on them is void in a shrunk run.
    /// </summary>
    internal bool TakesAllSteps => Setting.LeftOut.Count == 0;

    /// <summary>Changes the network from now on.</summary>
    public void Use(NetworkOptions network) => Run.Network.Options = network;

    /// <summary>Whether the server is up and can reach others.</summary>
    public bool IsConnected(NodeId server) => Run[server].IsUp && !_disconnected.Contains(server);

    /// <summary>Cuts the server off from all others.</summary>
    public void Disconnect(params IEnumerable<NodeId> servers)
    {
        foreach (var server in servers)
        {
            if (!_disconnected.Contains(server) && Step($"disconnect {server}")) Isolate(server);
        }
    }

    /// <summary>Ends a <see cref="Disconnect"/>.</summary>
    public void Connect(params IEnumerable<NodeId> servers)
    {
        foreach (var server in servers)
        {
            if (!_disconnected.Contains(server) || !Step($"connect {server}")) continue;
            _disconnected.Remove(server);
            Run.Network.Heal($"{server} alone");
        }
    }

    /// <summary>
    /// Stops the server and keeps its disk. Its network connections do not change.
    /// </summary>
    public void Crash(params IEnumerable<NodeId> servers)
    {
        foreach (var server in servers)
        {
            if (Run[server].IsUp && Step($"crash {server}")) Run.Crash(server);
        }
    }

    /// <summary>Boots the server from its disk; one that is up is stopped first.</summary>
    public void Restart(params IEnumerable<NodeId> servers)
    {
        foreach (var server in servers)
        {
            if (!Step($"restart {server}")) continue;
            Run.Crash(server);
            Run.Restart(server);
        }
    }

    /// <summary>The rounds of a test's loop, from 0, except those that are left out.</summary>
    public IEnumerable<int> Rounds(int count)
    {
        var draws = Random;
        for (var round = 0; round < count; round++)
        {
            if (!Step($"round {round + 1}")) continue;
            Random = draws.Fork(round);
            yield return round;
        }

        Random = draws;
    }

    /// <summary>All servers up and connected, and a network that loses nothing.</summary>
    public void MendAll()
    {
        Use(Reliable);
        Run.Network.Hold(null);
        Restart(Servers.Where(server => !Run[server].IsUp));
        Connect(Servers);
    }

    /// <summary>All messages that are sent during a piece of the test, oldest first.</summary>
    internal async Task<List<HeldMessage>> Overhear(Func<Task> piece)
    {
        List<HeldMessage> sent = [];
        Run.Network.Hold(message =>
        {
            sent.Add(message);
            return false;
        });
        await piece();
        Run.Network.Hold(null);
        return sent;
    }

    /// <summary>
    /// Numbers a step of the test, and returns whether to take it. A shrunk run may leave it out.
    /// </summary>
    protected internal bool Step(string what) => Step(_next++, what);

    /// <summary>
    /// A step with a fixed number, for work that runs in parallel to the test's main course.
    /// Leaving out such a step must not renumber the others.
    /// </summary>
    /// <param name="number">A number that no other step of the test has; those of the main course
    /// begin at 0.</param>
    /// <param name="what">A description of the step.</param>
    internal bool Step(int number, string what)
    {
        if (Setting.LeftOut.Contains(number)) return false;
        _steps.Add(new LabStep(Run.Now.SinceStart, number, what));
        return true;
    }

    /// <summary>
    /// The steps that were already left out, plus all steps so far except the kept ones.
    /// </summary>
    private HashSet<int> LeftOut(IEnumerable<PlannedFault> kept) =>
    [
        .. Setting.LeftOut,
        .. _steps.Select(step => step.Number).Except(kept.OfType<LabStep>().Select(step => step.Number)),
    ];

    private void Isolate(NodeId server)
    {
        _disconnected.Add(server);
        Run.Network.Isolate(server);
    }
}
