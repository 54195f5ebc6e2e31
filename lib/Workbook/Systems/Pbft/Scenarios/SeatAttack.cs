using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>
/// A scripted attack on a <see cref="SeatSale"/>. It tells its story in steps, each with a picture
/// of number 1 at the honest replicas.
/// </summary>
/// <param name="rules">The rules; null for all.</param>
/// <param name="liar">The faulty replica.</param>
internal sealed class SeatAttack(Schedule schedule, PbftRules? rules, string liar = "r0")
{
    private bool _isStoppedByRule;

    public SeatSale Sale { get; } =
        new(SeatSale.BootCluster(schedule, PbftCluster.CreateGroup(f: 1, replicas: 4), rules, [liar]));

    public PbftRules Rules => Pbft.Rules;

    public PbftCluster Pbft => Sale.Cluster;

    /// <summary>From now on, the network holds back these messages and no others.</summary>
    public SeatAttack HoldMessages(Func<HeldMessage, bool> isHeld)
    {
        Pbft.Run.Network.Hold(isHeld);
        return this;
    }

    /// <summary>Makes some moves, and draws the result.</summary>
    public SeatAttack Step(string sentence, Action<SeatSale>? moves = null)
    {
        var isFirstStep = Pbft.History.Operations.Count == 0;
        if (isFirstStep) Sale.Open();
        moves?.Invoke(Sale);
        if (!_isStoppedByRule) Pbft.AddFrame(sentence, Sale.DrawSheet("Number 1"));
        return this;
    }

    /// <summary>
    /// The step in which the rule acts. If it is on, the story ends here, and the attack goes on
    /// without pictures.
    /// </summary>
    public SeatAttack Step(bool isRuleOn, string textWithoutRule, string textWithRule, Action<SeatSale> moves)
    {
        Step(isRuleOn ? textWithRule : textWithoutRule, moves);
        _isStoppedByRule = isRuleOn;
        return this;
    }

    /// <summary>Waits until a replica has entered a view.</summary>
    public void AwaitView(NodeId replica, long view) =>
        Sale.Wait(500.Milliseconds(), () => !Pbft[replica].IsChangingView && Pbft[replica].View >= view);

    /// <summary>
    /// Releases all messages. If the attack has failed, both clients must be answered.
    /// </summary>
    public ScenarioRun End()
    {
        var result = Pbft.Play(pbft =>
        {
            if (Sale.Violation is not null) return;
            pbft.Run.Network.ReleaseAll();
            pbft.Quiesce([SeatSale.Seat]);
        });

        // If the rule was on and something broke all the same, the steps don't explain it.
        return _isStoppedByRule && result.HasFinding ? result with { Frames = [] } : result;
    }
}
