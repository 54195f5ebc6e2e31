using System.Collections.Concurrent;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Finds a method in the source, using the library's symbol file. It reads real files, which a run
/// must not do, so its results go only into pictures.
/// </summary>
internal static class SourceLines
{
    private const int MaxLines = 40;
    private const int MaxSignatureLines = 12;
    private const char ByteOrderMark = '\uFEFF';

    /// <summary>The top byte of a metadata token names a table, and the rest a row.</summary>
    private const int TokenRowMask = 0xFFFFFF;

    private const BindingFlags DeclaredMembers = BindingFlags.Instance
        | BindingFlags.Public
        | BindingFlags.NonPublic
        | BindingFlags.DeclaredOnly;

    private static readonly string[] RootFolders = ["/lib/", "/tests/", "/notebooks/"];

    private static readonly ConcurrentDictionary<Assembly, MetadataReader?> SymbolsByAssembly = new();
    private static readonly ConcurrentDictionary<MethodBase, ReplaySource?> SourceByMethod = new();
    private static readonly ConcurrentDictionary<(Type Process, Type Message), MethodInfo?> HandlerCache = new();

    /// <summary>
    /// The method of a process that handles a type of message. It is one whose first parameter has
    /// that type, or else the general handler for all messages.
    /// </summary>
    public static MethodInfo? FindHandler(Type process, Type message) =>
        HandlerCache.GetOrAdd((process, message), static key => ChooseHandler(key.Process, key.Message));

    /// <summary>The method that runs when a process boots.</summary>
    public static MethodInfo? FindStartMethod(Type process) =>
        ListMethods(process).FirstOrDefault(method => method.Name == "Start");

    /// <summary>
    /// The method's file and line, with its text if that is available; null without symbols.
    /// </summary>
    public static ReplaySource? Of(MethodBase? method) =>
        method is null ? null : SourceByMethod.GetOrAdd(method, LocateMethod);

    private static MethodInfo? ChooseHandler(Type process, Type message)
    {
        var handlers = ListMethods(process).Where(method => HasFirstParameter(method, message)).ToList();
        if (handlers.Count > 0) return handlers.Find(method => method.Name == "Receive") ?? handlers[0];

        var generalName = process.IsSubclassOf(typeof(LayeredProcess)) ? "LayerFor" : "Receive";
        return ListMethods(process)
            .FirstOrDefault(method => method.Name == generalName && HasFirstParameter(method, typeof(Message)));
    }

    private static bool HasFirstParameter(MethodInfo method, Type type) =>
        method.GetParameters().FirstOrDefault()?.ParameterType == type;

    private static ReplaySource? LocateMethod(MethodBase method)
    {
        // A browser has neither symbols nor source files, so we give only the method's name.
        if (OperatingSystem.IsBrowser()) return new ReplaySource(FormatSignature(method), Line: 0);

        // The body of an async method or an iterator lives in a class of its own.
        var stateMachine = method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType;
        var body = stateMachine?.GetMethod("MoveNext", DeclaredMembers) ?? method;
        var symbols = SymbolsByAssembly.GetOrAdd(body.Module.Assembly, OpenSymbols);
        return symbols is null ? null : FindSource(symbols, body, method.Name);
    }

    /// <summary>A lambda gets the name of the method that contains it.</summary>
    private static string FormatSignature(MethodBase method)
    {
        var outermostType = method.DeclaringType?.FullName?.Split('+', '`')[0];
        var typeName = outermostType?.Split('.')[^1];
        var methodName = method.Name.TrimStart('<').Split('>')[0];
        var parameterTypes = method.GetParameters().Select(parameter => parameter.ParameterType.Name);
        return $"{typeName}.{methodName}({string.Join(", ", parameterTypes)})";
    }

    /// <summary>The methods that the process's own class declares come first.</summary>
    private static IEnumerable<MethodInfo> ListMethods(Type process)
    {
        for (var type = process; type is not null && type != typeof(Process); type = type.BaseType)
        {
            foreach (var method in type.GetMethods(DeclaredMembers)) yield return method;
        }
    }

