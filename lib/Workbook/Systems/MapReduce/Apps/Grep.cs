using System.Text.RegularExpressions;
using Workbook.Data;

namespace Workbook.MapReduce;

public static partial class Jobs
{
    /// <summary>
    /// Finds the lines that match a regular expression (§2.3), and lists them in file order, each
    /// prefixed with its file name.
    /// </summary>
    /// <exception cref="ArgumentException">The pattern is not a regular expression.</exception>
    public static Job<string, ByteString, ByteString> Grep(string pattern)
    {
        var regex = new Regex(pattern, RegexOptions.CultureInvariant);
        return Job
            .Map((Line line, Emit<string, ByteString> emit) =>
            {
                if (regex.IsMatch(line.Text)) emit(line.File, line.Bytes);
            })
            .Identity() // The reduce function writes each line unchanged.
            .AsParallel();
    }
}
