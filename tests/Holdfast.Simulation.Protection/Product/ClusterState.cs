using System.Collections.Immutable;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Simulation.Protection.Worlds;

namespace Holdfast.Simulation.Protection.Product;

/// <summary>The cluster's store: its jobs, their runs, and the vaults that they have used.</summary>
internal sealed class ClusterState(World world)
{
    private const int RunsKept = 5;

    private readonly Dictionary<string, ImmutableArray<RunInfo>> _runs = [];
    private readonly Dictionary<RoleName, JobLedger> _forgotten = [];

    public CachingSchema Schema { get; } = new();

    public ClusterView View { get; private set; } =
        ClusterView.Empty with
        {
            Settings = new()
            {
                Id = World.ClusterId,
                Name = "simulated",
                Profile = "lan",
                Generation = 1,
            },
        };

    public IReadOnlyList<Job> Jobs { get; private set; } = [];

    public IReadOnlyList<RoleSpec> Roles => [.. Jobs.Select(job => job.Role)];

    public static JobRun RowOf(RunInfo run) =>
        new()
        {
            Id = run.Id,
            Due = run.Due,
            State = run.State,
            Reason = run.Reason,
            Started = run.Started,
            Ended = run.Ended,
        };

    /// <summary>Returns a job's runs, the newest first.</summary>
    public ImmutableArray<RunInfo> RunsOf(string job) => _runs.GetValueOrDefault(job, []);

    public void AddRun(string job, RunInfo run) => _runs[job] = [run, .. RunsOf(job).Take(RunsKept - 1)];

    public JobLedger LedgerOf(Job job) =>
        _forgotten.GetValueOrDefault(job.Role.Name) ?? JobLedger.New(job.Role.Name, world.Now);

    public void AddForgotten(Job job, List<string> points) =>
        _forgotten[job.Role.Name] = LedgerOf(job).WithForgotten(points);

    public void Apply(string yaml)
    {
        if (yaml.Length == 0)
            return;
        var declared = Schema.Read(yaml, "declaration", [new NodeName(world.Node)]);
        declared.ThrowIfInvalid();
        Store(declared.Roles.Select(role => declared.Over(View.Roles.GetValueOrDefault(role.Name).Value, role)));
    }

    /// <summary>Stores jobs as they are, except that each stays started or stopped.</summary>
    public void Write(IEnumerable<RoleSpec> jobs) =>
        Apply(
            string.Join(
                "\n---\n",
                jobs.Select(job => DeclarationWriter.Write(job with { Desired = DesiredState.Online }))
            )
        );

    public void Delete(IEnumerable<string> jobs)
    {
        var names = jobs.Select(job => new RoleName(job)).ToList();
        names.ForEach(name => _forgotten.Remove(name));
        names.ForEach(name => _runs.Remove(name.Value));
        View = View with
        {
            Roles = View.Roles.RemoveRange(names),
            Ledgers = View.Ledgers.RemoveRange(names),
            Data = View.Data.RemoveRange(
                View.Data.Where(one => names.Contains(one.Value.Value.Role)).Select(one => one.Key)
            ),
        };
        Store([]);
    }

    public void RecordFork(RecoveryFork fork) => View = View with { Settings = View.Settings!.WithForks([fork]) };

    public bool IsPaused(Job job) => View.Ledgers.ContainsKey(job.Role.Name);

    public void Pause(Job job)
    {
        var ledger = JobLedger.New(job.Role.Name, world.Now) with { Hold = new(world.Now, null) };
        View = View with { Ledgers = View.Ledgers.SetItem(job.Role.Name, new(ledger, 1)) };
    }

    public void ResumeAll() => View = View with { Ledgers = View.Ledgers.Clear() };

    /// <summary>Compares the vault that a job finds with those that it expects, and records the result.</summary>
    public bool MayUse(Job job, MemoryVault vault)
    {
        var node = new NodeName(world.Node);
        var stored = View.ExpectedData(job.Role.Name, job.Resource);
        if (stored is { Mismatches.IsEmpty: true } && stored.Ids.Contains(vault.Id) && stored.Nodes.Contains(node))
            return true; // Saves time: a job always expects the vaults of its own record.

        var expected = JobVaultRules.Expect(View, job.Role.Name, job.Resource, node, vault.Location.StartsWith('/'));
        var record = stored ?? DataRecords.Expect(job.Role.Name, job.Resource, DataKind.JobVault, expected);
        Store(JobVaultRules.AfterOpen(record, node, expected, vault.Id));
        return expected.IsEmpty || expected.Contains(vault.Id);
    }

    public DataRecord? FindRefusal(MemoryVault vault) =>
        View
            .Data.Values.Select(stored => stored.Value)
            .FirstOrDefault(record => record.Mismatches.Any(mismatch => mismatch.Found.Contains(vault.Id)));

    /// <summary>Does <c>resource accept-data</c> for one job that has refused a vault.</summary>
    public void Accept(DataRecord refusal, MemoryVault vault) => Store(refusal.Accept([vault.Id], keep: true)!);

    private void Store(DataRecord record) =>
        View = View with { Data = View.Data.SetItem(record.Unit(), new(record, 1)) };

    private void Store(IEnumerable<RoleSpec> roles)
    {
        var written = roles.Select(role => KeyValuePair.Create(role.Name, new Versioned<RoleSpec>(role, 1)));
        View = View with { Roles = View.Roles.SetItems(written) };
        Jobs = [.. View.Roles.Values.Select(role => new Job(role.Value))];
        var outdated = View.Data.Where(one => DataUpkeep.Next(View, one.Value.Value) is null).Select(one => one.Key);
        View = View with { Data = View.Data.RemoveRange(outdated) };
    }
}
