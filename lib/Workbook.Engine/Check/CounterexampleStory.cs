using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Tells a failed run in a few frames. Each frame is about one event, its subject. The first
/// subjects are the violation, the events that have captions, and the point where the missing rule
/// would have acted. Faults and the messages that led there fill the other frames.
/// </summary>
internal sealed class CounterexampleStory(ScenarioRun scenario, ScenarioRun? withRule)
{
    private const int MinFrames = 4;
    private const int MaxFrames = 6;
    private const int MaxFaultFrames = 2;
    private const int MaxRemarkFrames = 2;
    private const int MaxCauseFrames = 3;

    /// <summary>A frame shows at most this many pale events before its own.</summary>
    private const int MaxContextEvents = 3;

    private readonly Simulation _run = scenario.Run;
    private readonly TraceWords _words = new(scenario.Run);
    private readonly List<TraceRecord> _records = [.. scenario.Run.Trace.Records];
    private readonly TraceRecord? _fatalEvent = !scenario.HasFinding ? null : Highlight.FindFatalEvent(scenario);
    private readonly List<Highlight> _highlights = Highlight.ListCaptioned(scenario.Run, scenario.Violation);

    /// <summary>
    /// Whether the captions alone tell the story, so that other events would distract.
    /// </summary>
    private bool HasEnoughCaptions => _highlights.Count >= MinFrames - 1;

    public Story CreateStory()
    {
        var subtitle = scenario.Violation?.Property.Subtitle ?? "";
        if (_records.Count == 0) return new(scenario.Headline, []) { Subtitle = $"{scenario.Harm} {subtitle}".Trim() };

        var end = FindEnd();
        var divergence = FindDivergence(end);
        var subjects = ChooseSubjects(end, divergence);
        return new(scenario.Headline, [.. CreateFrames(subjects, divergence)]) { Subtitle = subtitle };
    }

    /// <summary>The last event that belongs to the story.</summary>
    private TraceRecord FindEnd()
    {
        if (_fatalEvent is { } fatalEvent) return fatalEvent;
        if (HasEnoughCaptions) return _highlights[^1].Record;
        return _records.LastOrDefault(IsDrawn, defaultValue: _records[^1]);
    }

    private Divergence? FindDivergence(TraceRecord end)
    {
        if (withRule is null) return null;
        return Divergence.Find(_run, withRule.Run, CanGetFrame);

        bool CanGetFrame(TraceRecord record) =>
            record.Index <= end.Index && (!HasEnoughCaptions || FindCaption(record) is not null);
    }

    /// <summary>Chooses the event of each frame. Important events get their frames first.</summary>
    private List<TraceRecord> ChooseSubjects(TraceRecord end, Divergence? divergence)
    {
        var lastSubject = ChooseLastSubject(end);
        List<TraceRecord> subjects = [];
        if (divergence is not null && !IsSameEvent(divergence.Record, lastSubject)) subjects.Add(divergence.Record);
        subjects.Add(lastSubject);

        var captionedEvents = _highlights.Select(highlight => highlight.Record);
        AddSubjects(captionedEvents.Where(record => record.Index <= end.Index), MaxFrames);

        var latestFirst = _records.FindAll(record => record.Index < lastSubject.Index && IsDrawn(record));
        latestFirst.Reverse();
        var faults = latestFirst
            .Where(record => record.Kind == TraceKind.Fault && !TraceWords.IsRepair(record))
            .DistinctBy(record => record.Time);
        var remarks = latestFirst.Where(record => record.Kind is TraceKind.State or TraceKind.Note);

        var targetCount = HasEnoughCaptions ? MinFrames : MaxFrames;
        AddSubjects(faults.Take(MaxFaultFrames), targetCount);
        if (divergence is not null) AddSubjects(ListCauses(divergence.Record).Take(1), targetCount);
        AddSubjects(remarks.Take(MaxRemarkFrames), targetCount);
        AddSubjects(ListCauses(lastSubject).Take(MaxCauseFrames), targetCount);
        AddSubjects(latestFirst, MinFrames);
        return [.. subjects.OrderBy(record => record.Index)];

        void AddSubjects(IEnumerable<TraceRecord> candidates, int maxSubjects)
        {
            foreach (var candidate in candidates)
            {
                if (subjects.Count >= maxSubjects) return;
                if (!subjects.Exists(subject => CanShareFrame(candidate, subject))) subjects.Add(candidate);
            }
        }
    }

