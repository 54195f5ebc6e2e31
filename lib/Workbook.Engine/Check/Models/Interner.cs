namespace Workbook.Check;

/// <summary>Numbers texts 0, 1, 2 … as they are first met. Null gets a number, too.</summary>
internal sealed class Interner
{
    private readonly Dictionary<string, int> _idByText = [];
    private readonly List<string?> _texts = [];
    private int _idOfNull = -1;

    public int Count => _texts.Count;

    public string? TextOf(int id) => _texts[id];

    public bool Contains(string? text) => text is null ? _idOfNull >= 0 : _idByText.ContainsKey(text);

    public int Intern(string? text)
    {
        if (text is null)
        {
            if (_idOfNull < 0) _idOfNull = ReserveId();
            return _idOfNull;
        }

        if (_idByText.TryGetValue(text, out var id)) return id;

        id = Append(text);
        _idByText.Add(text, id);
        return id;
    }

    /// <summary>A number that no text gets.</summary>
    public int ReserveId() => Append(null);

    private int Append(string? text)
    {
        _texts.Add(text);
        return _texts.Count - 1;
    }
}
