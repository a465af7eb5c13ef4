using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.DisasterRecovery.Storage;

namespace Holdfast.DisasterRecovery.Tests.Steps;

/// <summary>
/// A cluster whose role <c>db</c> runs on a damaged disk, and its appliance. One client answers for both. A request only
/// changes the desired state, and <see cref="Tick"/> carries it out. An unsafe request fails the test.
/// </summary>
internal sealed class FakeCluster
{
    public const string Device = "iscsi://192.0.2.60:3260/iqn.2026-01.test:san/0";
    public const string BackupJob = "db-image";

    private const string Declarations = $"""
        roles:
          db:
            resources:
              data:
                type: disk
                device: "{Device}"
                target: /srv/db
        ---
        kind: Job
        name: {BackupJob}
        run: command
        schedule: every 1h
        user: root
        command: [/bin/true]
        """;

    public FakeCluster(Appliance appliance, CrashInjector crashes)
    {
        Client = new(crashes);
        Roles = new(Disks);
        Nodes = new(Roles, crashes);
        Recoveries = new(Roles, Disks);
        Roles.Apply(appliance.DeclareVaultServer());
        Roles.Apply(Declarations);
        Roles.Place("db");

        Roles.MapRoutes(Client);
        Nodes.MapRoutes(Client);
        Recoveries.MapRoutes(Client);
        Client.Query(AgentApi.Get, _ => new AgentInfo("", appliance.Node, Appliance.ClusterName, "", ""));
        Client.Query(DisasterRecoveryApi.GetLayout, _ =>
            StepVault.Layout with
            {
                Forks = Forks,
                Volumes = [new("db", "data", Declared.Device, "/srv/db") { IsUnused = Roles.IsDeviceUnused }],
            }
        );
        Client.Map(DisasterRecoveryApi.RecordFork, (_, fork) => RecordFork(fork));
        Client.Query(JobApi.Run, RunJob);
        Client.Query(JobApi.List, _ => Jobs.Select(DescribeJob).ToList());
        Client.Command(JobApi.Pause, (name, _) => PausedJobs.Add(Roles.Find(name).Name.Value));
        Client.Command(JobApi.Resume, name => PausedJobs.Remove(Roles.Find(name).Name.Value));
        Client.Command(NodeVaultApi.SealPassword, (_, request) => Seal(request));
        Client.Command(NodeVaultApi.DeletePassword, (_, request) => DeleteSecret(request.Reference));
    }

    public FakeClusterClient Client { get; }

    public FakeDisks Disks { get; } = new();

    public FakeRoles Roles { get; }

    public FakeNodes Nodes { get; }

    public FakeInstantRecoveries Recoveries { get; }

    public FakeFailbackDisks Repaired { get; } = new();

    public Dictionary<string, string> Secrets { get; } = [];

    public List<RecoveryFork> Forks { get; } = [];

    public HashSet<string> StartedJobs { get; } = [];

    public IEnumerable<string> ActiveJobs => Jobs.Except(PausedJobs);

    public DiskDeclaration Declared => DiskDeclaration.Of(Roles.Find("db").Resources[0]);

    private HashSet<string> PausedJobs { get; } = [];

    private IEnumerable<string> Jobs => Roles.All.Where(role => role.IsJobOnly()).Select(role => role.Name.Value);

    public void Tick()
    {
        Roles.Tick();
        Recoveries.Tick();
        Nodes.Tick();
    }

    /// <summary>Asserts that <c>db</c> runs on a device, and has lost no write since the snapshot was restored.</summary>
    public void AssertRunsOn(string device)
    {
        Assert.True(Roles.IsRunning("db"));
        Assert.Equal(device, Declared.Device);
        Disks.AssertCurrent(device);
    }

    private static JobInfo DescribeJob(string name) => new(name, "command", "", default, "", null, null, null, null);

    private RecordedFork RecordFork(RecoveryFork fork)
    {
        Assert.False(Roles.IsRunning("db"), "A fork would abandon the backups of a role that runs.");
        Forks.Add(fork);
        return new(Forks.Count > RecoveryFork.MostKept ? Forks[0] : null);
    }

    private JobRunAnswer RunJob(string name)
    {
        Assert.DoesNotContain(name, PausedJobs);
        StartedJobs.Add(name);
        return new("run", "Started.");
    }

    private void Seal(SealPasswordRequest request)
    {
        if (!Secrets.TryAdd(request.Reference, request.Password))
            throw new HoldfastException(ErrorKind.Conflict, "vault-login.exists", "The reference is already in use.");
    }

    private void DeleteSecret(string reference)
    {
        if (Declared.ChapSecretFile == reference)
            throw new HoldfastException(ErrorKind.Conflict, "vault.password-in-use", "The password is used by db.");
        Secrets.Remove(reference);
    }
}
