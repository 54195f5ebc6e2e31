using Workbook.Draw;

namespace Workbook.Spark.Paper;

/// <summary>Figure 11, and the run that it shows.</summary>
/// <param name="Source">The paper.</param>
/// <param name="Name">The figure's name in the paper.</param>
/// <param name="About">The figure's subject.</param>
/// <param name="Jobs">The jobs of the run, one per iteration.</param>
public sealed record LostMachineFigure(string Source, string Name, string About, IReadOnlyList<JobReport> Jobs)
    : PaperFigure(Source, Name, About);

/// <summary>
/// Figures 7, 8, 10, 11 and 12 (§6), run on the simulated cluster. The same seed gives the same
/// figure. For the tuned numbers, see <see cref="PaperMachines"/>.
/// </summary>
public static class PaperFigures
{
    private const string Source = "Spark (NSDI 2012)";
    private const string Time = "time per iteration";
    private const string Fitted = "We chose five of the model's numbers to match four bars of Figure 7 and one of "
        + "Figure 10. The times of tasks come from Figure 9.";

    /// <summary>
    /// Figure 7: first and later iterations of logistic regression and k-means, 100 GB on 100
    /// machines, on each of three systems.
    /// </summary>
    public static PaperFigure Figure7(ulong seed = 7) => Figure("Figure 7", "100 GB on 100 machines", "system") with
    {
        Numbers =
        [
            .. from time in PublishedTimes.Figure7
               let run = new LearningRun(time.Program, time.System, 100, seed).Run().Seconds
               from bar in new[]
               {
                   ("first iteration", time.First, run[0]),
                   ("later iterations", time.Later, run.Skip(1).Average()),
               }
               select new PaperNumber(Name(time.Program), $"{time.System}", bar.Item1, bar.Item2, bar.Item3),
        ],
        Reason =
            "HadoopBinMem's first job takes longer here: it writes three copies over a network of "
                + "1 Gbit/s that the paper does not describe.",
    };

    /// <summary>Figure 8: the later iterations on 25, 50 and 100 machines.</summary>
    public static PaperFigure Figure8(ulong seed = 7) => Figure("Figure 8", "more and more machines", "machines") with
    {
        Numbers =
        [
            .. from time in PublishedTimes.Figure8
               from at in new (int Machines, double Seconds)[] { (25, time.On25), (50, time.On50), (100, time.On100) }
               select new PaperNumber(
                   Name(time.Program), $"{at.Machines}", $"{time.System}", at.Seconds,
                   Later(new(time.Program, time.System, at.Machines, seed) { Iterations = 2 })),
        ],
        Reason =
            "We use Figure 9's time for a task that runs alone. The paper's tasks share a machine, "
                + "and seem to take twice as long. So our Hadoop is too fast on few machines.",
    };

    /// <summary>Figure 10: an iteration of PageRank on 30 and on 60 machines.</summary>
    public static PaperFigure Figure10(ulong seed = 7) => Figure("Figure 10", "PageRank", "system") with
    {
        Numbers =
        [
            .. from time in PublishedTimes.Figure10
               from at in new (int Machines, double Seconds)[] { (30, time.On30), (60, time.On60) }
               let run = new WikipediaRun(at.Machines, seed)
               let ours = time.System == "Hadoop"
                   ? run.OnHadoop()
                   : run.OnSpark(time.System == PublishedTimes.PartitionedAlike)
               select new PaperNumber("", time.System, $"{at.Machines} machines", at.Seconds, ours),
        ],
        Reason =
            "The paper's Spark is 2.6 times as fast on twice the machines, "
                + "so its 30 machines probably lacked memory for the shuffle. Ours never do.",
    };

    /// <summary>
    /// Figure 11: ten iterations of k-means on 75 machines; one is lost as the sixth begins.
    /// </summary>
    public static LostMachineFigure Figure11(ulong seed = 7)
    {
        var (seconds, jobs) =
            new LearningRun(PaperProgram.KMeans, PaperSystem.Spark, 75, seed) { Loses = ("w40", 6) }.Run();
        return new(Source, "Figure 11", "k-means, a machine lost", jobs)
        {
            Numbers = [.. PublishedTimes.Figure11.Select(
                (time, at) => new PaperNumber("", $"{at + 1}", "", time, seconds[at]))],
            Axis = "iteration",
            Quantity = Time,
            Unit = "s",
            Fitted = Fitted,
            Reason =
                "Our 400 tasks run on 300 cores in two waves of 33 s, the time from Figure 7. "
                    + "The paper's tasks must have been faster in this run, or of unequal length.",
        };
    }

    /// <summary>
    /// Figure 12: later iterations of logistic regression on 25 machines, when only some of the
    /// points fit in memory.
    /// </summary>
    public static PaperFigure Figure12(ulong seed = 7) =>
        Figure("Figure 12", "less memory than points", "share of the points that fits in memory") with
        {
            Numbers =
            [
                .. PublishedTimes.Figure12.Select(time => new PaperNumber(
                    "",
                    $"{time.Percent} %",
                    "",
                    time.Seconds,
                    Later(new(
                        PaperProgram.LogisticRegression, PaperSystem.Spark, 25, seed)
                    {
                        MemoryShare = time.Percent / 100.0,
                        Iterations = 3,
                    }))),
            ],
            Reason =
                "Our disk is read each time; the paper's machines could have 4 GB each in the operating system's own cache.",
        };

    /// <summary>The figures of §6 that are not reproduced, and why.</summary>
    public static Comparison LeftOut { get; } = new Comparison(Source, "Figures 9, 13 and 14")
        .LeftOut("Figure 9: an iteration by where its input is", "15.4, 8.4 and 2.9 s for 256 MB",
            "The model takes its task times from this figure, so it would only repeat them.")
        .LeftOut("Figure 13: a traffic model", "1,521 s on 20 machines to 422 s on 80",
            "The paper does not describe its data and functions closely enough to run them.")
        .LeftOut("Figure 14: queries by hand on 1 TB", "5 to 7 s a query",
            "It measures how fast 100 machines scan their memory. A model would only repeat the speed we give it.");

    private static PaperFigure Figure(string name, string about, string axis) =>
        new(Source, name, about) { Axis = axis, Quantity = Time, Unit = "s", Fitted = Fitted };

    private static double Later(LearningRun run) => run.Run().Seconds.Skip(1).Average();

    private static string Name(PaperProgram program) =>
        program == PaperProgram.KMeans ? "k-means" : "logistic regression";
}
