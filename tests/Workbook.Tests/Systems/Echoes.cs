using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Tests.Systems;

/// <summary>
/// A reader's own protocol: one server that repeats what it hears, 10 ms from its clients.
/// </summary>
internal sealed class Echoes : Cluster<Echoes>
{
    public Echoes(int clients)
        : base(new Simulation(1UL, new() { Delay = Delay.Constant(10.Milliseconds()) }, TraceLimit.Off))
    {
        Run.Add("echo", () => new Echo());
        for (var number = 1; number <= clients; number++) Run.Add($"c{number}", () => new Pinger());
    }

    private sealed class Echo : Process
    {
        protected override void Receive(Message message, Sender from) => from.Reply(message);
    }
}

internal sealed class Pinger : Process
{
    public async Task<Message> Ping(TimeSpan timeout) => await CallWithRetry<Hello>("echo", new Hello(), timeout);

    private sealed record Hello : Message;
}
