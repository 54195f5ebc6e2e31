using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// Three servers with their memories, and below them the run so far. Time advances by one step per
/// event, so long waits take no room.
/// </summary>
/// <param name="cluster">The servers.</param>
/// <param name="showsCause">Whether to point at a reboot that has lost something.</param>
internal sealed class DebuggingStagePicture(RaftCluster cluster, bool showsCause)
{
    private const int VisibleEvents = 10;
    private const int LastEventWidth = 2;

    private readonly RunDiary _diary = new(cluster);
    private ((int LineCount, bool IsBroken) Key, StageView Picture)? _cache;

    private IReadOnlyList<RunDiary.Line> Lines => _diary.Lines;

    /// <summary>
    /// The picture is cached, because most events are heartbeats that don't change it.
    /// </summary>
    public StageView GetPicture(bool isBroken)
    {
        var cacheKey = (Lines.Count, isBroken);
        if (_cache is { } cache && cache.Key == cacheKey) return cache.Picture;

        var machines = cluster.Servers.Select(server => new MachineView(server.Name, Side.Above) { Size = 52 });
        var memories = cluster.Servers.Select(DrawMemory);
        var picture = StackView.Column(StackView.Row(machines), StackView.Row(memories), DrawTimeline(isBroken));
        _cache = (cacheKey, picture);
        return picture;
    }

    private PanelView DrawMemory(NodeId name)
    {
        var memory = _diary[name];
        var vote = memory is { Process: not null, Vote: { } candidate }
            ? new TileView("voted", Finality.Final) { Note = $"for {candidate}", Hue = RunDiary.HueOf(candidate) }
            : new TileView("no") { Note = "vote", Hue = Hue.Gray };
        var lastEntry = memory is { Process: not null, LastEntry: { } entry }
            ? new TileView(entry.Command) { Hue = RunDiary.HueOf(entry), Note = "entry" }
            : null;
        return new("", StackView.Row(vote, lastEntry))
        {
            Furniture = PanelShape.Memory,
            Finality = memory.Process is null ? Finality.Lost : Finality.Plain,
            IsRinged = showsCause && Lines.LastOrDefault(line => line.Server == name) is { IsLoss: true },
        };
    }

    private TimelineView DrawTimeline(bool isBroken)
    {
        var start = Math.Max(0, Lines.Count - VisibleEvents);
        var places = Enumerable.Range(0, Lines.Count);

        // The last event broke the property. It contradicts the previous event with the same topic,
        // such as the same term or log index. Both get a ring.
        var brokenTopic = isBroken && Lines.Count > 0 ? Lines[^1].Topic : null;
        var clashPlaces = places.Where(place => brokenTopic is not null && Lines[place].Topic == brokenTopic)
            .TakeLast(2)
            .ToList();
        var causePlaces = places.Skip(start).Where(place => showsCause && Lines[place].IsLoss).TakeLast(1).ToList();
        return new(start + VisibleEvents - 1 + LastEventWidth, [.. cluster.Servers.Select(DrawLane)])
        {
            Start = start,
            Marks = [.. causePlaces.Select(place => new TimeCursor(place, "the cause"))],
        };

        // Each event's band lasts until the server's next event.
        TimeLane DrawLane(NodeId server)
        {
            var bandStarts = places.Where(place => Lines[place].Server == server).ToList();
            var bandEnds = bandStarts.Skip(1).Append(Lines.Count - 1 + LastEventWidth);
            var bands = bandStarts.Zip(bandEnds, DrawBand).Where(band => band.End > start);
            return new(server.Name, "server") { Bands = [.. bands] };
        }

        TimeBand DrawBand(int place, int end)
        {
            var line = Lines[place];
            return new(place, end, line.Text, line.ShortText)
            {
                Hue = line.Hue,
                Finality = line.Finality,
                IsRinged = clashPlaces.Contains(place) || causePlaces.Contains(place),
            };
        }
    }
}
