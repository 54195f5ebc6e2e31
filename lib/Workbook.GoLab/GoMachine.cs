using System.Text;
using System.Text.RegularExpressions;
using Wasmtime;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.GoLab;

/// <summary>The events of <c>go/sim/server.go</c>, in the same order.</summary>
internal enum GoEvent { Boot, Timer, Request, Reply, Snapshot, Start, GetState, Stacks }

/// <summary>A compiled Raft, and its environment variables as <c>NAME=VALUE</c>.</summary>
internal sealed record GoProgram(Module Module, string[] Environment);

/// <summary>The kinds of failure that only a Go program has.</summary>
internal static class GoFailures
{
    public const string Blocked = "Blocked";
    public const string Deadlock = "Deadlock";
    public const string EndlessLoop = "Endless loop";
    public const string EndlessRecursion = "Endless recursion";
    public const string Exit = "Exit";
    public const string OutOfMemory = "Out of memory";
    public const string Panic = "Panic";
    public const string Refused = "Refused";
}

/// <summary>A Go program can't go on. The message follows its server's name.</summary>
internal sealed class GoCrashException(string kind, string message) : Exception(message)
{
    public string Kind => kind;
}

/// <summary>
/// One Go program, with one thread, our clock and our random numbers. It has no files and no
/// network, because only this class answers its system calls (WASI).
/// </summary>
internal sealed class GoMachine(GoProgram program, Rng random) : IDisposable
{
    /// <summary>Instructions per event. Unlike a watchdog, this limit repeats exactly.</summary>
    private const ulong FuelPerEvent = 3_000_000_000;
    private const int MaxMegabytes = 256;
    private const int MaxOutputLength = 2 << 20;
    private const int IdleFile = 9;
    private const string LoopActivity = "loop";
    private const string Wasi = "wasi_snapshot_preview1";

    // WASI's result codes.
    private const int Success = 0;
    private const int TryAgain = 6;
    private const int BadFile = 8;

    private readonly Store _store = new(Engine);
    private readonly StringBuilder _output = new();
    private Action<int, int, int, int> _step = null!;
    private Memory _memory = null!;
    private GoEvent _event;
    private bool _isIdle;

    /// <summary>Reports each write to standard output or standard error.</summary>
    public event Action<string>? Printed;

    // .NET has its own handler on macOS's Mach ports.
    public static Engine Engine { get; } = new(new Config().WithFuelConsumption(true).WithMacosMachPorts(false));

    public Linker Imports { get; } = new(Engine) { AllowShadowing = true };

    public Queue<byte[]> Inputs { get; } = [];

    /// <summary>Go's monotonic clock, in nanoseconds. Each reading adds one.</summary>
    public long Clock { get; set; }

    /// <summary>The date at which the clock is 0, in nanoseconds since 1970.</summary>
    public long Epoch { get; init; }

    /// <summary>The clock's value at Go's next timer, or in a minute at the latest.</summary>
    public long NextTimer { get; private set; }

    /// <summary>The program's memory. The span is valid until Go runs again.</summary>
    public Span<byte> Memory => _memory.GetSpan(0, (int)_memory.GetLength());

    public void Boot()
    {
        DefineSystemCalls();
        _store.SetLimits(memorySize: MaxMegabytes << 20);
        _store.Fuel = FuelPerEvent;
        var instance = Imports.Instantiate(_store, program.Module);
        _memory = instance.GetMemory("memory")!;
        _step = instance.GetAction<int, int, int, int>("step")!;
        RunGoCode(instance.GetAction("_initialize")!);
    }

    /// <summary>Handles an event, and returns when every goroutine waits.</summary>
    public void Step(GoEvent goEvent, int argument1 = 0, int argument2 = 0, int argument3 = 0)
    {
        _event = goEvent;
        RunGoCode(() => _step((int)goEvent, argument1, argument2, argument3));
    }

    public byte[] ReadBytes(int address, int length) => _memory.GetSpan(address, length).ToArray();

    public string ReadText(int address, int length) => Encoding.UTF8.GetString(_memory.GetSpan(address, length));

    /// <summary>Says what the student's goroutines do, and at which lines.</summary>
    public (string Description, bool IsAnyLooping) InspectGoroutines()
    {
        Step(GoEvent.Stacks);
        var stacks = _output.ToString().Split("\n\n");
        var linesByActivity = stacks
            .Where(stack => FindStudentLines(stack) != "")
            .ToLookup(DescribeActivity, FindStudentLines);

        var clauses = linesByActivity
            .OrderBy(lines => lines.Key, StringComparer.Ordinal)
            .Select(lines => $"{lines.Key} at {Words.List(lines.Distinct())}");
        return ("Goroutines " + string.Join("; ", clauses), linesByActivity.Contains(LoopActivity));
    }

