using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Coverage;
using Holdfast.Management.Repository.Rows;
using Holdfast.Model.Items;

namespace Holdfast.Management.Policies.Kinds;

/// <summary>
/// A database server with its log: a replicated role, or one that the item's <c>server</c> describes.
/// </summary>
internal sealed class DatabaseKind : ItemKind
{
    private const string Restore = "holdfast database restore";
    private const string Replace = $"Stop the server, and use '{Restore} --replace-source'.";

    private static readonly TimeSpan DefaultRpo = TimeSpan.FromMinutes(15);

    private static readonly ItemForm Replicated = InRole("Replicated PostgreSQL");

    private static readonly Dictionary<string, ItemForm> InRoleByEngine = EngineCapabilities.All.ToDictionary(
        engine => engine.Name,
        engine => InRole($"{engine.Title} in a role")
    );

    private static readonly ItemForm WithoutLog = InRole("Database in a role, without log backups")
        .Without(Stage.RecoveryInPlace, $"A rewind needs log backups: set 'spool' or 'binary-log'. {Replace}");

    private static readonly ItemForm WithoutRole = InRole("Database outside a role")
        .Without(Stage.RecoveryInPlace, $"Holdfast stops and starts only the servers of roles. {Replace}")
        .With(Stage.Rebuild, ItemForm.Rebuild, "Start the server afterwards.")
        .With(Stage.BackupAfterRebuild, ItemForm.ResumeJob);

    public override ThingKind? Type => ThingKind.Database;

    public override string Word => ItemId.DatabaseKind;

    public override string FleetWord => Word;

    public override IReadOnlyList<ItemForm> Forms => [Replicated, .. InRoleByEngine.Values, WithoutLog, WithoutRole];

    public override ItemForm FleetForm { get; } =
        ItemForm
            .InFleet("Database on a fleet machine")
            .With(Stage.Restore, Restore, "It restores only to the times of its backups.")
            .Without(Stage.RecoveryInPlace, $"Holdfast stops and starts only the servers of roles. {Replace}");

    internal override ItemKeys Keys => ItemKeys.Node | ItemKeys.With | ItemKeys.Server;

    internal override string JobKind => "database";

    internal override bool ReadsFiles => false;

    internal override bool Matches(PolicyFleetItem item) => item.Database is not null;

    internal override void Validate(PolicyThing item, Action<string, string> report)
    {
        if (item.Server is not { } server)
            return;
        if (Pattern.IsPattern(item.Name))
            report("name", "cannot be a pattern when 'server' is set.");
        if (item is { With: null, Node: null })
            report("node", "is missing; set 'node' to the node that runs the database, or 'with' to its role.");
        foreach (var (key, problem) in DatabaseServerRules.Validate(server, ItemPlaces.IsCleanPath))
            report($"server.{key}", problem);
    }

    internal override void Validate(PolicyFleetItem item, Action<string, string> report)
    {
        if (!ItemPlaces.IsFileName(item.Database))
            report("database", "must be a name of letters, digits, '.', '_' and '-'.");
        if (!ItemPlaces.IsLinuxPath(item.Data))
            report("data", "must be the absolute path of the data directory on Linux.");
        if (item.Engine is not null && EngineCapabilities.Find(item.Engine) is null)
            report("engine", $"is '{item.Engine}'; it must be {EngineCapabilities.Choices}.");
    }

    internal override IEnumerable<(string Key, int Format)> FindNewKeys(PolicyThing item) =>
        item.Server?.AcceptStatements == true
            ? [(DatabaseJob.AcceptStatementsKey, DatabaseJob.AcceptStatementsFormat)]
            : NeedsBinaryLogFormat(DatabaseServerRules.FindNewKey(item.Server));

    internal override IEnumerable<(string Key, int Format)> FindNewKeys(PolicyFleetItem item) =>
        NeedsBinaryLogFormat(DatabaseServerRules.FindNewEngine(item.Engine));

    internal override IEnumerable<ProtectedThing> Find(PolicyThing item, PolicyInventory inventory)
    {
        if (item.Server is not null)
            return ItemPlaces.Of(item, inventory).Select(place => At(item.Name, place.Node, place.Role, item.Server));

        // A replicated role under another name in the vault.
        var roles = inventory.Things.Where(known => known.Kind == Type && known.Server is null);
        if (item.With is { } role && !Pattern.IsPattern(item.Name) && roles.Any(known => known.Role == role))
            return [At(item.Name, null, role, null)];

        return from known in ItemPlaces.Select(item, inventory)
            where known.Server is not null || (known.Role is not null && (item.With ?? known.Role) == known.Role)
            select At(known.Name, known.Node, item.With ?? known.Role, known.Server);
    }

