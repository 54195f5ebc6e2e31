namespace Workbook.Draw;

/// <summary>
/// The views of a recording as JSON. Each is stored once, and names its members by their indexes in
/// this table. So a picture in which one tile has changed costs only the views around that tile.
/// </summary>
internal sealed class ViewTable
{
    public const int NoView = -1;

    /// <summary>
    /// The number of objects whose indexes are remembered. Most stages make new views after each
    /// event, and to keep them all would keep the garbage collector busy.
    /// </summary>
    private const int MaxCachedObjects = 5_000;

    private readonly Dictionary<string, int> _indexByJson = [];
    private readonly Dictionary<StageView, int> _indexByObject = new(ReferenceEqualityComparer.Instance);
    private readonly List<StageJson> _views = [];

    /// <summary>All views so far. A view comes after its members.</summary>
    public IReadOnlyList<StageJson> Views => _views;

    /// <summary>Adds a view and its members, unless they are there already.</summary>
    /// <returns>Its index; <see cref="NoView"/> for null.</returns>
    public int Add(StageView? view)
    {
        if (view is null) return NoView;
        if (_indexByObject.TryGetValue(view, out var index)) return index;

        (string Name, object? Value)[] fields =
        [
            ("kind", view.Kind), ("key", view.Key), ("from", view.From), ("hue", view.Hue), ("weight", view.Weight),
            ("move", view.Move), ("description", view.Description), ("waitsForFreePlay", view.WaitsForFreePlay),
            .. view.Fields,
        ];
        var json = StageJson.Object(fields.Where(field => field.Value is not (null or false)), this);
        if (!_indexByJson.TryGetValue(json.Text, out index))
        {
            index = _views.Count;
            _views.Add(json);
            _indexByJson.Add(json.Text, index);
        }

        if (_indexByObject.Count == MaxCachedObjects) _indexByObject.Clear();
        _indexByObject[view] = index;
        return index;
    }
}
