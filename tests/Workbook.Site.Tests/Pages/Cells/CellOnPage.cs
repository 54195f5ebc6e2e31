using Microsoft.Playwright;

namespace Workbook.Site.Tests.Pages;

/// <summary>A code cell of an open page, as its reader uses it.</summary>
internal sealed record CellOnPage(IPage Page, string Id)
{
    /// <summary>A script after which typing does not start .NET, as on a metered line.</summary>
    public const string WithoutCompiler = "Object.defineProperty(navigator.connection, 'saveData', { value: true })";

    /// <summary>
    /// The first cell with this code as it was published; the reader may then change it. Its
    /// section is opened.
    /// </summary>
    public static async Task<CellOnPage> FindAsync(IPage page, string code)
    {
        var cell = page.Locator(
            "section.cell", new() { Has = page.Locator("code", new() { HasTextString = code }) }).First;
        return await OpenAsync(page, (await cell.GetAttributeAsync("id"))!["cell-".Length..]);
    }

    /// <summary>The cell with this id. If its section is folded, the fold is opened.</summary>
    public static async Task<CellOnPage> OpenAsync(IPage page, string id)
    {
        await page.Locator($"#cell-{id}").EvaluateAsync("cell => cell.closest('.deeper')?.setAttribute('open', '')");
        return new(page, id);
    }

    /// <summary>It always has the whole text, but is hidden while the editor is shown.</summary>
    public ILocator Code => Page.Locator($"#cell-{Id} .code-box code").First;

    public ILocator Editor => Page.Locator($"#cell-{Id} .code-box .cm-content");

    public ILocator Notes => Page.Locator($"#cell-{Id} .code-notes");

    public ILocator Run => Page.Locator($"#cell-{Id} .run");

    public ILocator Outputs => Page.Locator($"#cell-{Id} > .output");

    public ILocator Output => Outputs.First;

    public ILocator WrongLine => Page.Locator($"#cell-{Id} .wrong-line");

    public ILocator Status => Page.Locator($"#cell-{Id} .run-status");

    /// <summary>The note on its result.</summary>
    public ILocator Note => Page.Locator($"#cell-{Id} > .result-note");

    public ILocator OutdatedNote => Page.Locator($"#cell-{Id}.outdated > .result-note");

    public ILocator Problems => Page.Locator($"#cell-{Id} .problems");

    public ILocator Button(string text) =>
        Page.Locator($"#cell-{Id}").GetByRole(AriaRole.Button, new() { Name = text, Exact = true });

    /// <summary>Calls a function with the cell's element and a value.</summary>
    public Task CallAsync(string function, object? value = null) =>
        Page.Locator($"#cell-{Id}").EvaluateAsync(function, value);

    /// <summary>Replaces the code, without the keyboard.</summary>
    public Task SetCodeAsync(string code) => CallAsync("(cell, code) => cellText.write(cell, code)", code);

    /// <summary>Replaces a text where it first stands, without the keyboard.</summary>
    public Task ChangeAsync(string old, string text) => CallAsync("""
        (cell, [old, text]) => {
          if (!cellText.text(cell).includes(old)) throw new Error(`The cell has no ${old}`);
          cellText.write(cell, cellText.text(cell).replace(old, text));
        }
        """, new[] { old, text });

    /// <summary>Presses Run, and waits for the cell and for all that follow it.</summary>
    public async Task RunToEndAsync()
    {
        await Run.ClickAsync();
        await Assertions.Expect(Run).ToHaveTextAsync("Run", new() { Timeout = 240_000 });
    }

    /// <summary>Starts to edit, and waits for the editor.</summary>
    public async Task EditAsync()
    {
        await Button("Edit").ClickAsync();
        await Editor.WaitForAsync();
    }

    public async Task WriteAsync(string text)
    {
        await EditAsync();
        await Page.Keyboard.PressAsync("Control+A");
        await Page.Keyboard.InsertTextAsync(text);
    }

    /// <summary>Starts to edit, with the first place where this text stands selected.</summary>
    public async Task SelectAsync(string text)
    {
        await EditAsync();
        await CallAsync("""
            (cell, text) => {
              const start = cellText.text(cell).indexOf(text), field = cellEditor.fieldOf(cell);
              if (start < 0) throw new Error(`The cell has no ${text}`);
              field.select(start, start + text.length);
              field.showCaret();
            }
            """, text);
    }

    public async Task ReplaceAsync(string old, string text)
    {
        await SelectAsync(old);
        await Page.Keyboard.InsertTextAsync(text);
    }
}
