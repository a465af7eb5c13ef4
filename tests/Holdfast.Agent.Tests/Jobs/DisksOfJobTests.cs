using Holdfast.Agent.Jobs;
using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Tests.Jobs;

/// <summary>Which disks of roles a job needs; none of these is mounted here.</summary>
[Tier(Tier.Quick), Area(Area.Jobs)]
public sealed class DisksOfJobTests
{
    private static readonly RoleSpec Films = JobWorld.Declared("roles: { films: { resources: { disk: { type: disk, device: /dev/none, target: /srv/films } } } }");

    [Theory]
    [InlineData("paths: [/srv/films], placement: { with: films }", true)]
    [InlineData("paths: [/srv/films/new], placement: { required: [a] }", true)] // It would be an empty folder whenever films is elsewhere.
    [InlineData("paths: [/srv], placement: { with: films }", true)]
    [InlineData("paths: [/srv], placement: { required: [a] }", false)] // What is mounted below a tree is part of it, or not.
    [InlineData("paths: [/etc], placement: { with: films }", false)]
    [InlineData("paths: [/etc, /srv/films], volumes: { /srv/films: out }", false)]
    [InlineData("paths: [/etc], volumes: { /srv/films: in }", true)]
    public async Task A_job_needs_the_disk_that_its_paths_are_on(string job, bool needs)
    {
        var role = JobWorld.Declared($"{{ kind: Job, name: nightly, run: backup, vault: /v, password-file: /p, {job} }}");

        var disks = await DisksOfJob.FindAsync(View(NodeKind.Member, Films), role, role.Resources[0], new("a"), CancellationToken.None);

        Assert.Equal(needs ? ["films /srv/films "] : [], disks.Select(disk => $"{disk.Role} {disk.Folder} {disk.Device}"));
    }

    [Theory]
    [InlineData("target: /srv/films/old", true)]
    [InlineData("target: /, include: [/srv/films/new]", true)]
    [InlineData("target: /tmp/restored, include: [/srv/films/new]", false)]
    public async Task A_restore_needs_the_disk_that_it_writes_to(string job, bool needs)
    {
        var role = JobWorld.Declared($"{{ kind: Job, name: back, run: restore, vault: /v, password-file: /p, snapshot: latest, {job} }}");

        var disks = await DisksOfJob.FindAsync(View(NodeKind.Member, Films), role, role.Resources[0], new("a"), CancellationToken.None);

        Assert.Equal(needs ? ["/srv/films"] : [], disks.Select(disk => disk.Folder));
    }

    [Theory]
    [InlineData("run: export, snapshot: latest, format: raw, target: /srv/films/disk.raw")]
    [InlineData("run: image, path: /srv/films/disk.raw")]
    [InlineData("run: database, database: films, data: /srv/films/data")]
    [InlineData("run: database, database: films, type: log, spool: /srv/films/spool")]
    public async Task Other_kinds_need_the_disk_of_their_data(string job)
    {
        var role = JobWorld.Declared($"{{ kind: Job, name: other, vault: /v, password-file: /p, {job} }}");

        var disks = await DisksOfJob.FindAsync(View(NodeKind.Member, Films), role, role.Resources[0], new("a"), default);

        Assert.Equal("/srv/films", Assert.Single(disks).Folder);
    }

    [Fact]
    public async Task On_a_node_that_never_has_the_role_its_folder_is_one_like_any_other()
    {
        var role = JobWorld.Declared("{ kind: Job, name: nightly, run: backup, vault: /v, password-file: /p, paths: [/srv/films] }");

        Assert.Empty(await DisksOfJob.FindAsync(View(NodeKind.Client, Films), role, role.Resources[0], new("a"), CancellationToken.None));
        Assert.Empty(await DisksOfJob.FindAsync(View(NodeKind.Member, Films with { PossibleOwners = [new("b")] }), role, role.Resources[0], new("a"), CancellationToken.None));
    }

    private static ClusterView View(NodeKind kind, RoleSpec role) => ClusterView.Empty with
    {
        Nodes = ClusterView.Empty.Nodes.Add(new("a"), new(new NodeRecord { Name = new("a"), Kind = kind, Voter = false, Address = "10.0.0.1", ApiPort = 1, Intent = NodeIntent.Active, CertificateFingerprint = "f" }, 1)),
        Roles = ClusterView.Empty.Roles.Add(role.Name, new(role, 1)),
    };
}
