namespace Workbook.Paxos;

/// <summary>
/// The proposal numbers of one proposer. No two proposers share a number (§2.5): with two of them,
/// the first has 1, 3, 5… and the second 2, 4, 6…
/// </summary>
/// <param name="First">Its lowest number, from 1 to <paramref name="ProposerCount"/>.</param>
/// <param name="ProposerCount">The number of proposers.</param>
internal readonly record struct ProposalNumbers(int First, int ProposerCount)
{
    /// <summary>The lowest of its numbers that is higher than the given one.</summary>
    public long NextAbove(long number)
    {
        if (number < First) return First;

        var previousOwnNumber = number - ((number - First) % ProposerCount);
        return previousOwnNumber + ProposerCount;
    }
}
