namespace Workbook.Kernel.Notebooks;

/// <summary>Finds the folder of the workbook's repository.</summary>
public static class RepositoryRoot
{
    /// <summary>
    /// The repository around a folder: the nearest one upwards that holds <c>Workbook.sln</c>.
    /// </summary>
    /// <exception cref="CommandException">There is none.</exception>
    public static string Find(string folder) => FindOrNull(folder) ?? throw new CommandException(
        $"{folder} is not in the workbook's repository: no folder above it holds Workbook.sln; change to the repository first.");

    internal static string? FindOrNull(string folder)
    {
        for (var current = Path.GetFullPath(folder); current is not null; current = Path.GetDirectoryName(current))
        {
            if (File.Exists(Path.Combine(current, "Workbook.sln"))) return current;
        }

        return null;
    }
}
