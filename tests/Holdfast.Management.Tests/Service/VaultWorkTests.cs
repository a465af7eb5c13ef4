using System.Net;
using System.Text.Json;

namespace Holdfast.Management.Tests.Service;

/// <summary>What keeps vaults in order, over the API alone: made, checked, pruned, copied, repaired, read, their passwords and locks.</summary>
[Collection(DevCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class VaultWorkTests(DevService dev) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);
    private readonly TempDirectory _folder = new("hfm-work");

    [Fact]
    [Slow]
    public async Task A_vault_is_made_copied_to_and_forgets_by_rules_that_were_looked_at_before()
    {
        await using var source = await WithSnapshotsAsync("workshop", 3);
        await dev.Admin.PutAsync("vaults/second", new { location = Path.Combine(_folder.Path, "second"), passwordFile = await PasswordAsync("key", "another password") });

        await dev.Admin.PostAsync("vaults/second/create", new { like = "workshop" });
        Assert.Equal((HttpStatusCode.Conflict, "vault.exists"), await dev.Admin.RefusedAsync(HttpMethod.Post, "vaults/second/create", new { }));
        var copied = await EndOfAsync(await dev.Admin.PostAsync("vaults/second/copy", new { from = "workshop" }));
        Assert.Equal("3 snapshots were copied", copied.GetProperty("reason").GetString());
        Assert.Equal(3, copied.GetProperty("figures").GetProperty("copied").GetInt64());

        var preview = await dev.Admin.PostAsync("vaults/second/forget", new { keep = new { last = "1" }, dryRun = true });
        var judged = preview.GetProperty("snapshots").EnumerateArray().ToList();
        Assert.Equal([true, false, false], judged.Select(snapshot => snapshot.GetProperty("stays").GetBoolean()));
        var typo = await dev.Admin.PostAsync("vaults/second/forget", new { keep = new { last = "1", tag = "montly" }, dryRun = true });
        Assert.Contains("'montly'", typo.GetProperty("found")[0].GetString(), StringComparison.Ordinal);
        Assert.Equal(3, await CountAsync("second"));
        Assert.Equal((HttpStatusCode.BadRequest, "forget.invalid"), await dev.Admin.RefusedAsync(HttpMethod.Post, "vaults/second/forget", new { keep = new { } }));

        await EndOfAsync(await dev.Admin.PostAsync("vaults/second/forget", new { keep = new { last = "1" }, delay = "0s" }));
        Assert.Equal(1, await CountAsync("second"));
        var pruned = await EndOfAsync(await dev.Admin.PostAsync("vaults/second/prune", new { maxUnused = "0" }));
        Assert.StartsWith("0 of 1 snapshot forgotten", pruned.GetProperty("reason").GetString(), StringComparison.Ordinal); // What is pruned alone forgets nothing.
        var checkedAll = await EndOfAsync(await dev.Admin.PostAsync("vaults/second/check", new { read = "100%" }));
        Assert.Equal(checkedAll.GetProperty("figures").GetProperty("packs").GetInt64(), checkedAll.GetProperty("figures").GetProperty("packsRead").GetInt64());
        (await dev.Admin.SendAsync(HttpMethod.Delete, "vaults/second")).Dispose();
    }

    [Fact]
    [Slow]
    public async Task What_is_damaged_is_found_by_a_check_and_repaired_part_by_part()
    {
        await using var vault = await WithSnapshotsAsync("broken", 1);
        foreach (var index in Directory.GetFiles(Path.Combine(vault.Location, "index"))) File.Delete(index);

        var healed = await EndOfAsync(await dev.Admin.PostAsync("vaults/broken/check", new { }));
        Assert.StartsWith("healed ", healed.GetProperty("reason").GetString(), StringComparison.Ordinal);
        await using var spare = await WithSnapshotsAsync("spare", 1);
        await EndOfAsync(await dev.Admin.PostAsync("vaults/spare/copy", new { from = "broken" }));
        File.Delete(Directory.GetFiles(Path.Combine(vault.Location, "data"), "*", SearchOption.AllDirectories)[0]);
        var damaged = await EndOfAsync(await dev.Admin.PostAsync("vaults/broken/check", new { }), state: "failed");
        Assert.StartsWith("the vault is damaged", damaged.GetProperty("reason").GetString(), StringComparison.Ordinal);
        await EndOfAsync(await dev.Admin.PostAsync("vaults/broken/repair", new { part = "heal", from = "spare" }));
        var found = await dev.Admin.PostAsync("vaults/broken/repair", new { part = "index", dryRun = true });
        Assert.NotEmpty(found.GetProperty("found").EnumerateArray());
        await EndOfAsync(await dev.Admin.PostAsync("vaults/broken/repair", new { part = "index" }));

        await EndOfAsync(await dev.Admin.PostAsync("vaults/broken/check", new { }));
        Assert.Equal((HttpStatusCode.BadRequest, "repair.invalid"), await dev.Admin.RefusedAsync(HttpMethod.Post, "vaults/broken/repair", new { part = "everything" }));
    }

    [Fact]
    [Slow]
    public async Task A_damaged_snapshot_is_removed_by_id_and_a_mistyped_tag_removes_nothing()
    {
        await using var vault = await WithSnapshotsAsync("torn", 2);
        var directory = Path.Combine(vault.Location, "snapshots");
        var files = Directory.GetFiles(directory);
        File.Delete(files[0]);
        await File.WriteAllTextAsync(files[0], "");
        string[] snapshots = [Path.GetFileName(files[0])];
        var keep = new { tag = "montly" };

        await EndOfAsync(await dev.Admin.PostAsync("vaults/torn/repair", new { part = "snapshots", snapshots, all = true }));
        var preview = await dev.Admin.RefusedAsync(HttpMethod.Post, "vaults/torn/forget", new { keep, dryRun = true });
        await EndOfAsync(await dev.Admin.PostAsync("vaults/torn/forget", new { keep, delay = "0s" }), state: "failed");

        Assert.Equal((HttpStatusCode.BadRequest, "forget.removes-all"), preview);
        Assert.Equal(files[1..], Directory.GetFiles(directory));
    }

    [Fact]
    [Slow]
    public async Task A_password_is_added_used_and_the_old_one_removed_and_no_record_has_it()
    {
        await using var vault = await WithSnapshotsAsync("keyring", 1);
        var (secret, path) = ("nobody else shall know", "vaults/keyring/keys");

        await dev.Admin.PostAsync(path, new { password = secret }, key: Guid.NewGuid().ToString());
        var first = (await dev.Admin.GetAsync(path)).EnumerateArray().Single(key => key.GetProperty("current").GetBoolean()).GetProperty("id").GetString();
        Assert.Equal((HttpStatusCode.Conflict, "vault.key-in-use"), await dev.Admin.RefusedAsync(HttpMethod.Delete, $"{path}/{first}"));
        await dev.Admin.PostAsync(path, new { passwordFile = await PasswordAsync("new", "a newer password"), use = true });
        using (var removed = await dev.Admin.SendAsync(HttpMethod.Delete, $"{path}/{first}")) Assert.Equal(HttpStatusCode.OK, removed.StatusCode);

        Assert.StartsWith("The vault is accessible", (await dev.Admin.PostAsync("vaults/keyring/test")).GetProperty("message").GetString(), StringComparison.Ordinal);
        Assert.Equal(2, (await dev.Admin.GetAsync(path)).GetArrayLength());
        Assert.Equal((HttpStatusCode.BadRequest, "key.invalid"), await dev.Admin.RefusedAsync(HttpMethod.Post, path, new { password = "one", passwordFile = "/two" }));
        var said = (await dev.Admin.GetAsync("audit?limit=200")).GetRawText();
        Assert.Contains("addKey", said, StringComparison.Ordinal);
        Assert.DoesNotContain(secret, said, StringComparison.Ordinal);
        Assert.Null(await dev.FileWithAsync(secret));
    }

    [Fact]
    [Slow]
    public async Task A_download_uses_the_index_cache_of_the_node()
    {
        await using var vault = await WithSnapshotsAsync("cached", 1);
        var snapshot = (await vault.ListAsync())[0].Text("id");
        var id = JsonElement.Parse(await vault.RunAsync("vault", "cat", "config")).Text("id");
        var account = Linux.Native.LibC.geteuid();
        var cache = Directory.CreateDirectory($"{dev.State}/cache/{account}/holdfast/index-v1/{id}");
        await File.WriteAllTextAsync(Path.Join(cache.FullName, "unused"), "");

        var query = $"vault=cached&path={Uri.EscapeDataString(vault.Folder)}/papers/letter.txt";
        using var file = await dev.Admin.SendAsync(HttpMethod.Get, $"snapshots/{snapshot}/content?{query}");

        // This vault is too small for a table, but opening the cache removes unused files.
        Assert.Equal("Dear reader 0", await file.Content.ReadAsStringAsync());
        Assert.Empty(cache.GetFiles());
    }

    [Fact]
    [Slow]
    public async Task A_file_comes_out_of_a_snapshot_whole_and_a_folder_as_an_archive()
    {
        await using var vault = await WithSnapshotsAsync("library", 1);
        var (id, folder) = ((await vault.ListAsync())[0].GetProperty("id").GetString(), Path.Combine(vault.Folder, "papers"));
        using var operators = await dev.WithTokenAsync("operator");

        var top = Assert.Single((await dev.Admin.GetAsync($"snapshots/{id}/files?vault=library&path=/")).EnumerateArray()); // One folder, whatever is below it.
        Assert.Equal(folder.Split('/')[1], top.GetProperty("name").GetString());
        using var file = await dev.Admin.SendAsync(HttpMethod.Get, ContentOf(Path.Combine(folder, "large.bin")));
        Assert.Equal(await File.ReadAllBytesAsync(Path.Combine(folder, "large.bin")), await file.Content.ReadAsByteArrayAsync());
        Assert.Equal("attachment", file.Content.Headers.ContentDisposition?.DispositionType);
        using var archive = await dev.Admin.SendAsync(HttpMethod.Get, ContentOf(folder + "/"));
        Assert.Equal("papers.tar", archive.Content.Headers.ContentDisposition?.FileNameStar);
        await using var entries = new System.Formats.Tar.TarReader(await archive.Content.ReadAsStreamAsync());
        Assert.NotNull(await entries.GetNextEntryAsync());
        Assert.Equal((HttpStatusCode.NotFound, "snapshot.path-missing"), await dev.Admin.RefusedAsync(HttpMethod.Get, ContentOf("/nowhere")));
        Assert.Equal((HttpStatusCode.Forbidden, "access.denied"), await operators.RefusedAsync(HttpMethod.Get, ContentOf("/")));
        Assert.Contains((await dev.Admin.GetAsync("audit?limit=50")).EnumerateArray(), entry => entry.GetProperty("what").GetString()!.Contains("/dump ", StringComparison.Ordinal) && entry.GetProperty("who").GetString() == "admin");

        string ContentOf(string path) => $"snapshots/{id}/content?vault=library&path={Uri.EscapeDataString(path)}";
    }

    [Fact]
    public async Task A_job_that_was_wanted_once_is_gone_when_it_said_so_and_its_run_is_not()
    {
        using var declaration = new StringContent($"""
            kind: Job
            name: wanted-once
            run: command
            command: ["true"]
            user: {Environment.UserName}
            remove-after: 1s
            """);
        await dev.Admin.PostAsync("apply", declaration);
        var run = $"wanted-once:{(await dev.Admin.PostAsync("jobs/wanted-once/run")).GetProperty("run").GetString()}";

        await Wait.UntilAsync(async () => (await dev.Admin.GetAsync("jobs")).EnumerateArray().All(job => job.GetProperty("name").GetString() != "wanted-once"), limit: Patience);

        Assert.Equal("completed", (await dev.Admin.GetAsync($"operations/{run}")).GetProperty("state").GetString());
    }

    public void Dispose() => _folder.Dispose();

    private async Task<KnownVault> WithSnapshotsAsync(string name, int count)
    {
        var vault = await KnownVault.CreateAsync(dev, name);
        var papers = Directory.CreateDirectory(Path.Combine(vault.Folder, "papers")).FullName;
        await File.WriteAllBytesAsync(Path.Combine(papers, "large.bin"), System.Security.Cryptography.RandomNumberGenerator.GetBytes(200_000));
        for (var number = 0; number < count; number++)
        {
            await File.WriteAllTextAsync(Path.Combine(papers, "letter.txt"), $"Dear reader {number}");
            await vault.RunAsync("backup", papers);
        }

        return vault;
    }

    private async Task<string> PasswordAsync(string name, string password)
    {
        var file = Path.Combine(_folder.Path, name);
        await File.WriteAllTextAsync(file, password);
        return file;
    }

    /// <summary>The run of a job that was begun, once it is over.</summary>
    private async Task<JsonElement> EndOfAsync(JsonElement begun, string state = "completed")
    {
        JsonElement? run = null;
        await Wait.UntilAsync(async () => (run = (await dev.Admin.GetAsync($"jobs/{begun.GetProperty("job").GetString()}")).GetProperty("job").GetProperty("last")).Value.ValueKind == JsonValueKind.Object, limit: Patience);
        Assert.True(run!.Value.GetProperty("state").GetString() == state, run.Value.GetRawText());
        (await dev.Admin.SendAsync(HttpMethod.Delete, $"roles/{begun.GetProperty("job").GetString()}")).Dispose(); // Other tests of this service count its jobs.
        return run.Value;
    }

    private async Task<int> CountAsync(string vault)
    {
        await dev.Admin.PostAsync($"vaults/{vault}/catalogue");
        return (await dev.Admin.GetAsync($"snapshots?vault={vault}")).GetProperty("items").GetArrayLength();
    }
}
