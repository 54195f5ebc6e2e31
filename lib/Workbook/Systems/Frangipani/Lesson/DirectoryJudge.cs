using Workbook.Sim;
using static Workbook.Frangipani.FrangipaniProperties;

namespace Workbook.Frangipani;

/// <summary>
/// Follows the file f on the <see cref="FrangipaniStage"/>. The cluster's own checker cannot do
/// that, because its history has no deletions.
/// </summary>
/// <param name="cluster">The stage's cluster.</param>
/// <param name="margin">The time within which a write must reach the disk (§6).</param>
internal sealed class DirectoryJudge(FrangipaniCluster cluster, TimeSpan margin)
{
    /// <summary>The directory that the workstations share. It holds f or nothing.</summary>
    public const int SharedDirectory = Inode.Photos;

    /// <summary>The answer of a button that has changed the directory.</summary>
    public const string DoneAnswer = "done";

    private (Workstation Author, bool HasFile)? _lastChange;

    /// <summary>The newest version of the directory that has ever been on the disk.</summary>
    public Inode NewestSaved { get; private set; } = new(SharedDirectory, Version: 1, new Dictionary<string, int>());

    /// <summary>The violation if a program has missed the latest change; null until then.</summary>
    public Violation? StaleRead { get; private set; }

    /// <summary>
    /// The violation if an old write or a replay has undone a saved change; null until then.
    /// </summary>
    public Violation? UndoneChange { get; private set; }

    /// <summary>Whether the last outdated write took longer than the margin.</summary>
    public bool IsWriteLate { get; private set; }

    /// <summary>Whether a new f has vanished with the workstation that created it.</summary>
    public bool IsChangeLost { get; private set; }

    /// <summary>Whether a replay has saved a change that was only in the log.</summary>
    public bool IsChangeRescued { get; private set; }

    public static bool HasFile(Inode directory) => directory.Names!.Count > 0;

    /// <summary>The versions of the directory in a log.</summary>
    public static IEnumerable<Inode> ListVersions(IEnumerable<MetadataRecord> log) =>
        log.SelectMany(entry => entry.Changes).Where(inode => inode.Number == SharedDirectory);

    /// <summary>A program has created or deleted f. Returns the button's answer.</summary>
    public string RecordChange(Workstation machine, bool hasFile)
    {
        _lastChange = (machine, hasFile);
        return DoneAnswer;
    }

    /// <summary>
    /// A program has looked for f. A change may vanish only with the workstation that made it, or
    /// with its lease. Returns the button's answer.
    /// </summary>
    public string RecordRead(Workstation machine, bool hasFile)
    {
        if (_lastChange is { } change && change.HasFile != hasFile)
        {
            var author = change.Author;
            var sentence = hasFile
                ? $"{machine.Self} still sees f, although {author.Self} deleted it."
                : $"{machine.Self} sees no f, although {author.Self} created it.";
            var isAuthorAlive = cluster.Run[author.Self].Process == author && author.GetLeaseEnd() > cluster.Run.Now;
            if (isAuthorAlive)
                StaleRead = new(Coherence, sentence);
            else
                IsChangeLost |= change.HasFile;
        }

        return hasFile ? "f is there" : "there is no f";
    }

    /// <summary>A write of the directory has reached the disk, after that delay.</summary>
    public void RecordSave(Inode directory, NodeId writer, TimeSpan delay, bool isReplay)
    {
        IsChangeRescued |= isReplay && directory.Version > NewestSaved.Version;
        if (directory.Version >= NewestSaved.Version)
        {
            NewestSaved = directory;
            return;
        }

        IsWriteLate = delay > margin;
        if (IsWriteLate)
            UndoneChange ??= new(Durability, $"A late write from {writer} has replaced version {NewestSaved.Version}.");

        // A replay is judged at its end, because a later entry may still repair the directory.
        if (!isReplay) CheckDisk(Durability, $"An outdated write from {writer}");
    }

    /// <summary>A workstation has finished the replay of a log.</summary>
    public void RecordReplay() => CheckDisk(Recovery, "The replay of an old log");

    private void CheckDisk(Property property, string cause)
    {
        if (!cluster.Run["petal"].IsUp || HasFile(cluster.Disk[SharedDirectory]!) == HasFile(NewestSaved)) return;
        var harm = HasFile(NewestSaved) ? "deleted the new" : "brought back the deleted";
        UndoneChange ??= new(property, $"{cause} has {harm} file f.");
    }
}
