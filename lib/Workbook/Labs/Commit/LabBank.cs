using System.Text;
using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Transactions;

namespace Workbook.Labs;

/// <summary>
/// The two halves of the commit lab. Each defaults to the library's own, so you can write one at a
/// time. They exchange the messages of <c>Workbook.Transactions</c>.
/// </summary>
/// <example><code>
/// var mine = new LabBank
/// {
///     Participant = records => new MyParticipant(records),
///     Coordinator = () => new MyCoordinator(),
/// };
/// CommitLab.A.Run(mine)
/// </code></example>
public sealed record LabBank
{
    /// <summary>Both halves are the library's.</summary>
    public static readonly LabBank Library = new();

    internal static readonly StudentClass<LabBank>[] Classes =
    [
        new("MyParticipant", (bank, standIn) => bank with
        {
            Participant = records => standIn.Inspect(bank.Participant, bank.Participant(records), records),
        }),
        new("MyCoordinator",
            (bank, standIn) => bank with { Coordinator = () => standIn.Inspect(bank.Coordinator, bank.Coordinator()) }),
    ];

    /// <summary>
    /// Creates a participant, given its records as they were before any transaction.
    /// </summary>
    public Func<IReadOnlyDictionary<string, Cell>, Process> Participant { get; init; } =
        records => CreateLibraryParticipant(records, TransactionRules.All);

    /// <summary>Creates the coordinator.</summary>
    public Func<Process> Coordinator { get; init; } = () => CreateLibraryCoordinator(TransactionRules.All);

    private static Groups Machines => new(CommitHarness.Machines.ToDictionary(
        machine => machine.Name, machine => (IReadOnlyList<NodeId>)[machine]));

    /// <summary>The library's two halves, with the given rules.</summary>
    public static LabBank With(TransactionRules rules) => new()
    {
        Participant = records => CreateLibraryParticipant(records, rules),
        Coordinator = () => CreateLibraryCoordinator(rules),
    };

    private static Replica CreateLibraryParticipant(
        IReadOnlyDictionary<string, Cell> records, TransactionRules rules) =>
        new(new OneDisk(), new TransactionServer(Machines, records, rules, new TransactionOptions()));

    private static Replica CreateLibraryCoordinator(TransactionRules rules) =>
        new(new OneDisk(), new TransactionCoordinator(Machines, rules, new TransactionOptions()));
}

/// <summary>
/// The base of a participant or a coordinator in the commit lab. A crash erases all its fields, and
/// only what it has saved comes back.
/// </summary>
public abstract class BankServer : Process
{
    private const string StateFile = "state";

    /// <summary>The coordinator's node.</summary>
    protected static NodeId Coordinator => CommitHarness.Coordinator;

    /// <summary>
    /// Replaces the saved state with a copy of this one. It is safe on the disk when the call
    /// returns.
    /// </summary>
    /// <param name="state">A record, list or dictionary, which may contain more of these.</param>
    protected void Save(object state)
    {
        Disk.Write(StateFile, Encoding.UTF8.GetBytes(RecordText.Of(state)));
        Disk.Flush();
    }

    /// <summary>The state that was saved last; null if none ever was.</summary>
    /// <typeparam name="T">The type of the saved state.</typeparam>
    protected T? Load<T>()
        where T : class
    {
        var bytes = Disk.Read(StateFile);
        return bytes is null ? null : RecordText.Parse<T>(Encoding.UTF8.GetString(bytes));
    }
}
