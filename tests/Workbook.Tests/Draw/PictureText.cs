using Workbook.Draw;

namespace Workbook.Tests.Draw;

internal static class PictureText
{
    /// <summary>All that a frame draws. A diagram's plain form would lack its events.</summary>
    public static string Of(StoryFrame frame) =>
        frame.Picture is SpaceTimeDiagram diagram ? diagram.ToText() : frame.Picture.ToMimeBundle().Plain;
}
