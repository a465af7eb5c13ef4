using Holdfast.Demo.Replication;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Campaign;

/// <summary>
/// The kinds of fault. Each undoes its own cause, except that the campaign restores power. Where the database can serve
/// without the failed part, the fault lasts until commits have resumed.
/// </summary>
internal static class CampaignFaults
{
    private const string Filler = $"{DatabaseSite.DataMount}/filler";

    public static IReadOnlyDictionary<string, Func<FaultContext, Task>> All { get; } =
        new Dictionary<string, Func<FaultContext, Task>>
        {
            ["power-off"] = PowerOffAsync,
            ["power-off-all"] = fault => Task.WhenAll(fault.Database.Hosts.Select(host => host.PowerOffAsync())),
            ["cable-pull"] = PullCableAsync,
            ["partition"] = PartitionAsync,
            ["standby-then-primary"] = LoseStandbyThenPrimaryAsync,
            ["full-disk-primary"] = fault => FillDiskAsync(fault, fault.Primary),
            ["full-disk-standby"] = fault => FillDiskAsync(fault, fault.Pick([.. fault.Before.Standbys])),
            ["frozen-disk"] = FreezeDiskAsync,
            ["blocked-replay"] = BlockReplayAsync,
            ["stalled-logical-client"] = fault =>
                fault.Database.WithStalledLogicalClientAsync(fault.Primary, () =>
                    fault.Database.SwitchOverAsync(fault.Note(fault.Synchronous))
                ),
            ["stop-and-start"] = fault => fault.Database.StopAndStartAsync(),
            ["kill-postmaster"] = fault => KillAsync(fault, Victim.Postmaster),
            ["kill-agent"] = fault => KillAsync(fault, Victim.Agent),
            ["kill-leash"] = fault => KillAsync(fault, Victim.Leash),
            ["kill-in-promotion"] = fault =>
                PhaseFaults.InPromotionAsync(fault, fault.Pick(Victim.Postmaster, Victim.Agent, Victim.Leash)),
            ["power-off-in-promotion"] = fault => PhaseFaults.InPromotionAsync(fault, Victim.Host),
            ["kill-in-rewind"] = fault =>
                PhaseFaults.InRewindAsync(fault, fault.Pick(Victim.Rewind, Victim.Agent, Victim.Leash)),
            ["power-off-in-rewind"] = fault => PhaseFaults.InRewindAsync(fault, Victim.Host),
            ["switchover"] = fault =>
                fault.Database.SwitchOverAsync(fault.Note(fault.Pick([.. fault.Before.Standbys]))),
        };

    private static async Task PowerOffAsync(FaultContext fault)
    {
        await fault.PickMember().PowerOffAsync();
        await fault.Load.WaitCommittingAsync();
    }

    private static async Task PullCableAsync(FaultContext fault)
    {
        var host = fault.PickMember();
        await host.PullCableAsync();
        await fault.Load.WaitCommittingAsync();
        await fault.PauseAsync(1000);
        await host.PlugCableAsync();
    }

    private static async Task PartitionAsync(FaultContext fault)
    {
        await fault.Database.Lab.PartitionAsync(fault.Note(fault.Primary), fault.Note(fault.Synchronous));
        await fault.Load.WaitCommittingAsync();
        await fault.Database.Lab.EndPartitionAsync();
    }

    // The first standby returns before the primary. If it was replaced in between, it lacks acknowledged commits.
    private static async Task LoseStandbyThenPrimaryAsync(FaultContext fault)
    {
        await fault.Note(fault.Synchronous).PowerOffAsync();
        var isReplaced = fault.Pick(true, false);
        fault.Notes.Add(isReplaced ? "after its replacement" : "during its replacement");
        await (isReplaced ? fault.Load.WaitCommittingAsync() : fault.PauseAsync(1500));
        await fault.Note(fault.Primary).PowerOffAsync();
        await fault.Database.BootAsync(fault.Synchronous);
        await fault.Load.WaitCommittingAsync();
    }

    private static async Task FillDiskAsync(FaultContext fault, LabHost host)
    {
        await ShellAsync(fault.Note(host), $"fallocate --length 1T {Filler} || cat /dev/zero >>{Filler} || true");

        // Preallocated WAL segments hide a full disk, so use them up.
        await fault.Database.WaitAsync(
            async () =>
            {
                await fault.Database.TryQueryAsync(
                    fault.Primary,
                    "select pg_logical_emit_message(false, 'lab', ''), pg_switch_wal()"
                );
                return await fault.Database.TryQueryAsync(
                    host,
                    "select not pg_is_in_recovery() or exists (select from pg_stat_wal_receiver)"
                )
                    is not ["t"];
            },
            $"the full disk stops {host.Name}"
        );
        await fault.Load.WaitCommittingAsync();
        await ShellAsync(host, $"rm {Filler}");
    }

    private static async Task FreezeDiskAsync(FaultContext fault)
    {
        var host = fault.PickMember();
        host.StallDataDisk();
        try
        {
            await fault.Load.WaitCommittingAsync();
            await fault.PauseAsync(5000);
        }
        finally
        {
            host.ResumeDataDisk();
        }
    }

    private static async Task BlockReplayAsync(FaultContext fault)
    {
        await fault.Database.BlockReplayAsync(fault.Before);
        await fault.Note(fault.Primary).PowerOffAsync();
        await fault.Load.WaitCommittingAsync();
    }

    private static async Task KillAsync(FaultContext fault, Victim victim)
    {
        var host = fault.PickMember();
        var process = victim.FindOn(host);
        host.Send(process, Signal.Kill);
        await Waiting.UntilAsync(() => host.CommandLine(process).Count == 0, Limit, $"the {victim} process ends");
    }
}
