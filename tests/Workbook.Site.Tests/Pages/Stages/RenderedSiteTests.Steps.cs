using Microsoft.Playwright;
using Xunit;

namespace Workbook.Site.Tests.Pages;

/// <summary>Every guided step and guess of every stage, on a small laptop and on a phone.</summary>
public sealed partial class RenderedSiteTests
{
    /// <summary>Says what hides a part of a stage's picture, or null if nothing does.</summary>
    private const string FindCover = """
        root => {
          const box = part => root.querySelector(part).getBoundingClientRect();
          if (box('.sg-talk').top < box('.sg-board').bottom) return 'the words cover the picture';
          if (box('.sg-offers').bottom > innerHeight) return 'the buttons are below the window';
          const edge = Math.max(0, document.querySelector('.bar').getBoundingClientRect().bottom);
          const texts = document.createTreeWalker(root.querySelector('.sg-board'), NodeFilter.SHOW_TEXT);
          for (let text, range = new Range(); text = texts.nextNode();) {
            range.selectNode(text);
            const { top, width } = range.getBoundingClientRect();
            const isShown = width > 0 && !text.parentElement.closest('.sg-unseen');
            if (isShown && top < edge) return `“${text.data}” is cut off`;
          }
          return null;
        }
        """;

    /// <summary>No step is reached by a touch here, so nothing may ask for .NET.</summary>
    private const string FaultsOfSteps = """
        async () => {
          const faults = new Set(), bar = document.querySelector('.bar').offsetHeight;
          for (const root of document.querySelectorAll('.wb-stage:not(.wb-check *)')) {
            for (const fold of document.querySelectorAll('details')) fold.open ||= fold.contains(root);
            await new Promise(requestAnimationFrame);
            const { guide, name } = root.stage, box = part => root.querySelector(part).getBoundingClientRect();
            for (const scenario of guide.all) for (const [place, step] of scenario.steps.entries()) {
              guide.turnTo(scenario, place);
              check(step.headline);
              const guess = guide.next?.guess;
              if (!guess) continue;
              guide.goOn();
              check(guess.question);
              // The words about a wrong guess are the longer ones.
              // This click does not bubble, because the stage would take it for a touch.
              root.querySelectorAll('.sg-offers button')[guess.choices[0] === guess.answer ? 1 : 0]
                .dispatchEvent(new Event('click'));
              if (guide.isAsking) faults.add(`${name}: the guess was not taken`);
            }
            function check(step) {
              const parts = ['.sg-board', '.sg-say', '.sg-offers > :first-child'].map(box);
              const height = Math.max(...parts.map(part => part.bottom)) - Math.min(...parts.map(part => part.top));
              if (height > innerHeight - bar) faults.add(`${name}, “${step}”: it is ${height} px high`);
              const [board, words] = parts, offers = root.querySelector('.sg-offers');
              if (words.right > board.left && words.top < board.bottom)
                faults.add(`${name}, “${step}”: the words cover the picture`);
              if (offers.scrollWidth > offers.clientWidth) faults.add(`${name}, “${step}”: the buttons do not fit`);
              const texts = document.createTreeWalker(root, NodeFilter.SHOW_TEXT), range = new Range();
              for (let text; text = texts.nextNode();) {
                range.selectNode(text);
                const { left, right, width } = range.getBoundingClientRect(), holder = text.parentElement;
                if (!text.data.trim() || !width || holder.closest('.sg-unseen')) continue;
                const { fontSize, overflow } = getComputedStyle(holder);
                if (parseFloat(fontSize) < 13) faults.add(`${name}: “${text.data}” has only ${fontSize}`);
                const tile = holder.closest('.sg-tile');
                if (tile && holder.matches('b') && width > tile.getBoundingClientRect().width + 1)
                  faults.add(`${name}, “${step}”: “${text.data}” is wider than its tile`);
                if (overflow === 'visible' && (left < 0 || right > innerWidth))
                  faults.add(`${name}, “${step}”: “${text.data}” leaves the window`);
              }
            }
          }
          return [...faults];
        }
        """;

