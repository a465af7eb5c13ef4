using System.Text.RegularExpressions;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.Model.Points;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.VirtualMachines;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Plans the recovery of one VM's files, from a snapshot or from those that a recovery kept. Pure.</summary>
internal static class VmPlanner
{
    // Writing and then verifying, over a gigabit network.
    private const double BytesPerSecond = 50e6;
    private const double RestartSeconds = 30;

    /// <exception cref="HoldfastException">Code <c>recover.option</c>.</exception>
    public static void Validate(string role, VolumeOptions options, bool hasAsOf)
    {
        var ofDisks =
            options.Device is not null ? "device"
            : options.FileSystem is not null ? "filesystem"
            : options.Overwrite ? "overwrite"
            : options.AllowMixedTimes ? "allow-mixed-times"
            : null;
        if (ofDisks is not null)
            throw ScenarioErrors.InvalidOption(ofDisks, $"applies only to volumes, and {role} is a VM.");
        if (options.Snapshot?.Contains(',', StringComparison.Ordinal) == true)
            throw ScenarioErrors.InvalidOption("snapshot", "must be one ID, because it supplies all disks of a VM.");
        if (options.Undo is not { } undo)
            return;
        if (options.Snapshot is not null || hasAsOf || options.NoSafetyCopy)
            throw ScenarioErrors.InvalidOption(
                "undo",
                "cannot be combined with --snapshot, --as-of or --no-safety-copy."
            );
        if (!Regex.IsMatch(undo, $@"^{Regex.Escape(role)}-[0-9]{{1,9}}\z"))
            throw ScenarioErrors.InvalidOption("undo", $"must be a name that a recovery printed, such as {role}-1.");
    }

    /// <summary>Whether the node sees the storage of every file. On a volume, a deleted directory is created.</summary>
    public static bool HasStorage(VmFacts facts) =>
        facts.Files.All(file =>
            facts.VolumeOf(file) is { } volume
                ? facts.At(file).MountPoint == volume.Path
                : facts.At(PathParts.Parent(file)).Kind != PathKind.Missing
        );

    public static RecoveryPlan Plan(VmFacts facts)
    {
        var plan = new RecoveryPlan
        {
            Scenario = VolumeScenario.Name,
            Title = $"Recover VM {facts.Vm.Role}",
            Cluster = facts.Cluster.Name,
            ClusterId = facts.Cluster.Id,
            Snapshots = facts.Snapshot is { } snapshot ? [Describe(facts, snapshot)] : [],
            Blockers = [.. VmChecks.Blockers(facts)],
            Warnings = [.. facts.SnapshotWarnings, .. facts.NodeProblems],
        };
        if (plan.Blockers.Count > 0)
            return plan;

        var order = CreateOrder(facts);
        var point = facts.Snapshot?.Time ?? KeptAt(facts, order);
        var present = !order.IsUndoable
            ? ""
            : $" The present files are kept in {string.Join(", ", VmFiles.DirectoriesOf(order.Files, order.Kept!))}.";
        plan = plan with
        {
            Overwrites = [$"{string.Join(", ", order.Files)}. The VM goes back to {Phrases.Instant(point)}.{present}"],
            Warnings = [.. plan.Warnings, .. VmChecks.Warnings(facts, order)],
            EstimatedSeconds = Math.Ceiling(RestartSeconds + (plan.Snapshots.Sum(one => one.Bytes) / BytesPerSecond)),
            CancelEffect = order is { Restore: not null, Kept: not null }
                ? "Until the VM's files are replaced, cancelling deletes the restored copies and changes nothing else."
                : null,
            Parameters = order.ToParameters(),
        };
        var fork = new RecoveryFork([.. facts.Containers.Select(key => ForkHistory.KeyOfVm(order.Role, key))], point);
        var jobs =
            facts.Volumes.Count > 0 ? facts.Volumes.SelectMany(volume => volume.BackupJobs ?? []) : facts.Vm.BackupJobs;
        return VolumeClosing.AddTo(plan, fork, jobs);
    }

    /// <summary>The VM's files for which the snapshot or the earlier recovery has a replacement.</summary>
    public static List<string> ReplacedFiles(VmFacts facts) =>
        [
            .. facts.Files.Where(file =>
                facts.Options.Undo is { } undo
                    ? facts.At(VmFiles.PathIn(undo, file)).Kind == PathKind.File
                    : facts.Stored.ContainsKey(file)
            ),
        ];

    // Moving the files into their directory was its last change.
    private static DateTimeOffset KeptAt(VmFacts facts, VmOrder order) =>
        VmFiles.DirectoriesOf(order.Files, order.Source).Min(directory => facts.At(directory).Modified);

    // The VM's own consistency does not suffer from the other files in its snapshot.
    private static RecoverySnapshot Describe(VmFacts facts, Snapshot snapshot)
    {
        var records = VmDiskRecord.Of(snapshot).Where(disk => facts.Vm.Disks.Contains(disk.Path)).ToList();
        var isOneCapture =
            records.Count == facts.Vm.Disks.Count && records.DistinctBy(disk => disk.Checkpoint).Count() == 1;
        return new(
            snapshot.LastingId,
            facts.Vm.Role,
            "files",
            snapshot.Hostname,
            snapshot.Time,
            ReplacedFiles(facts).Sum(file => facts.Stored[file].DataBytes),
            Consistency: isOneCapture ? records[0].Consistency : null
        );
    }

    private static VmOrder CreateOrder(VmFacts facts)
    {
        var files = ReplacedFiles(facts);
        return new(
            facts.Vm.Role,
            facts.Vm.Resource,
            facts.Node!,
            files,
            Source: facts.Options.Undo ?? $"{facts.KeptName}.{facts.Snapshot!.ShortId}",
            Kept: facts.Options.NoSafetyCopy ? null : facts.KeptName,
            Restart: facts.Role.Desired == DesiredState.Online
        )
        {
            Restore = facts is { Snapshot: { } snapshot, NodeVault: { } vault }
                ? new(vault.Location, vault.PasswordFile, snapshot.Id)
                : null,
            IsUndoable = !facts.Options.NoSafetyCopy && files.Exists(file => facts.At(file).Kind == PathKind.File),
        };
    }
}
