using System.Buffers.Binary;
using System.Collections.Immutable;
using System.IO.Compression;
using System.IO.MemoryMappedFiles;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Threading.Channels;
using Microsoft.Win32.SafeHandles;
using Workbook.Check;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Tests.Sim;
using OtherProgram = System.Diagnostics.Process;

namespace Workbook.Tests.Check;

/// <summary>A process gets a verdict only if all its calls are known to be harmless.</summary>
public sealed class HarmlessCallsTests
{
    /// <summary>No run makes these calls. Each key is a part of the call's name.</summary>
    private static readonly Dictionary<string, Func<Process>> Escapes = new()
    {
        ["Process.Run"] = () => new Idle(() => OtherProgram.Run("true")),
        ["Process.RunAndCaptureText"] = () => new Idle(() => OtherProgram.RunAndCaptureText("true")),
        ["Process.StartAndForget"] = () => new Idle(() => OtherProgram.StartAndForget("true")),
        ["SafeProcessHandle.Start"] = () => new Idle(() => SafeProcessHandle.Start(null!)),
        ["FileInfo.Open"] = () => new Idle(() => new FileInfo("vote").Open(FileMode.Create)),
        ["MemoryMappedFile.CreateFromFile"] = () => new Idle(() => MemoryMappedFile.CreateFromFile("vote")),
        ["ZipFile.Open"] = () => new Idle(() => ZipFile.Open("vote", ZipArchiveMode.Create)),
        ["XElement.Save"] = () => new Idle(() => new System.Xml.Linq.XElement("vote").Save("vote")),
        ["Dns.GetHostName"] = () => new Idle(() => System.Net.Dns.GetHostName()),
        ["Guid.CreateVersion7"] = () => new Idle(() => Guid.CreateVersion7()),
        ["Guid.NewGuid"] = () => new Idle(() => Guid.NewGuid()),
        ["Environment.CpuUsage"] = () => new Idle(() => _ = Environment.CpuUsage),
        ["System.TimeProvider"] = () => new Idle(() => new OwnClock().GetUtcNow()),
        ["SpinWait.SpinUntil"] = () => new Idle(() => SpinWait.SpinUntil(() => false, 1)),
        ["Random.Shared"] = () => new Idle(() => Random.Shared.Next()),
        ["new System.Random"] = () => new Idle(() => new Random().Next()),
        ["Enumerable.Shuffle"] = () => new Idle(() => _ = "abc".Shuffle().First()),
        ["RandomNumberGenerator.GetInt32"] = () => new Idle(() => RandomNumberGenerator.GetInt32(6)),
        ["DateTimeOffset.UtcNow"] = () => new Idle(() => Clocks.Read()),
        ["Task.Delay"] = () => new Idle(() => Task.Delay(1)),
        ["MethodBase.Invoke"] = () => new Idle(() => typeof(Guid).GetMethod("NewGuid")!.Invoke(null, null)),
        [nameof(GetProcessId)] = () => new Idle(() => _ = GetProcessId()),
    };

    private static class Clocks
    {
        public static readonly Func<DateTimeOffset> Read = () => DateTimeOffset.UtcNow;
    }

    private sealed record Entry(int Term, string Command);

    public static TheoryData<string> EscapeNames => [.. Escapes.Keys];

    [Theory, MemberData(nameof(EscapeNames))]
    public void A_call_that_is_not_listed_gives_unknown_with_its_name(string name) =>
        AssertNamed(name, ExploreProcess(Escapes[name]));

    [Fact]
    public void A_call_is_found_in_a_layer_of_one_of_the_librarys_processes() => AssertNamed(
        "DateTime.UtcNow", ExploreProcess(() => new Replica(new RaftServer(["p"]), new TimedService())));

    [Fact, Slow]
    public void A_call_is_found_in_another_project_of_the_reader()
    {
        var type = OwnProject.Compile(
            "Server",
            "public class Server : Workbook.Sim.Process { protected override void Start() => Clock.Read(); }",
            helper: "public static class Clock { public static long Read() => System.Environment.TickCount64; }")
            .GetType("Server")!;

        AssertNamed("Environment.TickCount64", ExploreProcess(() => (Process)Activator.CreateInstance(type)!));
    }

    [Fact]
    public void Ordinary_code_gets_its_verdict() => ExploreProcess(() => new Script(DoOrdinaryWork)).AssertYes();

    [Fact]
    public void The_labs_solutions_make_only_harmless_calls()
    {
        var solutions = typeof(HarmlessCallsTests).Assembly.GetTypes()
            .Where(type => type.Name.StartsWith("Student", StringComparison.Ordinal))
            .Where(type => type.IsSubclassOf(typeof(Process)))
            .ToList();

        Assert.NotEmpty(solutions);
        Assert.All(solutions, type => Assert.Null(RealWorldCalls.FindFirstIn(type)));
    }

    private static async Task DoOrdinaryWork(Script me)
    {
        List<Entry> log = [new(2, "b"), new(1, "a")];
        var byTerm = log.OrderBy(entry => entry.Term).GroupBy(entry => entry.Term).ToImmutableDictionary(g => g.Key);
        var grid = new (int Row, Entry? Entry)[2, 2];
        grid[0, 1] = (1, log[^1] with { Term = byTerm.Count });
        var json = JsonSerializer.Serialize(log) + Newtonsoft.Json.JsonConvert.SerializeObject(log);
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(Regex.Replace(json, "[0-9]", "#")));
        var number = BigInteger.Pow(BinaryPrimitives.ReadInt32BigEndian(hash), 2) + new Random(1).Next();
        using var stream = new MemoryStream();
        await using (var writer = new StreamWriter(new GZipStream(stream, CompressionMode.Compress)))
            writer.Write(NBitcoin.Crypto.Hashes.DoubleSHA256(hash));

        var channel = Channel.CreateUnbounded<string>();
        channel.Writer.TryWrite($"{number} {Math.Sqrt(2):F1} {new Guid(hash[..16])} {DateTime.UnixEpoch.AddDays(1)}");
        await Task.WhenAll(me.Sleep(1.Milliseconds()), Task.CompletedTask);
        var line = await channel.Reader.ReadAsync();
        lock (log)
        {
            if (line.Length == 0) Console.WriteLine(string.Join(Environment.NewLine, line, grid[0, 1], grid[0, 0]));
        }
    }

    private static void AssertNamed(string call, Exploration found)
    {
        Assert.Equal(Verdict.Unknown, found.Verdict);
        Assert.Contains(call, found.ToString());
    }

    private static Exploration ExploreProcess(Func<Process> process) =>
        Explore.Seeds(2, schedule => ScenarioRun.Play(schedule, null, run =>
        {
            run.Add("p", process);
            run.Always("anything", () => true).At(1.Milliseconds(), () => { }).RunFor(1.Seconds());
        }));

    [DllImport("libc", EntryPoint = "getpid")]
    private static extern int GetProcessId();

    private sealed class OwnClock : TimeProvider;

    private sealed class Idle(Action never) : Process
    {
        protected override void Receive(Message message, Sender from) => never();
    }

    private sealed class TimedService : ReplicatedService
    {
        protected internal override void Applied(long index, string command) => Note($"{DateTime.UtcNow}");
    }
}