    /// <summary>An iPhone's window has this size while the browser shows its own bars.</summary>
    private static async Task CheckStoriesOnShortPhoneAsync(OpenPage open, string name)
    {
        if (name != "index.html" && !Lectures.Contains(name)) return;
        await open.Page.SetViewportSizeAsync(390, 664);

        var faults = await open.Page.EvaluateAsync<string[]>($$"""
            async () => {
              const faults = [], findCover = {{FindCover}};
              await new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)));
              for (const root of document.querySelectorAll('.wb-stage:not([data-small], .wb-check *)')) {
                const { guide, name } = root.stage;
                const check = () => {
                  const cover = findCover(root);
                  if (cover) faults.push(`${name}, “${guide.told.headline}”: ${cover}`);
                };
                guide.guesses.clear();
                for (const scenario of guide.all) {
                  root.scrollIntoView({ behavior: 'instant' });
                  for (const place of scenario.steps.keys()) {
                    guide.turnTo(scenario, place);
                    check();
                    const guess = guide.next?.guess;
                    if (!guess) continue;
                    guide.goOn();
                    check();
                    guide.guesses.set(guide.next, guess.choices.find(choice => choice !== guess.answer));
                  }
                }
              }
              return faults;
            }
            """);

        Assert.True(faults.Length == 0, string.Join('\n', faults));
    }

    [Theory]
    [InlineData("index.html")]
    [InlineData("03-gfs.html")]
    [InlineData("07-raft-logs.html")]
    [InlineData("19-bitcoin.html")]
    public async Task On_a_short_phone_the_words_do_not_cover_the_picture_with_which_a_page_opens(string name)
    {
        await using var open = await OpenStillAsync(name, 390, 664, ColorScheme.Light);

        var board = (await OnStage(open, ".sg-board").BoundingBoxAsync())!;
        var words = (await OnStage(open, ".sg-talk").BoundingBoxAsync())!;

        Assert.InRange(words.Y, board.Y + board.Height, 664);
        Assert.Equal(0, await open.Page.EvaluateAsync<int>("scrollY"));
    }

    [Theory]
    [InlineData("03-gfs.html")]
    [InlineData("13-spanner.html")]
    [InlineData("15-spark.html")]
    [InlineData("19-bitcoin.html")]
    public async Task On_a_short_phone_the_first_screen_has_the_button_of_its_story(string name)
    {
        await using var open = await OpenStillAsync(name, 390, 664, ColorScheme.Light);
        var button = OnStage(open, ".sg-offers > button");

        var box = (await button.First.BoundingBoxAsync())!;
        Assert.InRange(box.Y + box.Height, box.Height, 664);
        await open.Page.Mouse.ClickAsync(box.X + box.Width / 2, box.Y + box.Height / 2);

        await Assertions.Expect(open.Page.Locator(".wb-stage.sg-words-stick")).ToHaveCountAsync(1);
    }

    /// <summary>Bitcoin's picture shrinks and grows while its steps play.</summary>
    [Fact]
    public async Task On_a_short_phone_a_growing_picture_stays_in_sight_and_scrolling_brings_the_bar_back()
    {
        await using var open = await OpenStillAsync("19-bitcoin.html", 390, 664, ColorScheme.Light);

        var covers = await open.Page.Locator(".wb-stage").First.EvaluateAsync<string?[]>($$"""
            async root => {
              const { stage } = root, { guide } = stage, covers = [], findCover = {{FindCover}};
              const paint = () => new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)));
              stage.isStill = false;
              stage.playback.animate = () => {};
              while (guide.next) {
                if (guide.next.guess) guide.guesses.set(guide.next, guide.next.guess.answer);
                guide.goOn();
                for (const time of [guide.until - 1, guide.until]) {
                  await paint();
                  stage.playback.advance(time);
                }
                stage.picture.finishMotions();
                await paint();
                covers.push(findCover(root));
              }
              return covers;
            }
            """);

        Assert.NotEmpty(covers);
        Assert.All(covers, Assert.Null);
        await Assertions.Expect(open.Page.Locator(".bar")).Not.ToBeInViewportAsync();
        await open.Page.EvaluateAsync("scrollBy(0, 20)");
        await Assertions.Expect(open.Page.Locator(".bar")).ToBeInViewportAsync();
    }

    /// <summary>Each step shows its picture, its words and its button at once, without .NET.</summary>
    private static async Task CheckGuidedStepsAsync(OpenPage open, string name)
    {
        if (!Lectures.Contains(name) || !Words(name).Contains("\"scenarios\":[{")) return;

        var faults = await open.Page.EvaluateAsync<string[]>(FaultsOfSteps);

        Assert.True(faults.Length == 0, string.Join('\n', faults));
        Assert.Empty(open.Page.Workers);
    }
}
