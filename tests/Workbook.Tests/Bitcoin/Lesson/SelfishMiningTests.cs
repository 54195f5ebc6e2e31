using Workbook.Bitcoin;

namespace Workbook.Tests.Bitcoin;

/// <summary>
/// Eyal and Sirer 2014: equation 8, its thresholds, and the algorithm run.
/// </summary>
public sealed class SelfishMiningTests
{
    [Theory]
    [InlineData(0, 1 / 3.0)]
    [InlineData(0.5, 0.25)]
    [InlineData(1, 0)]
    public void The_thresholds_are_those_of_the_paper(double gamma, double threshold)
    {
        Assert.Equal(threshold, SelfishMining.ComputeRevenue(threshold, gamma), 12);
        Assert.True(SelfishMining.ComputeRevenue(threshold + 0.05, gamma) > threshold + 0.05);
        if (threshold > 0.1) Assert.True(SelfishMining.ComputeRevenue(threshold - 0.05, gamma) < threshold - 0.05);
    }

    [Theory]
    [InlineData(0.2, 0)]
    [InlineData(0.3, 0.5)]
    [InlineData(0.4, 1)]
    [InlineData(0.45, 0)]
    public void The_algorithm_run_earns_what_equation_8_says(double power, double gamma) =>
        Assert.Equal(SelfishMining.ComputeRevenue(power, gamma), SelfishMining.Run(power, gamma, 300_000), 0.01);

    [Fact]
    public void Invalid_settings_are_refused_in_a_sentence()
    {
        Assert.Contains(
            "below 0.5", Assert.Throws<ArgumentException>(() => SelfishMining.ComputeRevenue(0.5, 0)).Message);
        Assert.Contains("γ is a share", Assert.Throws<ArgumentException>(() => SelfishMining.Run(0.3, 1.5)).Message);
        Assert.Contains(
            "at least one block", Assert.Throws<ArgumentException>(() => SelfishMining.Run(0.3, 0, 0)).Message);
    }
}
