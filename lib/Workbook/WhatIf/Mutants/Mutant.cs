using Workbook.Mutation;

namespace Workbook.Mutants;

/// <summary>
/// A system of the course with one edit of its real source. The workbook compiles the system again,
/// beside the original, and plays its scenarios. The original stays as it is.
/// </summary>
/// <example><code>
/// Mutant.Of("Raft/RaftServer.RequestVote.cs", "_votes.Add(voter);", "").Judge()
/// </code></example>
public sealed class Mutant
{
    /// <summary>The number of runs that <see cref="Judge"/> plays for most systems.</summary>
    public const int DefaultRuns = 300;

    /// <summary>These systems play five times the usual runs in about half a minute.</summary>
    private static readonly string[] QuickSystems =
    [
        "ChainReplication", "Cops", "Craq", "KeyValue", "MapReduce", "Memcache", "Paxos", "Raft", "Rpc", "Seats",
        "VirtualMachineFt", "ZooKeeper",
    ];

    internal static readonly Lazy<MutantCompiler> Compiler = new(() => new(typeof(Mutant).Assembly));

    private readonly Func<string?, CompiledMutant> _compileWithScript;
    private readonly Lazy<CompiledMutant> _compilation;
    private readonly Lazy<LoadedMutant> _loadedMutant;

    /// <param name="file">A file of <see cref="SystemSources"/>.</param>
    /// <param name="text">Its whole text after the edit.</param>
    /// <param name="above">The systems whose scenarios judge the edit, too.</param>
    internal Mutant(string file, string text, params IReadOnlyList<string> above)
    {
        File = file;
        string[] systems = [.. SystemsFor(SystemSources.SystemOf(file)).Union(above)];
        _compileWithScript = script => Compiler.Value.Compile(file, text, systems, script);
        _compilation = new(() => Compiler.Value.Compile(file, text, systems, script: null));
        _loadedMutant = new(() => new LoadedMutant(_compilation.Value.Image!, _compilation.Value.IsProbed));
    }

    /// <summary>The edited file, under <c>lib/Workbook/Systems</c>.</summary>
    public string File { get; }

    /// <summary>Describes an edit. Nothing is compiled before <see cref="Judge"/>.</summary>
    /// <param name="file">A file under <c>lib/Workbook/Systems</c>: <c>Raft/RaftLog.cs</c>.</param>
    /// <param name="old">A text that occurs exactly once in that file.</param>
    /// <param name="new">The text that replaces it; empty to delete it.</param>
    /// <param name="above">
    /// Further systems that are built on this one, such as <c>ZooKeeper</c> on Raft. They are
    /// compiled with the edit, and their scenarios judge it, too. Raft always has <c>KeyValue</c>,
    /// and chain replication has <c>Craq</c>.
    /// </param>
    /// <exception cref="ArgumentException">
    /// There is no such file or system, the old text does not occur exactly once, or the new text
    /// is the same.
    /// </exception>
    public static Mutant Of(string file, string old, string @new, params string[] above)
    {
        file = file.Replace('\\', '/');
        var text = SystemSources.Read(file) ?? throw new ArgumentException(DescribeMissingFile(file));
        if (above.Except(SystemSources.Systems).FirstOrDefault() is { } unknownSystem)
            throw new ArgumentException($"There is no system {unknownSystem}; name a folder of lib/Workbook/Systems.");
        if (old.Length == 0) throw new ArgumentException("The old text is empty; copy the text that you change.");

        old = old.ReplaceLineEndings("\n");
        @new = @new.ReplaceLineEndings("\n");
        if (old == @new) throw new ArgumentException("The new text is the same as the old one; change something.");
        return text.Split(old) switch
        {
            [var before, var after] => new(file, before + @new + after, above),
            [_] => throw new ArgumentException($"“{old}” is not in {file}; copy the old text exactly."),
            var parts => throw new ArgumentException(
                $"“{old}” occurs {parts.Length - 1} times in {file}; add some of the text around it."),
        };
    }

    /// <summary>
    /// Compiles the mutant and plays the system's scenarios in turn, seed by seed, until a run is
    /// unsafe. The same edit always gets the same verdict. No verdict means “safe”.
    /// </summary>
    /// <param name="runs">
    /// The maximum number of runs; 0 only compiles. The default is 300, or 1,500 for a system whose
    /// runs are quick.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException">The number is negative.</exception>
    public MutantVerdict Judge(int? runs = null)
    {
        var system = SystemSources.SystemOf(File);
        var usualRuns = QuickSystems.Contains(system) ? 5 * DefaultRuns : DefaultRuns;
        var verdictBeforeRuns = _compilation.Value.Image is null
            ? ReportErrors(_compilation.Value)
            : new MutantSearch(_loadedMutant.Value, system).ToVerdict();
        return verdictBeforeRuns.KeepLooking(runs ?? usualRuns);
    }

    /// <summary>Plays your own script twice: without the edit, and with it.</summary>
    /// <param name="script">
    /// Statements as in a cell, but without its variables or <c>using</c> lines. The last
    /// expression is the result. The system's properties judge a cluster or a
    /// <see cref="Check.ScenarioRun"/>, and any other value is shown as text.
    /// </param>
    /// <exception cref="ArgumentException">The edit or the script does not compile.</exception>
    public ScriptComparison Play(string script)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(script);
        var compiled = _compileWithScript(script);
        if (compiled.Image is null) throw new ArgumentException(ReportErrors(compiled).Reason);
        return new LoadedMutant(compiled.Image, compiled.IsProbed).PlayScript();
    }

    /// <summary>
    /// The systems whose scenarios judge an edit: the edited one, and any that is built on it and
    /// shows harm that the edited system's own clients can't see.
    /// </summary>
    internal static string[] SystemsFor(string system) => system switch
    {
        "Raft" => [system, "KeyValue"],
        "ChainReplication" => [system, "Craq"],
        _ => [system],
    };

    /// <summary>The verdict on an edit that does not compile.</summary>
    internal static MutantVerdict ReportErrors(CompiledMutant compiled) => new(Judgment.DoesNotCompile)
    {
        Errors = [.. compiled.Errors.Select(error => new EditError(error.File, error.Line, error.Message))],
    };

    private static string DescribeMissingFile(string file)
    {
        var fileName = file.Split('/')[^1];
        var similarPath = SystemSources.Paths
            .FirstOrDefault(path => path.EndsWith($"/{fileName}", StringComparison.OrdinalIgnoreCase));
        return similarPath is not null
            ? $"There is no file {file}; write {similarPath}."
            : $"There is no file {file}; name one under lib/Workbook/Systems, such as Raft/RaftLog.cs.";
    }
}
