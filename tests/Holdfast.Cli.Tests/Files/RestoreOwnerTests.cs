using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Cli.Tests.Files;

/// <summary>On Debian, daemon has the ID 1 and bin the ID 2.</summary>
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class RestoreOwnerTests : FileCommandTest
{
    private string[] Restore => ["restore", "latest", "--target", Scratch["out"]];

    private string Owner => Scratch.Run("stat", "--format=%u", Scratch["out/theirs"]).Trim();

    [RootTheory]
    [InlineData("bin", "--ownership-by-name", "2")]
    [InlineData("bin", "--numeric-owners", "1")]
    [InlineData("", "--numeric-owners", "1")]
    public async Task A_number_of_another_account_stops_the_restore_until_the_user_chooses(
        string name,
        string option,
        string owner
    )
    {
        await SaveAsync(1, name);

        var ran = await FailsAsync("restore.owner-conflict", Restore);
        await FailsAsync("restore.owner-conflict", [.. Restore, "--dry-run"]);

        Assert.Matches("user 1 was .* and is daemon here.*--ownership-by-name.*--numeric-owners", ran.Error);
        Assert.False(Path.Exists(Scratch["out"]));
        await SucceedsAsync([.. Restore, option]);
        Assert.Equal(owner, Owner);
    }

    [RootTheory]
    [InlineData(1, "daemon")]
    [InlineData(54321, "bin")]
    [InlineData(54321, "")]
    public async Task A_number_that_is_no_other_account_is_kept(uint id, string name)
    {
        await SaveAsync(id, name);

        await SucceedsAsync(Restore);

        Assert.Equal($"{id}", Owner);
    }

    [RootFact]
    public async Task Only_the_selected_files_count()
    {
        await SaveAsync(1, "bin");

        await SucceedsAsync([.. Restore, "--exclude", "theirs"]);

        Assert.Equal(["root"], FilesIn("out"));
    }

    [RootFact]
    public async Task A_whole_machine_keeps_its_numbers_and_a_part_of_it_does_not()
    {
        await SaveAsync(1, "bin", new() { IsMachine = true });

        await FailsAsync("restore.owner-conflict", [.. Restore, "--include", "theirs"]);
        await SucceedsAsync(Restore);

        Assert.Equal("1", Owner);
    }

    [RootTheory]
    [InlineData("c1", true)]
    [InlineData("c2", false)]
    public async Task A_role_s_disk_keeps_its_numbers_in_its_own_cluster(string cluster, bool isRestored)
    {
        await SaveAsync(
            1,
            "bin",
            new()
            {
                Cluster = "c1",
                Volumes = ["shop/data"],
                Rest = SnapshotRest.None,
            }
        );
        var properties = new Dictionary<string, string>
        {
            ["vault"] = Scratch.Vault,
            ["password-file"] = Scratch.Write("password", "secret"),
            ["snapshot"] = "latest",
            ["target"] = Scratch["out"],
        };

        Assert.Equal(isRestored, await CompletesAsync());
        properties["ownership-by-name"] = "off";
        Assert.True(await CompletesAsync());
        Assert.Equal("1", Owner);

        async Task<bool> CompletesAsync()
        {
            var keys = properties.ToImmutableSortedDictionary(one => one.Key, one => PropertyValue.Of(one.Value));
            var job = new JobOfTest("restore", keys).Begin("b", 1).Assignment with { Cluster = cluster };
            return (await new WorkerInProcess("restore", job, id => new(id, Granted: true)).ResultAsync()).Completed;
        }
    }

    /// <summary>Saves another machine's snapshot, with a file of root and one of an account there.</summary>
    private async Task SaveAsync(uint id, string name, SnapshotFacts? facts = null)
    {
        using var password = new VaultPassword("secret");
        await using var vault = await VaultRepository.OpenAsync(new DirectoryBackend(Scratch.Vault), password, default);
        await vault.LoadIndexAsync(default);
        Node file = new()
        {
            Name = "root",
            Type = NodeType.File,
            Content = [],
            Mode = NodeMode.FromLinux(0x8180),
        };
        var tree = await new Tree([file, file with { Name = "theirs", Uid = id, User = name }]).SaveAsync(
            vault,
            default
        );
        await vault.FlushAsync(default);
        Snapshot snapshot = new()
        {
            Time = TimeProvider.System.GetUtcNow(),
            Tree = tree.Id,
            Hostname = "other",
            Paths = ["/srv"],
            Facts = facts ?? new(),
        };
        await SnapshotFiles.SaveAsync(vault, snapshot, default);
    }
}
