namespace Workbook.Check;

/// <summary>
/// The calls into .NET and into packages that a run can follow, because they only compute, print,
/// or read a file. Every other call may use a real clock, thread, file or socket, so a call that
/// nobody has thought of gets no verdict. A reader's processes and edits are both held to this
/// list.
/// </summary>
/// <remarks>
/// A call's name is <c>System.IO.StreamWriter..ctor(path)</c>: its outermost type, its member, and
/// the name of its first parameter. Each entry is the start of such names.
/// </remarks>
public static class HarmlessCalls
{
    /// <summary>The names of whole packages, whose code needs no search.</summary>
    private static readonly string[] Packages =
    [
        // The library's packages.
        "DynamicObj.", "Microsoft.Extensions.Logging.", "Microsoft.FSharp.", "NBitcoin.", "Nethereum.",
        "Newtonsoft.Json.", "Org.BouncyCastle.", "Plotly.NET.", "XPlot.",

        // A notebook or a coverage tool adds such calls to a reader's code.
        "Workbook.Browser.", "Workbook.Cells.", "Microsoft.DotNet.Interactive.", "Microsoft.AspNetCore.Html.",
        "Coverlet.", "Microsoft.CodeCoverage.",

        // A cell prints with these two types, which are in the global namespace.
        ".CellFunctions", ".DisplayedValue",

        // The assertions of tests.
        "AwesomeAssertions.", "FluentAssertions.", "Microsoft.VisualStudio.TestTools.", "NUnit.", "Shouldly.", "Xunit.",
    ];

    private static readonly string[] Starts =
    [
        .. Packages,

        // Numbers, text, times as values, and what the language itself needs.
        .. Whole("System", "Boolean Byte SByte Char Decimal Double Single Half Int16 Int32 Int64 Int128 IntPtr"),
        .. Whole("System", "UInt16 UInt32 UInt64 UInt128 UIntPtr Math MathF BitConverter Convert Numerics"),
        .. Whole("System", "String StringComparer StringNormalizationExtensions CharEnumerator FormattableString"),
        .. Whole("System", "Text Formats.Asn1 Globalization OperatingSystem Uri UriBuilder Version Xml.Linq"),
        .. Whole("System", "DateOnly DateTime DateTimeOffset TimeOnly TimeSpan"),
        .. Whole("System", "Object ValueType Enum Type Nullable Tuple TupleExtensions ValueTuple HashCode Lazy"),
        .. Whole("System", "Action Func Predicate Comparison Converter EventHandler EventArgs Attribute"),
        .. Whole("System", "IAsyncDisposable ICloneable IComparable IConvertible IDisposable IEquatable IFormattable"),
        .. Whole("System", "IObservable IObserver IParsable IProgress ISpanFormattable ISpanParsable"),
        .. Whole("System", "IUtf8SpanFormattable IUtf8SpanParsable Diagnostics.CodeAnalysis"),
        .. Whole("System.Runtime", "CompilerServices ExceptionServices Intrinsics"),
        .. Members("System.Delegate", "Combine Remove GetInvocationList EnumerateInvocationList Method Target op_"),
        .. Members("System.Guid", ".ctor AllBitsSet CompareTo Equals GetHashCode Parse To Try Variant Version op_"),
        .. Members("System.Random", ".ctor(Seed) Get Next Shuffle"),
        .. Members("System.GC", "Allocate KeepAlive SuppressFinalize"),
        .. Members("System.Activator", "CreateInstance() CreateInstance(type)"),
        .. Members("System.Reflection", "MemberInfo.DeclaringType MemberInfo.Name MemberInfo.op_ MethodInfo.op_"),
        .. Members("System.Reflection", "MethodBase.GetCurrentMethod MethodBase.op_"),
        .. Members("System.Reflection", "FieldInfo.GetValue FieldInfo.op_ PropertyInfo.GetValue PropertyInfo.op_"),
        .. Members("System.MulticastDelegate", "GetInvocationList op_"),
        "Microsoft.CSharp.RuntimeBinder.",

        // Collections and LINQ.
        .. Whole("System", "Array ArraySegment Buffer Buffers Collections Index Range SequencePosition"),
        .. Whole("System", "Memory MemoryExtensions ReadOnlyMemory ReadOnlySpan Span"),
        .. Whole("System.Linq", "AsyncEnumerable Enumerable IGrouping ILookup ImmutableArrayExtensions Lookup"),
        .. Whole("System.Runtime.InteropServices", "CollectionsMarshal ImmutableCollectionsMarshal MemoryMarshal"),

        // Hashes, ciphers and signatures.
        .. Members("System.Security.Cryptography", "CryptographicOperations HashAlgorithm HKDF HMAC IncrementalHash"),
        .. Members("System.Security.Cryptography", "AesGcm. ChaCha20Poly1305. KeyedHashAlgorithm. MD5. SHA Shake"),
        .. Members("System.Security.Cryptography", "AsymmetricAlgorithm. ECAlgorithm. ECCurve. ECDsa. RSA. RSASign"),
        .. Whole("System.Security.Cryptography", "Aes CryptoStream ICryptoTransform SymmetricAlgorithm"),
        "System.IO.Hashing.",

        // Async code on one thread. RuntimeWatch notices a wait that blocks, or that has a timeout.
        .. Whole("System.Threading", "AsyncLocal CancellationToken CancellationTokenRegistration Channels"),
        .. Whole("System.Threading", "Interlocked LazyInitializer Lock ReaderWriterLockSlim SemaphoreSlim Volatile"),
        .. Whole("System.Threading.Tasks", "Sources TaskAsyncEnumerableExtensions TaskCompletionSource"),
        .. Whole("System.Threading.Tasks", "TaskExtensions ValueTask"),
        .. Whole("System.Threading", "SendOrPostCallback ThreadLocal"),
        .. Members("System.Threading.Tasks.Task", "CompletedTask ConfigureAwait ContinueWith Dispose Exception From"),
        .. Members("System.Threading.Tasks.Task", "GetAwaiter Is Result Status Wait When Yield"),
        .. Members("System.Threading.Tasks.TaskScheduler", "Current FromCurrentSynchronizationContext"),
        .. Members("System.Threading.CancellationTokenSource", ".ctor() Cancel( Create Dispose Is Token TryReset"),
        .. Members("System.Threading.Monitor", "Enter Exit IsEntered"),
        .. Members("System.Threading.SynchronizationContext", "Current Post"),
        .. Members("System.Threading.Thread", "CurrentThread ManagedThreadId"),

        // Printing, streams in memory, and reading what no run changes.
        .. Members("System.Console", "BackgroundColor Error ForegroundColor Out( ResetColor Write"),
        .. Members("System.Diagnostics", "Debug. Debugger.Break Debugger.IsAttached StackFrame. StackTrace. Trace."),
        .. Members("System.Environment", "CurrentManagedThreadId GetEnvironmentVariable NewLine ProcessorCount"),
        .. Whole("System.IO", "BinaryReader BinaryWriter BufferedStream MemoryStream Stream StreamReader StreamWriter"),
        .. Whole("System.IO", "StringReader StringWriter TextReader TextWriter"),
        .. Whole("System.IO.Compression", "BrotliStream DeflateStream GZipStream ZLibStream"),
        .. Members("System.IO.File", "Exists OpenRead OpenText Read"),
        .. Members("System.IO.FileInfo", ".ctor Exists Length Name OpenRead OpenText"),
        .. Members("System.IO.FileStream", "CopyTo Length Position Read Seek"),
        .. Members("System.IO.FileSystemInfo", "Exists Extension FullName Name"),
        .. Members("System.IO.Directory", "Enumerate Exists GetDirectories GetFiles GetFileSystemEntries"),
        .. Members("System.IO.Path", "ChangeExtension Combine Exists GetDirectoryName GetExtension GetFileName"),
        .. Members("System.IO.Path", "GetFullPath GetPathRoot GetRelativePath HasExtension IsPath Join Trim"),
        .. Members("System", "AppContext.GetData Reflection.Assembly.GetManifestResource"),
        .. Whole("System.Net", "DnsEndPoint IPAddress IPEndPoint WebUtility"),
    ];

