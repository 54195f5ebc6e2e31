using Deque.AxeCore.Commons;
using Microsoft.Playwright;

namespace Workbook.Site.Tests.Pages;

/// <summary>
/// Checks a page in its current state with axe-core, a public collection of rules based on WCAG and
/// good practice.
/// </summary>
internal static class PageAccess
{
    private static readonly string Axe = new BundledAxeScriptProvider().GetScript();

    /// <summary>
    /// The rules that look at colors, which are all that differs between light and dark.
    /// </summary>
    private static readonly string[] OfColors = ["color-contrast", "link-in-text-block"];

    /// <summary>
    /// A line for each element that breaks a rule; hidden elements are not looked at.
    /// </summary>
    public static Task<string[]> ViolationsAsync(IPage page) => RunAsync(page, null);

    /// <summary>
    /// The same in the other scheme, dark or light, by the rules that can tell the two apart.
    /// </summary>
    public static async Task<string[]> ViolationsInAsync(ColorScheme other, IPage page)
    {
        await page.EmulateMediaAsync(new() { ColorScheme = other });
        return await RunAsync(page, OfColors);
    }

    /// <summary>
    /// The package for Playwright opens a second page for each answer; this does not. Two rules
    /// load the style once more to look for locked screens and for sound; a browser forbids that to
    /// a page opened from a file. Of what is in order only one element a rule is named: naming all
    /// takes longer than judging.
    /// </summary>
    private static async Task<string[]> RunAsync(IPage page, string[]? rules)
    {
        // A text that is still fading in has too little contrast.
        await page.EmulateMediaAsync(new() { ReducedMotion = ReducedMotion.Reduce });
        if (!await page.EvaluateAsync<bool>("'axe' in window")) await page.EvaluateAsync(Axe);
        return await page.EvaluateAsync<string[]>("""
            async rules => {
              const chosen = rules ? { runOnly: rules } : { rules: { 'css-orientation-lock': { enabled: false }, 'no-autoplay-audio': { enabled: false } } };
              const { violations } = await axe.run({ ...chosen, resultTypes: ['violations'] });
              return violations.flatMap(rule => rule.nodes.map(node => `${rule.id}: ${rule.help}: ${node.html.slice(0, 200)}`));
            }
            """, rules);
    }

    /// <summary>
    /// Presses Tab until it comes round; a line for each element that can be used and is not
    /// reached, or is reached and not seen.
    /// </summary>
    public static async Task<IReadOnlyList<string>> UnreachableAsync(IPage page)
    {
        // A plot is drawn when it comes near the window, which may be after the keyboard has passed
        // it.
        var found = await WalkAsync(page);
        return found.Count == 0 ? found : await WalkAsync(page);
    }

    private static async Task<IReadOnlyList<string>> WalkAsync(IPage page)
    {
        await page.EvaluateAsync("""
            () => {
              document.activeElement?.blur();
              scrollTo({ top: 0, behavior: 'instant' });
              document.querySelectorAll('[data-walked]').forEach(element => delete element.dataset.walked);
            }
            """);
        var complaints = new List<string>();
        for (var press = 0; press < 1000; press++)
        {
            await page.Keyboard.PressAsync("Tab");
            var found = await page.EvaluateAsync<string?>(Walk);
            if (found == "round") break;
            if (found is not null) complaints.Add(found);
        }

        return [.. complaints, .. await page.EvaluateAsync<string[]>(Missed)];
    }

    private const string Walk = """
        async () => {
          const here = document.activeElement;
          if (here === document.body || here.dataset.walked) return 'round';
          here.dataset.walked = 'true';
          const name = here.outerHTML.slice(0, 120);
          const place = here.matches('input') ? here.closest('label') ?? here : here;
          const box = place.getBoundingClientRect();
          if (!here.checkVisibility({ visibilityProperty: true }) || box.width < 2 || box.height < 2) return 'not seen: ' + name;
          if (box.bottom <= 0 || box.top >= innerHeight || box.right <= 0 || box.left >= innerWidth) return 'outside the window: ' + name;
          const isMarked = element => getComputedStyle(element).outlineStyle !== 'none';
          const marked = isMarked(here) || isMarked(place) || here.matches('.skip');
          return marked ? null : 'without a mark of the focus: ' + name;
        }
        """;

    private const string Missed = """
        () => {
          const groups = new Set([...document.querySelectorAll('input[type=radio][data-walked]')].map(radio => radio.name));
          return [...document.querySelectorAll('a[href], button, input, textarea, select, summary, [tabindex="0"]')]
            .filter(element => element.checkVisibility({ visibilityProperty: true }) && !element.disabled && element.tabIndex >= 0)
            .filter(element => !element.dataset.walked && !groups.has(element.name))
            .map(element => 'not reached: ' + element.outerHTML.slice(0, 120));
        }
        """;
}
