using System.Runtime.InteropServices;

namespace Workbook.Site.Publishing;

/// <summary>
/// Swaps the names of two folders in one step, where the system can do that. With two renames, the
/// site would be missing for a moment.
/// </summary>
internal static class FolderExchange
{
    private const int RelativeToWorkingDirectory = -100;
    private const uint ExchangeFlag = 2;

    /// <summary>Whether the two folders have traded names; when not, nothing has changed.</summary>
    public static bool TryExchange(string first, string second)
    {
        if (!OperatingSystem.IsLinux()) return false;
        try
        {
            return RenameAt2(RelativeToWorkingDirectory, first, RelativeToWorkingDirectory, second, ExchangeFlag) == 0;
        }
        catch (EntryPointNotFoundException)
        {
            return false;
        }
    }

    [DllImport("libc", EntryPoint = "renameat2", CharSet = CharSet.Ansi, ExactSpelling = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int RenameAt2(
        int firstFolder,
        [MarshalAs(UnmanagedType.LPUTF8Str)] string first,
        int secondFolder,
        [MarshalAs(UnmanagedType.LPUTF8Str)] string second,
        uint flags);
}