    /// <summary>The few members of those types that are not harmless.</summary>
    private static readonly string[] ExcludedStarts =
    [
        .. Members("System.DateTime", "Now Today UtcNow"),
        .. Members("System.DateTimeOffset", "Now UtcNow"),
        .. Members("System.Linq", "AsyncEnumerable.Shuffle Enumerable.Shuffle"),
        .. Members("System.Xml.Linq", "XDocument.Save(fileName) XElement.Save(fileName) XStreamingElement.Save(file"),
        .. Members("System.Xml.Linq", "XDocument.Load(uri) XElement.Load(uri)"),
        "System.IO.StreamWriter..ctor(path)", "System.Type.InvokeMember",
    ];

    /// <summary>Looks a call up in the list.</summary>
    /// <param name="type">The full name of the outermost type, without its type parameters.</param>
    /// <param name="member">A method's or a property's name, or <c>.ctor</c>.</param>
    /// <param name="firstParameter">The name of the first parameter, if there is one.</param>
    /// <returns>
    /// Null if the call is harmless; otherwise its name, as a reader would write it.
    /// </returns>
    public static string? NameUnlessHarmless(string type, string member, string? firstParameter)
    {
        var name = $"{type}.{member}({firstParameter})";
        var isListed = type.EndsWith("Exception", StringComparison.Ordinal) || Array.Exists(Starts, IsStartOfName);
        if (isListed && !Array.Exists(ExcludedStarts, IsStartOfName)) return null;
        return member == ".ctor" ? $"new {type}" : $"{type}.{member}";

        bool IsStartOfName(string start) => name.StartsWith(start, StringComparison.Ordinal);
    }

    /// <summary>Whether a type, given by its full name, belongs to a harmless package.</summary>
    internal static bool HasPackageOf(string type) =>
        Array.Exists(Packages, package => type.StartsWith(package, StringComparison.Ordinal));

    /// <summary>Whole types or namespaces in a scope. Spaces separate their names.</summary>
    private static IEnumerable<string> Whole(string scope, string names) =>
        Members(scope, names).Select(name => $"{name}.");

    private static IEnumerable<string> Members(string scope, string starts) =>
        starts.Split(' ').Select(start => $"{scope}.{start}");
}
