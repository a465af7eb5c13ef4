using System.Collections.Immutable;
using System.Text.Json;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Tests.Jobs;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class ExportWorkerTests(WorkerFolder folder) : IClassFixture<WorkerFolder>
{
    private JsonElement? _checkpoint;

    [Fact]
    public async Task An_export_job_overwrites_only_once_with_permission_and_fails_if_data_is_lacking()
    {
        await File.WriteAllTextAsync(folder.In("image"), "saved");
        var backup = await BuiltProgram.RunAsync([
            "backup",
            "--image",
            folder.In("image"),
            "--vault",
            folder.Vault,
            "--password-file",
            folder.PasswordFile,
        ]);
        Assert.True(backup.Exit == 0, backup.Error);
        var job = new ExportJob(new(folder.Vault, folder.PasswordFile), "latest", "raw", folder.In("disk"), true);
        await File.WriteAllTextAsync(job.Target, "old");

        var refused = await RunAsync(job with { Overwrite = false });
        Assert.EndsWith("[export.target-exists]", refused.Reason, StringComparison.Ordinal);
        Assert.Equal(ErrorClass.Permanent, refused.Error);

        var result = await RunAsync(job);
        Assert.True(result.Completed, result.Reason);
        Assert.Equal("saved", await File.ReadAllTextAsync(job.Target));

        await File.WriteAllTextAsync(job.Target, "written since");
        Assert.False((await RunAsync(job)).Completed);
        Assert.Equal("written since", await File.ReadAllTextAsync(job.Target));

        using (var password = new VaultPassword((await File.ReadAllTextAsync(folder.PasswordFile)).Trim()))
        {
            var backend = VaultBackends.Open(VaultUrl.Parse(folder.Vault), new());
            await using var vault = await VaultRepository.OpenAsync(backend, password, default);
            var image = (await SnapshotFiles.ListAsync(vault, unreadable: null, default))[^1];
            var repaired = image with { Tags = [.. image.Tags, ReservedTags.Repaired] };
            job = job with { Snapshot = (await SnapshotFiles.SaveAsync(vault, repaired, default)).Id };
        }

        var lacking = await RunAsync(job with { Target = folder.In("lacking") });
        Assert.EndsWith("[restore.snapshot-repaired]", lacking.Reason, StringComparison.Ordinal);
        Assert.False(lacking.Completed);
    }

    private Task<WorkerMessage.Result> RunAsync(ExportJob job) =>
        new WorkerInProcess(
            "export",
            new JobOfTest("j", job.Write().Properties.ToImmutableSortedDictionary())
                .Begin("a", 1, _checkpoint)
                .Assignment,
            onCheckpoint: saved =>
            {
                _checkpoint = saved.Data;
                return true;
            }
        ).ResultAsync();
}
