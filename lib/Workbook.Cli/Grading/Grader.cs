using System.Security.Cryptography;
using System.Text;

namespace Workbook.Cli.Grading;

/// <summary>Grades submissions, several at a time.</summary>
/// <param name="settings">The lab, the tests and their limits.</param>
/// <param name="sandbox">Starts the processes.</param>
/// <param name="cache">Keeps finished results for a later run; or null.</param>
internal sealed class Grader(GradeSettings settings, Sandbox sandbox, ResultCache? cache)
{
    /// <summary>
    /// A submission may declare the graded class several times, as in a backup file. Each such copy
    /// costs a run of the tests, so only this many are tried.
    /// </summary>
    private const int MaxCopies = 5;

    /// <summary>
    /// Grades a share of the submissions. They are dealt out in the order of their names.
    /// </summary>
    /// <param name="submissions">The whole class.</param>
    /// <param name="shard">The share.</param>
    /// <param name="jobs">The number of submissions that run at once.</param>
    /// <param name="onResult">Takes each result when it is ready, on any thread.</param>
    /// <param name="stop">Ends all processes.</param>
    public async Task<ShardFile> GradeShardAsync(
        IReadOnlyList<Submission> submissions, Shard shard, int jobs, Action<StudentResult> onResult,
        CancellationToken stop)
    {
        var fingerprint = shard.Count > 1 ? HashSubmissions(submissions) : "";
        var share = submissions.Where((_, index) => index % shard.Count == shard.Number - 1).ToList();
        var results = new StudentResult[share.Count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = jobs, CancellationToken = stop };
        await Parallel.ForAsync(0, share.Count, options, async (index, cancellation) =>
        {
            results[index] = await GradeOrSkipAsync(share[index], cancellation);
            onResult(results[index]);
        });
        return new ShardFile(shard, settings, fingerprint, results);
    }

    /// <summary>Grades one submission. Whatever it does, it gets a row of the table.</summary>
    /// <exception cref="ProcessKilledException">The machine has prevented a result.</exception>
    public async Task<StudentResult> GradeAsync(Submission submission, CancellationToken stop)
    {
        string[] notes = submission.Note is { } note ? [note] : [];
        try
        {
            var work = submission.Read();
            var request = new GradeRequest(settings, work.Files, IsIsolated: sandbox.Isolation != Isolation.None);
            var result = cache?.Find(request);
            if (result is null)
            {
                result = await GradePartsAsync(request, stop);
                // Ctrl-C also reaches the processes, and their deaths must not count.
                stop.ThrowIfCancellationRequested();
                cache?.Save(request, result);
            }

            if (work.EncodingProblem is { } encodingProblem) result = BlameEncoding(result, encodingProblem);
            string[] allNotes = [.. notes, .. work.Problems, .. result.Notes];
            result = result with { Notes = [.. allNotes.Select(SubmissionProcess.ToSafeLine)] };
            return new(submission.Student, result);
        }
        catch (SubmissionException error)
        {
            var result = new WorkResult(Tests: [], Rule: null, error.Message, notes) { IsUngraded = error.IsUngraded };
            return new(submission.Student, result);
        }
    }

    private async Task<StudentResult> GradeOrSkipAsync(Submission submission, CancellationToken stop)
    {
        try
        {
            return await GradeAsync(submission, stop);
        }
        catch (ProcessKilledException error)
        {
            return new(submission.Student, new(Tests: [], Rule: null, error.Message, Notes: []) { IsUngraded = true });
        }
    }

    /// <summary>
    /// Garbled comments do no harm, so work that passes needs no remark. Work that doesn't compile
    /// may be right in its own encoding, so it gets no grade.
    /// </summary>
    private WorkResult BlameEncoding(WorkResult result, string encodingProblem)
    {
        if (result.CountPassedTests(settings) == settings.ListTests().Count()) return result;
        if (!result.HasCompileError) return result with { Notes = [encodingProblem, .. result.Notes] };

        var notes = result.Problem is { } compileError ? [compileError, .. result.Notes] : result.Notes;
        var problem = SubmissionProcess.ToSafeLine(encodingProblem);
        return result with { Problem = problem, Notes = notes, IsUngraded = true };
    }

