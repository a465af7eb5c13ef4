using Holdfast.Bench.WebConsole;

switch (args)
{
    case ["screenshot"]:
        await DemoScreenshot.SaveAsync();
        return 0;
    case ["aged"]:
        return await AgedSite.RunAsync();
    case ["pages"]:
        return await PageTimes.RunAsync(roles: 500, snapshots: 50_000);
    case ["pages", var first, var second]
        when int.TryParse(first, out var roles) && int.TryParse(second, out var snapshots):
        return await PageTimes.RunAsync(roles, snapshots);
    default:
        Console.Error.WriteLine("bench-console pages [ROLES SNAPSHOTS] | aged | screenshot");
        return 2;
}
