using System.Runtime.InteropServices;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>Wine runs the tests for Windows on a Linux machine.</summary>
internal static class Wine
{
    /// <summary>Skips a test in which a process dies of a stack overflow.</summary>
    internal static void SkipStackOverflow() => Assert.SkipWhen(
        OperatingSystem.IsWindows()
            && NativeLibrary.TryGetExport(NativeLibrary.Load("ntdll"), "wine_get_version", out _),
        "Under Wine, a .NET program hangs when its stack overflows.");
}
