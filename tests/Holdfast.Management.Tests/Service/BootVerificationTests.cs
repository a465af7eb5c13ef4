using System.Net;
using System.Text.Json;

namespace Holdfast.Management.Tests.Service;

/// <summary>Has its own cluster, because it leaves jobs and alerts behind.</summary>
[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class BootVerificationTests(DevService dev) : IClassFixture<DevService>
{
    // mov dx, 0x3f8; mov al, 'u'; out dx, al; mov al, 'p'; out dx, al; hlt; jmp $-1
    private static readonly byte[] PrintUp = [0xBA, 0xF8, 0x03, 0xB0, 0x75, 0xEE, 0xB0, 0x70, 0xEE, 0xF4, 0xEB, 0xFD];

    [Fact]
    [Slow]
    public async Task A_policy_boots_its_image_keeps_the_screenshot_and_alerts_when_it_stops_booting()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "booted");
        var disk = new byte[1 << 20];
        PrintUp.CopyTo(disk, 0);
        (disk[510], disk[511]) = (0x55, 0xAA);
        await File.WriteAllBytesAsync($"{vault.Folder}/disk.img", disk);
        using var policy = new StringContent(
            $$"""
            kind: Policy
            name: booted
            user: {{Environment.UserName}}
            items: [{ image: {{vault.Folder}}/disk.img, node: {{Text(
                (await dev.Admin.GetAsync("nodes"))[0],
                "name"
            )}} }]
            vaults: [booted]
            schedule: on-demand
            verification:
              verify: on-demand
              scratch: {{vault.Folder}}/scratch
              boot: on
              boot-expect: up
              boot-memory: 64M
            """
        );
        await dev.Admin.PostAsync("apply", policy);
        try
        {
            var backup = await RunAsync("image");
            var passed = await RunAsync("proof");
            disk[510] = 0;
            await File.WriteAllBytesAsync($"{vault.Folder}/disk.img", disk);
            await RunAsync("image");
            var failed = await RunAsync("proof");

            Assert.True(Text(passed, "state") == "completed", Text(passed, "reason"));
            Assert.Equal("failed", Text(failed, "state"));
            Assert.EndsWith("did not boot: the BIOS found no bootable disk", Text(failed, "reason"));
            Assert.Empty(Directory.GetFileSystemEntries($"{vault.Folder}/scratch"));
            var proofs = (await vault.CatalogueAsync()).Select(snapshot => snapshot.GetProperty("proof"));
            Assert.Equal([Text(failed, "id"), Text(passed, "id")], proofs.Select(proof => Text(proof, "bootRun")));
            foreach (var run in (JsonElement[])[passed, failed])
            {
                using var screenshot = await dev.Admin.Http.GetAsync($"api/v1/job-runs/{Id(run)}/screenshot");
                Assert.Equal("image/png", screenshot.Content.Headers.ContentType?.MediaType);
                Assert.Equal("PNG"u8.ToArray(), (await screenshot.Content.ReadAsByteArrayAsync())[1..4]);
            }

            Assert.Equal(
                (HttpStatusCode.NotFound, "operation.no-screenshot"),
                await dev.Admin.RefusedAsync(HttpMethod.Get, $"job-runs/{Id(backup)}/screenshot")
            );
            await PollAsync($"alerts?rule=job-failed&subject=job:{Text(failed, "job")}", alerts =>
                alerts.GetProperty("items").GetArrayLength() > 0
            );
        }
        finally
        {
            (await dev.Admin.SendAsync(HttpMethod.Delete, "policies/booted")).Dispose();
        }
    }

    private static string Text(JsonElement element, string name) => element.GetProperty(name).GetString()!;

    private static string Id(JsonElement run) => Uri.EscapeDataString(Text(run, "id"));

    private async Task<JsonElement> RunAsync(string kind)
    {
        var job = (await dev.Admin.GetAsync("jobs"))
            .EnumerateArray()
            .Where(each => Text(each, "kind") == kind)
            .Select(each => Text(each, "name"))
            .Single(name => name.StartsWith("booted-", StringComparison.Ordinal));
        var id = Uri.EscapeDataString($"{job}:{Text(await dev.Admin.PostAsync($"jobs/{job}/run"), "run")}");
        return await PollAsync($"job-runs/{id}", run => run.GetProperty("ended").ValueKind != JsonValueKind.Null);
    }

    private async Task<JsonElement> PollAsync(string path, Func<JsonElement, bool> isDone)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        while (true)
        {
            using var answer = await dev.Admin.Http.GetAsync($"api/v1/{path}", limit.Token);
            var body = JsonElement.Parse(await answer.Content.ReadAsStringAsync(limit.Token));
            if (answer.IsSuccessStatusCode && isDone(body))
                return body;
            await poll.WaitForNextTickAsync(limit.Token);
        }
    }
}
