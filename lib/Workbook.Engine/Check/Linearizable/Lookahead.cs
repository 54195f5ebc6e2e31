namespace Workbook.Check;

/// <summary>
/// Lets the search look ahead and drop a state that must fail later. For example, a put may
/// overwrite text that a later get must see, or two appends may be in the wrong order. An
/// <em>observation</em> is an operation that is possible in one state only, such as that get. This
/// class knows when observations return, and which operations could replace the state before then.
/// </summary>
internal sealed class Lookahead
{
    private readonly StateSpace _space;
    private readonly int[] _classOf;
    private readonly OperationSet _blindWrites;
    private readonly OperationSet _overwrites;
    private readonly int[] _nextObservation;

    public Lookahead(Timeline timeline, StateSpace space)
    {
        _space = space;
        _classOf = timeline.ClassOf;
        _blindWrites = new(timeline, space.IsBlindWrite);
        _overwrites = new(timeline, space.MayOverwrite);

        _nextObservation = new int[timeline.MomentCount + 1];
        _nextObservation[timeline.MomentCount] = timeline.MomentCount;
        for (var moment = timeline.MomentCount - 1; moment >= 0; moment--)
        {
            var isObservation = space.IsObservation(_classOf[timeline.ReturningAt[moment]]);
            _nextObservation[moment] = isObservation ? moment : _nextObservation[moment + 1];
        }
    }

    /// <summary>The one state for all values that no operation sees.</summary>
    public int UnobservedState => _space.UnobservedState;

    /// <summary>
    /// The first moment, from the given one on, at which an observation returns; the number of
    /// moments if there is none.
    /// </summary>
    public int FindNextObservation(int moment) => _nextObservation[moment];

    /// <summary>
    /// Whether the state can grow into one that allows the operation, without being replaced.
    /// </summary>
    public bool MayReach(int state, int operation) => _space.MayReach(state, _classOf[operation]);

    /// <summary>
    /// The operations that can replace this state, which <see cref="MayReach"/> does not consider.
    /// No compare-and-set expects an unobserved value, so only a blind write can replace that.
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
            {
                var isMember = includesClass(timeline.ClassOf[operation]);
                _countBefore[operation + 1] = _countBefore[operation] + (isMember ? 1 : 0);
            }
        }

        /// <summary>Whether the operation is one of them.</summary>
        public bool Contains(int operation) => HasAnyBetween(operation, operation + 1);

        /// <summary>
        /// Whether one of them is among the operations from one number up to another.
        /// </summary>
        public bool HasAnyBetween(int from, int to) => _countBefore[to] > _countBefore[from];
    }
}