    internal override ProtectedThing StandIn(PolicyThing item) =>
        At(item.Name, item.Node is null ? null : "node", item.With ?? "role", item.Server);

    internal override ItemForm FormOf(ProtectedThing item, Policy policy, PolicyInventory inventory) =>
        item switch
        {
            { Server: null } => Replicated,
            { Role: null } => WithoutRole,
            { HasWal: false } => WithoutLog,
            _ => InRoleByEngine[item.Server.Engine ?? EngineCapabilities.Default.Name],
        };

    internal override IEnumerable<string> ProbedPaths(ProtectedThing item) => item.Server is { } at ? [at.Data] : [];

    internal override SourceQuery? SourceOf(ProtectedThing item, PolicyInventory inventory) =>
        item.Server is { } at ? new([$"{at.Data}/"]) : null;

    internal override JobText Backup(JobText job, Policy policy, ProtectedThing item) =>
        job.Add(policy.Schedule)
            .Add("consistency", policy.Consistency)
            .Add("database", item.Name)
            .Add("role", item.IsReplicated ? item.Role : null)
            .AddServer(item.Server)
            .Add("clone-directory", item.Server?.CloneDirectory)
            .Add("programs", item.Server?.Programs);

    internal override JobText? Log(JobText job, Policy policy, ProtectedThing item, PolicyVault vault)
    {
        // A log job empties the spool, so with one for each vault, every vault would get WAL with gaps. The members of
        // a replicated role wait for all jobs.
        if (!item.HasWal || (item.Server?.Spool is not null && vault.Name != policy.Vaults[0]))
            return null;

        // It runs three times as often as the RPO asks, and needs no window because there is little log.
        var seconds = Math.Clamp(Math.Floor((policy.Rpo ?? DefaultRpo).TotalSeconds / 3), 10, 3600);
        return job.Add("schedule", $"every {Durations.Format(TimeSpan.FromSeconds(seconds))}")
            .Add("retries", policy.Schedule.Rules.GetValueOrDefault("retries"))
            .Add("database", item.Name)
            .Add("role", item.IsReplicated ? item.Role : null)
            .Add("type", "log")
            .Add("spool", item.Server?.Spool)
            .AddServer(item.Server is { BinaryLog: true } ? item.Server : null)
            .Add("programs", item.Server?.Programs);
    }

    // A database's chain belongs to its name, wherever it runs.
    internal override string HostOf(ProtectedThing item, string backupJob) => item.Name;

    internal override DataItem DataOf(ProtectedThing item, ClusterTopology topology) =>
        base.DataOf(item with { Paths = item.Server is { } server ? [server.Data] : [] }, topology) with
        {
            BackupNames = [item.Name],
            SystemId = item.IsReplicated ? topology.SystemIds.GetValueOrDefault(item.Role!) : null,
            NeedsConsistency = true,
            IsRecorded = !item.IsReplicated,
            RoleDisks = [.. topology.Disks.Where(disk => disk.Role == item.Role).Select(disk => disk.Id)],
        };

    // The paths of a base backup are the same for every database, so only its name tells which one it is.
    internal override bool Holds(SnapshotContent content, DataItem item) =>
        content.Facts.DatabaseBackup is not { } type
            ? base.Holds(content, item)
            : type != "log"
                && item.BackupNames.Contains(content.Host)
                && (item.Role is not null || (item.Node ?? content.Node) == content.Node);

    internal override (IReadOnlyList<string> Paths, string? File, string? Engine) FleetSource(PolicyFleetItem item) =>
        ([item.Data!], item.Database, item.Engine ?? EngineCapabilities.Default.Name);

    private static ItemForm InRole(string name) =>
        ItemForm.OnNode(name).With(Stage.Restore, Restore).With(Stage.RecoveryInPlace, "holdfast database rewind");

    private static IEnumerable<(string Key, int Format)> NeedsBinaryLogFormat(string? key) =>
        key is null ? [] : [(key, EngineCapabilities.BinaryLogFormat)];

    private ProtectedThing At(string name, string? node, string? role, DatabaseServer? server) =>
        Create(name, node, role, [], []) with
        {
            Server = server,
        };
}
