using System.Collections.Immutable;
using Holdfast.Contracts.Jobs;

namespace Holdfast.Workers.Tests.Jobs;

[Tier(Tier.Integration), Area(Area.Resources)]
public sealed class ExpectedVaultTests(WorkerFolder folder) : IClassFixture<WorkerFolder>
{
    [Theory]
    [InlineData("check", true)]
    [InlineData("export", false)]
    public async Task Only_a_job_that_restores_may_use_an_unknown_vault(string kind, bool isRefused)
    {
        var export = new ExportJob(new(folder.Vault, folder.PasswordFile), "latest", "raw", folder.In("disk"), true);
        var properties = export.Write().Properties.ToImmutableSortedDictionary();
        var assignment = new JobOfTest("j", properties).Begin("a", 1, null).Assignment;

        var worker = new WorkerInProcess(kind, assignment with { ExpectedVault = new("job", ["other"]) });

        Assert.Equal(isRefused, (await worker.ResultAsync()).Reason.Contains("accept-data j job"));
    }
}
