using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

/// <summary>The controls of the restore flow.</summary>
internal static class RestoreSteps
{
    public static ILocator Control(this Window window, AriaRole role, string name) =>
        window.Page.Locator("#page").GetByRole(role, new() { Name = name, Exact = true });

    public static ILocator RestoreItem(this Window window, string name) =>
        window.Control(AriaRole.Region, "What").GetByRole(AriaRole.Link, new() { Name = name });

    /// <summary>The newest restore point, or the newest of a day.</summary>
    public static ILocator RestorePoint(this Window window, string day = "Restore points") =>
        window.Page.GetByRole(AriaRole.List, new() { Name = day }).GetByRole(AriaRole.Link).First;

    public static Task ChooseMethodAsync(this Window window, string method) =>
        window.Control(AriaRole.Radio, method).CheckAsync();

    public static async Task PreviewAsync(
        this Window window,
        string? target,
        string expected = "Nothing is overwritten."
    )
    {
        if (target is not null)
            await window.Page.GetByRole(AriaRole.Textbox, new() { Name = "Target" }).FillAsync(target);
        await window.PressAsync("Preview");
        await Assertions.Expect(window.Control(AriaRole.Region, "Preview")).ToContainTextAsync(expected);
    }

    public static async Task ConfirmOverwriteAsync(this Window window)
    {
        await window.PressAsync("Restore…");
        var dialog = window.Page.GetByRole(AriaRole.Dialog);
        var restore = dialog.GetByRole(AriaRole.Button, new() { Name = "Restore" });
        await Assertions.Expect(restore).ToBeDisabledAsync();
        await dialog.GetByLabel("to confirm").FillAsync(await dialog.Locator("label .mono").InnerTextAsync());
        await restore.ClickAsync();
    }

    public static Task ResultAsync(this Window window, string expected = "Completed") =>
        Assertions.Expect(window.Control(AriaRole.Region, "Result")).ToContainTextAsync(expected);
}