    /// <summary>
    /// Grades all parts. Parts that test different classes of the student run in separate
    /// processes, so that one broken class can't spoil the results of another.
    /// </summary>
    private async Task<WorkResult> GradePartsAsync(GradeRequest request, CancellationToken stop)
    {
        List<WorkResult> results = [];
        foreach (var parts in settings.Parts.GroupBy(part => string.Join(' ', part.Classes)))
        {
            var groupSettings = settings with { Parts = [.. parts] };
            var result = await GradeBestCopyAsync(request with { Settings = groupSettings }, stop);
            results.Add(result);
        }

        return CombineResults(results);
    }

    private static WorkResult CombineResults(List<WorkResult> results)
    {
        var tests = results.SelectMany(result => result.Tests).ToList();
        var firstRule = results.Select(result => result.Rule).FirstOrDefault(rule => rule is not null);
        var problems = results.Select(result => result.Problem).OfType<string>().Distinct().ToList();
        var problem = problems.Count > 0 ? string.Join(' ', problems) : null;
        var notes = results.SelectMany(result => result.Notes).Distinct().ToList();
        var hasCompileError = results.Any(result => result.HasCompileError);
        return new(tests, firstRule, problem, notes) { HasCompileError = hasCompileError };
    }

    /// <summary>The copy that passes the most tests counts. In a tie, the first one does.</summary>
    private async Task<WorkResult> GradeBestCopyAsync(GradeRequest request, CancellationToken stop)
    {
        var (best, copies) = await GradeCopyAsync(request, scoreToBeat: -1, stop);
        var bestIndex = 0;
        var hasCompileError = best.HasCompileError;
        var firstProblem = best.Problem;
        var testCount = request.Settings.ListTests().Count();

        for (var copy = 1; copy < Math.Min(copies.Count, MaxCopies); copy++)
        {
            var scoreToBeat = best.CountPassedTests(settings);
            if (scoreToBeat >= testCount) break;

            var copyRequest = request with { Copy = copy };
            var (result, _) = await GradeCopyAsync(copyRequest, scoreToBeat, stop);
            hasCompileError |= result.HasCompileError;
            if (result.CountPassedTests(settings) > scoreToBeat)
            {
                best = result;
                bestIndex = copy;
            }
        }

        if (copies.Count < 2) return best;

        var otherPlaces = string.Join("; ", copies.Where((_, index) => index != bestIndex));
        var choice = $"The class {request.Settings.ListClasses().First()} has {copies.Count} copies. "
            + $"The one in {copies[bestIndex]} counted (not {otherPlaces}).";
        List<string> notes = [choice];
        if (bestIndex > 0 && firstProblem is not null) notes.Add($"About the one in {copies[0]}: {firstProblem}");
        notes.AddRange(best.Notes);
        return best with { Notes = notes, HasCompileError = hasCompileError };
    }

    /// <summary>A process that the machine has killed gets a second attempt.</summary>
    private async Task<(WorkResult Result, IReadOnlyList<string> Copies)> GradeCopyAsync(
        GradeRequest request, int scoreToBeat, CancellationToken stop)
    {
        try
        {
            return await SubmissionProcess.GradeAsync(request, scoreToBeat, sandbox, stop);
        }
        catch (ProcessKilledException)
        {
            return await SubmissionProcess.GradeAsync(request, scoreToBeat, sandbox, stop);
        }
    }

    /// <summary>
    /// A hash of all submissions, so that a merge notices when shards saw different ones.
    /// </summary>
    private static string HashSubmissions(IEnumerable<Submission> submissions)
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
