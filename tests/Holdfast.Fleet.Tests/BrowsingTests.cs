using System.IO.Compression;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class BrowsingTests : FleetServerTest
{
    [Fact]
    public async Task A_Windows_directory_is_shown_as_on_Windows_and_its_archive_cannot_escape()
    {
        var machine = await EnrollAsync();
        machine.Claims = "os windows\nclient restic\n";
        await machine.PollAsync();
        await using var vault = await machine.OpenAsync();
        var users = await DirectoryAsync(
            vault,
            "Users",
            await DirectoryAsync(vault, "..", await TestMachine.FileAsync(vault, "up", "1")),
            await TestMachine.FileAsync(vault, "/etc/x", "2"),
            await TestMachine.FileAsync(vault, @"\etc\x", "3"),
            new Node
            {
                Name = "link",
                Type = NodeType.SymbolicLink,
                LinkTarget = "/",
            }
        );
        var root = await DirectoryAsync(vault, "", await DirectoryAsync(vault, "C", users));
        var snapshot = await TestMachine.SnapshotAsync(vault, root.Subtree!.Value);

        var list = await Admin.CallAsync(FleetApi.ListFiles.At("pc", snapshot).With("path", "/C/Users"), default);
        using var zip = new ZipArchive(new MemoryStream(await DownloadAsync(snapshot, "/C/Users")));

        Assert.Equal((@"C:\Users", "/C/Users/link"), (list.DisplayPath, list.Files[^1].Path));
        Assert.Equal(
            ["_/", "_/up", "_etc_x", "3-_etc_x", "holdfast-skipped.txt"],
            zip.Entries.Select(entry => entry.FullName)
        );
        Assert.Equal('3', zip.Entries[3].Open().ReadByte());
    }

    [Fact]
    public async Task An_archive_with_missing_data_or_too_many_entries_is_aborted()
    {
        var machine = await EnrollAsync();
        await using var vault = await machine.OpenAsync();
        var bomb = await TestMachine.FileAsync(vault, "a", "data");
        var damaged = await DirectoryAsync(
            vault,
            "damaged",
            bomb,
            bomb with
            {
                Name = "b",
                Content = [new(new byte[32])],
            }
        );
        bomb = await DirectoryAsync(vault, "a");
        for (var level = 0; level < 30; level++)
            bomb = await DirectoryAsync(vault, new string('a', 200), bomb, bomb with { Name = "b" });
        var root = await DirectoryAsync(vault, "", bomb with { Name = "bomb" }, damaged);
        var snapshot = await TestMachine.SnapshotAsync(vault, root.Subtree!.Value);

        await Assert.ThrowsAsync<HttpRequestException>(() => DownloadAsync(snapshot, "/damaged"));
        await Assert.ThrowsAsync<HttpRequestException>(() => DownloadAsync(snapshot, "/bomb"));
    }

    private static async Task<Node> DirectoryAsync(VaultRepository vault, string name, params Node[] nodes) =>
        new()
        {
            Name = name,
            Type = NodeType.Directory,
            Subtree = (await new Tree(nodes).SaveAsync(vault, default)).Id,
        };
}
