using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

/// <summary>Counts what a user has to do for a task.</summary>
internal sealed class ActionCounter
{
    public int Count { get; private set; }

    public Task ClickAsync(ILocator target)
    {
        Count++;
        return target.ClickAsync();
    }
}
