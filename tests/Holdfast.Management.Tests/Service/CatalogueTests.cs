using System.Text.Json;

namespace Holdfast.Management.Tests.Service;

/// <summary>The catalogue, made of a vault that restic made.</summary>
[Collection(DevCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class CatalogueTests(DevService dev) : IDisposable
{
    private readonly TempDirectory _folder = new("hfm-vault");

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Slow]
    public async Task A_vault_that_restic_made_is_listed_by_itself_once_it_is_known_and_says_how_old_that_is()
    {
        await File.WriteAllTextAsync(Path.Combine(_folder.Path, "key"), "a password");
        await File.WriteAllTextAsync(Path.Combine(_folder.Path, "file"), "what is protected");
        await ResticAsync("init");
        await ResticAsync("backup", "--host", "elsewhere", "--tag", "by-restic", Path.Combine(_folder.Path, "file"));
        var id = JsonDocument.Parse(await ResticAsync("snapshots", "--json")).RootElement[0].GetProperty("id").GetString();

        await dev.Admin.PutAsync("vaults/by-restic", new { location = Path.Combine(_folder.Path, "vault"), passwordFile = Path.Combine(_folder.Path, "key") });
        await dev.Admin.PutAsync("vaults/broken", new { location = Path.Combine(_folder.Path, "nothing"), passwordFile = Path.Combine(_folder.Path, "key") });
        try
        {
            var listed = await UntilAsync("by-restic", vault => vault.GetProperty("listed").ValueKind == JsonValueKind.String);
            var broken = await UntilAsync("broken", vault => vault.GetProperty("trouble").ValueKind == JsonValueKind.String);

            Assert.Equal(1, listed.GetProperty("snapshots").GetInt64());
            Assert.Equal(JsonValueKind.Null, listed.GetProperty("trouble").ValueKind);
            Assert.Equal(JsonValueKind.Null, broken.GetProperty("listed").ValueKind);
            var snapshot = Assert.Single((await dev.Admin.GetAsync($"snapshots?vault={Uri.EscapeDataString(Path.Combine(_folder.Path, "vault"))}")).GetProperty("items").EnumerateArray());
            Assert.Equal((id, "elsewhere", "by-restic"), (snapshot.GetProperty("id").GetString(), snapshot.GetProperty("host").GetString(), snapshot.GetProperty("tags")[0].GetString()));
            await RefusesHalfAListAsync(id!);
        }
        finally
        {
            foreach (var vault in (string[])["by-restic", "broken"]) (await dev.Admin.SendAsync(HttpMethod.Delete, $"vaults/{vault}")).Dispose();
        }
    }

    // What cannot be read is not gone: the catalogue keeps it, and the vault says why it could not be listed.
    private async Task RefusesHalfAListAsync(string damaged)
    {
        await ResticAsync("backup", "--host", "another", Path.Combine(_folder.Path, "file"));
        var file = Path.Combine(_folder.Path, "vault", "snapshots", damaged);
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        await File.WriteAllBytesAsync(file, new byte[200]);

        Assert.Equal((System.Net.HttpStatusCode.Conflict, "look.incomplete"), await dev.Admin.RefusedAsync(HttpMethod.Post, "vaults/by-restic/catalogue"));

        var vault = await UntilAsync("by-restic", vault => vault.GetProperty("trouble").ValueKind == JsonValueKind.String);
        Assert.Contains(damaged[..8], vault.GetProperty("trouble").GetString(), StringComparison.Ordinal);
        Assert.Equal(1, vault.GetProperty("snapshots").GetInt64());
    }

    private Task<JsonElement> UntilAsync(string name, Func<JsonElement, bool> condition) =>
        Wait.ForValueAsync(async () => (await dev.Admin.GetAsync("vaults")).EnumerateArray().Single(known => known.GetProperty("name").GetString() == name), condition, $"the vault {name}");

    private async Task<string> ResticAsync(params string[] arguments) =>
        (await TestProcess.RunAsync("restic", ["--repo", Path.Combine(_folder.Path, "vault"), "--password-file", Path.Combine(_folder.Path, "key"), "--no-cache", .. arguments])).Succeeded();
}
