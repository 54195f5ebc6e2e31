using Workbook.MapReduce;

namespace Workbook.Tests.MapReduce.Live;

/// <summary>The jobs that <c>--apps-from</c> finds in this assembly.</summary>
public static class OwnJobs
{
    public static Job LineLengths { get; } = Job
        .Map((Line line, Emit<int, int> emit) => emit(line.Text.Length, 1))
        .Reduce((_, ones) => ones.Sum());

    public static Job LinesWith(string word) => Jobs.Grep(word);
}
