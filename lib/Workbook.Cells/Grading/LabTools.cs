using Microsoft.CodeAnalysis;

namespace Workbook.Cells;

/// <summary>
/// The parts of the library that matter to the rules for submissions. They are given by name,
/// because this project doesn't refer to the library.
/// </summary>
internal static class LabTools
{
    private const string MessageClass = "Workbook.Sim.Message";

    /// <summary>The library and its engine.</summary>
    internal static readonly string[] AssemblyNames = ["Workbook", "Workbook.Engine"];

    /// <summary>The classes that run the labs' tests.</summary>
    internal static readonly string[] TestClassNames = ["Lab1", "Lab2", "Lab3", "Lab4", "LockLab", "CommitLab"];

    /// <summary>
    /// The types that a solution is written with, besides messages and enums. None of them does a
    /// part of a lab, or leads to a type that does.
    /// </summary>
    internal static readonly string[] TypeNames =
    [
        .. Qualify("Labs", "BankServer Clerk LabCoordinator LabLock LabWorker VersionClerk"),
        .. Qualify("Sim", "AssertionException AttemptGroup Caller Delay DiskExtensions Durations IDisk Instant"),
        .. Qualify("Sim", "IRequest`1 NodeHalted NodeId NoteText Process Rng Sender TimerHandle TraceEvent"),
        .. Qualify("Clusters", "Journal`1 RecordText StateJson"),
        .. Qualify("Data", "StableHash"),
        .. Qualify("Raft", "CandidateOfTerm FollowerOfTerm LeaderOfTerm RoleChange"),
        .. Qualify("Raft", "LogEntry RaftOptions RaftPeer ReplicatedService"),
        .. Qualify("KeyValue", "KeyValueState Session"),
        .. Qualify("ShardedKeyValue", "ArrivedShard ControllerState Group GroupId"),
        .. Qualify("ShardedKeyValue", "OutgoingShard ShardServerState StoredShard"),
        .. Qualify("Transactions", "Cell Share Step"),
    ];

    /// <summary>Whether a submission may use this type of the library.</summary>
    internal static bool Contains(INamedTypeSymbol type) =>
        type.TypeKind == TypeKind.Enum || TypeNames.Contains(FullNameOf(type)) || IsMessage(type);

    private static bool IsMessage(INamedTypeSymbol? type) =>
        type is not null && (FullNameOf(type) == MessageClass || IsMessage(type.BaseType));

    private static string FullNameOf(INamedTypeSymbol type) => $"{type.ContainingNamespace}.{type.MetadataName}";

    private static string[] Qualify(string scope, string names) => AllowedCode.Qualify($"Workbook.{scope}", names);
}
