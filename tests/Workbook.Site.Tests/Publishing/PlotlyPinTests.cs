using System.Security.Cryptography;
using System.Text;
using Workbook.Cells;
using Workbook.Downloads;
using Workbook.Draw;
using Xunit;

namespace Workbook.Site.Tests.Publishing;

public sealed class PlotlyPinTests
{
    [Fact]
    public void Figures_pin_the_script_that_Plotly_NET_contains()
    {
        var script = Encoding.UTF8.GetBytes(PlotlyScript.Read());

        Assert.Equal(FigureHtml.Integrity, $"sha384-{Convert.ToBase64String(SHA384.HashData(script))}");
        Assert.Equal(PlotlyScript.Bytes, script.Length);
    }

    [Fact]
    public void The_cells_read_the_MIME_type_that_the_engine_writes() =>
        Assert.Equal(MimeTypes.Plotly, PlotlyJson.MimeType);
}
