using System.Reflection;
using System.Reflection.Emit;
using Workbook.Cells;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>Charts of those XPlot packages that the library does not ship.</summary>
public sealed class OtherChartsTests
{
    [Theory]
    [InlineData("XPlot.GoogleCharts.GoogleChart")]
    [InlineData("XPlot.D3.ForceLayoutChart")]
    public void The_chart_names_a_package_that_works(string name)
    {
        var type = AssemblyBuilder.DefineDynamicAssembly(new("Charts"), AssemblyBuilderAccess.RunAndCollect)
            .DefineDynamicModule("Charts").DefineType(name, TypeAttributes.Public).CreateType();

        var forms = ValueForms.Of(Activator.CreateInstance(type), [], withPlainText: true);

        Assert.Contains("XPlot.Plotly", forms["text/plain"]);
    }
}
