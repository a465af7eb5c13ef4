using System.Collections.Immutable;
using System.Net;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Syncs;
using Holdfast.Management.Coverage;
using Holdfast.Management.Policies;
using Holdfast.Management.Repository.Rows;
using Holdfast.Management.Tests.Machines;

namespace Holdfast.Management.Tests.Coverage;

/// <summary>Nodes a and b, the role <c>shop</c> with one disk on a, and the vault <c>far</c> on another server.</summary>
internal sealed class CoverageWorld
{
    public const string Far = "rest:https://192.0.2.9:8000/far";
    public static readonly DateTimeOffset Now = new(2026, 11, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly List<RoleSpec> _roles = [];
    private readonly List<SharedVolumeSummary> _disks = [];
    private readonly List<SnapshotSeries> _series = [];

    public CoverageWorld() => Disk("shop", "data", "/srv/shop");

    public List<VaultState> Vaults { get; } = [new(Far, "far") { ListedOn = ["a"], Listed = Now }];

    public Dictionary<string, IReadOnlyList<LocalVolume>> Volumes { get; } =
        new()
        {
            ["a"] = [new(["/"], "/dev/sda1", "ext4", ["/dev/sda"]), new(["/data"], "/dev/sdb", "xfs", ["/dev/sdb"])],
            ["b"] = [new(["/"], "/dev/sda1", "ext4", ["/dev/sda"])],
        };

    public List<Policy> Policies { get; } = [];
    public List<(Policy, ProtectedThing)> PolicyItems { get; } = [];
    public List<Acceptance> Acceptances { get; } = [];
    public List<(string Node, RunningDatabase Server)> Servers { get; } = [];
    public Dictionary<string, string?> SystemIds { get; } = [];
    public List<SyncInfo> Syncs { get; } = [];
    public Dictionary<string, IPAddress[]> Hosts { get; } = [];
    public Dictionary<string, DateTimeOffset> Predecessors { get; } = [];
    public List<RecoveryFork> Forks { get; } = [];
    public bool IsPrivileged { get; set; } = true;

    /// <summary>Gets or sets what is known of a job beside its declaration.</summary>
    public Func<VaultJobFacts, VaultJobFacts> Runs { get; set; } = job => job;

    public ClusterTopology Topology =>
        new(
            MachineSamples.Cluster(
                MachineSamples.Node("a"),
                MachineSamples.Node("b") with
                {
                    Address = "10.0.0.2",
                }
            ) with
            {
                SharedVolumes = _disks,
                Forks = Forks,
                Roles =
                [
                    .. _roles.Select(role => new RoleSummary(
                        role.Name.Value,
                        "a",
                        "1.1",
                        default,
                        "online",
                        "",
                        default,
                        "",
                        []
                    )),
                ],
            },
            _roles.ToDictionary(role => role.Name.Value)
        )
        {
            Volumes = Volumes,
            DatabaseServers = Servers,
            SystemIds = SystemIds,
            Syncs = Syncs,
            Hosts = Hosts,
            OwnAddresses = [IPAddress.Parse("172.16.0.1")],
        };

    public IReadOnlyList<VaultJobFacts> Jobs => [.. VaultJobFacts.Of(Topology).Select(Runs)];

    public CoverageInput Input =>
        new(Topology, Jobs, Vaults, _series, Now)
        {
            Policies = Policies,
            PolicyItems = PolicyItems,
            Acceptances = Acceptances,
            Predecessors = Predecessors,
            IsPrivileged = IsPrivileged,
        };

    public CoverageItem this[string id] => Assert.Single(Evaluate().Items, item => item.Id == id);

    public static JobInfo Info(string job, JobStatus status = JobStatus.Scheduled, string node = "a") =>
        new(
            job,
            "backup",
            "",
            JobState.Completed,
            "",
            node,
            null,
            new("r1", Now, JobState.Completed, "", node, 1, 0, 0, Now, Now, null, new Dictionary<string, long>()),
            null,
            Status: status
        );

    public CoverageReport Evaluate() => Judge().Report;

    public CoverageResult Judge() => CoverageRules.Evaluate(Input);

    public string[] GapsOf(string id) => [.. this[id].Gaps.Select(gap => gap.Kind)];

    /// <param name="properties">Each as KEY=VALUE.</param>
    public void Resource(string role, string name, string type, params string[] properties) =>
        Change(role, spec => spec with { Resources = spec.Resources.Add(
                    new()
                    {
                        Name = new(name),
                        Type = type,
                        Properties = properties
                            .Select(text => text.Split('=', 2))
                            .ToImmutableSortedDictionary(
                                pair => pair[0],
                                pair =>
                                    pair[1] is ['[', .. var items, ']']
                                        ? PropertyValue.Of(items.Split(','))
                                        : PropertyValue.Of(pair[1])
                            ),
                    }
                ) });

    public void Change(string role, Func<RoleSpec, RoleSpec> change)
    {
        var present = _roles.Find(known => known.Name.Value == role) ?? new() { Name = new(role) };
        _roles.RemoveAll(known => known.Name.Value == role);
        _roles.Add(change(present));
    }

    public void Disk(string role, string name, string target, string device = "UUID=1")
    {
        Resource(role, name, "disk", $"device={device}", $"target={target}");
        _disks.Add(new($"{role}/{name}", role, target, "a") { Uuid = "1" });
    }

    /// <param name="place">A node, or a role to follow.</param>
    public void Job(string name, string place, string vault, params string[] properties)
    {
        Resource(name, "job", "job", [$"vault={vault}", "password-file=/key", .. properties]);
        Change(name, job =>
            place is "a" or "b"
                ? job with
                {
                    PossibleOwners = [new NodeName(place)],
                }
                : job with
                {
                    Affinity = [new(new RoleName(place))],
                }
        );
    }

    public void Policy(string name, TimeSpan rpo) =>
        Policies.Add(
            new()
            {
                Name = name,
                Schedule = new() { When = "every 1h" },
                Rpo = rpo,
            }
        );

    /// <summary>Makes a vault the only one.</summary>
    public void UseVault(string location, string listedOn = "a")
    {
        Vaults.Clear();
        Vaults.Add(new(location, "office") { ListedOn = [listedOn] });
    }

    /// <summary>Adds a snapshot to the first vault. By default, it is a live backup of the disk of shop.</summary>
    public string Snapshot(
        CatalogFacts? facts = null,
        string[]? paths = null,
        double hoursAgo = 1,
        bool inTrash = false,
        string host = "nightly",
        string node = "a",
        bool attached = true,
        string? vault = null,
        SnapshotProof? proof = null
    )
    {
        var id = FormattableString.Invariant($"{_series.Count:x8}");
        var content = new SnapshotContent(
            host,
            node,
            paths ?? ["/srv/shop"],
            attached ? [.. _disks.Select(disk => disk.Id)] : [],
            facts ?? new() { Consistency = "live", Cluster = "1" }
        );
        _series.Add(new(vault ?? Vaults[0].Location, content, [new(id, Now.AddHours(-hoursAgo), inTrash, proof)]));
        return id;
    }
}
