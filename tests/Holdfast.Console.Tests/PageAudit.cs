using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

/// <summary>Checks the open page at 390 and 1280 pixels: axe-core, its width, its wording and the keyboard.</summary>
internal static class PageAudit
{
    // Logs, configuration and commands to copy are not the console's own words. The server's messages may name CLI
    // flags, so wording.test.ts checks for those in the console's sources.
    private const string FindWording = """
        () => {
          const banned = /(^|\s)(things?|acts|bring-back)([\s,:]|\.?$)/i;
          const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
          const found = [];
          while (texts.nextNode()) {
            const { data, parentElement } = texts.currentNode;
            if (banned.test(data) && !parentElement.closest('pre, style, textarea, .editor'))
              found.push(`has a retired term: ${data}`);
          }
          return found;
        }
        """;

    // Arrow keys, not Tab, move within a group of tabs or radio buttons.
    private const string WatchFocus = """
        () => {
          const controls = 'a[href], button, input, select, textarea, summary, [tabindex], [contenteditable=true]';
          const isUsable = one => one.checkVisibility({ visibilityProperty: true }) && !one.matches(':disabled');
          const unreached = new Set([...document.querySelectorAll(controls)]
            .filter(one => one.tabIndex >= 0 && (one.type !== 'radio' || one.checked)));
          const faults = new Set();
          const report = (what, one) => faults.add(`${what}: ${one.outerHTML.slice(0, 200)}`);
          for (const one of document.querySelectorAll('main *')) {
            const isClickable = getComputedStyle(one).cursor === 'pointer' && isUsable(one);
            const control = one.closest(`${controls.replace('[tabindex]', 'label')}, .mantine-Input-wrapper`);
            if (isClickable && !control && !one.querySelector(controls)) report('needs a mouse', one);
          }
          document.onkeyup = () => {
            const one = document.activeElement;
            if (!unreached.delete(one) || one.matches('input, select, textarea, [contenteditable]')) return;
            const box = one.getBoundingClientRect();
            if (box.right <= 0 || box.left >= innerWidth || box.width <= 1) report('focuses a hidden control', one);
            else if (getComputedStyle(one).outlineStyle === 'none') report('shows no focus', one);
          };
          const [first] = unreached;
          first.focus();
          unreached.delete(first);
          return {
            remaining: () => [...unreached].filter(isUsable),
            finish() {
              for (const one of this.remaining()) report('Tab does not reach', one);
              document.onkeyup = null;
              document.activeElement.blur();
              scrollTo(0, 0);
              return [...faults];
            },
          };
        }
        """;

    public static async Task CheckPageAsync(this Window window, string name)
    {
        var faults = await window.AuditAsync(name);
        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    /// <summary>Returns the faults, and saves a screenshot at each width.</summary>
    public static async Task<List<string>> AuditAsync(this Window window, string name)
    {
        var page = window.Page;
        List<string> faults = [];
        foreach (var device in (string[])["phone", "desktop"])
        {
            await window.ShowAsAsync(phone: device == "phone");
            await Assertions.Expect(page.Locator("[aria-busy=true]")).ToHaveCountAsync(0);
            List<string> found = [.. await window.AxeFaultsAsync(), .. await page.EvaluateAsync<string[]>(FindWording)];
            await window.KeepAsync($"{name}-{device}", wholePage: true);
            if (await page.EvaluateAsync<bool>("document.documentElement.scrollWidth > innerWidth"))
                found.Add("is wider than the window");
            found.AddRange(await KeyboardFaultsAsync(page));
            faults.AddRange(found.Select(fault => $"{name} on a {device}: {fault}"));
        }

        return faults;
    }

    private static async Task<string[]> KeyboardFaultsAsync(IPage page)
    {
        // A date field takes several presses, and a live list can grow meanwhile.
        const int SparePresses = 40;
        await using var watch = await page.EvaluateHandleAsync(WatchFocus);
        for (var presses = await RemainingAsync(); presses > 0; presses--)
            await page.Keyboard.PressAsync("Tab");
        for (var spare = SparePresses; spare > 0 && await RemainingAsync() > 0; spare--)
            await page.Keyboard.PressAsync("Tab");
        return await watch.EvaluateAsync<string[]>("watch => watch.finish()");

        Task<int> RemainingAsync() => watch.EvaluateAsync<int>("watch => watch.remaining().length");
    }
}