    /// <summary>
    /// The last frame is about the message that caused the violation, unless there is none, or the
    /// story ends with a note that has its own caption.
    /// </summary>
    private TraceRecord ChooseLastSubject(TraceRecord end)
    {
        if (end.Kind == TraceKind.Note && FindCaption(end) is not null) return end;
        var culprit = Highlight.ListCulprits(_run, _fatalEvent).FirstOrDefault();
        return culprit?.Record ?? end;
    }

    /// <summary>Both ends of one message get a frame only when each has its own caption.</summary>
    private bool CanShareFrame(TraceRecord left, TraceRecord right) =>
        IsSameEvent(left, right) && FindCaption(left) == FindCaption(right);

    /// <summary>The chain of messages that led to an event, the latest first.</summary>
    private IEnumerable<TraceRecord> ListCauses(TraceRecord effect)
    {
        while (true)
        {
            var trigger = Highlight.FindTrigger(_run, FindFirstRecord(effect));
            if (trigger is not { Kind: TraceKind.Delivered } cause || cause.Index >= effect.Index) yield break;
            if (IsDrawn(cause)) yield return cause;
            effect = cause;
        }
    }

    private IEnumerable<StoryFrame> CreateFrames(List<TraceRecord> subjects, Divergence? divergence)
    {
        var (ruleFrameIndex, ruleSentence) = DescribeRuleEffect(subjects, divergence);
        var laneFields = _run.View.LaneFields;
        var replay = laneFields.Count > 0 ? scenario.CreateReplay?.Invoke(scenario.Headline) : null;
        foreach (var (index, subject) in subjects.Index())
        {
            var caption = DescribeEvent(subject);
            if (index == subjects.Count - 1) caption += $" {scenario.Harm}";

            var picture = DrawFrame(subjects, index);
            if (replay is not null) picture = picture.WithValuesFrom(replay, laneFields);
            yield return new StoryFrame(caption.Trim(), picture)
            {
                Subject = subject,
                IsWhereRuleActs = _run.View.RuleActsAt is { } ruleEvent && IsSameEvent(ruleEvent, subject),
                Otherwise = index == ruleFrameIndex ? ruleSentence : "",
            };
        }
    }

    /// <summary>Says what happens with the rule on, and picks the frame that shows this.</summary>
    private (int FrameIndex, string Sentence) DescribeRuleEffect(List<TraceRecord> subjects, Divergence? divergence)
    {
        if (divergence is not null)
        {
            var frameIndex = subjects.FindIndex(subject => IsSameEvent(divergence.Record, subject));
            return (frameIndex, divergence.SentenceWithRule);
        }

        var sentence = withRule is { Verdict: Verdict.Yes } ? "With the rule, the same scenario breaks nothing." : "";
        return (subjects.Count - 1, sentence);
    }

    private string? FindCaption(TraceRecord record)
    {
        var match = _highlights.Find(highlight => highlight.Record == record);
        match ??= _highlights.Find(highlight => IsSameEvent(highlight.Record, record));
        return match?.Sentence;
    }

    private string DescribeEvent(TraceRecord record)
    {
        if (FindCaption(record) is { } caption) return caption;
        return _words.ClauseOf(record) is { } clause ? $"{CapitalizeClause(clause)}." : "";
    }

    /// <summary>
    /// Capitalizes the first word, unless it may be a machine's name, such as s1.
    /// </summary>
    private static string CapitalizeClause(string clause)
    {
        var firstWord = clause.Split(' ')[0];
        return firstWord is "the" or "a" or "an" or "on" or "nobody" ? Words.Capitalize(clause) : clause;
    }

