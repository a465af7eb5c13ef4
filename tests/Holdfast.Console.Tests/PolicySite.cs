using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Console.Tests;

/// <summary>A new cluster whose policy <c>daily</c> backs up one directory to vault <c>office</c> on request.</summary>
internal sealed class PolicySite(Browser browser) : IAsyncLifetime
{
    public DevService Service { get; } = new();

    public KnownVault Vault { get; private set; } = null!;

    /// <summary>Gets a window in which the administrator is signed in.</summary>
    public Window Window { get; private set; } = null!;

    public string Data => $"{Vault.Folder}/data";

    public async Task InitializeAsync()
    {
        await Service.InitializeAsync();
        Vault = await KnownVault.CreateAsync(Service, "office");
        Directory.CreateDirectory(Data);
        await File.WriteAllTextAsync($"{Data}/file", "saved");
        await ApplyPolicyAsync("daily");
        Window = await browser.OpenAsync(Service);
        await Window.SignInAsync("admin", DevService.AdminPassword);
    }

    public async Task DisposeAsync()
    {
        await Window.DisposeAsync();
        await Vault.DisposeAsync();
        await Service.DisposeAsync();
    }

    /// <param name="more">Further keys, each with a leading comma.</param>
    public Task ApplyPolicyAsync(string name, string more = "") =>
        Service.Admin.ApplyAsync(
            $$"""
            { kind: Policy, name: {{name}}, user: {{Environment.UserName}}, things: [{ tree: {{Data}} }],
              vaults: [office], schedule: { when: 0 2 1 1 * }, retention: { keep: { last: 5 }, when: 0 3 1 1 * }
              {{more}} }
            """
        );

    /// <summary>Returns the name of the only job of a kind.</summary>
    public async Task<string> JobAsync(string kind)
    {
        var jobs = await Service.Admin.GetAsync("jobs");
        return TextOf(Assert.Single(jobs.EnumerateArray(), job => TextOf(job, "kind") == kind), "name");
    }

    public async Task RunAsync(string kind, string until = "completed")
    {
        var job = await JobAsync(kind);
        var id = TextOf(await Service.Admin.SetAsync(HttpMethod.Post, $"jobs/{job}/run"), "run");
        await Wait.ForValueAsync(
            () => Service.Admin.GetAsync($"jobs/{job}"),
            detail =>
                detail
                    .GetProperty("runs")
                    .EnumerateArray()
                    .Any(run => TextOf(run, "id") == id && TextOf(run, "state") == until)
        );
    }

    /// <summary>Backs up 30 files named by their number, and again after replacing them with random bytes.</summary>
    public async Task BackUpSuspectChangeAsync()
    {
        await WriteAndBackUpAsync(number => Encoding.ASCII.GetBytes($"{number}".PadRight(20_000)));
        await WriteAndBackUpAsync(_ => RandomNumberGenerator.GetBytes(20_000));

        async Task WriteAndBackUpAsync(Func<int, byte[]> content)
        {
            for (var number = 0; number < 30; number++)
                await File.WriteAllBytesAsync($"{Data}/{number}", content(number));
            await RunAsync("backup");
        }
    }

    private static string TextOf(JsonElement element, string key) => element.GetProperty(key).GetString()!;
}
