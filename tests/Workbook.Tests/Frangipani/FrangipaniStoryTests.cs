using Workbook.Frangipani;

namespace Workbook.Tests.Frangipani;

/// <summary>The notebook's pictures show what its text says.</summary>
public sealed class FrangipaniStoryTests
{
    [Fact]
    public void A_file_vanishes_when_a_move_releases_a_lock_early() => ScriptedFailure.Check(
        isOn => FrangipaniStories.Move(new() { KeepLocksUntilDone = isOn }),
        "A file vanishes",
        "takes cat out");

    [Fact]
    public void Without_a_log_a_crash_leaves_half_a_file() => ScriptedFailure.Check(
        isOn => FrangipaniStories.HalfSaved(new() { LogBeforeMetadata = isOn }),
        "A name leads to no file",
        "log is empty");

    [Fact]
    public void A_blind_replay_deletes_the_new_file() => ScriptedFailure.Check(
        isOn => FrangipaniStories.PlayOldLog(new() { ReplayOnlyNewer = isOn }),
        "A replay undoes a newer change",
        "version 3 again");
}
