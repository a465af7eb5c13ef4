using System.Globalization;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Management.Policies.Kinds;
using Xunit;
using static Holdfast.EndToEnd.Tests.Contract.ContractPolicies;

namespace Holdfast.EndToEnd.Tests.Contract;

/// <summary>Takes the items of the nodes, or of the fleet machine, through their declared stages.</summary>
internal sealed class ContractRun(
    ContractSite site,
    IItemJobs jobs,
    IEnumerable<ItemDriver> drivers,
    ContractReport report
)
{
    private readonly List<Item> _items = [.. drivers.Select(driver => new Item(driver))];

    public async Task RunUntilRebuildAsync()
    {
        // A copy takes only what its retention keeps, so the archive needs one after each backup.
        foreach (
            var vaults in (string[][])
                [
                    [Archive],
                    [Archive, Offsite],
                ]
        )
        {
            await BackUpAsync(Stage.Backup);
            await EachAsync(Stage.Backup, async item =>
                item.Contents.Add(await ReadContentAsync(jobs.Source, item.Snapshot))
            );
            foreach (var vault in vaults)
                await CopyAsync(vault);
        }

        var packs = await site.Node.RunAsync($"find {jobs.VaultDirectory}/data -type f");
        var time = TimeProvider.System.GetUtcNow().AddSeconds(1);
        await HealAsync(packs);
        await PruneAsync();
        await EachAsync(Stage.TestRestore, item => jobs.TestRestoreAsync(item.Driver));
        await EachAsync(Stage.Restore, RestoreAsync);
        await RecoverAsync(time);

        // The rebuild must return what was written after those recoveries.
        await BackUpAsync(Stage.Rebuild);
        var copy = jobs.Copy(Offsite);
        await EachAsync(Stage.Rebuild, item => copy(item.Driver));
    }

    /// <param name="rebuild">Returns what its plan leaves to the administrator.</param>
    public async Task RunAfterRebuildAsync(Task<List<string>> rebuild)
    {
        foreach (var item in _items.Where(item => !item.Supports(Stage.Rebuild)))
        {
            var line = $"Not restored: {item.Driver.Key.Split(':')[1]} ";
            await report.CheckAsync(
                item.Driver.Form,
                Stage.Rebuild,
                async () => Assert.Contains(line, string.Join('\n', await rebuild)),
                ContractReport.Outcome.Refused
            );
        }

        await EachAsync(Stage.Rebuild, _ => rebuild);
        if (!rebuild.IsCompletedSuccessfully)
            return;
        await EachAsync(Stage.Rebuild, CheckRebuildAsync);
        await EachAsync(Stage.BackupAfterRebuild, item => jobs.ContinueAsync(item.Driver, item.MustBeResumed));

        // A log alone must make new commits restorable.
        await BackUpAsync(Stage.BackupAfterRebuild, item => !item.Driver.HasLog);
        await EachAsync(Stage.BackupAfterRebuild, RestoreAsync);
    }

    private static Task<string> HashAsync(Shell vault, string snapshot) =>
        vault.RunAsync($"holdfast dump {snapshot} / --no-cache | sha256sum");

    /// <summary>Lists a vault's snapshots by their trees, which a copy keeps. It gets another ID.</summary>
    private static async Task<ILookup<string, string>> ListAsync(Shell vault) =>
        (await vault.QueryAsync("holdfast snapshots"))
            .EnumerateArray()
            .ToLookup(one => one.Text("tree"), one => one.Text("id"));

    private static async Task<Content> ReadContentAsync(Shell vault, string snapshot) =>
        new(
            (await vault.QueryAsync($"holdfast snapshots {snapshot}"))[0].Text("tree"),
            await HashAsync(vault, snapshot)
        );

    /// <summary>Compares the data of one backup of each item in a vault with what it was at first.</summary>
    private Task CompareAsync(Stage stage, Shell vault, Index backup)
    {
        var listing = ListAsync(vault);
        return EachAsync(stage, async item =>
        {
            var (tree, hash) = item.Contents[backup];
            var snapshot = (await listing)[tree].FirstOrDefault();
            Assert.True(snapshot is not null, $"Backup {backup} is not in this vault: {vault.Vault}");
            Assert.Equal(hash, await HashAsync(vault, snapshot));
        });
    }

    private Task EachAsync(Stage stage, Func<Item, Task> check, int parallel = 4) =>
        Parallel.ForEachAsync(
            _items.Where(item => item.Supports(stage)),
            new ParallelOptions { MaxDegreeOfParallelism = parallel },
            async (item, _) => await report.CheckAsync(item.Driver.Form, stage, () => check(item))
        );

    private async Task<string> WriteAsync(Item item)
    {
        var value = $"value-{Guid.NewGuid():N}";
        await jobs.Source.RunAsync(item.Driver.Write, ("VALUE", value));
        return value;
    }

    // All writes come first, because a VM is stopped for its write, and the manifest would record that.
    private async Task BackUpAsync(Stage stage, Predicate<Item>? needsBackup = null)
    {
        await EachAsync(stage, async item => item.Value = await WriteAsync(item));
        var backUp = jobs.BackUp();
        await EachAsync(stage, async item =>
        {
            if (needsBackup?.Invoke(item) ?? true)
            {
                await backUp(item.Driver);
                var previous = item.Snapshot;
                item.Snapshot = await jobs.FindSnapshotAsync(item.Driver);
                Assert.NotEqual(previous, item.Snapshot);
            }

            if (!item.Driver.HasLog)
                return;
            item.Value = await WriteAsync(item);
            await jobs.SaveLogAsync(item.Driver);
        });
    }

    private async Task CopyAsync(string vault)
    {
        var copy = jobs.Copy(vault);
        await EachAsync(Stage.Copy, item => copy(item.Driver));
        await CompareAsync(Stage.Copy, jobs.CopyIn(vault), ^1);
    }

    private async Task HealAsync(string packs)
    {
        await site.Node.RunAsync($"rm {packs.ReplaceLineEndings(" ")}");
        await EachAsync(Stage.Heal, item =>
            jobs.Source.RunAsync($"if holdfast dump {item.Snapshot} / --no-cache >/dev/null; then exit 1; fi")
        );
        var heal = jobs.HealAsync();
        await EachAsync(Stage.Heal, _ => heal);
        await CompareAsync(Stage.Heal, jobs.Source, ^1);
    }

    // The first backup expires in the archive, and nothing does in the first vault.
    private async Task PruneAsync()
    {
        var archive = jobs.CopyIn(Archive);
        var prune = jobs.Prune();
        await EachAsync(Stage.Retention, item => prune(item.Driver));
        var listing = ListAsync(archive);
        await EachAsync(Stage.Retention, async item =>
            Assert.Equal(!jobs.CanExpire, (await listing).Contains(item.Contents[0].Tree))
        );
        await CompareAsync(Stage.Retention, archive, ^1);
        await CompareAsync(Stage.Retention, jobs.Source, 0);
    }

    private async Task RestoreAsync(Item item)
    {
        var target = ("TARGET", $"/var/tmp/restored-{Guid.NewGuid():N}"[..26]);
        var script = $"{item.Driver.Restore}\nrm -rf $TARGET || true";
        Assert.Equal(item.Value, await jobs.Source.RunAsync(script, ("SNAPSHOT", item.Snapshot), target));
    }

    // A node runs one recovery at a time.
    private Task RecoverAsync(DateTimeOffset time) =>
        EachAsync(
            Stage.RecoveryInPlace,
            async item =>
            {
                var mistake = await WriteAsync(item);
                Assert.Equal(mistake, await jobs.Source.RunAsync(item.Driver.Read));
                await jobs.Source.RunAsync(
                    item.Driver.Recover!,
                    ("SNAPSHOT", item.Snapshot),
                    ("TIME", time.UtcDateTime.ToString("O", CultureInfo.InvariantCulture))
                );
                Assert.Equal(item.Value, await jobs.Source.RunAsync(item.Driver.Read));
            },
            parallel: 1
        );

    // A fleet machine has not lost its data, so a restore shows what has returned.
    private async Task CheckRebuildAsync(Item item)
    {
        if (item.Driver.Policy == ContractPolicies.Fleet)
        {
            item.Snapshot = await jobs.FindSnapshotAsync(item.Driver);
            await RestoreAsync(item);
            return;
        }

        await jobs.Source.RunAsync(item.Driver.AfterRebuild);
        Assert.Equal(item.Value, await jobs.Source.RunAsync(item.Driver.Read));
    }

    /// <param name="Hash">The hash of all data in the snapshot.</param>
    private sealed record Content(string Tree, string Hash);

    private sealed class Item(ItemDriver driver)
    {
        public ItemDriver Driver => driver;

        public ItemForm Form { get; } = ItemKindCatalog.Default.Forms.Single(form => form.Name == driver.Form);

        /// <summary>Gets or sets the last value that was written and backed up.</summary>
        public string Value { get; set; } = "";

        public string Snapshot { get; set; } = "";

        /// <summary>Gets what the first two backups hold.</summary>
        public List<Content> Contents { get; } = [];

        public bool MustBeResumed => Form.Stages[Stage.BackupAfterRebuild].Means == ItemForm.ResumeJob;

        public bool Supports(Stage stage) => Form.Stages[stage].IsSupported;
    }
}
