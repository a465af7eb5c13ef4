using System.Text.RegularExpressions;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Console.Tests;

/// <summary>Loads every route by its URL from a service with data, and runs the <see cref="PageAudit"/>.</summary>
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed partial class PageTests(Browser browser)
{
    /// <summary>Each route with its title, and a text that shows that its data has arrived.</summary>
    private static readonly (string Route, string? Title, string? Text)[] Pages =
    [
        ("/", "Overview", "Needs attention"),
        ("/roles", "Roles", null),
        ("/roles/:role", ":role", "Standby nodes"),
        ("/roles/:role/edit", null, null),
        ("/new-role", "New role", null),
        ("/new-service-role", "New role from a service", null),
        ("/databases", "Databases", null),
        ("/disks", "Replicated disks", null),
        ("/shared-volumes", "Shared volumes", null),
        ("/items", "Items", "Protect…"),
        ("/items?id=:item", null, "2 restore points"),
        ("/coverage", "Items", "Protect…"),
        ("/things", "Items", "library"),
        ("/policies", "Policies", "library"),
        ("/policies/:policy", ":policy", "Completed"),
        ("/policies/:policy/edit", "Edit library", "Hooks"),
        ("/new-policy", "New policy", null),
        ("/unmanaged-snapshots", "Unmanaged snapshots", null),
        ("/vaults", "Vaults", "archive"),
        ("/vaults/:vault", ":vault", null),
        ("/fleet", "Fleet", null),
        ("/syncs", "Sync", null),
        ("/new-sync", "New sync", null),
        ("/restore/:vault/:snapshot", null, null),
        ("/restore-database/:vault", null, null),
        ("/snapshots", "Snapshots", "papers"),
        ("/find", null, null),
        ("/recoveries", "Recoveries", null),
        ("/disaster-recovery", "Disaster recovery", null),
        ("/jobs", "Jobs", "broken"),
        ("/jobs?tab=runs", "Jobs", null),
        ("/jobs/:job", null, "Completed"),
        ("/new-job", "New job", null),
        ("/jobs/broken", "broken", "Failed"),
        ("/operations/:id", null, "Failed"),
        ("/schedules", "Schedules", null),
        ("/alerts", "Alerts", "broken"),
        ("/alerts?tab=mutes", "Alerts", null),
        ("/alerts?tab=rules", "Alerts", null),
        ("/alerts?tab=channels", "Alerts", null),
        ("/charts", "Charts", null),
        ("/events", "Events", null),
        ("/nodes", "Nodes", null),
        ("/nodes/:node", ":node", null),
        ("/cluster", "Topology", "Diagnostics"),
        ("/machines", "Machines", null),
        ("/machines/:machine", ":machine", null),
        ("/settings", "Settings", null),
        ("/people", "Users and API tokens", null),
        ("/approvals", "Approvals", null),
        ("/audit", "Audit log", null),
    ];

    /// <summary>These need an object that only their feature's test creates, so that test checks them.</summary>
    private static readonly string[] CheckedByFeature =
    [
        "/databases/:role",
        "/fleet/:name",
        "/fleet/:name/snapshots/:id",
        "/recoveries/:recovery",
        "/syncs/:sync",
        "/syncs/:sync/edit",
    ];

    /// <summary>Gets the routes above, which must keep working, and any other that the console declares.</summary>
    public static TheoryData<string> Routes =>
        [
            .. DeclaredRoute()
                .Matches(File.ReadAllText(Path.Combine(DevService.Root(), "src/console/src/Pages.tsx")))
                .Select(match => match.Value)
                .Except(CheckedByFeature)
                .Union(Pages.Select(page => page.Route)),
        ];

    [ConsoleTheory]
    [MemberData(nameof(Routes))]
    [Slow]
    public async Task Every_page_can_be_used_by_everybody(string route)
    {
        var (_, title, text) = Array.Find(Pages, page => page.Route == route);
        var values = await ParametersAsync();
        await using var window = await browser.OpenAsync();
        await window.Page.Context.AddCookiesAsync([
            new()
            {
                Name = "holdfast-session",
                Value = browser.Service.Admin.Cookie!,
                Url = browser.Service.Address.ToString(),
            },
        ]);

        await window.LoadAsync(Parameter().Replace(route, name => Uri.EscapeDataString(values[name.Value])));

        Assert.NotEqual("Page not found", await window.Page.Locator("#page h1").InnerTextAsync());
        if (title is not null)
            await window.HeadingAsync(values.GetValueOrDefault(title, title));
        if (text is not null)
            await window.SeesAsync(text);
        await window.CheckPageAsync(
            string.Join('-', $"page{route}".Split(['/', ':', '?', '='], StringSplitOptions.RemoveEmptyEntries))
        );
        Assert.Empty(window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task The_audit_finds_each_kind_of_fault()
    {
        await using var window = await browser.SignedInAsync();
        await window.Page.EvaluateAsync(
            """
            () => {
              const add = (tag, textContent) =>
                document.querySelector('main').appendChild(Object.assign(document.createElement(tag), { textContent }));
              add('div', 'Protected things').style.cssText = 'cursor: pointer; width: 500px';
              add('button', '').style.cssText = 'outline: none; width: 20px';
              add('button', 'Trap').onkeydown = event => event.preventDefault();
              add('button', 'Beyond');
            }
            """
        );

        var faults = string.Join('\n', await window.AuditAsync("faulty"));

        string[] expected = ["retired", "needs a mouse", "wider", "button-name", "shows no focus", "does not reach"];
        Assert.All(expected, fault => Assert.Contains(fault, faults));
    }

    private async Task<Dictionary<string, string>> ParametersAsync()
    {
        var contents = await browser.ContentsAsync();
        var runs = await Wait.ForValueAsync(
            async () => (await browser.Service.Admin.GetAsync("operations?job=broken")).GetProperty("items"),
            items => items.GetArrayLength() > 0
        );
        return new()
        {
            [":role"] = "management",
            [":policy"] = "library",
            [":item"] = $"directory:{contents.Papers}@{contents.Machine}",
            [":vault"] = "archive",
            [":snapshot"] = contents.Snapshot,
            [":job"] = contents.Job,
            [":id"] = runs[0].GetProperty("id").GetString()!,
            [":node"] = contents.Machine,
            [":machine"] = contents.Machine,
        };
    }

    [GeneratedRegex(@"(?<=\[')/[^']+")]
    private static partial Regex DeclaredRoute();

    [GeneratedRegex(":[a-z]+")]
    private static partial Regex Parameter();
}
