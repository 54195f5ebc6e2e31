using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>
/// The picture of single-decree Paxos: a row per acceptor, and a column per proposal number. A cell
/// shows a promise or an acceptance, and a promise rules out the cells to its left. A chosen
/// proposal stays in the picture, even when its acceptors have moved on.
/// </summary>
internal sealed class PaxosGrid
{
    private const int MinColumns = 3;
    private const int MaxColumns = 4;
    private const int HueOfOtherValues = 5;

    private static readonly TileView RuledOutTile =
        new("") { Hue = Hue.Gray, IsHatched = true, Description = "ruled out" };

    private readonly Simulation _run;
    private readonly PaxosObserver _observer;

    /// <summary>
    /// Each acceptor's latest process. While the acceptor is down, the picture shows the state of
    /// that process as the contents of the disk.
    /// </summary>
    private readonly Dictionary<NodeId, PaxosAcceptor> _processByAcceptor = [];

    private readonly HashSet<(NodeId Acceptor, long Number)> _refusals = [];

    /// <summary>Begins to follow a cluster, whose acceptors are up.</summary>
    public PaxosGrid(PaxosCluster cluster)
        : this(cluster.Run, cluster.Observer)
    {
    }

    /// <summary>Begins to follow a run, whose acceptors may be a reader's own.</summary>
    public PaxosGrid(Simulation run, PaxosObserver observer)
    {
        _run = run;
        _observer = observer;
        if (run.Trace.IsOn) run.BeforeEach += _ => RememberProcesses();
    }

    /// <summary>The color of a value.</summary>
    public static int HueOf(string value)
    {
        var index = Array.IndexOf(PaxosCluster.DefaultValues, value);
        return index >= 0 ? index : HueOfOtherValues;
    }

    /// <summary>The grid for a stage. Its rows begin with the acceptors' machines.</summary>
    public RowsView ToView()
    {
        var columns = SelectColumns();
        var legendTile = new TileView("", Finality.Final) { Hue = Hue.Gray, IsSmall = true };
        var rows = _observer.Acceptors.Select(acceptor => DrawRow(acceptor, columns));
        return new([.. columns.Select(DrawHeader)], [.. rows])
        {
            Across = "number",
            Counted = "accepted by",
            Legend =
            [
                (RuledOutTile with { IsSmall = true }, "ruled out"),
                (legendTile with { Finality = Finality.Tentative }, "accepted"),
                (legendTile, "chosen"),
            ],
        };
    }

    /// <summary>Notes a refusal for the still picture.</summary>
    public void NoteRefusal(NodeId acceptor, long number) => _refusals.Add((acceptor, number));

    /// <summary>
    /// The grid as a still picture, with a last row for the chosen proposals. As on the stage, a
    /// dashed cell is accepted, but not chosen.
    /// </summary>
    public StripDiagram ToDiagram()
    {
        var columns = SelectColumns();
        var acceptorStrips = _observer.Acceptors.Select(acceptor => DrawAcceptorStrip(acceptor, columns));
        var chosenStrip = new Strip("chosen", [.. columns.Select(DrawChosenCell).OfType<StripCell>()]);

        // Each label is centered on its column. Two blank ticks mark the ends of the axis.
        var columnLabels = columns.Select((column, index) => (index + 0.5, $"{column.Number}"));
        return new("Acceptors, by number", acceptorStrips.Append(chosenStrip))
        {
            Ticks = [(0, ""), .. columnLabels, (columns.Count, "")],
        };
    }

    private Strip DrawAcceptorStrip(NodeId acceptor, List<Column> columns)
    {
        var cells = columns.Select((column, index) => DrawAcceptorCell(acceptor, column, index));
        return new(acceptor.Name, [.. cells.OfType<StripCell>()]);
    }

    private StripCell? DrawAcceptorCell(NodeId acceptor, Column column, int index)
    {
        if (HasAccepted(acceptor, column))
        {
            var value = column.Proposal!.Value;
            var label = StoredProposalOf(acceptor) == column.Proposal ? value : $"was {value}";
            var accent = IsChosen(column) ? Accent.Normal : Accent.Pale;
            return PaxosDiagrams.DrawCell(index, label, HueOf(value), accent);
        }

        if (_refusals.Contains((acceptor, column.Number))) return PaxosDiagrams.DrawCell(index, "✗ refused");
        if (_observer.HasPromised(acceptor, column.Number)) return PaxosDiagrams.DrawCell(index, "promised");
        return null;
    }

