using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>
/// Builds the story of a run of single-decree Paxos as it happens, with a <see cref="PaxosGrid"/>
/// as its picture. One frame holds one phase of one proposal number. It looks only at messages, so
/// it also works for a reader's own Paxos.
/// </summary>
internal sealed class PaxosExplanation
{
    private const int PreferredMaxFrames = 6;

    private readonly Simulation _run;
    private readonly PaxosObserver _observer;
    private readonly PaxosGrid _grid;
    private readonly List<Phase> _phases = [];

    /// <summary>The messages that have been sent since the latest one arrived.</summary>
    private readonly List<Message> _sentSinceArrival = [];

    private Delivery? _arrival;
    private int _announcedChoiceCount;
    private bool _hasSeenEarlyLearning;

    /// <summary>Begins to follow a run. A run that keeps no trace is not told.</summary>
    public PaxosExplanation(Simulation run, PaxosObserver observer)
    {
        _run = run;
        _observer = observer;
        _grid = new(run, observer);
        if (!run.Trace.IsOn) return;

        run.Network.Arriving += delivery =>
        {
            _arrival = delivery;
            _sentSinceArrival.Clear();
        };
        run.Network.Sending += delivery => _sentSinceArrival.Add(delivery.Message);
        run.AfterEach += ExplainArrival;
    }

    /// <summary>
    /// The number of phases after which the story stops, for a run without an end.
    /// </summary>
    public int MaxPhases { get; init; } = 30;

    /// <summary>
    /// The story's frames. If there are too many, the two phases of a proposal number share a
    /// frame, beginning with the earliest numbers.
    /// </summary>
    public IReadOnlyList<StoryFrame> Frames
    {
        get
        {
            var phases = _phases.Take(MaxPhases).ToList();
            var frames = new List<StoryFrame>();
            var excessFrames = phases.Count - PreferredMaxFrames;
            foreach (var (index, phase) in phases.Index())
            {
                var frame = new StoryFrame(phase.Sentence, phase.Picture);
                if (excessFrames > 0 && index > 0 && phase.IsSecondPhaseOf(phases[index - 1]))
                {
                    frames[^1] = frame with { Caption = $"{frames[^1].Caption} {frame.Caption}" };
                    excessFrames--;
                }
                else
                {
                    frames.Add(frame);
                }
            }

            return frames;
        }
    }

    /// <summary>Begins a frame with a sentence that no message shows.</summary>
    public void Say(string sentence)
    {
        if (_run.Trace.IsOn) _phases.Add(new(request: null, _grid.ToDiagram()) { Remarks = { sentence } });
    }

    /// <summary>Says what a machine still knows after its restart.</summary>
    public void ExplainRestart(NodeId machine)
    {
        var sentence = $"{machine} crashes and restarts.";
        if (_run[machine].Process is PaxosAcceptor acceptor)
        {
            var promise = acceptor.Promised == 0 ? "no promise" : $"the promise for number {acceptor.Promised}";
            var proposal = acceptor.Accepted is null ? "no proposal" : $"proposal {acceptor.Accepted.Number}";
            sentence += $" Its disk holds {promise} and {proposal}.";
        }

        Say(sentence);
    }

    /// <summary>Adds the message that has just arrived, and its effects, to the story.</summary>
    private void ExplainArrival()
    {
        var arrival = _arrival;
        _arrival = null;
        if (arrival is null || _phases.Count > MaxPhases) return;

        var receiver = arrival.To.Id;
        var message = arrival.Message;
        if (message is Prepare prepare) RecordAnswer(receiver, message, prepare.Number);
        if (message is Accept { Proposal: { } proposal }) RecordAnswer(receiver, message, proposal.Number);
        if (_phases.Count == 0) return;

        var phase = _phases[^1];
        AnnounceProposal(phase, receiver);
        AnnounceChoices(phase);
        AnnounceEarlyLearning(phase, receiver, message);
        phase.Picture = _grid.ToDiagram();
    }

    private void RecordAnswer(NodeId acceptor, Message request, long number)
    {
        var isNewPhase = _phases.Count == 0 || !request.Equals(_phases[^1].Request);
        if (isNewPhase) _phases.Add(new(request, _grid.ToDiagram()));

        var positiveAnswer = _sentSinceArrival.Find(answer => answer is Promise or Accepted);
        _phases[^1].Answers.Add((acceptor, positiveAnswer));
        if (positiveAnswer is null) _grid.NoteRefusal(acceptor, number);
    }

    private void AnnounceProposal(Phase phase, NodeId proposer)
    {
        var proposal = _sentSinceArrival.OfType<Accept>().FirstOrDefault()?.Proposal;
        if (proposal is not null)
            phase.Remarks.Add($"{proposer} proposes {proposal.Value} under number {proposal.Number}.");
    }

    private void AnnounceChoices(Phase phase)
    {
        while (_announcedChoiceCount < _observer.ChosenProposals.Count)
        {
            var value = _observer.ChosenProposals[_announcedChoiceCount].Value;
            var wasChosenBefore = _observer.ChosenProposals.Take(_announcedChoiceCount)
                .Any(choice => choice.Value == value);
            phase.Remarks.Add(wasChosenBefore ? $"{value} is chosen once more." : $"{value} is chosen.");
            _announcedChoiceCount++;
        }
    }

    private void AnnounceEarlyLearning(Phase phase, NodeId learner, Message message)
    {
        if (_hasSeenEarlyLearning || _observer.EarlyLearningViolation is null) return;

        _hasSeenEarlyLearning = true;
        if (message is Accepted { Proposal: { } proposal })
            phase.Remarks.Add($"{learner} now believes that {proposal.Value} is chosen.");
    }

    /// <summary>One request with the acceptors' answers, and what follows from them.</summary>
    private sealed class Phase(Message? request, StripDiagram picture)
    {
        public Message? Request => request;

        public StripDiagram Picture { get; set; } = picture;

        /// <summary>Each acceptor's promise or acceptance; null for a refusal.</summary>
        public List<(NodeId Acceptor, Message? Answer)> Answers { get; } = [];

        public List<string> Remarks { get; } = [];

        public string Sentence => string.Join(' ', DescribeAnswers().Concat(Remarks));

        public bool IsSecondPhaseOf(Phase previous) =>
            previous.Request is Prepare prepare && request is Accept accept && accept.Proposal.Number == prepare.Number;

        private IEnumerable<string> DescribeAnswers()
        {
            var (verb, subject) = request switch
            {
                Prepare prepare => ("promise", $"number {prepare.Number}"),
                Accept { Proposal: var (number, value) } => ("accept", $"{value} under number {number}"),
                _ => ("", ""),
            };
            var repliesByVerb = Answers.GroupBy(reply => reply.Answer is null ? "refuse" : verb);
            foreach (var replies in repliesByVerb)
            {
                var names = replies.Select(reply => reply.Acceptor.Name).Order(StringComparer.Ordinal).ToList();
                var verbForm = names.Count == 1 ? $"{replies.Key}s" : replies.Key;
                yield return $"{Words.List(names)} {verbForm} {subject}.";
            }

            foreach (var (acceptor, answer) in Answers)
            {
                if (answer is Promise { Accepted: { } report })
                    yield return $"{acceptor} reports {report.Value} from number {report.Number}.";
            }
        }
    }
}
