using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Deque.AxeCore.Commons;
using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

/// <summary>A browser's window with one page in it. Whatever the page's script threw is remembered.</summary>
public sealed class Window : IAsyncDisposable
{
    public const int MostTries = 120;
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);
    private static readonly string Axe = new BundledAxeScriptProvider().GetScript() + ";0"; // What it evaluates to is sent back.
    private readonly IBrowserContext _context;
    private readonly string _screenshots;
    private readonly ConcurrentQueue<string> _faults = new();

    public Window(IBrowserContext context, IPage page, string screenshots)
    {
        (_context, Page, _screenshots) = (context, page, screenshots);
        page.PageError += (_, error) => _faults.Enqueue(error);
        page.Console += (_, message) =>
        {
            if (message.Text.Contains("Content Security Policy", StringComparison.Ordinal)) _faults.Enqueue(message.Text);
        };
    }

    public IPage Page { get; }

    /// <summary>Gets what scripts of the page threw, and what the page's own policy refused.</summary>
    public IReadOnlyCollection<string> Faults => _faults;

    public async Task SignInAsync(string name, string password)
    {
        await LoadAsync("/");
        await Page.Locator("input[name=username]").FillAsync(name);
        await Page.Locator("input[name=password]").FillAsync(password);
        await Page.GetByRole(AriaRole.Button, new() { Name = "Sign in" }).ClickAsync();
        await HeadingAsync("Overview");
    }

    /// <summary>What a desktop in light shows, or a telephone in dark; the page that is open changes with it.</summary>
    public async Task ShowAsAsync(bool phone)
    {
        await Page.EmulateMediaAsync(new() { ColorScheme = phone ? ColorScheme.Dark : ColorScheme.Light });
        await Page.SetViewportSizeAsync(phone ? 390 : 1280, phone ? 844 : 800);
        await Assertions.Expect(Page.Locator(":root")).ToHaveAttributeAsync("data-mantine-color-scheme", phone ? "dark" : "light");
    }

    /// <summary>Goes to a page by its address, and waits for its title.</summary>
    public async Task GoAsync(string path, string title)
    {
        await LoadAsync(path);
        await HeadingAsync(title);
    }

    /// <summary>Loads an address. On a busy machine the one node may just have lost its lease: the door says so with 503 until the service is back.</summary>
    public async Task LoadAsync(string path)
    {
        for (var tries = 0; ; tries++)
        {
            var answer = await Page.GotoAsync(path, new() { WaitUntil = WaitUntilState.DOMContentLoaded });
            if (answer?.Status != 503 || tries == MostTries) return;
            await Page.WaitForTimeoutAsync((float)Pause.TotalMilliseconds);
        }
    }

    /// <summary>Polls the address, so that a navigation is not missed while the wait begins.</summary>
    public Task ArrivesAtAsync(string pattern) => Assertions.Expect(Page).ToHaveURLAsync(new Regex(pattern));

    public Task HeadingAsync(string title) => Assertions.Expect(Page.GetByRole(AriaRole.Heading, new() { Name = title, Level = 1, Exact = true })).ToBeVisibleAsync();

    public Task SeesAsync(string text) => Assertions.Expect(Page.GetByText(text).First).ToBeVisibleAsync();

    public Task PressAsync(string button) => Page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).First.ClickAsync();

    /// <summary>What axe holds against the page: one line for each serious or critical fault.</summary>
    public async Task<IReadOnlyList<string>> AxeFaultsAsync()
    {
        if (!await Page.EvaluateAsync<bool>("'axe' in window")) await Page.EvaluateAsync(Axe);
        var faults = await Page.EvaluateAsync<string[]>("""
            async () => {
              for (const change of document.getAnimations()) if (change instanceof CSSTransition) change.finish(); // Colours on their way have the contrast of neither.
              const { violations } = await axe.run({ runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa'], resultTypes: ['violations'] });
              return violations.filter(fault => fault.impact === 'serious' || fault.impact === 'critical').map(fault => `${fault.id}: ${fault.help}: ${fault.nodes[0].html}`);
            }
            """);
        return [.. faults.Select(fault => $"{Page.Url} {fault}")];
    }

    /// <summary>Checks accessibility and width, on a phone and on a desktop, and saves a screenshot of each.</summary>
    public async Task CheckLayoutAsync(string name)
    {
        foreach (var phone in (bool[])[true, false])
        {
            await ShowAsAsync(phone);
            await Page.WaitForFunctionAsync("() => document.documentElement.scrollWidth <= window.innerWidth");
            await KeepAsync($"{name}-{(phone ? "phone" : "desktop")}", wholePage: true);
            var faults = await AxeFaultsAsync();
            Xunit.Assert.True(faults.Count == 0, string.Join('\n', faults));
        }
    }

    /// <summary>Keeps what is seen.</summary>
    public Task KeepAsync(string name, bool wholePage = false) => Page.ScreenshotAsync(new() { Path = Path.Combine(_screenshots, name + ".png"), FullPage = wholePage });

    /// <summary>Another page of the same person.</summary>
    public async Task<Window> BesideAsync() => new(_context, await _context.NewPageAsync(), _screenshots);

    public async ValueTask DisposeAsync() => await _context.CloseAsync();
}
