using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Workbook.Benchmarks;

/// <summary>
/// Times the way from one cell to its HTML file, for <c>workbook render</c> and for Jupyter's
/// nbconvert. Each time is that of the whole command. The two take turns, each in a new folder.
/// </summary>
internal static partial class PageBenchmark
{
    private const int Runs = 7;
    private const string Answer = "500500";

    public static int Run()
    {
        if (!OperatingSystem.IsLinux()) return Fail("This benchmark needs Linux: use WSL or a container.");
        if (Contestant.Shell("jupyter nbconvert --version && jupyter kernelspec list | grep -q python3").Code != 0)
            return Fail("Jupyter is missing: run `pip install nbconvert ipykernel` in an active Python environment.");

        try
        {
            Examples.BuildWorkbook();
            var rounds = Enumerable.Range(0, Runs).Select(_ => (Ours: MeasureOurs(), Peer: MeasurePeer())).ToList();
            Console.WriteLine("| One cell to HTML | Ours | nbconvert | Ratio |\n| --- | ---: | ---: | ---: |");
            PrintRow("seconds", rounds.ConvertAll(round => (round.Ours.Seconds, round.Peer.Seconds)));
            PrintRow("CPU seconds", rounds.ConvertAll(round => (round.Ours.CpuSeconds, round.Peer.CpuSeconds)));
            return 0;
        }
        catch (InvalidOperationException error)
        {
            return Fail(error.Message);
        }
    }

    private static (double Seconds, double CpuSeconds) MeasureOurs() =>
        Measure(".net-csharp", "C#", "Enumerable.Range(1, 1000).Sum()", "dotnet", Examples.Program, "render");

    private static (double Seconds, double CpuSeconds) MeasurePeer() =>
        Measure("python3", "python", "sum(range(1, 1001))", "jupyter", "nbconvert", "--execute", "--to", "html");

    private static (double Seconds, double CpuSeconds) Measure(
        string kernel, string language, string code, params string[] command)
    {
        var folder = Directory.CreateTempSubdirectory("workbook-page-");
        try
        {
            var notebook = Path.Combine(folder.FullName, "one.ipynb");
            File.WriteAllText(notebook, $$"""
                { "nbformat": 4, "nbformat_minor": 5,
                  "metadata": {
                    "kernelspec": { "name": "{{kernel}}", "display_name": "", "language": "{{language}}" } },
                  "cells": [{ "id": "sum", "cell_type": "code", "source": "{{code}}",
                    "metadata": {}, "outputs": [], "execution_count": null }] }
                """);
            var start = Stopwatch.GetTimestamp();
            var (exitCode, printed, errors) = Contestant.Shell("\"$@\" && times", [.. command, notebook]);
            var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
            if (exitCode != 0 || !File.ReadAllText(Path.ChangeExtension(notebook, ".html")).Contains(Answer))
                throw new InvalidOperationException($"`{string.Join(' ', command)}` failed:\n{printed}{errors}");

            // The last two times are the user's and the system's, of all the shell's descendants.
            return (seconds, TimeRegex().Matches(printed).TakeLast(2).Sum(ToSeconds));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static double ToSeconds(Match time) =>
        (60 * double.Parse(time.Groups[1].Value, CultureInfo.InvariantCulture))
        + double.Parse(time.Groups[2].Value, CultureInfo.InvariantCulture);

    private static void PrintRow(string name, List<(double Ours, double Peer)> times)
    {
        var ours = times.Select(time => time.Ours).Order().ElementAt(Runs / 2);
        var peer = times.Select(time => time.Peer).Order().ElementAt(Runs / 2);
        Console.WriteLine($"| {name} | {ours:0.0} | {peer:0.0} | {ours / peer:0.00} |");
    }

    private static int Fail(string sentence)
    {
        Console.Error.WriteLine(sentence);
        return 1;
    }

    [GeneratedRegex(@"(\d+)m([\d.]+)s")]
    private static partial Regex TimeRegex();
}
