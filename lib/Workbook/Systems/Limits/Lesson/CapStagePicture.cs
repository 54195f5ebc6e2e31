using Workbook.Draw;
using Workbook.Stages;

namespace Workbook.Limits;

/// <summary>One world of a <see cref="CapStage"/>. A sea lies between writer and reader.</summary>
/// <param name="world">Its state.</param>
/// <param name="isTwin">Whether it is the world without writes.</param>
internal sealed class CapStagePicture(WorldState world, bool isTwin)
{
    private static readonly StackView Spacer = StackView.Row() with { Weight = 1 };

    private bool IsReadStale => !world.IsReading && world.LastRead is { } read && read.Value < read.ValueAtStart;

    /// <param name="real">The world in which the reader plays.</param>
    /// <param name="twin">The same world, but without c1's writes.</param>
    /// <param name="doViewsDiffer">Whether s1 has seen a difference between the two.</param>
    public static StageView Draw(WorldState real, WorldState twin, bool doViewsDiffer) => StackView.Column(
        new CapStagePicture(real, isTwin: false).DrawWorld(doViewsDiffer),
        new CapStagePicture(twin, isTwin: true).DrawWorld(doViewsDiffer));

    private static StackView CenterVertically(params StageView?[] views) =>
        StackView.Column([Spacer, .. views, Spacer]);

    private static TileView DrawValue(int value, Finality finality) =>
        new($"x = {value}", finality) { Hue = RisingValue.ChipOf($"{value}").Hue };

    private static TileView DrawStoredValue(ServerState server)
    {
        if (server.Value is null) return new("?") { Hue = Hue.Gray };
        return DrawValue(RisingValue.ParseValue(server.Value), Finality.Final);
    }

    private PanelView DrawWorld(bool doViewsDiffer)
    {
        var shores = new StraitView(DrawWriterSide(), DrawReaderSide(doViewsDiffer)) { Weight = 1 };
        return new("", shores) { IsZone = true, Weight = 1 };
    }

    private StackView DrawWriterSide()
    {
        var heading = new TextView(isTwin ? "World 2: no change" : "World 1: c1 writes", TextStyle.Heading);
        var writtenValue = DrawValue(world.LastWrite, Finality.Plain) with { Note = "written", IsRinged = IsReadStale };
        var servers = StackView.Column(DrawServerRow(world.S2), DrawServerRow(world.S3)) with { Weight = 2 };
        return StackView.Column(heading, StackView.Row(DrawClient("c1", writtenValue), servers));
    }

    private StackView DrawReaderSide(bool doViewsDiffer)
    {
        var comparison = doViewsDiffer ? "**a difference** from" : "**the same** as in";
        var otherWorld = isTwin ? 1 : 2;
        var note = new TextView($"s1 sees {comparison} world {otherWorld}.", TextStyle.Note);

        var server = CenterVertically(DrawServer(world.S1), DrawStoredValue(world.S1));
        var client = DrawClient("c2", DrawReadValue());
        return StackView.Column(note, StackView.Row(server, Spacer with { Weight = 0.3 }, client));
    }

    private TileView DrawReadValue()
    {
        if (!world.IsReading && world.LastRead is { } read)
            return DrawValue(read.Value, Finality.Plain) with { Note = "read", IsRinged = IsReadStale };
        return new("x = ?", Finality.Tentative) { Note = world.IsReading ? "waiting" : "not read", Hue = Hue.Gray };
    }

    private StackView DrawClient(string name, TileView value) => CenterVertically(
        new MachineView(name) { Size = 52, IsQuiet = true, TwinFace = isTwin ? "none" : null },
        value with { IsLarge = true });

    private MachineView DrawServer(ServerState server) =>
        new(server.Name) { Size = 48, TwinFace = isTwin ? $"{server.Emphasis}".ToLowerInvariant() : null };

    private StackView DrawServerRow(ServerState server)
    {
        var value = CenterVertically(DrawStoredValue(server)) with { Weight = 0 };
        var machine = DrawServer(server) with { Weight = 0 };

        // The stage draws only the first world's links, so the twin draws its own cuts.
        var cutLink = isTwin && server.IsCutFromWitness
            ? new LinkView($"twin {server.Name}", "twin s1", LinkStyle.Dashed) { Hue = Hue.Bad, Width = 1 }
            : null;
        return StackView.Row(Spacer, value, machine, cutLink);
    }
}
