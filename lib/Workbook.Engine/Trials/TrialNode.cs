using System.Diagnostics;
using System.Text.RegularExpressions;
using Workbook.Sim;
using OsProcess = System.Diagnostics.Process;

namespace Workbook.Trials;

/// <summary>A program in a <see cref="Trial"/>, with a folder that survives its crashes.</summary>
public sealed partial class TrialNode
{
    private const int CommandNotFoundExitCode = 127;

    /// <summary>
    /// Runs the command $1, and appends its output to the file $2. The shell stays, as the parent
    /// and session leader of all that it starts.
    /// </summary>
    private const string Script = """umask 077; exec </dev/null >>"$2" 2>&1; eval "$1"; exit $?""";

    private readonly Trial _trial;
    private readonly TrialFolder _folder;
    private readonly Lock _gate = new();
    private readonly Dictionary<string, (int Number, TrialAddress Address)> _portByName = [];
    private OsProcess? _shell;
    private bool _isShutDown;

    internal TrialNode(NodeId id, Trial trial, TrialFolder folder)
    {
        var name = id.Name ?? "";
        if (name.Length == 0 || !name.All(letter => char.IsLetterOrDigit(letter) || letter is '-' or '_'))
            throw new ArgumentException($"“{id}” cannot name a node: use letters, digits, - and _.");

        Id = id;
        _trial = trial;
        _folder = folder;
        Folder = folder.CreateSubfolder(name);
        folder.CreateSubfolder(Path.GetFileName(TemporaryFolder));
    }

    /// <summary>The node's name.</summary>
    public NodeId Id { get; }

    /// <summary>The folder in which the program runs. The trial removes it at the end.</summary>
    public string Folder { get; }

    /// <summary>True while the node runs or is paused.</summary>
    public bool IsUp => Process != 0;

    /// <summary>The process id of the shell that runs the command; 0 while it is down.</summary>
    public int Process
    {
        get { lock (_gate) return _shell is { HasExited: false } ? _shell.Id : 0; }
    }

    /// <summary>The last five lines that the program printed.</summary>
    public string LastOutput => File.Exists(LogFile)
        ? string.Join('\n', File.ReadLines(LogFile).Where(line => line.Length > 0).TakeLast(5))
        : "";

    /// <summary>The command line; null until the node is added to the trial.</summary>
    internal string? Command { get; set; }

    /// <summary>Whether a proxy has ever connected to it.</summary>
    internal bool WasReachedByProxy { get; set; }

    internal bool HasPorts => ListPorts().Count > 0;

    /// <summary>
    /// Whether anybody may depend on the node: a proxy has reached it, or it has a direct
    /// connection, or had one lately. A node without ports always counts, because it may work
    /// through files.
    /// </summary>
    internal bool MayBeInUse =>
        WasReachedByProxy || !HasPorts || NodeProcesses.AreConnected(ListProcesses(), ListPorts());

    private string LogFile => $"{Folder}.log";

    private string TemporaryFolder => $"{Folder}.tmp";

    /// <summary>
    /// The port on 127.0.0.1 where the program must listen. It is reserved for the whole trial, so
    /// the program must set SO_REUSEADDR, as nearly all servers do.
    /// </summary>
    /// <param name="name">A name of your choice, if the program has several ports.</param>
    public int Port(string name = "") => GetOrReservePort(name).Number;

    /// <summary>
    /// The address to give to others. It leads to <see cref="Port"/> over links that can be cut.
    /// </summary>
    /// <param name="name">The name of the port.</param>
    public TrialAddress Address(string name = "") => GetOrReservePort(name).Address;

    internal void Boot()
    {
        using var lockScope = _gate.EnterScope();
        if (IsUp || _isShutDown) return;

        // Forget a shell that has ended, so that its exit doesn't fail the trial.
        Kill();

        _shell = OsProcess.Start(CreateStartInfo())!;
        _folder.RegisterShell(_shell.Id);
        _ = WatchForExit(_shell);
    }

