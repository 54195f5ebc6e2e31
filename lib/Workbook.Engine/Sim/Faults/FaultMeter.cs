namespace Workbook.Sim;

/// <summary>The effect of a fault, whether a plan, a script or a viewer has caused it.</summary>
public enum FaultEffect
{
    Crash,
    CrashWithoutRestart,
    Pause,
    Cut,
    Delay,
    Loss,
    Duplicate,
    WrongClock,
    BadDisk,
}

/// <summary>Measures the faults that a run really has. It needs no trace.</summary>
internal sealed class FaultMeter(Simulation run)
{
    private readonly Dictionary<FaultEffect, TimeSpan> _longestByEffect = [];
    private readonly Dictionary<(FaultEffect Effect, object Target), Instant> _startByOpenFault = [];

    /// <summary>
    /// The longest fault of each effect so far. The length is zero where none is measured.
    /// </summary>
    public Dictionary<FaultEffect, TimeSpan> Read()
    {
        var longestByEffect = new Dictionary<FaultEffect, TimeSpan>(_longestByEffect);
        foreach (var ((effect, _), start) in _startByOpenFault)
        {
            // While a planned fault lasts, the node may yet restart.
            var isDownForGood = effect == FaultEffect.Crash && run.Now >= run.FaultsEnd;
            if (isDownForGood) KeepLongest(longestByEffect, FaultEffect.CrashWithoutRestart, TimeSpan.Zero);
            else KeepLongest(longestByEffect, effect, run.Now - start);
        }

        foreach (var held in run.Network.Held) KeepLongest(longestByEffect, FaultEffect.Delay, run.Now - held.Since);
        return longestByEffect;
    }

    public static void KeepLongest(
        Dictionary<FaultEffect, TimeSpan> longestByEffect, FaultEffect effect, TimeSpan length)
    {
        if (length >= longestByEffect.GetValueOrDefault(effect)) longestByEffect[effect] = length;
    }

    public void Add(FaultEffect effect, TimeSpan length = default) => KeepLongest(_longestByEffect, effect, length);

    public void Begin(FaultEffect effect, object target) => _startByOpenFault.TryAdd((effect, target), run.Now);

    public void End(FaultEffect effect, object target)
    {
        if (_startByOpenFault.Remove((effect, target), out var start)) Add(effect, run.Now - start);
    }

    public void Observe(NodeId node, FaultEvent fault)
    {
        switch (fault)
        {
            case NodeCrashed:
                End(FaultEffect.Pause, node);
                Begin(FaultEffect.Crash, node);
                break;
            case NodeRestarted:
                End(FaultEffect.Crash, node);
                break;
            case NodePaused:
                Begin(FaultEffect.Pause, node);
                break;
            case NodeResumed:
                End(FaultEffect.Pause, node);
                break;
            case LinkCut link:
                Begin(FaultEffect.Cut, (node, link.To));
                break;
            case LinkHealed link:
                End(FaultEffect.Cut, (node, link.To));
                break;
            case NetworkPartitioned partition:
                Begin(FaultEffect.Cut, partition.Name);
                break;
            case NetworkHealed { Name: { } name }:
                End(FaultEffect.Cut, name);
                break;
            case NetworkHealed:
                foreach (var (_, target) in _startByOpenFault.Keys.ToList()) End(FaultEffect.Cut, target);
                break;
            case BitFlipped:
                Add(FaultEffect.BadDisk);
                break;
        }
    }
}
