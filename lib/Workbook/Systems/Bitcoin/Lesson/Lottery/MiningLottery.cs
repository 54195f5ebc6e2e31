using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>
/// Lets the peers hash when the reader says so. They take turns, and a peer's share of the turns is
/// its share of the computing power. Nothing here picks a winner: the hashes do that.
/// </summary>
internal sealed class MiningLottery
{
    /// <summary>The hashes per round. A winning hash ends its round early.</summary>
    private const int TurnsPerRound = 20;

    /// <summary>A round is long enough for a new block to reach everybody.</summary>
    public static readonly TimeSpan RoundTime = 1.Seconds();

    private readonly Simulation _run;
    private readonly NodeId[] _minerByTurn;
    private readonly List<MiningAttempt[]> _rounds = [];
    private int _nextTurn;
    private int _blocksLeft;
    private bool _isRoundScheduled;

    /// <param name="run">The run that has the peers.</param>
    /// <param name="shares">Each peer's share of the power: a multiple of 5, in percent.</param>
    public MiningLottery(Simulation run, IEnumerable<(NodeId Miner, int Percent)> shares)
    {
        _run = run;

        // Each miner's turns are spread evenly over a round, which runs from position 0 to 1.
        var turns = new List<(NodeId Miner, double Position)>();
        foreach (var (miner, percent) in shares)
        {
            var turnCount = percent * TurnsPerRound / 100;
            for (var turn = 0; turn < turnCount; turn++) turns.Add((miner, (turn + 0.5) / turnCount));
        }

        _minerByTurn = [.. turns.OrderBy(turn => turn.Position).Select(turn => turn.Miner)];
    }

    /// <summary>The attempts of the latest search for a block, round by round.</summary>
    public IReadOnlyList<MiningAttempt[]> Rounds => _rounds;

    /// <summary>The number of searches before the latest one.</summary>
    public int SearchNumber { get; private set; }

    /// <summary>The number of attempts in the latest search.</summary>
    public int AttemptCount => _rounds.Sum(round => round.Length);

    /// <summary>The latest attempt; null before the first.</summary>
    public MiningAttempt? LastAttempt => _rounds.LastOrDefault()?.Last();

    /// <summary>Whether the peers are hashing.</summary>
    public bool IsRunning => _blocksLeft > 0;

    /// <summary>Stops the peers, and lets the next one in turn try a single nonce.</summary>
    public void TryOneNonce()
    {
        _blocksLeft = 0;
        _run.At(_run.Now.SinceStart, () => RunRound(maxAttempts: 1));
    }

    /// <summary>Lets the peers hash until they have found this many blocks.</summary>
    public void Mine(int blocks)
    {
        _blocksLeft = blocks;
        if (!_isRoundScheduled) ScheduleRound(TimeSpan.Zero);
    }

    /// <summary>Begins a new search with a hash that a peer has computed out of turn.</summary>
    public void StartWith(MiningAttempt attempt)
    {
        StartNewSearch();
        _rounds.Add([attempt]);
    }

    private void StartNewSearch()
    {
        _rounds.Clear();
        SearchNumber++;
    }

    private void ScheduleRound(TimeSpan delay)
    {
        _isRoundScheduled = true;
        _run.At(_run.Now.SinceStart + delay, () =>
        {
            _isRoundScheduled = false;
            if (!IsRunning) return;

            var attempts = RunRound(maxAttempts: TurnsPerRound);
            var areAllMinersDown = attempts.Count == 0;
            if (areAllMinersDown) _blocksLeft = 0;
            else if (attempts[^1].Wins) _blocksLeft--;
            if (IsRunning) ScheduleRound(RoundTime);
        });
    }

    /// <summary>
    /// Lets the peers try one nonce per turn, until one wins. A peer that is down misses its turns.
    /// </summary>
    private List<MiningAttempt> RunRound(int maxAttempts)
    {
        var round = new List<MiningAttempt>();
        for (var turn = 0; turn < TurnsPerRound && round.Count < maxAttempts; turn++)
        {
            var miner = _minerByTurn[_nextTurn % TurnsPerRound];
            _nextTurn++;
            _run.Invoke<BitcoinPeer>(miner, peer => round.Add(peer.TryNonce()));
            if (round.Count > 0 && round[^1].Wins) break;
        }

        if (round.Count == 0) return round;
        if (LastAttempt is { Wins: true }) StartNewSearch();
        _rounds.Add([.. round]);
        return round;
    }
}
