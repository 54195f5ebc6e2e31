using System.Text;

namespace Workbook.Cli.Commands;

/// <summary>
/// Makes the program print UTF-8. Otherwise .NET takes the locale's encoding or the console's code
/// page, and most of those have no ✓, no arrow and no Chinese.
/// </summary>
internal static class Utf8Console
{
    public static void Enable()
    {
        var originalEncoding = Console.OutputEncoding;
        Console.OutputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
        // On Windows, the code page belongs to the terminal's window, and would outlast us.
        if (OperatingSystem.IsWindows())
            AppDomain.CurrentDomain.ProcessExit += (_, _) => Console.OutputEncoding = originalEncoding;
    }
}