    /// <summary>All frames have the same lanes, so that the eye finds each machine again.</summary>
    private SpaceTimeDiagram DrawFrame(List<TraceRecord> subjects, int index)
    {
        var subject = subjects[index];
        var culprits = ListCulprits();
        var lanes = subjects.Concat(culprits).SelectMany(ListMachines).Distinct().ToList();

        // The last frame draws a ring around the event that broke the property.
        var ringedEvent = index == subjects.Count - 1 ? _fatalEvent : null;

        List<TraceRecord> events = [.. ChooseContext(subjects, index, culprits, lanes), subject];
        if (ringedEvent is { Message: null } remark) events.Add(remark);
        var excerpt = _records.FindAll(record => ContainsEvent(events, record));

        var subjectAccent = ringedEvent is null ? Accent.Strong : Accent.Culprit;
        var culpritAccent = subject.Message is null ? subjectAccent : Accent.Strong;
        var highlights = culprits.ConvertAll(culprit => new Highlight(culprit, Sentence: "", culpritAccent));
        highlights.Add(new Highlight(subject, Sentence: "", subjectAccent));
        var drawing = new TraceDrawing(_run, highlights)
        {
            DefaultAccent = Accent.Pale,
            FixedLanes = lanes,
            Excerpt = excerpt,
            RingedEvent = ringedEvent,
        };

        var times = excerpt.Append(ringedEvent ?? subject).Select(record => record.Time.SinceStart).ToList();
        var frame = drawing.DrawDiagram($"Step {index + 1}") with { IsFrame = true };
        return frame.Between(times.Min(), times.Max() + TimeSpan.FromTicks(1));
    }

    /// <summary>Chooses the events that a frame shows before its subject.</summary>
    private IEnumerable<TraceRecord> ChooseContext(
        List<TraceRecord> subjects, int index, List<TraceRecord> culprits, List<string> lanes)
    {
        var previousRecordIndex = index == 0 ? -1 : subjects[index - 1].Index;
        var recentEvents = _records
            .Where(record => IsSincePreviousFrame(record) && IsDrawn(record))
            .Where(record => record.Kind != TraceKind.Sent && ListMachines(record).All(lanes.Contains))
            .TakeLast(MaxContextEvents);
        var culpritsWithoutFrame = culprits.Where(culprit => !ContainsEvent(subjects, culprit));
        return recentEvents.Concat(culpritsWithoutFrame.Where(IsSincePreviousFrame));

        bool IsSincePreviousFrame(TraceRecord record) =>
            record.Index > previousRecordIndex && record.Index < subjects[index].Index;
    }

    /// <summary>
    /// The message whose arrival triggered the fatal event, if any. Its arrow is drawn thick even
    /// in a frame whose caption belongs to another event.
    /// </summary>
    private List<TraceRecord> ListCulprits()
    {
        var arrivals = Highlight.ListCulprits(_run, _fatalEvent).Select(culprit => culprit.Record);
        return [.. arrivals.Where(arrival => arrival.Time == _fatalEvent?.Time)];
    }

    /// <summary>For a message, this is its send. Any other event has only one record.</summary>
    private TraceRecord FindFirstRecord(TraceRecord record) => _records.Find(other => IsSameEvent(record, other));

    private bool IsDrawn(TraceRecord record)
    {
        var view = _run.View;
        if (record.Time.SinceStart < view.StartTime || TracePictures.IsDroppedByShrinking(record)) return false;
        if (view.Nodes.Count > 0 && !ListMachines(record).All(view.Nodes.Contains)) return false;
        if (record.Message is { } message) return view.Shows(message);
        return _words.ClauseOf(record) is not null;
    }

    private static bool ContainsEvent(List<TraceRecord> events, TraceRecord record) =>
        events.Exists(other => IsSameEvent(record, other));

    /// <summary>The two ends of a message count as the same event.</summary>
    private static bool IsSameEvent(TraceRecord left, TraceRecord right) =>
        left.Index == right.Index || (left.Message is not null && left.MessageId == right.MessageId);

    private static IEnumerable<string> ListMachines(TraceRecord record) =>
        new[] { record.Node.Name, record.Peer.Name }.OfType<string>();
}
