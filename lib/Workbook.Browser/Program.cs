using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;

[assembly: SupportedOSPlatform("browser")]

namespace Workbook.Browser;

/// <summary>
/// The interface to the web worker (<c>worker.js</c>), in both directions. All state lives as long
/// as the worker does.
/// </summary>
public static partial class Program
{
    private static readonly CellAssemblies Assemblies = new();

    /// <summary>
    /// The compiler starts with the first cell, because a stage does not need it.
    /// </summary>
    private static readonly Lazy<CellEngine> Engine = new(() => new CellEngine(Assemblies));

    private static readonly Lazy<PageRun> Page = new(() => new PageRun(Engine.Value));
    private static readonly Lazy<CellHelp> Help = new(() => new CellHelp(Engine.Value));

    /// <summary>The questions that a page can ask beside running cells, by topic.</summary>
    private static readonly Dictionary<string, Func<string, string>> Topics = new()
    {
        ["editor"] = question => Help.Value.Answer(question),
    };

    private static async Task Main()
    {
        // A browser gives us one thread. After one task has gone through the pool, a wait runs the
        // task itself and cannot block forever.
        await Task.Run(() => { });

        // A notebook's folder, so that paths in cells mean what they mean on a disk.
        Directory.CreateDirectory(PageRun.Folder);
        Directory.SetCurrentDirectory(PageRun.Folder);
    }

    /// <summary>Loads a library that cells name by <c>#r</c>.</summary>
    [JSExport]
    internal static void Load(byte[] library)
    {
        if (Assemblies.Load(library).GetType("Workbook.Parts.LiveStages") is not { } type) return;
        var stages = Activator.CreateInstance(type);
        Topics["reel"] = type.GetMethod("Reel")!.CreateDelegate<Func<string, string>>(stages);
        Topics["close-up"] = type.GetMethod("CloseUp")!.CreateDelegate<Func<string, string>>();
    }

    /// <summary>Answers a question for which no cell has to run.</summary>
    [JSExport]
    internal static string Ask(string topic, string question) => Topics[topic](question);

    /// <summary>
    /// Stores a file that cells read. The path starts at the repository's folder.
    /// </summary>
    [JSExport]
    internal static void Write(string path, byte[] content)
    {
        var file = Path.GetFullPath(Path.Combine("..", path));
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllBytes(file, content);
    }

    /// <summary>Runs a cell of a page, after those before it that it needs.</summary>
    /// <param name="cell">The cell's number, from 0.</param>
    /// <param name="sources">The code of all cells, as the reader has it now.</param>
    /// <returns>Whether it came to its end.</returns>
    [JSExport]
    internal static Task<bool> Run(int cell, string[] sources) => Page.Value.RunAsync(cell, sources);

    /// <summary>A cell begins: the one that was asked for, or one that it needs.</summary>
    [JSImport("begin", "page")]
    internal static partial void Begin(int cell);

    /// <summary>The running cell shows something.</summary>
    /// <param name="place">
    /// The output's number, from 0. An existing output with that number is replaced.
    /// </param>
    /// <param name="html">The output as HTML.</param>
    [JSImport("show", "page")]
    internal static partial void Show(int place, string html);

    /// <summary>Marks the line of an error.</summary>
    /// <param name="cell">Its cell, from 0 on: the running one, or one that it needs.</param>
    /// <param name="line">The line's number, from 1.</param>
    /// <param name="message">One sentence.</param>
    [JSImport("mark", "page")]
    internal static partial void Mark(int cell, int line, string message);
}
