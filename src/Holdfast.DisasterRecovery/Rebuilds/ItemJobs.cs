using System.Globalization;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Volumes;
using Holdfast.Store.Backup;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Adds to an item the one-time jobs that restore it. Pure.</summary>
/// <remarks>They overwrite nothing but what the same rebuild has written from the snapshot of a disk.</remarks>
internal sealed class ItemJobs(ClusterBackup backup, RebuildMapping mapping)
{
    private const string MoveAside = """[ ! -e "$1" ] || mv -T "$1" "$2" """;
    private const string KeepAside = """[ ! -e "$1" ] || mv -T --backup=numbered "$1" "$2" """;
    private const string CreateSpool = """[ -e "$2" ] || { mkdir -p -m 700 "$2" && chown -h --reference="$1" "$2"; }""";

    /// <summary>The job that makes room for an item, and keeps what is there.</summary>
    public static ItemJob MakeRoomFor(RebuildItem item) =>
        new($"Move {item.Name} to {item.AsidePath}", Shell(KeepAside, item.Path, item.AsidePath), IsRemoved: true);

    /// <param name="excluded">The paths in it that come from other backups.</param>
    /// <param name="ofDisk">The snapshot of its disk, over whose files it is laid.</param>
    public RebuildItem ForFiles(RebuildItem item, IEnumerable<string> excluded, Snapshot? ofDisk)
    {
        var negated = excluded.Select(path => $"!{OtherVolumes.PatternOf(path)}");
        string[] include = [OtherVolumes.PatternOf(item.Path), .. negated];
        var restore = new RestoreJob(mapping.Vault, "/", item.Snapshot!.Id, include, Overwrite: ofDisk is not null)
        {
            Delete = ofDisk is not null,
            OwnershipByName = mapping.OwnershipByName,
        };
        var over = ofDisk is null ? "" : $", over the files from snapshot {ofDisk.ShortId} of that disk";
        return item with { Jobs = [new($"Restore {item.Name}{over}", restore)] };
    }

    // A target that ends with a slash is created.
    public RebuildItem ForImage(RebuildItem item)
    {
        var target = $"{PathParts.Parent(item.Path).TrimEnd('/')}/";
        var restore = new RestoreJob(mapping.Vault, target, item.Snapshot!.Id, [], Overwrite: false);
        return item with { Jobs = [new($"Restore {item.Name}", restore)] };
    }

    /// <param name="ofDisk">The snapshot of its disk, which may bring another copy of it.</param>
    public RebuildItem ForDatabase(
        RebuildItem item,
        DatabaseWanted point,
        string? programs,
        string? spool,
        Snapshot? ofDisk
    )
    {
        List<ItemJob> jobs = [];
        List<string> warnings = [];
        if (ofDisk is not null)
        {
            var aside = $"{item.Path}.before-{item.Snapshot!.ShortId}";
            jobs.Add(
                new($"Move any copy in {item.Name} to {aside}", Shell(MoveAside, item.Path, aside), IsRemoved: true)
            );
            warnings.Add(
                $"Database {point.Name} comes from its own backups. If the snapshot of {item.Volume!.Id} has a copy, "
                    + $"that is kept as {aside}, and the disk needs room for both. Delete that copy afterwards."
            );
            if (spool is null && ofDisk.Time > item.Snapshot.Time)
                warnings.Add(
                    $"That copy of {point.Name} is newer than its last backup. To use it, add --skip {item.Source}, "
                        + "and start the role yourself."
                );
        }

        var restore = new RestoreJob(mapping.Vault, item.Path, null, [], Overwrite: false, point);
        jobs.Add(new($"Restore database {point.Name} to {item.Name}", restore with { Programs = programs }));
        if (spool is { Length: > 0 })
            jobs.Add(new($"Create the WAL spool {spool}", Shell(CreateSpool, item.Path, spool), IsRemoved: true));
        return item with { Jobs = jobs, Warnings = warnings };
    }

    public RebuildItem ForRestoredFleet(RebuildItem item) =>
        item with
        {
            Jobs = [new($"Pause the fleet's retention in {item.Name}", RecoverFleet(item, ["--pause-only"]))],
            Warnings =
            [
                $"The fleet server comes from the snapshot of {item.Path}. Later backups of its machines are only in "
                    + "their off-site copies.",
            ],
        };

    /// <returns>Null without off-site copies. Releases that recorded no fleet ID did not copy its records.</returns>
    public RebuildItem? ForFleet(RebuildItem item, RoleSpec role, ResourceSpec server)
    {
        var registered = ConfigurationMapper.RegisteredVaults(backup);
        var vault = ConfigurationMapper
            .PoliciesIn(backup)
            .Where(policy => policy.Fleet is [_, ..])
            .SelectMany(policy => policy.Vaults.Where(registered.ContainsKey))
            .Select(name => mapping.IsFormerVault(registered[name].Location) ? mapping.Vault : registered[name])
            .MinBy(one => one != mapping.Vault);
        if (vault is null || backup.ToView().ExpectedData(role.Name, server)?.Ids is not [var id, ..])
            return null;

        List<string> options = ["--vault", vault.Location, "--password-file", vault.PasswordFile, "--id", id];
        options.AddRange("--configuration-time", backup.TakenAt.ToString("O", CultureInfo.InvariantCulture));
        options.Add("--allow-incomplete");
        if (server.Text("user") is { } user)
            options.AddRange("--user", user);
        return item with
        {
            Jobs = [new($"Restore the fleet server to {item.Name}", RecoverFleet(item, options))],
            Warnings =
            [
                $"The fleet server comes from its newest off-site copies in {vault.Location}, which this plan has not "
                    + "read. Backups without a copy there are not restored.",
            ],
        };
    }

    public static CommandJob Shell(string script, params string[] arguments) =>
        new(["/bin/sh", "-c", script, "sh", .. arguments]);

    private CommandJob RecoverFleet(RebuildItem item, IEnumerable<string> options)
    {
        string[] rehearse = mapping.IsRehearsal ? ["--rehearse"] : [];
        return new([CommandJob.OwnProgram, "fleet", "recover", item.Path, .. options, .. rehearse]);
    }
}
