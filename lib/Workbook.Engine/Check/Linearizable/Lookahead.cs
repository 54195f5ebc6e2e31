namespace Workbook.Check;

/// <summary>
/// Lets the search look ahead and drop a state that must fail later. It knows when the operations
/// come that need a certain state, and those that could change it. For example, a put may overwrite
/// text that a later get must see, or two appends may be in the wrong order.
/// </summary>
internal sealed class Lookahead
{
    private readonly StateSpace _space;
    private readonly int[] _classOf;
    private readonly OperationSet _blindWrites, _overwrites;
    private readonly int[] _nextObservation;

    public Lookahead(Timeline timeline, StateSpace space)
    {
        (_space, _classOf) = (space, timeline.ClassOf);
        (_blindWrites, _overwrites) = (new(timeline, space.IsBlindWrite), new(timeline, space.MayOverwrite));
        _nextObservation = new int[timeline.MomentCount + 1];
        _nextObservation[timeline.MomentCount] = timeline.MomentCount;
        for (var moment = timeline.MomentCount - 1; moment >= 0; moment--)
        {
            var isNeed = space.IsObservation(timeline.ClassOf[timeline.ReturningAt[moment]]);
            _nextObservation[moment] = isNeed ? moment : _nextObservation[moment + 1];
        }
    }

    /// <summary>The hopeless state.</summary>
    public int UnobservedState => _space.UnobservedState;

    /// <summary>
    /// The first moment, from the given one on, at which an operation returns that needs a certain
    /// state; the number of moments if there is none.
    /// </summary>
    public int FindNextObservation(int moment) => _nextObservation[moment];

    /// <summary>
    /// Whether the state can grow into one that allows the operation, without being replaced.
    /// </summary>
    public bool MayReach(int state, int operation) => _space.MayReach(state, _classOf[operation]);

    /// <summary>
    /// The operations that can replace this state, which <see cref="MayReach"/> does not consider.
    /// </summary>
    public OperationSet OverwritesOf(int state) => state == UnobservedState ? _blindWrites : _overwrites;

    /// <summary>A set of operations that replace the state, stored as prefix counts.</summary>
    internal sealed class OperationSet
    {
        private readonly int[] _countBefore;

        public OperationSet(Timeline timeline, Func<int, bool> includesClass)
        {
            _countBefore = new int[timeline.Count + 1];
            for (var operation = 0; operation < timeline.Count; operation++)
                _countBefore[operation + 1] = _countBefore[operation] + (includesClass(timeline.ClassOf[operation]) ? 1 : 0);
        }

        /// <summary>Whether the operation is one of them.</summary>
        public bool Contains(int operation) => HasAnyBetween(operation, operation + 1);

        /// <summary>
        /// Whether one of them is among the operations from one number up to another.
        /// </summary>
        public bool HasAnyBetween(int from, int to) => _countBefore[to] > _countBefore[from];
    }
}
