using Workbook.VirtualMachineFt;

namespace Workbook.Tests.VirtualMachineFt;

public sealed class FtLessonTests
{
    [Fact]
    public void The_output_rule_costs_one_round_trip_of_the_log()
    {
        var text = FtFigures.MeasureOutputDelay().ToText();
        Assert.Matches(@"at once\W+150\W+14\b", text);
        Assert.Matches(@"1 Gbit/s\W+150\W+164\b", text);
        Assert.Matches(@"10 Gbit/s\W+90\W+104\b", text);
    }
}
