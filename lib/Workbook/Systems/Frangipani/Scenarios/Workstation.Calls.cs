namespace Workbook.Frangipani;

/// <summary>A program changes a file in a way that the history does not have.</summary>
internal sealed record UnrecordedChange(int Directory, string Name);

// A script's own changes. FrangipaniPrograms records the other calls that a program makes.
public sealed partial class Workstation
{
    /// <summary>Deletes a file.</summary>
    /// <returns>False if there is no such file.</returns>
    /// <inheritdoc cref="List"/>
    /// <seealso cref="RemoveFile"/>
    public Task<bool> Remove(int directory, string name)
    {
        AnnounceChange(directory, name);
        return RemoveFile(directory, name);
    }

    /// <summary>Moves a file to another directory.</summary>
    /// <returns>False if there is no such file.</returns>
    /// <inheritdoc cref="List"/>
    /// <seealso cref="MoveFile"/>
    public Task<bool> Move(int from, int to, string name)
    {
        AnnounceChange(from, name);
        AnnounceChange(to, name);
        return MoveFile(from, to, name);
    }

    /// <summary>Writes an existing file.</summary>
    /// <returns>False if there is no such file.</returns>
    /// <inheritdoc cref="List"/>
    /// <seealso cref="WriteFile"/>
    public Task<bool> Write(int directory, string name, string text)
    {
        AnnounceChange(directory, name);
        return WriteFile(directory, name, text);
    }

    private void AnnounceChange(int directory, string name) => Announce(new UnrecordedChange(directory, name));
}
