using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Cops;

/// <summary>The scenarios of a <see cref="CopsStage"/>. Crossing the ocean takes 50 ms.</summary>
internal static class CopsStageScenarios
{
    private const string AddPhoto = "1ms c1 add photo";
    private const string DelayPhotoAndView = "31ms hold message 2 from A1 to B1; 80ms c2 view album";

    public static IReadOnlyList<StageScenario> All { get; } = [AlbumArrivesFirst];

    private static StageScenario AlbumArrivesFirst => new("The album arrives first",
    [
        new("Each continent has a full copy.",
            "One server keeps photos, and another keeps the album that lists them. Users talk only to their own side. "
            + "Writes cross the ocean later, and each server shows them as soon as they arrive.")
        {
            Script = $"seed 1; without {nameof(CopsRules.CheckDependencies)}",
        },
        new("Alice is done, without waiting for Europe.",
            "Alice was careful: she stored the photo first, and only then listed it in the album. But the two writes "
            + "cross the ocean separately.")
        {
            ButtonLabel = "Add a photo",
            EquivalentPictureMove = "c1 add photo",
            Script = AddPhoto,
            Until = 30.Milliseconds(),
        },
        new("The album points to nothing.",
            "Bob finds a cat in the album, but Europe has no such photo. Bob sees an effect without its cause. "
            + "**Eventual consistency** allows this, because the photo will arrive some day.")
        {
            ButtonLabel = "Delay the photo",
            EquivalentPictureMove = "hold message 2 from A1 to B1",
            Script = DelayPhotoAndView,
            Guess = new(
                "The photo is stuck on its way, but the new album is not. Bob opens the album. What does he find?",
                ["The old album", "A missing photo", "The cat"], "A missing photo"),
            Until = 95.Milliseconds(),
        },
        new("The same attack fails.",
            "The rule: **hide a write until its dependencies have arrived**. The new album says that it depends on the "
            + "photo, so B2 hides it. Bob sees the old album, which is out of date but not broken.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {AddPhoto}; {DelayPhotoAndView}",
            Until = 95.Milliseconds(),
            MaxPlaybackSeconds = 7,
        },
        new("The cause comes first.",
            "The photo arrives, B1 tells B2, and only then does the new album appear. This is **causal consistency**. "
            + "Neither user had to wait for the other continent.")
        {
            ButtonLabel = "Release it, and look",
            EquivalentPictureMove = "release message 2 from A1 to B1",
            Script = "100ms release message 2 from A1 to B1; 140ms c2 view album",
            Until = 155.Milliseconds(),
        },
    ]);
}