    private static MetadataReader? OpenSymbols(Assembly assembly)
    {
        // A notebook's assembly has no file.
        if (assembly.IsDynamic || !File.Exists(assembly.Location)) return null;
        using var image = new PEReader(File.OpenRead(assembly.Location));
        return image.TryOpenAssociatedPortablePdb(assembly.Location, ReadIntoMemory, out var symbols, out _)
            ? symbols!.GetMetadataReader()
            : null;

        // The reader keeps its stream, and on Windows an open file would block the next build.
        static Stream? ReadIntoMemory(string path) =>
            File.Exists(path) ? new MemoryStream(File.ReadAllBytes(path)) : null;
    }

    private static ReplaySource? FindSource(MetadataReader reader, MethodBase method, string name)
    {
        var handle = MetadataTokens.MethodDefinitionHandle(method.MetadataToken & TokenRowMask);
        var information = reader.GetMethodDebugInformation(handle.ToDebugInformationHandle());
        var points = information.GetSequencePoints().Where(point => !point.IsHidden).ToList();
        if (points.Count == 0) return null;

        var document = reader.GetDocument(points[0].Document);
        var path = reader.GetString(document.Name).Replace('\\', '/');
        var relativePath = ToRelativePath(path);
        var firstLine = points.Min(point => point.StartLine);
        var lastLine = points.Max(point => point.EndLine);
        var hash = reader.GetBlobBytes(document.Hash);
        var lines = ReadSourceFile(path, relativePath, hash, method.Module.Assembly.Location);
        if (lines is null) return new ReplaySource(relativePath, firstLine);

        firstLine = FindSignatureLine(lines, firstLine, name);
        var isBraceNext = lastLine < lines.Length && lines[lastLine].Trim() == "}";
        if (isBraceNext) lastLine++;
        return new ReplaySource(relativePath, firstLine) { Excerpt = CutExcerpt(lines, firstLine, lastLine) };
    }

    /// <summary>
    /// The path from the repository's root, or only the name of a file outside it.
    /// </summary>
    private static string ToRelativePath(string path)
    {
        var slashIndex = RootFolders.Max(root => path.LastIndexOf(root, StringComparison.Ordinal));
        if (slashIndex < 0) slashIndex = path.LastIndexOf('/');
        return path[(slashIndex + 1)..];
    }

    /// <summary>
    /// The lines of the compiled source, from its original path or from a folder above the library;
    /// null if the file is missing or has changed.
    /// </summary>
    private static string[]? ReadSourceFile(string path, string relativePath, byte[] hash, string library)
    {
        var candidatePaths = new List<string> { path };
        for (var folder = Path.GetDirectoryName(library); folder is not null; folder = Path.GetDirectoryName(folder))
            candidatePaths.Add(Path.Combine(folder, relativePath));

        if (candidatePaths.FirstOrDefault(File.Exists) is not { } sourcePath) return null;
        var bytes = File.ReadAllBytes(sourcePath);
        var isUnchanged = SHA256.HashData(bytes).AsSpan().SequenceEqual(hash);
        if (!isUnchanged) return null;

        var text = Encoding.UTF8.GetString(bytes).TrimStart(ByteOrderMark);
        return text.ReplaceLineEndings("\n").Split('\n');
    }

    /// <summary>
    /// The line with the method's name, a little above its first statement. A lambda has none.
    /// </summary>
    private static int FindSignatureLine(string[] lines, int firstLine, string name)
    {
        var isLambda = name.Contains('<');
        if (isLambda) return firstLine;

        var searchLimit = Math.Max(0, firstLine - MaxSignatureLines);
        for (var line = firstLine; line > searchLimit; line--)
        {
            var text = lines[line - 1];
            var isStatement = text.TrimEnd().EndsWith(';');
            if (!isStatement && text.Contains($" {name}(", StringComparison.Ordinal)) return line;
        }

        return firstLine;
    }

    private static string CutExcerpt(string[] lines, int firstLine, int lastLine)
    {
        List<string> excerpt = [.. lines[(firstLine - 1)..Math.Min(lastLine, lines.Length)]];
        if (excerpt.Count > MaxLines) excerpt = [.. excerpt.Take(MaxLines), "…"];

        // Blank lines and the "…" above don't count for the common indentation.
        var indent = excerpt.Where(line => line.Trim().Length > 1)
            .Select(line => line.Length - line.TrimStart().Length)
            .DefaultIfEmpty()
            .Min();
        var unindentedLines = excerpt.Select(line => line.Length >= indent ? line[indent..] : line.Trim());
        return string.Join('\n', unindentedLines);
    }
}
