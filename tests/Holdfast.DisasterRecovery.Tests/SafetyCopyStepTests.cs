using System.Security.Cryptography;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;

namespace Holdfast.DisasterRecovery.Tests;

/// <summary>The safety copies of bare-metal recovery and failback.</summary>
[Tier(Tier.Integration), Area(Area.Disaster)]
public sealed class SafetyCopyStepTests
{
    private static readonly RecoveryPlan Plan = new()
    {
        Scenario = "node",
        Title = "",
        Cluster = "",
        ClusterId = "",
    };

    [Fact]
    public async Task A_disk_with_data_is_saved_and_the_printed_command_brings_it_back()
    {
        using var scratch = await ScratchVault.MakeAsync();
        using var password = new VaultPassword("secret");
        await using var vault = await VaultRepository.OpenAsync(new DirectoryBackend(scratch.Vault), password, default);
        await vault.LoadIndexAsync(default);
        using var context = new DisasterRecoveryContext
        {
            Vault = vault,
            VaultLocation = scratch.Vault,
            Time = TimeProvider.System,
            Say = _ => { },
            Warn = Assert.Fail,
        };
        var (disk, original) = (scratch["disk"], RandomNumberGenerator.GetBytes(1 << 20));
        await File.WriteAllBytesAsync(disk, original);
        (string, DiskFacts)[] disks =
        [
            ("used", await DiskInspector.InspectAsync(disk, default)),
            ("blank", new("/dev/sdb", 1) { IsBlank = true }),
        ];
        var plan = await SafetyCopyStep.AddAsync(context, Plan, new Dictionary<string, string>(), disks, default);
        var step = Assert.Single(SafetyCopyStep.For(plan, "used", (_, _) => Task.FromResult(disk), isUndoable: true));

        await step.RunAsync(context, default);
        await File.WriteAllBytesAsync(disk, new byte[original.Length]);
        var undo = await scratch.RunAsync([.. (await step.FindUndoAsync!(context, default))!.Split(' ')[1..], "--yes"]);

        Assert.True(undo.Exit == 0, undo.Error);
        Assert.Equal(original, await File.ReadAllBytesAsync(disk));
        Assert.Equal("save:used", Assert.Single(plan.Parameters).Key);
    }

    [Theory]
    [InlineData("unreadable", "error", null, null)]
    [InlineData("read-only", null, "the vault is read-only", null)]
    [InlineData("could fill the vault", null, null, 99L)]
    public void A_disk_that_cannot_be_saved_blocks_the_plan(string why, string? readError, string? refusal, long? free)
    {
        var plan = SafetyCopyStep.Add(
            Plan,
            [("b", new DiskFacts("/dev/sdb", 100) { ReadError = readError })],
            new(refusal, free)
        );

        Assert.Matches($"{why}.*--no-safety-copy", Assert.Single(plan.Blockers));
        Assert.Empty(plan.Parameters);
    }
}
