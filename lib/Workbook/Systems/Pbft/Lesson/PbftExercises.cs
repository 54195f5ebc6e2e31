using Workbook.Clusters;
using Workbook.Notebooks;

namespace Workbook.Pbft;

/// <summary>
/// Checks the exercises of the lecture on PBFT. Each check says what is wrong, not just that
/// something is.
/// </summary>
public static class PbftExercises
{
    /// <summary>
    /// The view changes of exercise 2. A certificate has a sequence number, a request and a view.
    /// The request “A” is a get of the key A.
    /// </summary>
    private static readonly ViewChange[] ViewChanges =
    [
        CreateViewChange(checkpoint: 4, CreateCertificate(5, "A", view: 0), CreateCertificate(8, "D", view: 1)),
        CreateViewChange(checkpoint: 4, CreateCertificate(5, "A", view: 0), CreateCertificate(6, "C", view: 1)),
        CreateViewChange(checkpoint: 0, CreateCertificate(3, "X", view: 0), CreateCertificate(6, "B", view: 0)),
    ];

    /// <summary>Exercise 1: the smallest numbers that tolerate two liars.</summary>
    /// <param name="replicas">The size of the group.</param>
    /// <param name="commits">The matching commits that a replica waits for.</param>
    /// <param name="replies">The equal replies that a client waits for.</param>
    public static ExerciseResult CheckSizes(int replicas, int commits, int replies) =>
        (replicas, commits, replies) switch
        {
            ( < 7, _, _) => ExerciseResult.NotYet(
                "A quorum must leave out two replicas, and two quorums must share three. That takes more replicas."),
            ( > 7, _, _) => ExerciseResult.NotYet("That many can tolerate two liars, but so can fewer."),
            (_, < 5, _) => ExerciseResult.NotYet("Two such quorums need not share more than the two liars."),
            (_, > 5, _) => ExerciseResult.NotYet("If both liars stay silent, that many commits never arrive."),
            (_, _, < 3) => ExerciseResult.NotYet("The two liars could send that many equal replies by themselves."),
            (_, _, > 3) => ExerciseResult.NotYet("Fewer will do: the client needs only one reply that must be honest."),
            _ => ExerciseResult.Right("These are 3f + 1, 2f + 1 and f + 1."),
        };

    /// <summary>
    /// Test yourself: sell the seat twice among five replicas with a quorum of three.
    /// </summary>
    /// <param name="sale">The sale, after the reader's moves.</param>
    public static ExerciseResult CheckDoubleSale(SeatSale sale)
    {
        var group = sale.Cluster.Group;
        if (group.Replicas.Count != 5 || group.Quorum != 3)
            return ExerciseResult.NotYet("Use five replicas and a quorum of three.");
        if (sale.Cluster.Rules != PbftRules.All) return ExerciseResult.NotYet("Leave all rules on.");
        if (sale.Violation is not { } violation)
            return ExerciseResult.NotYet($"{sale}. Each client needs two backups of its own, and your commit.");

        return ExerciseResult.Right(
            $"{violation.Message} The two majorities shared only you, so five replicas need a quorum of four.");
    }

    /// <summary>Exercise 2: the pre-prepares with which the new view begins.</summary>
    /// <param name="proposals">Numbers with their requests: <c>1:A 2:null</c>.</param>
    public static ExerciseResult CheckNewView(string proposals)
    {
        var (stable, requests) = Proofs.FindRequestsToCarryOver(ViewChanges, PbftRules.All);
        Dictionary<long, string> answerByNumber = [];
        foreach (var entry in SplitEntries(proposals))
        {
            if (entry.Split(':') is not [var digits, var name] || !long.TryParse(digits, out var number))
                return ExerciseResult.NotYet($"Write “{entry}” as a number, a colon and a request, such as 5:A.");
            if (number <= stable.Number)
                return ExerciseResult.NotYet($"Checkpoint {stable.Number} is stable, so number {number} is settled.");
            if (number > stable.Number + requests.Count)
                return ExerciseResult.NotYet($"No certificate reaches number {number}, so it stays free.");
            if (!answerByNumber.TryAdd(number, name))
                return ExerciseResult.NotYet($"Number {number} has two requests.");
        }

        foreach (var (index, request) in requests.Index())
        {
            var number = stable.Number + 1 + index;
            if (!answerByNumber.TryGetValue(number, out var name))
                return ExerciseResult.NotYet($"Number {number} is missing, and nothing after a gap can be executed.");
            if (name.Equals(request.Operation?.Key ?? "null", StringComparison.OrdinalIgnoreCase)) continue;
            return ExerciseResult.NotYet(request == Request.Null
                ? $"Nobody has a certificate for number {number}, so it gets the request that does nothing."
                : $"{name} can't have committed at number {number}. Look for the certificate from the highest view.");
        }

        return ExerciseResult.Right("Every request that may have committed keeps its number, and no gap is left.");
    }

    /// <summary>Splits the reader's answer. Spaces around a colon don't end an entry.</summary>
    private static string[] SplitEntries(string proposals)
    {
        var trimmedText = string.Join(':', proposals.Split(':', StringSplitOptions.TrimEntries));
        return trimmedText.Split([' ', ',', ';', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
    }

    private static ViewChange CreateViewChange(long checkpoint, params PreparedCertificate[] certificates) =>
        new(View: 2, new StableCheckpoint(checkpoint, Proof: []), certificates);

    private static PreparedCertificate CreateCertificate(long number, string requestName, long view)
    {
        var request = new Request(new Get("c1", number, requestName));
        return new PreparedCertificate(new PrePrepare(view, number, request), Prepares: []);
    }
}
