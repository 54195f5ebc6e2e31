using Workbook.Draw;

namespace Workbook.Ethereum;

/// <summary>
/// Illustrates a scenario with a series of pictures (frames) of a few values. Each frame marks the
/// values that have changed.
/// </summary>
/// <param name="world">The run that gets the frames.</param>
/// <param name="title">The title of each picture.</param>
/// <param name="readValues">Reads the values, always in the same order.</param>
internal sealed class ValueTracker(EthereumCluster world, string title, Func<(string Name, string Value)[]> readValues)
{
    private (string Name, string Value)[]? _previousValues;

    public void AddFrame(string sentence)
    {
        var values = readValues();
        var rows = values.Zip(_previousValues ?? values, DrawRow);
        world.AddFrame(sentence, new StripDiagram(title, rows));
        _previousValues = values;
    }

    private static Strip DrawRow((string Name, string Value) current, (string Name, string Value) previous)
    {
        var cell = current == previous
            ? new StripCell(0, 1, current.Value)
            : new StripCell(0, 1, $"{previous.Value} → {current.Value}", Hue: 0, Accent.Strong);
        return new Strip(current.Name, [cell]);
    }
}
