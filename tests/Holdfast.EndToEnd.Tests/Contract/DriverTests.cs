using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Management.Policies.Kinds;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Contract;

/// <summary>Keeps the contract test complete without running it.</summary>
[Tier(Tier.Quick), Area(Area.Contract)]
public sealed class DriverTests
{
    private static readonly Dictionary<string, ItemForm> Forms = ItemKindCatalog.Default.Forms.ToDictionary(form =>
        form.Name
    );

    [Fact]
    public void Every_declared_form_has_one_driver_or_says_what_it_needs() =>
        Assert.Equal(
            Forms.Keys.Order(),
            ContractSite.Drivers.Select(one => one.Form).Concat(UndrivenForm.All.Select(one => one.Form)).Order()
        );

    [Fact]
    public void Every_kind_declares_its_forms_with_a_means_or_a_reason_for_each_stage()
    {
        Assert.All(ItemKindCatalog.Default.All, kind =>
            Assert.Equal((kind.Type is null, kind.FleetWord is null), (!kind.Forms.Any(), kind.FleetForm is null))
        );
        Assert.All(
            Forms.Values.SelectMany(form => Enum.GetValues<Stage>().Select(stage => form.Stages[stage])),
            support => Assert.NotEmpty(support.Means ?? support.Note ?? "")
        );
    }

    [Fact]
    public void Every_driver_restores_and_recovers_with_the_declared_commands() =>
        Assert.All(ContractSite.Drivers, driver =>
        {
            var stages = Forms[driver.Form].Stages;
            Assert.Contains(stages[Stage.Restore].Means!, driver.Restore);
            if (stages[Stage.RecoveryInPlace].Means is { } command)
                Assert.Contains(command, driver.Recover);
            else
                Assert.Null(driver.Recover);
        });

    [Fact]
    public void A_form_without_a_driver_names_only_existing_tests_and_the_manual_lists_it() =>
        Assert.All(UndrivenForm.All, form =>
        {
            Assert.Contains($"| {form.Form} |", Read("docs/reference/supported.md").Split("## What is tested")[1]);
            Assert.Equal(form.Test is null, form.Covered.Length == 0);
            if (form.Test is var (file, method))
                Assert.Contains($" {method}(", Read($"tests/{file}"));
        });

    [Fact]
    public async Task The_report_names_every_cell_that_failed_or_was_not_visited()
    {
        var report = new ContractReport([Forms["Image file"]], _ => { });

        await report.CheckAsync("Image file", Stage.Heal, () => throw new IOException("The data differs."));
        foreach (var stage in Enum.GetValues<Stage>().Except([Stage.Copy]))
            await report.CheckAsync("Image file", stage, () => Task.CompletedTask);

        Assert.Equal(
            ["Image file / Heal: Failed The data differs.", "Image file / Copy: NotVisited "],
            report.Problems
        );
    }

    private static string Read(string path) => File.ReadAllText(Path.Join(Repository.Root, path));
}
