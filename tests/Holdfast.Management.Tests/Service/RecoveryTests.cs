using System.Net;
using System.Text.Json;

namespace Holdfast.Management.Tests.Service;

/// <summary>Has its own cluster, because it leaves jobs and alerts behind.</summary>
[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class RecoveryTests(DevService dev) : IClassFixture<DevService>
{
    private ApiClient Api => dev.Admin;

    [RootFact]
    [Slow]
    public async Task A_target_keeps_its_changes_until_their_discard_is_confirmed()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "luns");
        await vault.SealAsync();
        var request = await TargetRequestAsync(vault, "lun");
        await Api.PostAsync("recoveries", request);
        var running = await Api.WaitForStateAsync("lun", "running");
        var url = $"{running.GetProperty("status").Text("location")}/0";
        await RecoverySteps.RunAsync("qemu-io", "-f", "raw", "-c", "write -q -P 7 60M 64k", url);
        await AssertNotDiscardedWhileInUseAsync(url);

        Assert.Equal("recovery.name-taken", (await Api.RefusedAsync(HttpMethod.Post, "recoveries", request)).Code);
        var state = running.Text("stateDirectory")!;
        var sharing = new Dictionary<string, object>(request) { ["name"] = "sharing", ["stateDirectory"] = state };
        Assert.Equal(
            "recovery.directory-in-use",
            (await Api.RefusedAsync(HttpMethod.Post, "recoveries", sharing)).Code
        );
        await DiscardIntruderAsync(vault, state);
        await Api.PostAsync("recoveries/lun/stop");
        await Api.WaitForStateAsync("lun", "stopped");
        Assert.Equal((HttpStatusCode.Conflict, "recovery.has-changes"), await RefusedAsync(Api, "lun/discard"));
        await Api.PostAsync("recoveries/lun/resume");
        await Api.WaitForStateAsync("lun", "running");
        await RecoverySteps.RunAsync("qemu-io", "-f", "raw", "-c", "read -q -P 7 60M 64k", url);
        await Api.PostAsync("recoveries/lun/backup", new { disk = 0 });
        var saved = await Api.WaitForAsync("recoveries/lun", one =>
            one.GetProperty("backup").Text("state") != "running"
        );
        await Api.PostAsync("recoveries/lun/discard", new { discardChanges = true });

        Assert.Contains(await vault.ListAsync(), one => one.Text("id") == saved.GetProperty("backup").Text("snapshot"));
        Assert.False(Directory.Exists(running.Text("stateDirectory")));
        Assert.Equal("[]", (await vault.RunAsync("vault", "pins", "--json")).Trim());
        await Api.WaitForAsync("roles", roles => roles.EnumerateArray().All(role => role.Text("name") != "lun"));
    }

    [RootFact]
    [Slow]
    public async Task A_target_that_cannot_read_its_data_raises_an_alert_until_it_is_gone()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "damaged");
        await Api.PostAsync("recoveries", await TargetRequestAsync(vault, "broken"));
        var location = (await Api.WaitForStateAsync("broken", "running")).GetProperty("status").Text("location");
        foreach (var pack in Directory.GetFiles(Path.Join(vault.Location, "data"), "*", SearchOption.AllDirectories))
            await File.WriteAllBytesAsync(pack, new byte[new FileInfo(pack).Length]);

        await RecoverySteps.RunAsync("sh", "-c", "! qemu-io -f raw -c 'read -q 0 64M' \"$0\"", $"{location}/0");

        await Api.WaitForAsync("alerts", alerts => StateOfAlert(alerts) == "open");
        await Api.PostAsync("recoveries/broken/discard", new { });
        await Api.WaitForAsync("alerts", alerts => StateOfAlert(alerts) != "open");

        static string? StateOfAlert(JsonElement alerts) =>
            alerts
                .GetProperty("items")
                .EnumerateArray()
                .FirstOrDefault(alert => alert.Text("subject") == "recovery:broken.iscsi")
                .Text("state");
    }

    [RootFact]
    [Slow]
    public async Task An_image_is_exported_and_its_files_are_listed_downloaded_and_planned_for_a_restore()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "images");
        var (snapshot, node) = (await vault.BackUpImageAsync(), await NodeAsync());
        var (exported, target) = (Path.Join(vault.Folder, "disk.qcow2"), Path.Join(vault.Folder, "restored"));
        string[] paths = ["/note.txt"];
        using var api = await dev.WithTokenAsync("admin");
        api.Http.Timeout = TimeSpan.FromMinutes(5); // The helper VM may be emulated, and first builds its appliance.
        await dev.StartHelperAsync(vault, snapshot);

        var files = await api.GetAsync($"snapshots/{snapshot}/files?vault=images&inside=true");
        var note = await api.Http.GetStringAsync(
            $"api/v1/snapshots/{snapshot}/content?vault=images&inside=true&path=/note.txt"
        );
        // Without root, the jobs of a development cluster cannot mount the image.
        var plan = await api.PostAsync(
            "restores",
            new
            {
                vault = vault.Name,
                snapshot,
                node,
                paths,
                target,
                inside = true,
                dryRun = true,
            }
        );
        await RunJobAsync(
            "exports",
            new
            {
                vault = vault.Name,
                snapshot,
                node,
                format = "qcow2",
                target = exported,
            }
        );

        Assert.Contains(files.EnumerateArray(), file => file.Text("name") == "note.txt");
        Assert.Equal("inside", note);
        foreach (var route in (string[])["files", "content"])
        {
            var url = $"api/v1/snapshots/{snapshot}/{route}?vault=images&inside=true&path=/note.txt";
            foreach (
                var (option, code) in ((string, string)[])
                    [
                        ("imageFormat=vhdx", "image.wrong-format"),
                        ($"with={snapshot}", "inside.same-disk"),
                        ("luksKeyFile=/missing", "inside.key-unreadable"),
                    ]
            )
            {
                using var refusal = await api.Http.GetAsync($"{url}&{option}");
                Assert.Contains(code, await refusal.Content.ReadAsStringAsync());
            }
        }

        Assert.Contains(plan.GetProperty("changes").EnumerateArray(), change => change.Text("path") == "/note.txt");
        await RecoverySteps.RunAsync("qemu-img", "compare", "-q", exported, Path.Join(vault.Folder, "disk.img"));
    }

    [Fact]
    [Slow]
    public async Task A_request_that_cannot_work_declares_no_role()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "plain");
        await vault.RunAsync("backup", Path.Join(vault.Folder, "key"));
        var snapshot = (await vault.ListAsync())[0].Text("id")!;

        Assert.Equal("files", (await Api.GetAsync($"snapshots/{snapshot}/kind?vault=plain")).Text("kind"));
        foreach (var (kind, id) in new[] { ("vm", snapshot), ("mount", "latest"), ("instantRestore", snapshot) })
        {
            var refused = await Api.RefusedAsync(
                HttpMethod.Post,
                "recoveries",
                await RequestAsync(kind, vault, id, "no")
            );
            Assert.Equal((HttpStatusCode.BadRequest, "recovery.invalid"), refused);
        }

        Assert.Equal(
            (HttpStatusCode.NotFound, "recovery.not-found"),
            await Api.RefusedAsync(HttpMethod.Get, "recoveries/no")
        );
    }

    [Fact]
    [Slow]
    public async Task An_error_of_the_declaration_names_the_keys_of_the_request()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "keys");
        var request = await RequestAsync("iscsi", vault, await vault.BackUpImageAsync(), "open");
        request["iscsi"] = new { address = "192.0.2.1" };

        using var response = await Api.SendAsync(HttpMethod.Post, "recoveries", request);

        var detail = JsonElement.Parse(await response.Content.ReadAsStringAsync()).Text("detail");
        Assert.StartsWith("iscsi.chapUser", detail);
        Assert.EndsWith("set iscsi.chapUser and iscsi.chapSecretFile, or iscsi.noAuth: true.", detail);
    }

    [Fact]
    public async Task A_console_route_with_a_dot_is_served_like_any_other()
    {
        Assert.Equal(await GetAsync("recoveries/shop"), await GetAsync("recoveries/shop.vm"));
        Assert.Equal(HttpStatusCode.NotFound, (await GetAsync("assets/missing.js")).Status);

        async Task<(HttpStatusCode Status, string Body)> GetAsync(string path)
        {
            using var response = await Api.Http.GetAsync(path);
            return (response.StatusCode, await response.Content.ReadAsStringAsync());
        }
    }

    [Fact]
    public async Task An_operator_can_neither_see_nor_change_the_data_of_a_recovery()
    {
        using var client = await dev.WithTokenAsync("operator", "cluster", "vaults", "history");

        Assert.Equal("access.denied", (await client.RefusedAsync(HttpMethod.Get, "job-runs/any/screenshot")).Code);
        Assert.Equal("access.denied", (await client.RefusedAsync(HttpMethod.Get, "recoveries/any/screen")).Code);
        foreach (var operation in (string[])["keys", "discard", "backup", "mirror", "mirror/finish"])
            Assert.Equal("access.denied", (await RefusedAsync(client, $"any/{operation}")).Code);
    }

    private static Task<(HttpStatusCode Status, string? Code)> RefusedAsync(ApiClient client, string path) =>
        client.RefusedAsync(HttpMethod.Post, $"recoveries/{path}", new { });

    private async Task<string> NodeAsync() => (await Api.GetAsync("nodes"))[0].Text("name")!;

    private async Task<Dictionary<string, object>> RequestAsync(
        string kind,
        KnownVault vault,
        string snapshot,
        string name
    ) =>
        new()
        {
            ["kind"] = kind,
            ["vault"] = vault.Name,
            ["snapshot"] = snapshot,
            ["name"] = name,
            ["node"] = await NodeAsync(),
        };

    private async Task<Dictionary<string, object>> TargetRequestAsync(KnownVault vault, string name)
    {
        var request = await RequestAsync("iscsi", vault, await vault.BackUpImageAsync(), name);
        request["iscsi"] = new
        {
            address = "127.0.0.1",
            port = TestPorts.Reserve(),
            noAuth = true,
        };
        return request;
    }

    /// <summary>Declares a role on the state directory of another recovery, and discards it.</summary>
    private async Task DiscardIntruderAsync(KnownVault vault, string state)
    {
        var yaml = $"""
            roles:
              intruder:
                possible-owners: [{await NodeAsync()}]
                resources:
                  iscsi:
                    type: iscsi-target
                    iqn: iqn.2026-01.test:intruder
                    address: 127.0.0.1
                    images: [{vault.Folder}/disk.img]
                    state: {state}
            """;
        using var declaration = new StringContent(yaml, System.Text.Encoding.UTF8, "application/yaml");
        await Api.PostAsync("apply", declaration);
        await Api.WaitForAsync("recoveries", list => list.GetRawText().Contains("intruder.iscsi"));

        var done = await Api.PostAsync("recoveries/intruder/discard", new { discardChanges = true });

        Assert.Contains("belongs to the recovery lun.iscsi", done.Text("message"));
    }

    private async Task AssertNotDiscardedWhileInUseAsync(string url)
    {
        await WaitForInitiatorsAsync(0);
        using var initiator = TestProcess.Start("qemu-io", "-f", "raw", "-c", "sleep 600000", url);
        await WaitForInitiatorsAsync(1);

        var refusal = await Api.RefusedAsync(HttpMethod.Post, "recoveries/lun/discard", new { discardChanges = true });

        Assert.Equal("recovery.in-use", refusal.Code);
        await initiator.KillAsync();
        await WaitForInitiatorsAsync(0);

        Task WaitForInitiatorsAsync(int count) =>
            Api.WaitForAsync("recoveries/lun", one =>
                one.GetProperty("status").GetProperty("initiators").GetArrayLength() == count
            );
    }

    private async Task RunJobAsync(string path, object request)
    {
        var job = (await Api.PostAsync(path, request)).Text("job");
        var runs = await Api.WaitForAsync($"operations?job={job}", page =>
            page.GetProperty("items") is var items && items.GetArrayLength() > 0 && items[0].Text("ended") is not null
        );
        Assert.True(runs.GetProperty("items")[0].Text("state") == "completed", runs.ToString());
    }
}
