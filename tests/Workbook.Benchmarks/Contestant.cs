using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Workbook.Benchmarks;

/// <summary>One run of a contestant. Both times are in seconds.</summary>
/// <param name="Name">The program's name and version, as it printed them.</param>
/// <param name="Processor">The time on all cores together.</param>
/// <param name="Wall">The time from its start to its end.</param>
/// <param name="Answer">The lines of its output, by their first word.</param>
internal sealed record Timing(string Name, double Processor, double Wall, Dictionary<string, string> Answer);

/// <summary>
/// A program that gets the paths of an input and an output, and prints its name at the end.
/// </summary>
/// <param name="Command">The command, without those two paths.</param>
/// <param name="Setup">A shell script that succeeds if the program is ready to run.</param>
/// <param name="Advice">Says how to get the program, if the script fails.</param>
internal sealed partial record Contestant(string[] Command, string Setup = "true", string Advice = "")
{
    /// <summary>The build's copy of the folder <c>peers</c>. npm installs into it.</summary>
    public static string Folder { get; } = Path.Combine(AppContext.BaseDirectory, "peers");

    public static Contestant CSharp(string program) =>
        new(["dotnet", typeof(Contestant).Assembly.Location, "compete", program]);

    public static Contestant Node(string script) => new(
        ["node", script],
        "npm install --no-audit --no-fund",
        "DuckDB and ethereumjs are left out, because `npm install` failed: install Node.js 20 or later, "
            + "and connect to the network.");

    public static Contestant Spark(string task) => new(
        ["env", "SPARK_LOCAL_IP=127.0.0.1", "spark-submit", "spark.py", task],
        "command -v spark-submit",
        "Spark is left out, because spark-submit is not on the PATH: get it with "
            + "`micromamba create -n spark -c conda-forge pyspark=4.1 openjdk=17`, and activate that environment.");

    public bool SetUp() => Shell(Setup).Code == 0;

    /// <summary>Runs the program once. Its output must not exist yet.</summary>
    /// <exception cref="InvalidOperationException">The program failed.</exception>
    public Timing Run(string input, string output)
    {
        // The shell's `times` prints two lines. The second has the user and system time of all that
        // the shell has started, which .NET can't tell once a process has ended.
        var clock = Stopwatch.StartNew();
        var (code, printed, errors) = Shell("\"$@\" && times", [.. Command, input, output]);
        var wall = clock.Elapsed.TotalSeconds;
        if (code != 0 || printed.TrimEnd().Split('\n') is not [.., var name, _, var times])
            throw new InvalidOperationException($"`{string.Join(' ', Command)}` failed:\n{printed}{errors}");

        var processor = Duration().Matches(times).Sum(time => (60 * Number(time.Groups[1])) + Number(time.Groups[2]));
        return new(name, processor, wall, Read(output));

        static double Number(Group text) => double.Parse(text.Value.Replace(',', '.'), CultureInfo.InvariantCulture);
    }

    /// <summary>Runs a script in <see cref="Folder"/>, with arguments.</summary>
    public static (int Code, string Printed, string Errors) Shell(string script, params string[] arguments)
    {
        using var shell = Process.Start(new ProcessStartInfo("sh", ["-c", script, "sh", .. arguments])
        {
            WorkingDirectory = Folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var (printed, errors) = (shell.StandardOutput.ReadToEndAsync(), shell.StandardError.ReadToEndAsync());
        shell.WaitForExit();
        return (shell.ExitCode, printed.Result, errors.Result);
    }

    /// <summary>Reads a file, or a folder of parts without Spark's hidden checksums.</summary>
    private static Dictionary<string, string> Read(string output) =>
        (File.Exists(output) ? [output] : Directory.GetFiles(output, "*", new EnumerationOptions()))
            .SelectMany(File.ReadLines)
            .Select(line => line.Split(' ', 2))
            .ToDictionary(words => words[0], words => words[1]);

    [GeneratedRegex(@"(\d+)m *([\d.,]+)s")]
    private static partial Regex Duration();
}