    public void Dispose()
    {
        _store.Dispose();
        Imports.Dispose();
    }

    private static string DescribeActivity(string stack)
    {
        if (stack.Contains("sim.Spin(")) return LoopActivity;
        if (stack.Contains("ClientEnd).Call(")) return "wait for an RPC";

        // A stack begins like "goroutine 7 [chan send, 2 minutes]:".
        var state = Regex.Match(stack, @"\[([^\],]+)").Groups[1].Value;
        if (state == "chan send") return "send on a channel";
        if (state == "sleep") return "sleep";
        return state.Contains("Mutex") ? "wait for a lock" : "wait for a signal";
    }

    /// <summary>The student's three innermost lines in a stack trace.</summary>
    private static string FindStudentLines(string stack)
    {
        var frames = stack.Split("created by")[0];
        var studentLines = Regex.Matches(frames, @"\tlab/own/\d+/(?!workbook\.gen)(.+\.go:\d+)");
        return string.Join(" from ", studentLines.Take(3).Select(line => line.Groups[1].Value));
    }

    private void RunGoCode(Action code)
    {
        _output.Clear();
        _store.Fuel = FuelPerEvent;
        try
        {
            code();
        }
        catch (WasmtimeException error) when (error.InnerException is null or GoCrashException or BadInputException)
        {
            if (error.InnerException is BadInputException refusal) throw refusal;
            throw ExplainTrap(error.Message, _output.ToString().TrimEnd());
        }
    }

    private Exception ExplainTrap(string trap, string output)
    {
        var studentFunction = Regex.Match(trap, @"lab.own.\d+\.(?:__\w+_\.)?(?!workbook)(\S+)");
        var inFunction = studentFunction.Success ? $" in {studentFunction.Groups[1]}" : "";
        var panic = Regex.Match(output, @"(?ms)^(?:panic|fatal error): ([^\n]*).*");
        var panicLines = FindStudentLines(panic.Value);
        var location = panicLines.Length > 0 ? $" at {panicLines}" : inFunction;
        var fullMessage = panic.Success ? panic.Groups[1].Value : output.Split('\n')[^1];
        var message = Words.Cut(fullMessage, 300);

        if (message.Contains("Bad file number"))
            return new BadInputException(
                $"Your Raft gets no files and no network here, so let it print its log: “{message}”.");
        if (message.Contains("interface {} is string, not int"))
            return new BadInputException($"Commands are strings here, so remove the assertion .(int){location}.");
        if (_event == GoEvent.Boot && !panic.Success && trap.Contains("os.Exit"))
            return new BadInputException(
                $"Your Raft exits at its start, perhaps because it gets no files and no network here: “{message}”.");

        if (_store.Fuel == 0)
            return new GoCrashException(GoFailures.EndlessLoop,
                $"loops{inFunction} without ever waiting: check the loop's condition");
        if (trap.Contains("call stack exhausted"))
            return new GoCrashException(GoFailures.EndlessRecursion, $"overflows its stack{inFunction}");
        if (message.Contains("out of memory"))
            return new GoCrashException(GoFailures.OutOfMemory,
                $"needs more than {MaxMegabytes} MB{location}: look for data that keeps growing");
        if (panic.Success) return new GoCrashException(GoFailures.Panic, $"panics{location}: {message}");

        var afterPrinting = message == "" ? "" : $" after it prints “{message}”";
        return new GoCrashException(GoFailures.Exit, $"exits{inFunction}{afterPrinting}");
    }

