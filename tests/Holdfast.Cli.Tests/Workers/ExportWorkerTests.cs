using System.Collections.Immutable;
using System.Text.Json;
using Holdfast.Agent.Jobs.Protocol;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Tests.Workers;

public sealed class ExportWorkerTests(WorkerFolder folder) : IClassFixture<WorkerFolder>
{
    private JsonElement? _checkpoint;

    [Fact]
    public async Task An_export_job_overwrites_only_with_permission_and_not_after_it_has_published()
    {
        await File.WriteAllTextAsync(folder.In("image"), "saved");
        var backup = await CommandLineRun.OfAsync([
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
