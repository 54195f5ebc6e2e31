using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>
/// The picture of a <see cref="FarmStage"/>. Each client's reads and write are at the top. Each
/// server's memory is at the bottom, with an object's value, version and lock. A read has the
/// colour of its version, so an outdated read stands out.
/// </summary>
internal sealed class FarmStagePicture(FarmCluster farm, FarmAnomalies anomalies)
{
    private static readonly string[] Servers = ["B1", "P1", "P2", "B2"];
    private static readonly Hue[] VersionHues = [0, 3, 5];

    /// <summary>An empty line, which leaves room for the messages on a phone.</summary>
    private static readonly TextView Gap = new("\u00A0");

    /// <summary>Each server's latest process. A battery saves its memory in a crash.</summary>
    private readonly Dictionary<string, FarmMachine> _servers = Servers.ToDictionary(name => name, name => farm[name]);
    private readonly Dictionary<string, (FarmMachine Client, FarmTransaction Transaction)> _latest = [];
    private readonly Dictionary<FarmTransaction, bool> _outcomes = [];
    private readonly HashSet<string?> _installed = [];
    private int _committed;

    /// <summary>The last picture, and the contents of the memories that it shows.</summary>
    private (StageView Picture, object[] Memories)? _drawn;

    public void Began(FarmMachine client, FarmTransaction transaction) =>
        (_latest[client.Self.Name], _drawn) = ((client, transaction), null);

    public void Ended(FarmTransaction transaction, bool isCommitted)
    {
        (_outcomes[transaction], _drawn) = (isCommitted, null);
        if (isCommitted) _committed++;
    }

    /// <summary>Notices a server that has restarted, and the writes that it installs.</summary>
    public void Follow(TraceRecord record)
    {
        if (record.Event is not null || record.Message is not (null or StillHere or Lease)) _drawn = null;
        if (record.Node.Name is not { } name || !_servers.ContainsKey(name)) return;
        if (farm.Run[name].Process is FarmMachine server) _servers[name] = server;
        _installed.UnionWith(_servers[name].Objects.Values.Select(stored => stored.Writer));
    }

    public Scoreboard Score(Violation? broken) => new(
        "Transactions act as if they took turns.",
        broken is null,
        ($"{_committed}", "done"),
        broken?.Property == FarmAnomalies.LostUpdate ? ("1", "lost")
        : broken?.Property == FarmAnomalies.WriteSkew ? ("2", "old reads")
        : ($"{_outcomes.Count - _committed}", "aborted"));

    /// <summary>Most events are heartbeats, after which the last picture is still right.</summary>
    public StageView Draw()
    {
        object[] memories =
            [.. _servers.Values.SelectMany(server => server.Objects.Values.Concat<object>(server.KnownTransactions))];
        if (_drawn?.Memories.SequenceEqual(memories) != true) _drawn = (DrawAnew(), memories);
        return _drawn.Value.Picture;
    }

    private StackView DrawAnew() => StackView.Column(
        StackView.Column(
            StackView.Row(Transaction("C1"), Transaction("C2")),
            StackView.Row(Machine("C1"), Machine("cm"), Machine("C2"))),
        Gap,
        StackView.Column(
            StackView.Row(Servers.Select(Machine)),
            StackView.Row(Servers.Select(Memory))));

    private static MachineView Machine(string name) =>
        new(name, name[0] is 'C' or 'c' ? Side.Above : Side.Below) { Size = 44, IsQuiet = true };

    private static Hue HueOf(string client) => client == "C1" ? 1 : 2;

    private static Hue HueOf(FarmObject stored) => VersionHues[stored.Version % VersionHues.Length];

    private static TileView Lock(string? holder) => holder is null
        ? new("free") { Note = "lock", Hue = Hue.Grey }
        : new(FarmStageExplanation.Client(holder), Finality.Final)
        {
            Note = "has lock",
            Hue = HueOf(FarmStageExplanation.Client(holder)),
        };

    /// <summary>The new value that a backup keeps until it learns of the commit.</summary>
    private static TileView Log(FarmMachine backup) =>
        backup.KnownTransactions.LastOrDefault(known => known.IsBackedUp) is { Changes: [var change, ..] } kept
            ? new($"{change.Key} = {change.Value}", Finality.Tentative)
            {
                Note = "in log",
                Hue = HueOf(FarmStageExplanation.Client(kept.Transaction)),
            }
            : new("–") { Note = "log", Hue = Hue.Grey };

    /// <summary>A client's latest transaction, or its part in an anomaly.</summary>
    private PanelView Transaction(string client)
    {
        if (!_latest.TryGetValue(client, out var latest))
            return new(client, new TileView("–") { Note = "no transaction yet", Hue = Hue.Grey });
        var clashing = anomalies.Clash.FirstOrDefault(party => FarmStageExplanation.Client(party.Name) == client);
        var transaction = clashing ?? latest.Transaction;
        var (state, finality) = Outcome(transaction, farm.Run[client].Process == latest.Client);
        var reads = transaction.Seen.Select(read => new TileView($"{read.Key} = {read.Value.Value}")
        {
            Note = $"read v{read.Value.Version}",
            Hue = HueOf(read.Value),
            Key = $"{transaction.Name} read {read.Key}",
            From = read.Key == "x" ? "P1" : "P2",
            IsRinged = clashing is not null
                && anomalies.Clash.Any(rival => rival != clashing && rival.Writes.ContainsKey(read.Key)),
        });
        var writes = transaction.Writes.Select(write => new TileView($"{write.Key} = {write.Value}", finality)
        {
            Note = finality == Finality.Lost ? null : "write",
            Hue = HueOf(client),
        });
        var tiles = reads.Concat(writes).DefaultIfEmpty(new("?") { Note = "reading", Hue = Hue.Grey });
        return new(client, StackView.Row(tiles)) { Note = state };
    }

    private (string State, Finality Write) Outcome(FarmTransaction transaction, bool isClientAlive)
    {
        if (!_outcomes.TryGetValue(transaction, out var isCommitted))
        {
            return isClientAlive ? ("running", Finality.Tentative)
                : _installed.Contains(transaction.Name) ? ("committed anyway", Finality.Final)
                : ("crashed", Finality.Tentative);
        }

        if (!isCommitted) return ("aborted", Finality.Lost);
        return !_installed.Contains(transaction.Name) && anomalies.Found?.Property == FarmAnomalies.LostUpdate
            ? ("done, but lost", Finality.Lost)
            : ("done", Finality.Final);
    }

    private PanelView Memory(string name)
    {
        var (server, isUp) = (_servers[name], farm.Run[name].IsUp);
        if (server.Objects.FirstOrDefault() is not ({ } key, { } stored)) return new("No data", null);
        var hue = isUp ? HueOf(stored) : Hue.Grey;
        var isPrimary = server.IsPrimaryOf(key);
        var cells = StackView.Row(
            new TileView($"{key} = {stored.Value}", isPrimary && isUp ? Finality.Final : Finality.Plain)
            {
                Note = $"v{stored.Version}",
            },
            isPrimary ? Lock(stored.LockedBy) : Log(server));
        return new("RAM", cells with { TurnsOnPhone = true })
        {
            Hue = hue,
            Finality = isUp ? Finality.Plain : Finality.Lost,
        };
    }
}