    private ProcessStartInfo CreateStartInfo()
    {
        var startInfo = TrialFolder.PrepareShell(Script);
        startInfo.ArgumentList.Add(Command!);
        startInfo.ArgumentList.Add(LogFile);
        startInfo.WorkingDirectory = Folder;

        // A notebook's runner cleans up by killing each process that has its WORKBOOK_ variables.
        // The watchdog of TrialFolder could then no longer find that process's children. So nodes
        // don't inherit these variables.
        var workbookVariables = startInfo.Environment.Keys.Where(IsWorkbookVariable).ToList();
        foreach (var name in workbookVariables) startInfo.Environment.Remove(name);
        startInfo.Environment[TrialFolder.NodeFolderVariable] = Folder;

        // A program that is killed can't remove its temporary files.
        startInfo.Environment["TMPDIR"] = TemporaryFolder;
        startInfo.Environment["PATH"] = string.Join(':', TrialProgram.ListSearchFolders());
        return startInfo;

        static bool IsWorkbookVariable(string name) => name.StartsWith("WORKBOOK_", StringComparison.Ordinal);
    }

    /// <summary>
    /// Kills all processes of the node. They are suspended first, so that none can react to
    /// another's death.
    /// </summary>
    internal void Kill()
    {
        using var lockScope = _gate.EnterScope();
        if (_shell is not { } shell) return;
        _shell = null;

        // The system may have given the id of a dead shell to an unrelated process.
        if (shell.HasExited) return;
        var processes = NodeProcesses.SuspendAll(shell.Id, Folder);
        NodeProcesses.SendSignal(processes, NodeProcesses.KillSignal);

        // A restart needs the ports and file locks that dying processes still hold.
        SpinWait.SpinUntil(() => processes.All(NodeProcesses.IsGone), 30.Seconds());
    }

    internal bool TryPause()
    {
        var shellId = Process;
        if (shellId == 0) return false;

        var suspendedProcesses = NodeProcesses.SuspendAll(shellId, Folder);
        return suspendedProcesses.Count > 0;
    }

    internal void Resume() => NodeProcesses.SendSignal(ListProcesses(), NodeProcesses.ContinueSignal);

    internal HashSet<int> ListProcesses()
    {
        var shellId = Process;
        return shellId == 0 ? [] : NodeProcesses.FindAll(shellId, Folder);
    }

    internal void ShutDown()
    {
        using var lockScope = _gate.EnterScope();
        _isShutDown = true;
        Kill();
    }

    private async Task WatchForExit(OsProcess shell)
    {
        await shell.WaitForExitAsync().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        using var lockScope = _gate.EnterScope();

        // Kill clears the field. So if it still holds this shell, the shell has ended by itself.
        if (_shell == shell)
        {
            _shell = null;
            _trial.Fail(new TrialException(DescribeExit(shell.ExitCode, LastOutput)));
        }

        _folder.UnregisterShell(shell.Id);
        shell.StandardInput.Dispose();
        shell.Dispose();
    }

    private string DescribeExit(int exitCode, string output)
    {
        var notFound = NotFoundRegex().Match(output);
        if (exitCode == CommandNotFoundExitCode && notFound.Success)
            return TrialProgram.DescribeMissingProgram(notFound.Groups["program"].Value);
        if (exitCode == 0)
            return $"Node {Id} ended by itself, but a server must stay in the foreground. {QuoteOutput(output)}";
        return $"Node {Id} ended by itself with exit code {exitCode}. {QuoteOutput(output)}";
    }

    private static string QuoteOutput(string output) =>
        output.Length == 0 ? "It printed nothing." : $"Its last words:\n{output}";

    private List<int> ListPorts()
    {
        lock (_gate) return [.. _portByName.Values.Select(port => port.Number)];
    }

    private (int Number, TrialAddress Address) GetOrReservePort(string name)
    {
        using var lockScope = _gate.EnterScope();
        if (_portByName.TryGetValue(name, out var port)) return port;

        // A bound socket that never listens keeps the system from giving the port to anybody else.
        var portNumber = TrialNetwork.PortOf(_trial.Network.BindFreePort());
        var proxyAddress = _trial.Network.OpenProxy(caller: null, Id, portNumber);
        _portByName[name] = (portNumber, proxyAddress);
        return _portByName[name];
    }

    [GeneratedRegex(@"(?<program>[^\s:]+): (?:(?:command )?not found|No such file or directory)$")]
    private static partial Regex NotFoundRegex();
}

/// <summary>An address on this machine, written as <c>127.0.0.1:21342</c>.</summary>
/// <param name="Port">The TCP port.</param>
public readonly record struct TrialAddress(int Port)
{
    /// <inheritdoc/>
    public override string ToString() => $"127.0.0.1:{Port}";
}