    private void DefineSystemCalls()
    {
        // Every system call fails, unless a later definition shadows this one.
        foreach (var call in program.Module.Imports.OfType<FunctionImport>().Where(call => call.ModuleName == Wasi))
            Imports.DefineFunction(Wasi, call.Name, (_, _, error) => error[0] = BadFile, call.Parameters, call.Results);

        Imports.DefineFunction("lab", "size", () => Inputs.Peek().Length);
        Imports.DefineFunction("lab", "take", (int address) => Inputs.Dequeue().CopyTo(Memory[address..]));
        DefineEnvironment();
        Imports.DefineFunction(Wasi, "sched_yield", () => Success);
        Imports.DefineFunction(Wasi, "proc_exit", void (int _) => throw new GoCrashException(GoFailures.Exit, "exits"));
        Imports.DefineFunction(Wasi, "clock_time_get", (int clockId, long _, int address) =>
        {
            const int WallClock = 0;
            Clock++;
            return WriteResult(address, clockId == WallClock ? Epoch + Clock : Clock);
        });
        Imports.DefineFunction(Wasi, "random_get", (int address, int length) =>
        {
            foreach (ref var value in _memory.GetSpan(address, length)) value = (byte)random.Next(256);
            return Success;
        });
        Imports.DefineFunction(Wasi, "fd_write", (int _, int ioVector, int _, int countAddress) =>
        {
            // An I/O vector holds an address and a length.
            var length = _memory.ReadInt32(ioVector + sizeof(int));
            var text = ReadText(_memory.ReadInt32(ioVector), length);
            if (_output.Length > MaxOutputLength) _output.Remove(0, _output.Length - MaxOutputLength / 2);
            _output.Append(text);
            Printed?.Invoke(text);

            // The harness keeps a server's console for the replay.
            if (_event != GoEvent.Stacks) Console.Write(text);
            return WriteResult(countAddress, length);
        });
        DefineIdleFile();
    }

    private void DefineEnvironment()
    {
        // The course's servers share one generator. Here, rand.Seed(1) would give all the same one.
        var variables = program.Environment.Append("GODEBUG=randseednop=1")
            .Select(variable => Encoding.UTF8.GetBytes($"{variable}\0")).ToArray();
        Imports.DefineFunction(Wasi, "environ_sizes_get", (int countAddress, int sizeAddress) =>
        {
            _memory.Write(countAddress, variables.Length);
            return WriteResult(sizeAddress, variables.Sum(variable => variable.Length));
        });
        Imports.DefineFunction(Wasi, "environ_get", (int pointers, int address) =>
        {
            foreach (var (index, variable) in variables.Index())
            {
                _memory.Write(pointers + sizeof(int) * index, address);
                variable.CopyTo(Memory[address..]);
                address += variable.Length;
            }

            return Success;
        });

        // Loggers read os.Args[0], so the program has a name: the empty one.
        Imports.DefineFunction(Wasi, "args_sizes_get", (int countAddress, int sizeAddress) =>
        {
            _memory.Write(countAddress, 1);
            return WriteResult(sizeAddress, 1);
        });
        Imports.DefineFunction(Wasi, "args_get", (int pointers, int address) => WriteResult(pointers, address));
    }

    /// <summary>The idle file is a stream that gets a byte whenever Go asks to sleep.</summary>
    private void DefineIdleFile()
    {
        const int NonBlockingStream = 0x4_0006;
        const int Terminal = 2;
        Imports.DefineFunction(Wasi, "fd_fdstat_get", (int file, int address) =>
            WriteResult(address, file == IdleFile ? NonBlockingStream : Terminal));
        Imports.DefineFunction(Wasi, "fd_read", (int file, int _, int _, int countAddress) =>
        {
            if (file != IdleFile) return BadFile;
            if (!_isIdle) return TryAgain;

            _isIdle = false;
            return WriteResult(countAddress, 1);
        });
        Imports.DefineFunction<int, int, int, int, int>(Wasi, "poll_oneoff", PollIdleFile);
    }

    /// <summary>Notes how long Go wants to sleep, and reports the idle file as readable.</summary>
    private int PollIdleFile(int firstSubscription, int eventAddress, int subscriptionCount, int eventCountAddress)
    {
        // The layout of WASI's subscriptions and events. Both begin with the caller's own data.
        const int SubscriptionBytes = 48;
        const int SubscriptionTypeOffset = 8;
        const int TimeoutOffset = 24;
        const int EventTypeOffset = 10;
        const byte ClockType = 0;
        const byte ReadType = 1;
        const long Minute = 60_000_000_000;

        var timeout = IsForClock(firstSubscription) ? _memory.ReadInt64(firstSubscription + TimeoutOffset) : Minute;
        var lastSubscription = firstSubscription + SubscriptionBytes * (subscriptionCount - 1);
        if (timeout == 0 || IsForClock(lastSubscription)) return WriteResult(eventCountAddress, 0);

        _isIdle = true;
        NextTimer = Clock + Math.Min(timeout, Minute);
        _memory.Write(eventAddress, _memory.ReadInt64(lastSubscription));
        _memory.Write(eventAddress + EventTypeOffset, ReadType);
        return WriteResult(eventCountAddress, 1);

        bool IsForClock(int subscription) => _memory.ReadByte(subscription + SubscriptionTypeOffset) == ClockType;
    }

    /// <summary>Writes a result, and returns WASI's code for success.</summary>
    private int WriteResult<T>(int address, T value) where T : unmanaged
    {
        _memory.Write(address, value);
        return Success;
    }
}
