using System.Text.Json;
using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>
/// The plainest service: it remembers the commands in the order in which they were applied, and may
/// take a snapshot now and then.
/// </summary>
/// <param name="snapshotEvery">
/// The number of commands between two snapshots; 0 takes no snapshots.
/// </param>
public sealed class CommandList(int snapshotEvery = 0) : ReplicatedService
{
    private readonly List<string> _commands = [];
    private long _lastApplied;

    /// <summary>The commands, first to last.</summary>
    public IReadOnlyList<string> Commands => _commands;

    private bool IsMemberWithoutLeader =>
        Raft is RaftServer { LeaderId: null } raft && raft.Configuration.Contains(Self);

    /// <summary>
    /// Takes a command from a client, and waits until it is committed or this server has lost its
    /// leadership. While nobody leads, a member of the group waits until its client gives up.
    /// </summary>
    /// <returns>Whether the command is known to be committed, and the answer in words.</returns>
    internal async Task<(bool IsCommitted, string Answer)> SubmitCommand(string command, Func<bool> hasClientGivenUp)
    {
        while (IsMemberWithoutLeader && !hasClientGivenUp()) await Sleep(1.Milliseconds());

        var (index, term, isLeader) = Raft.Start(command);
        if (!isLeader)
        {
            var leader = (Raft as RaftServer)?.LeaderId ?? "another server";
            return (false, $"ask {leader}");
        }

        while (_lastApplied < index)
        {
            await Sleep(1.Milliseconds());

            // Another leader may have committed another command at this index meanwhile.
            if (Raft.GetState() != (Term: term, IsLeader: true))
                return (false, "no longer the leader: the command may be committed or not");
        }

        return (true, $"committed at index {index}");
    }

    internal void TakeSnapshot() => Raft.Snapshot(_lastApplied, JsonSerializer.Serialize(_commands));

    /// <inheritdoc/>
    protected internal override void Applied(long index, string command)
    {
        _lastApplied = index;
        _commands.Add(command);
        if (snapshotEvery > 0 && _commands.Count % snapshotEvery == 0) TakeSnapshot();
    }

    /// <inheritdoc/>
    protected internal override void Restored(long index, string state)
    {
        _lastApplied = index;
        _commands.Clear();
        _commands.AddRange(JsonSerializer.Deserialize<List<string>>(state) ?? []);
    }

    /// <summary>Ignores every message.</summary>
    protected override void Receive(Message message, Sender from)
    {
    }
}
