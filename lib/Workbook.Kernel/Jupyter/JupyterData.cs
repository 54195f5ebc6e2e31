namespace Workbook.Kernel.Jupyter;

/// <summary>Jupyter's data for the current user.</summary>
internal static class JupyterData
{
    public static string FindFolder()
    {
        if (Environment.GetEnvironmentVariable("JUPYTER_DATA_DIR") is { Length: > 0 } customFolder) return customFolder;
        if (OperatingSystem.IsWindows()) return PathIn(Environment.SpecialFolder.ApplicationData, "jupyter");
        if (OperatingSystem.IsMacOS()) return PathIn(Environment.SpecialFolder.UserProfile, "Library/Jupyter");
        return PathIn(Environment.SpecialFolder.LocalApplicationData, "jupyter");
    }

    private static string PathIn(Environment.SpecialFolder folder, string relativePath) =>
        Path.Combine(Environment.GetFolderPath(folder, Environment.SpecialFolderOption.DoNotVerify), relativePath);
}
