using Xunit;

namespace Workbook.Site.Tests.Pages;

/// <summary>Every guided step and guess of every stage, on a small laptop and on a phone.</summary>
public sealed partial class RenderedSiteTests
{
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

    /// <summary>Each step shows its picture, its words and its button at once, without .NET.</summary>
    private static async Task CheckGuidedStepsAsync(OpenPage open, string name)
    {
        if (!Lectures.Contains(name) || !Words(name).Contains("\"scenarios\":[{")) return;

        var faults = await open.Page.EvaluateAsync<string[]>(FaultsOfSteps);

        Assert.True(faults.Length == 0, string.Join('\n', faults));
        Assert.Empty(open.Page.Workers);
    }
}
