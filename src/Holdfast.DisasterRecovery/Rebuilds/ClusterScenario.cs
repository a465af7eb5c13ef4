using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Disks;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary><c>holdfast recover cluster</c> (ADR 142).</summary>
internal sealed class ClusterScenario : IDisasterScenario
{
    public const string Name = "cluster";

    public ScenarioInfo Info { get; } =
        new(
            Name,
            "Everything is lost but the vault",
            "Rebuild a lost cluster's configuration and data in a new cluster on freshly installed hosts.",
            [.. RebuildOptions.Definitions, RebuildCompletion.Option]
        );

    public IReadOnlyList<string> Examples { get; } =
    [
        "holdfast recover cluster --vault /srv/vault --dry-run",
        "holdfast recover cluster --vault /srv/vault --devices db/data=/dev/sdb",
        "holdfast recover cluster --vault /srv/vault --complete",
    ];

    public async Task<RecoveryPlan> PlanAsync(
        DisasterRecoveryContext context,
        IReadOnlyDictionary<string, string> options,
        CancellationToken cancellationToken
    )
    {
        var local = await context.FindLocalLayoutAsync(cancellationToken)
            ?? throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.blocked",
                "This machine is not a running node of a cluster. Nothing was changed.",
                "Run 'holdfast cluster create' here, and join the other new hosts first."
            );
        var cluster = context.LocalAgent!;
        if (!options.ContainsKey(RebuildCompletion.Option.Name))
            return RebuildPlanner.Plan(
                await new RebuildSurvey(context, cluster, local, cancellationToken).GatherAsync(options)
            );
        if (RebuildOptions.Definitions.FirstOrDefault(option => options.ContainsKey(option.Name)) is { } other)
            throw ScenarioErrors.InvalidOption(other.Name, "cannot be combined with --complete.");
        return await RebuildCompletion.PlanAsync(cluster, cancellationToken);
    }

    public IReadOnlyList<ScenarioStep> StepsOf(RecoveryPlan plan) =>
        RebuildCompletion.Owns(plan)
            ? [.. RebuildCompletion.StepsOf(plan)]
            : [.. new RebuildSteps(RebuildOrder.Of(plan)).All()];

    public Task<string> CancelAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    ) =>
        RebuildCompletion.Owns(plan)
            ? Task.FromResult("Some jobs may still be paused; see 'holdfast job list'.")
            : new RebuildSteps(RebuildOrder.Of(plan)).CancelAsync(context, cancellationToken);

    public IEnumerable<string> RunbookSection(
        StoredManifest manifest,
        IReadOnlyList<Snapshot> snapshots,
        RunbookVault vault
    )
    {
        var devices = string.Join(
            ',',
            manifest.Layout.Volumes.Select(volume => $"{volume.Id}={PlaceholderOf(volume)}")
        );
        return
        [
            "This needs no appliance and no machine backups. Keep the former hosts powered off.",
            "",
            "1. Install Holdfast, `etcd-server` and the roles' programs on one or more new hosts. Attach a blank disk",
            "   for each shared volume above, and make the vault reachable from every host.",
            $"2. On the first host, run `holdfast cluster create {manifest.Layout.Name} --address ADDRESS`.",
            "3. For each other host, run `holdfast cluster token` on the first, and then",
            "   `holdfast node join --token TOKEN --address ADDRESS` on that host.",
            "   To get the console back at its address, add `--management-address` in step 2.",
            "4. Set the variables from the vault's recovery sheet, and run the first command below. Its plan lists",
            "   what is missing. If it is interrupted, run it again. If only a copy of the vault is left, use the",
            "   copy's sheet and location, and add `--replaces-vault` with the location of the lost vault.",
            "5. Restore what the plan lists as not restored, set the fence devices, and check the services.",
            "6. Run the second command, which resumes pruning, the fleet's retention and the other paused jobs.",
            "",
            $"    holdfast recover cluster {vault.OnMedia}{(devices.Length == 0 ? "" : $" --devices {devices}")}",
            $"    holdfast recover cluster {vault.OnMedia} --complete",
        ];
    }

    private static string PlaceholderOf(LayoutVolume volume) =>
        DiskSource.Parse(volume.Device) is DiskSource.Replicated ? "NODE:DEVICE+NODE:DEVICE" : "PATH";
}
