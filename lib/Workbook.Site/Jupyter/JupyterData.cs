namespace Workbook.Site.Jupyter;

/// <summary>Jupyter's data for the current user.</summary>
internal static class JupyterData
{
    public static string Folder()
    {
        if (Environment.GetEnvironmentVariable("JUPYTER_DATA_DIR") is { Length: > 0 } chosen) return chosen;
        var (known, below) = OperatingSystem.IsWindows() ? (Environment.SpecialFolder.ApplicationData, "jupyter")
            : OperatingSystem.IsMacOS() ? (Environment.SpecialFolder.UserProfile, "Library/Jupyter")
            : (Environment.SpecialFolder.LocalApplicationData, "jupyter");
        return Path.Combine(Environment.GetFolderPath(known, Environment.SpecialFolderOption.DoNotVerify), below);
    }
}
