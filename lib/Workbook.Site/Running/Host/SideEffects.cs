using System.Reflection;
using System.Reflection.Metadata;

namespace Workbook.Site.Running.Host;

/// <summary>
/// Decides whether the cells that have run could have changed their process for a later notebook.
/// It reads the names that their compiled code uses. A name is suspect unless it is listed here.
/// </summary>
internal static class SideEffects
{
    /// <summary>The one library that is known to have no static settings.</summary>
    internal const string Library = "Workbook";

    /// <summary>Roslyn begins the name of each cell's assembly with this letter.</summary>
    private const char CellMark = 'ℛ';

    /// <summary>The library sets this switch when it abandons a solution that never ends.</summary>
    private const string AbandonedThread = "Workbook.Labs.HasAbandonedThread";

    /// <summary>
    /// Packages of the course that may be loaded. Each notebook loads its own copy, so the next one
    /// can't see their static fields. Their names are judged like all others.
    /// </summary>
    private static readonly HashSet<string> HarmlessPackages = new(StringComparer.OrdinalIgnoreCase)
    {
        "Azure.Storage.Blobs", "NBitcoin", "Nethereum.Signer", "Npgsql", "Plotly.NET", "Plotly.NET.CSharp",
        "Polly.Core", "XPlot.Plotly",
    };

    private static readonly HashSet<string> HarmlessNamespaces =
    [
        "", "System", "System.Buffers.Binary", "System.Collections", "System.Collections.Concurrent",
        "System.Collections.Generic", "System.Collections.Immutable", "System.Diagnostics.CodeAnalysis", "System.Linq",
        "System.Numerics", "System.Runtime.CompilerServices", "System.Security.Cryptography",
        "System.Security.Cryptography.X509Certificates", "System.Text", "System.Text.RegularExpressions",
        "System.Threading.Tasks", "Microsoft.AspNetCore.Html", typeof(CellFunctions).Namespace!,
        // The parts of those packages that the course uses.
        "Azure", "Azure.Storage.Blobs", "Azure.Storage.Blobs.Models", "Azure.Storage.Blobs.Specialized", "DynamicObj",
        "Microsoft.FSharp.Collections", "Microsoft.FSharp.Core", "NBitcoin", "NBitcoin.Policy", "Nethereum.Signer",
        "Newtonsoft.Json", "Newtonsoft.Json.Linq", "Plotly.NET", "Plotly.NET.CSharp", "Plotly.NET.LayoutObjects",
        "Plotly.NET.TraceObjects", "Polly", "Polly.Retry", "XPlot.Plotly",
    ];

    /// <summary>Other types that cells often use, or that the compiler adds.</summary>
    private static readonly HashSet<string> HarmlessTypes =
    [
        "CancellationToken", "CollectionsMarshal", "DbDataSource", "DebuggerBrowsableState", "Directory", "File",
        "Interlocked", "IsolationLevel", "MemoryMarshal", "NpgsqlDataSource", "Path", "SecurityAction", "Stopwatch",
        "TextWriter",
    ];

    /// <summary>
    /// The exceptions within the harmless namespaces, as beginnings of <c>Type.Member</c>. They
    /// change a setting of the process, or start work that can outlast the notebook. So does each
    /// member whose name ends in <c>Async</c>, if nobody awaits it.
    /// </summary>
    private static readonly string[] SuspectMembers =
    [
        "Activator.", "AppContext.", "AppDomain.", "Console.Set", "Console.Open", "Console.add_", "Console.set_",
        "CryptoConfig.", "Directory.Set", "Encoding.Register", "Environment.Set", "Environment.set_", "GC.",
        "Object.Finalize", "Task.Delay", "Task.Run", "Task.Start", "Task.Yield", "TaskFactory.", "TaskScheduler.",
        "TimeProvider.", "Type.Invoke",
        "CoordinatorNode.", "JobCatalog.With", "RuleTable.Add", "WorkerNode.", "ZooKeeperNode.",
    ];

    /// <summary>A notebook's first suspect package, library or name; null for none.</summary>
    internal static string? FirstSuspect(NotebookReferences notebook) => notebook.Packages
        .Select(package => HarmlessPackages.Contains(package.Name) ? null : package.Name)
        .Concat(notebook.Own.Select(assembly => (assembly.GetName().Name ?? "") switch
        {
            Library => null,
            [CellMark, ..] => FirstSuspectIn(assembly),
            var other => notebook.IsRestored(other) ? null : other,
        }))
        .Append(AppContext.TryGetSwitch(AbandonedThread, out _) ? AbandonedThread : null)
        .FirstOrDefault(suspect => suspect is not null);

    /// <summary>The first suspect name in a compiled cell; null when there is none.</summary>
    internal static unsafe string? FirstSuspectIn(Assembly cell)
    {
        if (!cell.TryGetRawMetadata(out var start, out var length)) return cell.FullName;
        var code = new MetadataReader(start, length);
        var types = from type in code.TypeReferences.Select(code.GetTypeReference)
                    let name = code.GetString(type.Name)
                    where !IsHarmless(code.GetString(type.Namespace)) && !HarmlessTypes.Contains(name)
                    where !name.EndsWith(nameof(Attribute), StringComparison.Ordinal)
                    select name;
        var members = from member in code.MemberReferences.Select(code.GetMemberReference)
                      let name = $"{NameOf(member.Parent, code)}.{code.GetString(member.Name)}"
                      where name.EndsWith("Async", StringComparison.Ordinal)
                          || SuspectMembers.Any(suspect => name.StartsWith(suspect, StringComparison.Ordinal))
                      select name;
        return types.Concat(members).FirstOrDefault();
    }

    /// <summary>The name of another assembly's type, without its type arguments.</summary>
    private static string NameOf(EntityHandle type, MetadataReader code)
    {
        if (type.Kind == HandleKind.TypeReference)
            return code.GetString(code.GetTypeReference((TypeReferenceHandle)type).Name).Split('`')[0];
        if (type.Kind != HandleKind.TypeSpecification) return "";
        var signature = code.GetBlobReader(code.GetTypeSpecification((TypeSpecificationHandle)type).Signature);
        if (signature.ReadSignatureTypeCode() != SignatureTypeCode.GenericTypeInstance) return "";
        signature.ReadSignatureTypeCode();
        return NameOf(signature.ReadTypeHandle(), code);
    }

    /// <summary>The library's <c>Live</c> part opens real ports, which would stay open.</summary>
    private static bool IsHarmless(string space) =>
        HarmlessNamespaces.Contains(space) || (space.Split('.') is [Library, ..] and not [_, "Live" or "Site", ..]);
}
