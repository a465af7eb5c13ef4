using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Types;
using Holdfast.Management.Policies.Kinds;
using Xunit;
using Xunit.Abstractions;
using static Holdfast.EndToEnd.Tests.Contract.ContractReport;

namespace Holdfast.EndToEnd.Tests.Contract;

[Tier(Tier.Lab), Area(Area.Contract), Slow]
public sealed class ContractTests(ContractSite site, ITestOutputHelper output) : IClassFixture<ContractSite>
{
    private static readonly List<ItemForm> Forms = [.. ItemKindCatalog.Default.Forms];

    [ContractFact]
    public async Task Every_form_passes_every_stage_or_its_preview_says_why_not()
    {
        // The test's own output appears only when it ends.
        using var progress = new StreamWriter(Path.Join(Repository.Root, "artifacts", "contract.log"));
        progress.AutoFlush = true;
        var report = new ContractReport(Forms, progress.WriteLine);
        var drivers = ContractSite.Drivers.ToLookup(driver => driver.Policy == ContractPolicies.Fleet);
        ContractRun[] runs =
        [
            new(site, new NodeJobs(site), drivers[false], report),
            new(site, new FleetJobs(site), drivers[true], report),
        ];
        foreach (var undriven in UndrivenForm.All)
        {
            foreach (var stage in Enum.GetValues<Stage>())
                report.Record(undriven.Form, stage, Outcome.NotRun, undriven.Describe(stage));
        }

        await Parallel.ForEachAsync(
            ContractSite
                .Drivers.Select(one => (one.Form, one.Policy, one.Item))
                .Concat(UndrivenForm.All.Select(one => (one.Form, one.Policy, one.Item))),
            new ParallelOptions { MaxDegreeOfParallelism = 4 },
            async (one, _) => await CheckRefusalsAsync(report, one.Form, one.Policy, one.Item)
        );
        await Task.WhenAll(runs.Select(run => run.RunUntilRebuildAsync()));
        var rebuild = site.RebuildAsync();
        await Task.WhenAll(runs.Select(run => run.RunAfterRebuildAsync(rebuild)));

        output.WriteLine(string.Join('\n', [report.Totals, .. report.Describe(Outcome.NotRun)]));
        Assert.True(!report.Problems.Any(), string.Join("\n\n", [report.Totals, .. report.Problems]));
    }

    /// <summary>The preview of only this item must name the stages that its form lacks, and no others.</summary>
    private async Task CheckRefusalsAsync(ContractReport report, string form, string policy, string item)
    {
        var command = $"{ContractPolicies.Print(policy, [item])} | holdfast policy preview -f -";
        var preview = await site.Node.RunAsync(command);
        foreach (var (stage, support) in Forms.Single(one => one.Name == form).Stages)
        {
            var title = StageSupport.TitleOf(stage);
            var notes = preview
                .Split('\n')
                .Where(line => line.StartsWith($"  note: {title} ", StringComparison.Ordinal));
            var isRefused = notes.Any(line => line.Contains($"{title} is not supported for"));
            var needsNote = !support.IsSupported || (stage, support.Note) is (Stage.Backup, not null);
            if (isRefused == support.IsSupported || (needsNote && !notes.Any(line => line.Contains(support.Note!))))
                report.Record(form, stage, Outcome.Failed, $"The preview differs from the declaration:\n{preview}");
            else if (isRefused)
                report.Record(form, stage, Outcome.Refused, support.Note!);
        }
    }

    private sealed class ContractFactAttribute()
        : TypeFactAttribute([
            ("/usr/bin/pg_ctlcluster", "postgresql"),
            ("/usr/bin/mariadb-backup", "mariadb-backup"),
            ("/usr/bin/qemu-system-x86_64", "qemu-system-x86"),
            (DatabaseDrivers.MySqlPrograms, "mysql-server from conda-forge"),
        ]);
}
