using System.Security.Cryptography;
using System.Text;

namespace Workbook.Cli.Grading;

/// <summary>Grades submissions, several at a time.</summary>
/// <param name="settings">The lab, the tests and their limits.</param>
/// <param name="sandbox">Starts the processes.</param>
/// <param name="progress">Keeps finished results for a later run; or null.</param>
internal sealed class Grader(GradeSettings settings, Sandbox sandbox, Progress? progress)
{
    /// <summary>Each copy costs a run of the tests.</summary>
    private const int MaxCopies = 5;

    /// <summary>
    /// Grades a share of the submissions. They are dealt out in the order of their names.
    /// </summary>
    /// <param name="submissions">The whole class.</param>
    /// <param name="shard">The share.</param>
    /// <param name="jobs">The number of submissions that run at once.</param>
    /// <param name="tell">Takes each result when it is ready, on any thread.</param>
    /// <param name="stop">Ends all processes.</param>
    public async Task<ShardFile> GradeAsync(
        IReadOnlyList<Submission> submissions, Shard shard, int jobs, Action<StudentResult> tell,
        CancellationToken stop)
    {
        var fingerprint = shard.Count > 1 ? Fingerprint(submissions) : "";
        var share = submissions.Where((_, index) => index % shard.Count == shard.Number - 1).ToList();
        var results = new StudentResult[share.Count];
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = jobs, CancellationToken = stop };
        await Parallel.ForAsync(0, share.Count, parallel, async (index, cancellation) =>
            tell(results[index] = await GradeAsync(share[index], cancellation)));
        return new ShardFile(shard, settings, fingerprint, results);
    }

    /// <summary>Grades one submission. Whatever it does, it gets a row of the table.</summary>
    public async Task<StudentResult> GradeAsync(Submission submission, CancellationToken stop)
    {
        string[] notes = submission.Note is { } note ? [note] : [];
        try
        {
            var work = submission.Read();
            var request = new GradeRequest(settings, work.Files, sandbox.Isolation != Isolation.None);
            if (progress?.Find(request) is not { } result)
            {
                result = await GradeAsync(request, stop);
                // Ctrl-C also reaches the processes, and their deaths must not count.
                stop.ThrowIfCancellationRequested();
                if (!result.IsDoubtful) progress?.Save(request, result);
            }

            return new(submission.Student, result with
            {
                Notes = [.. notes.Concat(work.Problems).Concat(result.Notes).Select(SubmissionProcess.Line)],
            });
        }
        catch (SubmissionException error)
        {
            return new(submission.Student, new([], null, error.Message, notes));
        }
    }

    /// <summary>Parts with other classes run apart, so one class can't spoil another.</summary>
    private async Task<WorkResult> GradeAsync(GradeRequest request, CancellationToken stop)
    {
        List<WorkResult> results = [];
        foreach (var parts in settings.Parts.GroupBy(part => string.Join(' ', part.Classes)))
            results.Add(await BestCopyAsync(request with { Settings = settings with { Parts = [.. parts] } }, stop));
        var problems = results.Select(result => result.Problem).OfType<string>().Distinct().ToList();
        return new(
            [.. results.SelectMany(result => result.Tests)],
            results.Select(result => result.Rule).FirstOrDefault(rule => rule is not null),
            problems.Count > 0 ? string.Join(' ', problems) : null,
            [.. results.SelectMany(result => result.Notes).Distinct()])
        { IsDoubtful = results.Any(result => result.IsDoubtful) };
    }

    /// <summary>The copy that passes the most tests counts. In a tie, the first one does.</summary>
    private async Task<WorkResult> BestCopyAsync(GradeRequest request, CancellationToken stop)
    {
        var (best, copies) = await SubmissionProcess.GradeAsync(request, toBeat: -1, sandbox, stop);
        var chosen = 0;
        var isDoubtful = best.IsDoubtful;
        var firstProblem = best.Problem;
        var tests = request.Settings.Tests().Count();
        for (var copy = 1; copy < Math.Min(copies.Count, MaxCopies) && best.Passed(settings) < tests; copy++)
        {
            var toBeat = best.Passed(settings);
            var (other, _) = await SubmissionProcess.GradeAsync(request with { Copy = copy }, toBeat, sandbox, stop);
            isDoubtful |= other.IsDoubtful;
            if (other.Passed(settings) > toBeat) (best, chosen) = (other, copy);
        }

        if (copies.Count < 2) return best;
        var others = string.Join("; ", copies.Where((_, index) => index != chosen));
        var choice = $"The class {request.Settings.Classes().First()} has {copies.Count} copies. "
            + $"The one in {copies[chosen]} counted (not {others}).";
        string[] why = chosen > 0 && firstProblem is not null ? [$"About the one in {copies[0]}: {firstProblem}"] : [];
        return best with { Notes = [choice, .. why, .. best.Notes], IsDoubtful = isDoubtful };
    }

    /// <summary>
    /// A hash of all submissions, so that a merge notices when shards saw different ones.
    /// </summary>
    private static string Fingerprint(IEnumerable<Submission> submissions)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var submission in submissions)
        {
            hash.AppendData(Encoding.UTF8.GetBytes($"{submission.Student}\0"));
            try
            {
                foreach (var file in submission.Read().Files) hash.AppendData(Encoding.UTF8.GetBytes($"{file.Text}\0"));
            }
            catch (SubmissionException)
            {
                // The shard that grades this submission reports the problem.
            }
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}
