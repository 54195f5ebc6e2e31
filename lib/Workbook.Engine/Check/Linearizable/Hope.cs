namespace Workbook.Check;

/// <summary>
/// Lets the search look ahead and drop a state that must fail later. It knows when the operations
/// come that need a certain state, and those that could change it. For example, a put may overwrite
/// text that a later get must see, or two appends may be in the wrong order.
/// </summary>
internal sealed class Hope
{
    private readonly StateSpace _space;
    private readonly int[] _meaning;
    private readonly Turns _rescues, _replaces;
    private readonly int[] _nextNeed;

    public Hope(Timeline line, StateSpace space)
    {
        (_space, _meaning) = (space, line.Meaning);
        (_rescues, _replaces) = (new(line, space.Rescues), new(line, space.Replaces));
        _nextNeed = new int[line.Moments + 1];
        _nextNeed[line.Moments] = line.Moments;
        for (var moment = line.Moments - 1; moment >= 0; moment--)
            _nextNeed[moment] = space.NeedsHope(line.Meaning[line.Returning[moment]]) ? moment : _nextNeed[moment + 1];
    }

    /// <summary>The hopeless state.</summary>
    public int Hopeless => _space.Hopeless;

    /// <summary>
    /// The first moment, from the given one on, at which an operation returns that needs a certain
    /// state; the number of moments if there is none.
    /// </summary>
    public int NextNeed(int moment) => _nextNeed[moment];

    /// <summary>
    /// Whether the state can grow into one that allows the operation, without being replaced.
    /// </summary>
    public bool MayReach(int state, int operation) => _space.MayReach(state, _meaning[operation]);

    /// <summary>
    /// The operations that can replace this state, which <see cref="MayReach"/> does not consider.
    /// </summary>
    public Turns From(int state) => state == Hopeless ? _rescues : _replaces;

    /// <summary>A set of operations that replace the state, stored as prefix counts.</summary>
    internal sealed class Turns
    {
        private readonly int[] _before;

        public Turns(Timeline line, Func<int, bool> turns)
        {
            _before = new int[line.Count + 1];
            for (var operation = 0; operation < line.Count; operation++)
                _before[operation + 1] = _before[operation] + (turns(line.Meaning[operation]) ? 1 : 0);
        }

        /// <summary>Whether the operation is one of them.</summary>
        public bool Has(int operation) => AreBetween(operation, operation + 1);

        /// <summary>
        /// Whether one of them is among the operations from one number up to another.
        /// </summary>
        public bool AreBetween(int from, int to) => _before[to] > _before[from];
    }
}
