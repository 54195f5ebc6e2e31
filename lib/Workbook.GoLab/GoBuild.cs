using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Wasmtime;
using Workbook.Files;

namespace Workbook.GoLab;

/// <summary>Compiles a copy of a Go Raft to WebAssembly, and that to native code.</summary>
internal static class GoBuild
{
    /// <summary>The first Go that can export a function from WebAssembly.</summary>
    private static readonly Version OldestGo = new(1, 24);

    private static readonly string[] RaftSubfolders = ["", "raft1", "raft", "src/raft1", "src/raft"];

    /// <summary>The folder with Raft's <c>Make</c>: this one, or the skeleton's in it.</summary>
    public static string FindRaft(string folder)
    {
        foreach (var subfolder in RaftSubfolders)
        {
            var candidate = Path.Combine(folder, subfolder);
            if (Directory.Exists(candidate) && Directory.EnumerateFiles(candidate, "*.go").Any(HasMakeFunction))
                return Path.TrimEndingDirectorySeparator(Path.GetFullPath(candidate));
        }

        var problem = Directory.Exists(folder)
            ? $"This program tests only the Raft lab, and “{folder}” has no Go file with Raft's Make"
            : $"“{folder}” is not a folder";
        throw new BadInputException($"{problem}: name the folder of your raft.go.");
    }

    public static Module Compile(string folder, GoCache cache, TextWriter output)
    {
        var workFolder = Directory.CreateTempSubdirectory("workbook-go-").FullName;

        // A signal ends the program without running any finally block.
        using var interrupt = DiscardOn(PosixSignal.SIGINT);
        using var hangUp = DiscardOn(PosixSignal.SIGHUP);
        using var termination = DiscardOn(PosixSignal.SIGTERM);
        try
        {
            var version = CheckVersion(RunGo(workFolder, isForWasm: false, "version"));
            output.WriteLine($"Compiling {folder} with Go {version}…");
            var toolFolder = ExtractGoSources(workFolder);
            var copyFolder = Path.Combine(workFolder, "copy");
            RunGo(toolFolder, isForWasm: false, "run", "./rewrite", folder, copyFolder);

            var name = $"{HashSources(copyFolder, version)}.cwasm";
            if (LoadCachedModule(cache.PathOf(name)) is { } cachedModule) return cachedModule;

            RunGo(copyFolder, isForWasm: true, "build", "-buildmode=c-shared", "-o", "raft.wasm", ".");
            var module = Module.FromFile(GoMachine.Engine, Path.Combine(copyFolder, "raft.wasm"));
            cache.Add(name, module.Serialize(), GoCache.MaxModules);
            return module;
        }
        finally
        {
            BusyFiles.Discard(workFolder);
        }

        PosixSignalRegistration DiscardOn(PosixSignal signal) =>
            PosixSignalRegistration.Create(signal, _ => BusyFiles.Discard(workFolder));
    }

    /// <summary>Reads the answer of <c>go version</c>.</summary>
    public static Version CheckVersion(string answer)
    {
        var number = Regex.Match(answer, @"\d+\.\d+(\.\d+)?").Value;
        if (Version.TryParse(number, out var version) && version >= OldestGo) return version;

        throw new BadInputException(
            $"Go {version} is too old: install {OldestGo} or later from https://go.dev/dl, and keep your go.mod.");
    }

    /// <summary>Writes our folder <c>go</c> into another one, and returns its path.</summary>
    private static string ExtractGoSources(string parent)
    {
        var assembly = typeof(GoBuild).Assembly;
        var names = assembly.GetManifestResourceNames().Where(name => name.StartsWith("go/", StringComparison.Ordinal));
        foreach (var name in names)
        {
            // A build on Windows puts backslashes into the names.
            var path = Path.Combine(parent, name.Replace('\\', '/'));
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            using var resource = assembly.GetManifestResourceStream(name)!;
            using var file = File.Create(path);
            resource.CopyTo(file);
        }

        return Path.Combine(parent, "go");
    }

    private static bool HasMakeFunction(string file) =>
        !Path.GetFileName(file).StartsWith('.') && Regex.IsMatch(File.ReadAllText(file), @"func\s+Make\b");

    private static Module? LoadCachedModule(string file)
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

    private static string HashSources(string workFolder, Version goVersion)
    {
        var files = Directory.GetFiles(workFolder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(file => $"\0{Path.GetRelativePath(workFolder, file)}\0{File.ReadAllText(file)}");
        var bytes = Encoding.UTF8.GetBytes(goVersion + string.Concat(files));
        return Convert.ToHexStringLower(SHA256.HashData(bytes))[..24];
    }

    private static string RunGo(string folder, bool isForWasm, params string[] arguments)
    {
        var command = new ProcessStartInfo("go", arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,
            Environment =
            {
                ["GOOS"] = isForWasm ? "wasip1" : null,
                ["GOARCH"] = isForWasm ? "wasm" : null,
                ["GOFLAGS"] = arguments is ["version"] ? null : "-trimpath -buildvcs=false -mod=mod",
                ["GO111MODULE"] = "on",
                ["GOWORK"] = "off",
                ["CGO_ENABLED"] = "0",
            },
        };
        try
        {
            var result = Process.RunAndCaptureText(command);
            if (result.ExitStatus.ExitCode == 0) return result.StandardOutput;
            if (result.ExitStatus.Signal is not null || result.StandardError is "")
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
