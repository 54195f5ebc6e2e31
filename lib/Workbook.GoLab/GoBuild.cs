using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using CliWrap;
using CliWrap.Buffered;
using Wasmtime;
using Workbook.Live;

namespace Workbook.GoLab;

/// <summary>Compiles a copy of a Go Raft to WebAssembly, and that to native code.</summary>
internal static class GoBuild
{
    /// <summary>The first Go that can export a function from WebAssembly.</summary>
    private static readonly Version OldestGo = new(1, 24);

    private static readonly string[] Places = ["", "raft1", "raft", "src/raft1", "src/raft"];

    /// <summary>The folder with Raft's <c>Make</c>: this one, or the skeleton's in it.</summary>
    public static string FindRaft(string folder) => Places
        .Select(place => Path.Combine(folder, place))
        .Where(place => Directory.Exists(place) && Directory.EnumerateFiles(place, "*.go")
            .Any(file => Path.GetFileName(file)[0] != '.' && Regex.IsMatch(File.ReadAllText(file), @"func\s+Make\b")))
        .Select(place => Path.TrimEndingDirectorySeparator(Path.GetFullPath(place)))
        .FirstOrDefault()
        ?? throw new BadInputException($"“{folder}” has no Go file with Raft's Make: name the folder of your raft.go.");

    public static Module Compile(string folder, GoCache cache, TextWriter output)
    {
        var copy = Directory.CreateTempSubdirectory("workbook-go-").FullName;

        // A signal ends the program without running any finally block.
        using PosixSignalRegistration interrupt = DiscardOn(PosixSignal.SIGINT),
            hangUp = DiscardOn(PosixSignal.SIGHUP), termination = DiscardOn(PosixSignal.SIGTERM);
        try
        {
            var version = CheckVersion(Go(copy, isForWasm: false, "version"));
            output.WriteLine($"Compiling {folder} with Go {version}…");
            var ours = Path.Combine(AppContext.BaseDirectory, "go");
            Go(ours, isForWasm: false, "run", "./rewrite", folder, copy);
            var name = $"{Hash(copy, version)}.cwasm";
            if (Cached(cache.PathOf(name)) is { } known) return known;
            Go(copy, isForWasm: true, "build", "-buildmode=c-shared", "-o", "raft.wasm", ".");
            var module = Module.FromFile(GoMachine.Engine, Path.Combine(copy, "raft.wasm"));
            cache.Add(name, module.Serialize(), GoCache.MaxModules);
            return module;
        }
        finally
        {
            BusyFiles.Discard(copy);
        }

        PosixSignalRegistration DiscardOn(PosixSignal signal) =>
            PosixSignalRegistration.Create(signal, _ => BusyFiles.Discard(copy));
    }

    /// <summary>Reads the answer of <c>go version</c>.</summary>
    public static Version CheckVersion(string answer) =>
        Version.TryParse(Regex.Match(answer, @"\d+\.\d+(\.\d+)?").Value, out var version) && version >= OldestGo
            ? version
            : throw new BadInputException(
                $"Go {version} is too old: install {OldestGo} or later from https://go.dev/dl, and keep your go.mod.");

    private static Module? Cached(string file)
    {
        try
        {
            return File.Exists(file) ? Module.DeserializeFile(GoMachine.Engine, "raft", file) : null;
        }
        catch (WasmtimeException)
        {
            // The file is from another Wasmtime or another processor, or it is cut off.
            return null;
        }
    }

    private static string Hash(string copy, Version go)
    {
        var files = Directory.GetFiles(copy, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(file => $"\0{Path.GetRelativePath(copy, file)}\0{File.ReadAllText(file)}");
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(go + string.Concat(files))))[..24];
    }

    private static string Go(string folder, bool isForWasm, params string[] arguments)
    {
        try
        {
            var result = new Command("go").WithArguments(arguments).WithWorkingDirectory(folder)
                .WithEnvironmentVariables(variables => variables
                    .Set("GOOS", isForWasm ? "wasip1" : null).Set("GOARCH", isForWasm ? "wasm" : null)
                    .Set("GOFLAGS", arguments is ["version"] ? null : "-trimpath -buildvcs=false -mod=mod")
                    .Set("GO111MODULE", "on").Set("GOWORK", "off").Set("CGO_ENABLED", "0"))
                .WithValidation(CommandResultValidation.None)
                .ExecuteBufferedAsync(Encoding.UTF8).GetAwaiter().GetResult();
            if (result.IsSuccess) return result.StandardOutput;
            if (result.ExitCode > 128 || result.StandardError is "")
                throw new BadInputException("Go was stopped before it had finished, so run the command again.");

            // The copy has other folders and columns than the student's files.
            var error = Regex.Match(result.StandardError, @"([^/\\\n]+\.go:\d+)(?::\d+)?(: .*)");
            var reason = error.Success ? error.Result("$1$2") : result.StandardError.Split('\n')[0];
            throw new BadInputException($"Your Raft does not compile, so fix this first: {reason.Trim()}");
        }
        catch (Win32Exception)
        {
            throw new BadInputException(
                $"The program go is not on your PATH: install Go {OldestGo} or later from https://go.dev/dl.");
        }
    }
}
