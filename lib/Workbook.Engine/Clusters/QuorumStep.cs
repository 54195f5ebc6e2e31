using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>
/// The step of the <see cref="HardScenario"/> in which only a quorum works. As many machines fail
/// as the cluster tolerates, in the middle of some requests. Every open request of the other
/// clients must then end, and each of those clients must write and read with success.
/// </summary>
/// <param name="waitLimit">The longest wait without progress.</param>
internal sealed class QuorumStep(
    Simulation run,
    Swarm swarm,
    Func<IEnumerable<Tolerance>> listTolerances,
    Func<IEnumerable<ClientOperation>> listRequests,
    TimeSpan waitLimit)
{
    private const double RebootChance = 0.4;
    private const double LongOutageChance = 0.1;

    private static readonly Property Availability = new(
        "Availability",
        "Requests succeed while only the machines that the design needs are working.",
        "A quorum is not enough",
        PropertyKind.Liveness);

    private static readonly MachineFaults[] Kinds = [MachineFaults.Dead, MachineFaults.CutOff, MachineFaults.Deaf];

    private readonly Rng _random = run.Random.Fork("quorum");
    private readonly OrderedDictionary<NodeId, MachineFaults> _faultByMachine = [];
    private Instant _lastProgress;

    public void Play()
    {
        DrawFaults();
        if (_faultByMachine.Count == 0) return;

        var hasServed = false;
        run.SometimesInTheEnd(HardScenario.QuorumServes, () => hasServed);
        foreach (var requests in listRequests().GroupBy(request => request.Client).ToList())
            run.Ask(_random.Pick([.. requests]));
        run.RunFor(_random.Next(TimeSpan.Zero, 2 * swarm.Request));
        if (_random.Chance(RebootChance)) RebootSomeMachines();
        if (run.IsTruncated || !AreFaultsTolerated()) return;

        foreach (var (machine, fault) in _faultByMachine) Begin(fault, machine);
        _lastProgress = run.Now;
        var clients = ListWorkingRequests().Select(request => request.Client).Distinct().ToList();
        hasServed = clients.Count > 0
            && AwaitOpenRequests()
            && clients.All(client => AwaitSuccess(client, isRead: false) && AwaitSuccess(client, isRead: true));

        // A protocol must not give up on a machine that comes back after a long time.
        if (hasServed && _random.Chance(LongOutageChance)) run.RunFor(_random.NextLogUniform(5, 50) * swarm.Timeout);
    }

    private void DrawFaults()
    {
        var tolerances = listTolerances().ToList();
        if (listRequests().ToList() is not [_, ..] requests) return;

        // Somebody must be left to ask.
        var sparedClient = _random.Pick(requests).Client;
        NodeId[] machines = [.. tolerances.SelectMany(tolerance => tolerance.Machines).Except([sparedClient])];
        _random.Shuffle(machines.AsSpan());
        foreach (var machine in machines)
        {
            var ownTolerances = tolerances.FindAll(tolerance => tolerance.Machines.Contains(machine));
            if (ownTolerances.Exists(tolerance => CountFaulty(tolerance) >= tolerance.Count)) continue;

            var allowed = Array.FindAll(Kinds, kind => ownTolerances.TrueForAll(own => own.Faults.HasFlag(kind)));
            if (allowed.Length > 0) _faultByMachine[machine] = _random.Pick(allowed);
        }
    }

    /// <summary>
    /// A machine must also recover without the faulty ones. A replica or a client without a disk is
    /// spared, because its reboot would be one more failure.
    /// </summary>
    private void RebootSomeMachines()
    {
        if (run.IsTruncated || !swarm.Kinds.HasFlag(FaultKinds.Crashes)) return;
        var replicasAndClients = listTolerances().SelectMany(tolerance => tolerance.Machines)
            .Concat(listRequests().Select(request => request.Client))
            .ToHashSet();
        foreach (var node in run.Nodes.Where(node => swarm.AllowsCrashOf(node.Id)))
        {
            var isSpared = node.Disk.Used == 0 && replicasAndClients.Contains(node.Id);
            if (!isSpared && _random.Chance(0.5)) run.Crash(node.Id).Restart(node.Id);
        }
    }

    private int CountFaulty(Tolerance tolerance) => tolerance.Machines.Count(_faultByMachine.ContainsKey);

    /// <summary>A change that was under way may have made a faulty machine indispensable.</summary>
    private bool AreFaultsTolerated()
    {
        var tolerances = listTolerances().ToList();
        return tolerances.TrueForAll(tolerance => CountFaulty(tolerance) <= tolerance.Count)
            && !_faultByMachine.Keys.Except(tolerances.SelectMany(tolerance => tolerance.Machines)).Any();
    }

    private void Begin(MachineFaults fault, NodeId machine)
    {
        switch (fault)
        {
            case MachineFaults.Dead:
                run.Crash(machine);
                break;
            case MachineFaults.CutOff:
                run.Isolate(machine);
                break;
            case MachineFaults.Deaf:
                foreach (var other in run.Nodes.Where(node => node.Id != machine)) run.CutOneWay(other.Id, machine);
                break;
        }
    }

    private IEnumerable<ClientOperation> ListWorkingRequests() =>
        listRequests().Where(request => !_faultByMachine.ContainsKey(request.Client));

    /// <returns>False if the requests are excused, or the run is cut off.</returns>
    private bool AwaitOpenRequests()
    {
        while (true)
        {
            var clients = ListWorkingRequests().Select(request => request.Client).ToHashSet();
            var open = run.OpenRequests.FindAll(request => clients.Contains(request.Operation.Client));
            if (open is not [var oldest, ..]) return true;

            run.RunUntil(() => !oldest.IsOpen, swarm.Timeout);
            if (open.Exists(request => !request.IsOpen)) _lastProgress = run.Now;
            if (oldest.IsOpen && !MayWaitLonger($"{oldest.Operation.Client} has no answer to", oldest)) return false;
        }
    }

    /// <summary>An answer may be a failure, so the client asks until it has a success.</summary>
    /// <inheritdoc cref="AwaitOpenRequests"/>
    private bool AwaitSuccess(NodeId client, bool isRead)
    {
        while (true)
        {
            var choices = ListWorkingRequests().Where(choice => choice.Client == client && choice.IsRead == isRead);
            if (choices.ToList() is not [_, ..] operations) return true;

            run[client].HasLastRequestFailed = false;
            var request = run.Ask(_random.Pick(operations));
            while (!run.RunUntil(() => !request.IsOpen, swarm.Timeout))
            {
                if (!MayWaitLonger($"{client} has no answer to", request)) return false;
            }

            if (request.Answer is not null && !run[client].HasLastRequestFailed)
            {
                _lastProgress = run.Now;
                return true;
            }

            run.RunFor(swarm.Timeout / 4);
            if (!MayWaitLonger($"{client} fails again and again, last with", request)) return false;
        }
    }

    /// <exception cref="SimulationException">The time is up.</exception>
    private bool MayWaitLonger(string problem, ClientRequest request)
    {
        if (run.IsTruncated || run.IsAbandoned || !AreFaultsTolerated()) return false;
        var limit = run.ScaleTimeout(waitLimit);
        if (run.Now - _lastProgress < limit) return true;

        var faults = Words.List(_faultByMachine.Select(faulty => $"{faulty.Key} is {Describe(faulty.Value)}"));
        var facts = $"While {faults}, which the design tolerates, {problem} “{request.Operation.Name}”";
        run.Judge(Properties.CreateTimeoutViolation(Availability, limit, facts));
        return false;
    }

    private static string Describe(MachineFaults fault) => fault switch
    {
        MachineFaults.Dead => "dead",
        MachineFaults.CutOff => "cut off",
        _ => "deaf",
    };
}
