using System.Globalization;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>
/// A mix of requests to a few keys at random times. All are drawn from the seed in advance, so that
/// shrinking can remove most of them.
/// </summary>
public sealed record StoreWorkload
{
    /// <summary>The keys, all equally likely.</summary>
    public IReadOnlyList<string> Keys { get; init; } = ["x", "y", "z"];

    /// <summary>
    /// The mean of the exponential time between a client's requests; 220 ms by default.
    /// </summary>
    public TimeSpan Every { get; init; } = 220.Milliseconds();

    /// <summary>The share of gets, from 0 to 1; 0.4 by default.</summary>
    public double Gets { get; init; } = 0.4;

    /// <summary>The share of appends, from 0 to 1; 0.35 by default.</summary>
    public double Appends { get; init; } = 0.35;

    /// <summary>The share of puts; 0.1 by default. The remainder is compare-and-sets.</summary>
    public double Puts { get; init; } = 0.1;

    /// <summary>The time after which no request begins; 9 s by default.</summary>
    public TimeSpan Until { get; init; } = 9.Seconds();

    /// <summary>
    /// Draws what each client does, in the order of time. Put it into a run with
    /// <c>run.Plan</c>.
    /// </summary>
    public IReadOnlyList<PlannedRequest> Draw(ulong seed, IReadOnlyList<NodeId> clients)
    {
        var plan = new List<PlannedRequest>();
        foreach (var client in clients)
        {
            var random = new Rng(seed).Fork("workload").Fork(client.Name);
            var time = TimeSpan.Zero;
            for (var number = 1; ; number++)
            {
                time += new TimeSpan((long)random.NextExponential(Every.Ticks));
                if (time >= Until) break;

                var function = DrawFunction(random);
                var key = random.Pick(Keys);
                plan.Add(new PlannedRequest(time, client, number, function, key));
            }
        }

        return [.. plan.OrderBy(request => request.At)];
    }

    private string DrawFunction(Rng random)
    {
        var sample = random.NextDouble();
        if (sample < Gets) return "get";
        if (sample < Gets + Appends) return "append";
        if (sample < Gets + Appends + Puts) return "put";
        return "cas";
    }
}

/// <summary>
/// A request that a client will make, unless it is still waiting for an answer then. It is a
/// planned fault, so that shrinking can remove it too.
/// </summary>
/// <param name="At">The time since the start of the run.</param>
/// <param name="Client">The client's node.</param>
/// <param name="Number">
/// The request's number for this client. It appears in the value written: <c>c2.14,</c>
/// </param>
/// <param name="Function"><c>get</c>, <c>put</c>, <c>append</c> or <c>cas</c>, which expects what
/// the client saw last.</param>
public sealed record PlannedRequest(TimeSpan At, NodeId Client, int Number, string Function, string Key)
    : PlannedFault(At)
{
    /// <summary>The unique value that it writes. The comma separates appended values.</summary>
    public string Value => string.Create(CultureInfo.InvariantCulture, $"{Client}.{Number},");

    internal override void Apply(Simulation run)
    {
        if (run[Client].Process is StoreClient { IsWaiting: false } client) client.Do(SendRequest);
    }

    /// <summary><c>1.204s c2 append x</c></summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{At.TotalSeconds:0.###}s {Client} {Function} {Key}");

    private Task SendRequest(StoreClient client) => Function switch
    {
        "get" => client.Get(Key),
        "append" => client.Append(Key, Value),
        "put" => client.Put(Key, Value),
        _ => client.CompareAndSet(Key, client.Seen.GetValueOrDefault(Key, ""), Value),
    };
}
