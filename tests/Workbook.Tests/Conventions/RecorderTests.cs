using System.Text.RegularExpressions;

namespace Workbook.Tests.Conventions;

/// <summary>The judged code doesn't keep the record, so a reader's edit can't go around it.</summary>
[Slow]
public sealed partial class RecorderTests
{
    [Fact]
    public void No_protocol_file_has_a_recorder_or_an_observer()
    {
        var protocolFiles = Repository.Under("lib/Workbook/Systems", ".cs")
            .Where(file => !file.Split('/').Any(folder => folder is "Scenarios" or "Lesson" or "Real"))
            .ToList();

        Assert.Contains("lib/Workbook/Systems/Cops/CopsClient.cs", protocolFiles);
        Complaints.None(
            from file in protocolFiles
            from line in Repository.Lines(file)
            let use = Recorder().Match(line.Text.Split("//")[0])
            where use.Success
            select $"{file} uses {use.Value}: record calls in Scenarios/, and watch servers with Observe.");
    }

    [GeneratedRegex(@"\w*(Recorder|[oO]bserver|ObservedCall|RunObserved|TransactionCalls|TransactionAttempts)\b")]
    private static partial Regex Recorder();
}
