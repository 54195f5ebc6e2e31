using System.Text.Json;

namespace Workbook.Site.Pages;

/// <summary>A challenge that a reader wins by switching off a rule of the atlas.</summary>
/// <param name="Rule">The system and its rule: <c>Raft: OneVotePerTerm</c>.</param>
/// <param name="Goal">The end of “Can you…”.</param>
/// <param name="Place">The cell with its stage.</param>
public sealed record AtlasChallenge(string Rule, string Goal, PlaceInLecture Place)
{
    /// <summary>The challenges of all stages, each with the first cell that offers it.</summary>
    internal static (IReadOnlyList<AtlasChallenge> All, IReadOnlyList<string> Complaints) Of(
        IEnumerable<(LectureCard Lecture, CourseFact Fact)> facts)
    {
        List<AtlasChallenge> challenges = [];
        List<string> complaints = [];
        foreach (var (lecture, fact) in facts)
        {
            if (fact.Kind != CourseFact.Challenges) continue;

            var place = new PlaceInLecture(lecture, fact.Cell);
            var stageChallenges = FactReader.Read(fact, stage => ReadChallenges(stage, place));
            if (stageChallenges is null) complaints.Add(FactReader.DescribeUnreadable(lecture, "challenges"));
            else challenges.AddRange(stageChallenges);
        }

        return ([.. challenges.DistinctBy(challenge => (challenge.Rule, challenge.Goal))], complaints);
    }

    /// <summary>Whether a reader wins it by switching off this rule.</summary>
    internal bool NeedsRuleOff(RuleEntry rule) => Rule == $"{rule.System}: {rule.Name}";

    private static List<AtlasChallenge> ReadChallenges(JsonElement stage, PlaceInLecture place) =>
        stage.GetObjects("challenges")
            .Select(challenge => new AtlasChallenge(challenge.GetText("rule"), challenge.GetText("goal"), place))
            .ToList();
}
