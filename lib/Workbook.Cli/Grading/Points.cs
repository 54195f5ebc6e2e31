using System.Globalization;
using Workbook.Site.Notebooks;

namespace Workbook.Cli.Grading;

/// <summary>
/// The points of each test. They are applied to finished results, so changing them needs no new
/// grading.
/// </summary>
internal sealed class Points
{
    private const int Most = 1_000_000;

    private readonly GradeSettings _settings;
    private readonly Dictionary<GradedTest, decimal> _weights;

    /// <param name="settings">The tests.</param>
    /// <param name="rules">
    /// Such as <c>TestReElection=3</c> and <c>2A=20</c>. A part's points are shared by its tests
    /// that have none of their own. Any other test has one point.
    /// </param>
    /// <exception cref="SiteException">A rule makes no sense.</exception>
    internal Points(GradeSettings settings, params IEnumerable<string> rules)
    {
        _settings = settings;
        var given = new Dictionary<string, decimal>(StringComparer.OrdinalIgnoreCase);
        var names = GradedLabs.Named(settings.Lab).Parts.Select(part => part.Graded).Concat(settings.Parts)
            .SelectMany(part => part.Tests.Append(part.Name)).ToHashSet(given.Comparer);
        foreach (var rule in rules.SelectMany(list => list.Split(',', StringSplitOptions.RemoveEmptyEntries)))
        {
            if (rule.Split('=', StringSplitOptions.TrimEntries) is not [var name, var text]
                || !decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var value)
                || value > Most)
            {
                throw new SiteException($"--points takes a part or a test with its points, as in 2A=20, not '{rule}'.");
            }

            if (!names.Contains(name))
                throw new SiteException(
                    $"Lab {settings.Lab} has no part or test {name}; check its spelling in --points.");
            given[name] = value;
        }

        _weights = settings.Tests().ToDictionary(test => test, test => given.GetValueOrDefault(test.Name, 1));
        foreach (var part in settings.Tests().GroupBy(test => test.Part).Where(part => given.ContainsKey(part.Key)))
        {
            var others = part.Where(test => !given.ContainsKey(test.Name)).ToList();
            var left = given[part.Key] - part.Except(others).Sum(test => _weights[test]);
            if (left < 0 || (left > 0 && others.Count == 0))
                throw new SiteException(
                    $"The points of the tests of {part.Key} don't add up to its own; change --points.");
            foreach (var test in others) _weights[test] = left / others.Count;
        }
    }

    /// <summary>The points of these tests, or of all.</summary>
    internal decimal Possible(IEnumerable<GradedTest>? tests = null) =>
        Math.Round((tests ?? _weights.Keys).Sum(test => _weights[test]), 2, MidpointRounding.AwayFromZero);

    /// <summary>A test earns its points when it passes from every seed.</summary>
    internal decimal Earned(WorkResult work, IEnumerable<GradedTest>? tests = null) =>
        Possible((tests ?? _weights.Keys).Where(test => work.Of(test)?.Passed == _settings.Seeds));

    /// <summary><c>12.5 of 20</c></summary>
    internal string Score(WorkResult work, IEnumerable<GradedTest>? tests = null) =>
        $"{Text(Earned(work, tests))} of {Text(Possible(tests))}";

    internal static string Text(decimal points) => points.ToString("0.##", CultureInfo.InvariantCulture);
}
