using System.Diagnostics;
using Microsoft.Playwright;
using Workbook.Tests.Conventions;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Workbook.Site.Tests.Pages.Examples;

/// <summary>
/// README's animation and the lectures' pictures, from the site that WORKBOOK_SITE names. Only a
/// run that records them needs ffmpeg.
/// </summary>
[Slow, Step("course")]
public sealed class ReadmePictureTests(SiteInBrowser site)
{
    private const string Animation = "last-seat.gif";
    private const int MaxBytes = 1_500_000;

    /// <summary>A GIF counts its delays in hundredths of a second.</summary>
    private const int FrameMs = 50;

    /// <summary>A picture has nothing to click, and GitHub shrinks its text.</summary>
    private const string PictureStyle = """
        .bar, .opening ~ * { opacity: 0 }
        .sg-offers, .sg-steps { display: none !important }
        button.sg-wanted { box-shadow: none !important; animation: none !important }
        .opening .sg-say { opacity: 1 !important }
        .opening .sg-before { margin-top: 14px !important; font-size: 24px !important }
        .opening .sg-sentence { font-size: 18px !important }
        """;

    /// <summary>
    /// Shows one frame of a step, and returns whether anything moves. The frame's number sets the
    /// time of the stage and of all animations, so a slow machine records the same film.
    /// </summary>
    private const string ShowFrame = """
        ({ stage }, { headline, frame, playedFrames, frameMs }) => {
          const { guide, playback } = stage;
          if (frame === 0) {
            playback.animate = () => {};
            guide.go(guide.scenario, guide.scenario.steps.findIndex(step => step.headline === headline), true);
          }
          const { recording } = stage;
          const [start, end] = [guide.step.since, guide.until].map(time => recording.toShown(time));
          if (frame < playedFrames) playback.advance(recording.toRun(start + (end - start) * frame / playedFrames));
          else if (frame === playedFrames) playback.advance(guide.until);

          const animations = document.getAnimations();
          for (const animation of animations) {
            const time = animation.playState === "paused" ? animation.currentTime + frameMs : 0;
            animation.pause();
            animation.currentTime = time;
            if (time >= animation.effect.getComputedTiming().endTime) animation.finish();
          }
          return frame <= playedFrames || animations.length > 0;
        }
        """;

    /// <summary>A headline appears when its step ends, and stays while the next plays.</summary>
    private static readonly (string Headline, string Verdict, int PlayMs, int RestMs)[] Story =
    [
        ("One concert seat is left.", "Holds", 0, 2000),
        ("A spare stands by.", "Holds", 1000, 0),
        ("You sold one seat twice.", "Broken", 2900, 2600),
        ("Let the servers vote.", "Holds", 0, 600),
        ("The same attack fails.", "Holds", 2900, 2700),
    ];

    private static readonly string Folder = Path.Combine(Repository.Root, "data", "pictures");

    [Fact]
    public async Task The_README_shows_a_system_that_runs_breaks_and_is_fixed_within_15_seconds()
    {
        await using var open = await site.OpenExampleAsync("index.html", 960, 650);
        var frames = await PlayStoryAsync(open.Page);

        // One palette serves all frames, and a frame holds only what has changed.
        const string filter = "split[a][b];[a]palettegen[colors];"
            + "[b][colors]paletteuse=dither=bayer:bayer_scale=4:diff_mode=rectangle";
        var film = Golden.IsAccepting ? await EncodeAsync(frames, filter, ".gif") : null;
        ExamplePage.RecordPicture("README.md", Animation, film);

        var saved = File.ReadAllBytes(Path.Combine(Folder, Animation));
        Assert.InRange(saved.Length, 1, MaxBytes);
        Assert.InRange(await MeasureSecondsAsync(open.Page, saved), 5, 15);
        Assert.Empty(open.Complaints);
    }

    [Fact]
    public async Task The_table_of_lectures_shows_a_small_picture_of_each()
    {
        string[] others = ["examples", "ask-your-own-question", "a-project-of-your-own"];
        var lectures = Repository.Under("notebooks", ".ipynb").Select(file => Path.GetFileNameWithoutExtension(file))
            .Except(others).Where(name => !name.StartsWith("lab-", StringComparison.Ordinal)).ToList();

        foreach (var lecture in lectures)
        {
            var picture = Golden.IsAccepting ? await TakePictureAsync(lecture) : null;
            ExamplePage.RecordPicture("notebooks/README.md", $"lectures/{lecture}.png", picture);
        }

        var files = new DirectoryInfo(Path.Combine(Folder, "lectures")).GetFiles("*.png");
        Assert.Empty(files.Select(file => Path.GetFileNameWithoutExtension(file.Name)).Except(lectures));
        Assert.InRange(files.Sum(file => file.Length), 1, MaxBytes);
    }