    private StripCell? DrawChosenCell(Column column, int index)
    {
        if (!IsChosen(column)) return null;

        var value = column.Proposal!.Value;
        return PaxosDiagrams.DrawCell(index, value, HueOf(value), Accent.Strong);
    }

    private void RememberProcesses()
    {
        foreach (var name in _observer.Acceptors)
        {
            if (_run[name].Process is PaxosAcceptor acceptor) _processByAcceptor[name] = acceptor;
        }
    }

    /// <summary>
    /// The latest numbers, and the first choice of each value. A number that was used for two
    /// values has two columns.
    /// </summary>
    private List<Column> SelectColumns()
    {
        var lastNumber = Math.Max(_observer.HighestNumber, MinColumns);
        var chosenNumbers = _observer.ChosenProposals.DistinctBy(choice => choice.Value)
            .Select(choice => choice.Number);
        var latestNumbers = Enumerable.Range(0, MaxColumns)
            .Select(offset => lastNumber - offset)
            .Where(number => number > 0);
        var shownNumbers = chosenNumbers.Union(latestNumbers).Take(MaxColumns).Order();

        var columns = new List<Column>();
        foreach (var number in shownNumbers)
        {
            var proposals = _observer.SentProposals.Where(proposal => proposal.Number == number).ToList();
            if (proposals.Count == 0) columns.Add(new(number, Proposal: null));
            foreach (var proposal in proposals) columns.Add(new(number, proposal));
        }

        return columns;
    }

    /// <summary>
    /// An acceptor's process, or its last one. A reader's own acceptor gives null.
    /// </summary>
    private PaxosAcceptor? ProcessOf(NodeId name) =>
        _run[name].Process as PaxosAcceptor ?? _processByAcceptor.GetValueOrDefault(name);

    private Proposal? StoredProposalOf(NodeId name) =>
        ProcessOf(name) is { } acceptor ? acceptor.Accepted : _observer.LastAcceptedBy(name);

    private bool IsChosen(Column column) => _observer.ChosenProposals.Contains(column.Proposal);

    private bool HasAccepted(NodeId acceptor, Column column) =>
        column.Proposal is { } proposal && _observer.AcceptorsOf(proposal).Contains(acceptor);

    private ColumnView DrawHeader(Column column)
    {
        var header = new ColumnView($"{column.Number}");
        if (column.Proposal is not { } proposal) return header;
        return header with
        {
            Count = (_observer.AcceptorsOf(proposal).Count, _observer.Acceptors.Count),
            Hue = HueOf(proposal.Value),
        };
    }

    private RowView DrawRow(NodeId acceptor, List<Column> columns)
    {
        var machine = new MachineView(acceptor.Name, Side.Right) { Size = 50 };
        var slots = columns.Select(column => DrawSlot(acceptor, column));
        return new(machine, [.. slots]) { IsFaded = !_run[acceptor].IsUp };
    }

    private SlotView? DrawSlot(NodeId acceptor, Column column)
    {
        if (HasAccepted(acceptor, column)) return DrawAcceptance(acceptor, column.Proposal!);

        var promised = ProcessOf(acceptor)?.Promised;
        if (promised is null || column.Number > promised) return null;
        if (column.Number < promised) return new(RuledOutTile);

        var promiseTile = new TileView("✓") { Hue = Hue.Gray, Note = "promise" };

        // A narrow column shows the mark in place of the note. Here it stays blank.
        return new(promiseTile) { Mark = " " };
    }

    private SlotView DrawAcceptance(NodeId acceptor, Proposal proposal)
    {
        var isChosen = _observer.ChosenProposals.Contains(proposal);
        var storedProposal = StoredProposalOf(acceptor);
        var isStillStored = storedProposal == proposal;
        var reasonIfGone = storedProposal is null ? "forgotten" : "replaced";
        var tile = new TileView(proposal.Value, isChosen ? Finality.Final : Finality.Tentative)
        {
            Key = $"{proposal} at {acceptor}",
            Hue = HueOf(proposal.Value),
            Note = isStillStored ? null : reasonIfGone,
            IsRinged = _observer.Violation is not null && isChosen,
        };
        return new(tile) { Mark = isStillStored ? null : "old" };
    }

    /// <param name="Number">The proposal number.</param>
    /// <param name="Proposal">The proposal with that number; null until one is sent.</param>
    private sealed record Column(long Number, Proposal? Proposal);
}
