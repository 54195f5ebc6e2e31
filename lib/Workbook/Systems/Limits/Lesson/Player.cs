using Workbook.Sim;

namespace Workbook.Limits;

/// <summary>
/// The reader as a node that no picture shows, and that nobody can crash. It owns the moves that
/// belong to no machine, so a script says <c>3ms you split the network</c>.
/// </summary>
internal sealed class Player : Process
{
    private const string Name = "you";

    public static void Join(Simulation run) => run.Add(Name, () => new Player());

    /// <summary>A move that acts at once.</summary>
    public static ClientOperation CreateMove(string name, Action action) => new(Name, name, _ =>
    {
        action();
        return Task.FromResult("");
    });

    protected override void Receive(Message message, Sender from)
    {
    }
}
