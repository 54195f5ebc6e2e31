using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Mutated.Cops;

// This file is compiled twice, without your change and with it. So use only what both have.
public static class MyScenarios
{
    // Measure shows this value for the original, and for your system.
    public static object Cost() => new CopsCluster().Measure();

    // Judge also plays each scenario that you add here. Scenarios/ has many to copy from:
    // public static ScenarioRun Mine(Schedule seed) => new …Cluster(seed: seed).Play(cluster => …);
}