    /// <summary>Plays the first page's story, and returns its frames if this run records.</summary>
    private static async Task<List<byte[]>> PlayStoryAsync(IPage page)
    {
        const int margin = 24;
        await page.AddStyleTagAsync(new() { Content = PictureStyle });
        await page.EvaluateAsync("document.fonts.ready.then(() => {})");
        var stage = page.Locator(".opening .wb-stage");
        var box = (await page.Locator(".opening").BoundingBoxAsync())!;
        Clip clip = new()
        {
            X = box.X - margin,
            Y = box.Y - margin,
            Width = box.Width + 2 * margin,
            Height = box.Height + 2 * margin,
        };

        List<byte[]> frames = [];
        foreach (var (headline, verdict, playMs, restMs) in Story)
        {
            var playedFrames = playMs / FrameMs;
            for (var frame = 0; frame <= playedFrames + restMs / FrameMs; frame++)
            {
                var moment = new { headline, frame, playedFrames, frameMs = FrameMs };
                var hasMoved = await stage.EvaluateAsync<bool>(ShowFrame, moment);
                if (!Golden.IsAccepting) continue;

                frames.Add(hasMoved ? await page.ScreenshotAsync(new() { Clip = clip }) : frames[^1]);
            }

            await Expect(stage.Locator(".sg-before")).ToHaveTextAsync(headline);
            await Expect(stage.Locator(".sg-verdict")).ToHaveTextAsync(verdict);
        }

        return frames;
    }

    /// <summary>Shows the first step that breaks a property, or else the last step.</summary>
    private async Task<byte[]> TakePictureAsync(string lecture)
    {
        await using var open = await site.OpenExampleAsync($"{lecture}.html", 1100, 660, ReducedMotion.Reduce);
        await open.Page.AddStyleTagAsync(new() { Content = PictureStyle });
        var stage = open.Page.Locator(".title-row + .has-stage .wb-stage");
        await stage.EvaluateAsync("""
            root => {
              const { guide } = root.stage;
              for (const place of guide.scenario?.steps.keys() ?? []) {
                guide.go(guide.scenario, place);
                if (root.querySelector(".sg-verdict")?.textContent === "Broken") break;
              }
            }
            """);
        var board = stage.Locator(".sg-board");
        await Expect(board).ToBeInViewportAsync(new() { Ratio = 0.99f });
        var shown = await board.ScreenshotAsync();

        const string filter = "scale=480:-1:flags=area,split[a][b];[a]palettegen=max_colors=128[colors];"
            + "[b][colors]paletteuse=dither=none";
        return await EncodeAsync([shown], filter, ".png");
    }

    private static async Task<byte[]> EncodeAsync(List<byte[]> frames, string filter, string extension)
    {
        using var folder = new TemporaryFolder();
        foreach (var (index, frame) in frames.Index()) folder.Write($"{index}.png", frame);
        var output = "result" + extension;
        string[] arguments = ["-v", "error", "-framerate", $"1000/{FrameMs}", "-i", "%d.png", "-vf", filter, output];

        var ffmpeg = await Process.RunAndCaptureTextAsync(
            new ProcessStartInfo("ffmpeg", arguments)
            {
                WorkingDirectory = folder.Path,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            },
            TestContext.Current.CancellationToken);

        Assert.True(ffmpeg.ExitStatus.ExitCode == 0, ffmpeg.StandardError);
        return File.ReadAllBytes(Path.Combine(folder.Path, output));
    }

    /// <summary>The browser decodes each frame, so a damaged file fails here.</summary>
    private static Task<double> MeasureSecondsAsync(IPage page, byte[] gif) => page.EvaluateAsync<double>("""
        async base64 => {
          const data = Uint8Array.from(atob(base64), letter => letter.charCodeAt(0));
          const decoder = new ImageDecoder({ type: "image/gif", data });
          await decoder.tracks.ready;
          await decoder.completed;
          let microseconds = 0;
          for (let frameIndex = 0; frameIndex < decoder.tracks.selectedTrack.frameCount; frameIndex++) {
            const { image } = await decoder.decode({ frameIndex });
            microseconds += image.duration;
            image.close();
          }
          decoder.close();
          return microseconds / 1e6;
        }
        """, Convert.ToBase64String(gif));
}
