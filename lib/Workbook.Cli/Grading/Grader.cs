using System.Security.Cryptography;
using System.Text;
using Workbook.Site.Notebooks;

namespace Workbook.Cli.Grading;

/// <summary>Grades the submissions in a folder, several at a time.</summary>
internal sealed class Grader
{
    private readonly List<Submission> _submissions;
    private readonly GradeSettings _settings;

    /// <param name="folder">Holds one notebook, C# file or folder per student.</param>
    /// <param name="settings">The lab, the tests and their limits.</param>
    /// <exception cref="SiteException">The folder is missing or empty.</exception>
    public Grader(string folder, GradeSettings settings) =>
        (_submissions, _settings) = (Submission.AllIn(folder), settings);

    /// <summary>
    /// Grades a share of the submissions. They are dealt out in the order of their names.
    /// </summary>
    /// <param name="shard">The share.</param>
    /// <param name="sandbox">Starts the processes.</param>
    /// <param name="jobs">The number of submissions that run at once.</param>
    /// <param name="tell">Takes a line whenever a submission is done, on any thread.</param>
    /// <param name="stop">Ends all processes.</param>
    public async Task<ShardFile> GradeAsync(
        Shard shard, Sandbox sandbox, int jobs, Action<string> tell, CancellationToken stop)
    {
        var fingerprint = Fingerprint();
        var share = _submissions.Where((_, index) => index % shard.Count == shard.Number - 1).ToList();
        var results = new StudentResult[share.Count];
        var tests = _settings.Parts.Sum(part => part.Tests.Count);
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = jobs, CancellationToken = stop };
        await Parallel.ForAsync(0, share.Count, parallel, async (index, cancellation) =>
        {
            var result = await SubmissionProcess.GradeAsync(share[index], _settings, sandbox, cancellation);
            results[index] = result;
            var score = $"{result.Passed(_settings)} of {tests} tests passed";
            tell($"{SubmissionProcess.Line(result.Student)}: {score}. {result.Problem}".TrimEnd());
        });
        // Ctrl-C also reaches the processes, and their deaths must not count against the students.
        stop.ThrowIfCancellationRequested();
        return new ShardFile(shard, _settings, fingerprint, results);
    }

    /// <summary>
    /// A hash of all submissions, so that a merge notices when shards saw different ones.
    /// </summary>
    private string Fingerprint()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var submission in _submissions)
        {
            hash.AppendData(Encoding.UTF8.GetBytes($"{submission.Student}\0"));
            try
            {
                foreach (var file in submission.Read(_settings.Lab)) hash.AppendData(SHA256.HashData(file.Bytes));
            }
            catch (SubmissionException)
            {
                // The shard that grades this submission reports the problem.
            }
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}
