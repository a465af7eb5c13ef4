using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;

namespace Holdfast.DisasterRecovery.Tests.Steps;

/// <summary>Roles that take one tick to start or stop, and write to their disk in every tick until then.</summary>
internal sealed class FakeRoles(FakeDisks disks)
{
    private const int Generation = 1;

    private readonly Dictionary<string, RoleSpec> _specs = [];
    private readonly HashSet<string> _owned = [];
    private readonly HashSet<string> _failed = [];
    private int _epoch;

    /// <summary>Gets or sets a device on which a role fails to start, and whether it writes before that.</summary>
    public (string Device, bool Writes)? BadDevice { get; set; }

    /// <summary>Gets or sets whether a failed role is only ever seen in its next start.</summary>
    public bool RetriesAtOnce { get; set; }

    /// <summary>Gets whether no role has mounted the device that was declared last.</summary>
    public bool IsDeviceUnused { get; private set; }

    public IEnumerable<RoleSpec> All => _specs.Values;

    /// <summary>Gets or sets whether the damaged cluster is stopped. Its roles are those with a disk.</summary>
    public bool IsClusterStopped { get; set; }

    public string? WriteBackError { get; set; }

    public int WriteBacks { get; private set; }

    /// <summary>Gets what owners did to the disks, such as <c>save data</c> and <c>write data</c>.</summary>
    public List<string> DiskActions { get; } = [];

    public RoleSpec Find(string name) =>
        _specs.GetValueOrDefault(name)
        ?? throw new HoldfastException(ErrorKind.NotFound, "role.not-found", $"There is no role {name}.");

    public bool IsRunning(string name) => _owned.Contains(name);

    public IEnumerable<string> UsersOf(string disk) =>
        All.Where(role => DiskRecords.NameIn(role.Resources[0]) == disk).Select(role => role.Name.Value);

    public void Place(string name) => _owned.Add(name);

    public void Start(string name)
    {
        _failed.Remove(name);
        Update(name, role =>
            role.WriteBack is null ? role with { Desired = DesiredState.Online } : throw WriteBackRules.Held(role)
        );
    }

    public void Stop(string name) => Update(name, role => role with { Desired = DesiredState.Offline });

    public void Release(string name) =>
        Update(name, role => WriteBackRules.Release(role, !IsRunning(name), force: false));

    public void Delete(string name)
    {
        _specs.Remove(Find(name).Name.Value);
        _owned.Remove(name);
    }

    public ApplyResponse Apply(string yaml, bool dryRun = false)
    {
        var read = DeclarationReader.Read(yaml, "test.yaml", null);
        read.ThrowIfInvalid();
        foreach (var role in read.Roles)
        {
            var name = role.Name.Value;
            var present = _specs.GetValueOrDefault(name) ?? role;
            if (present.Resources[0].Text("replaces") is { } lost && lost == DeviceOf(role))
                Assert.Fail($"The agent refuses to change {name} back to {lost} while 'replaces' is set.");
            if (DiskRecords.NameIn(role.Resources[0]) is { } disk)
                Assert.DoesNotContain(UsersOf(disk), other => other != name);
            if (dryRun)
                continue;
            Assert.False(IsRunning(name) && DeviceOf(role) != DeviceOf(present), $"{name} still uses its disk.");
            IsDeviceUnused |= DeviceOf(role) != DeviceOf(present);
            _specs[name] = role with { Desired = present.Desired, WriteBack = present.WriteBack };
        }

        return new([]);
    }

    public void MapRoutes(FakeClusterClient api)
    {
        api.Query(RoleApi.List, _ => _specs.Keys.Select(Summarize).ToList());
        api.Query(RoleApi.Get, name => new RoleDetail(Summarize(name), DeclarationWriter.Write(Find(name)), []));
        api.Command(RoleApi.Start, Start);
        api.Command(RoleApi.Stop, Stop);
        api.Command(RoleApi.Delete, Delete);
        api.Command(ClusterApi.Start, _ => IsClusterStopped = false);
        api.Map(ClusterApi.Apply, (call, yaml) =>
            Apply(yaml, call.Target.Contains("dryRun=true", StringComparison.Ordinal))
        );
        api.Command(DisasterRecoveryApi.HoldRole, (name, order) =>
            Update(name, role => WriteBackRules.Reserve(role, order, !IsRunning(name)))
        );
        api.Command(DisasterRecoveryApi.HoldRoleDisks, (name, recovery) =>
            Update(name, role => WriteBackRules.Reserve(role, recovery, !IsRunning(name)))
        );
        api.Command(DisasterRecoveryApi.PrepareWriteBack, (name, order) =>
            Update(name, role => WriteBackRules.Prepare(role, order, !IsRunning(name), Generation))
        );
        api.Command(DisasterRecoveryApi.StartWriteBack, (name, order) =>
            Update(name, role => WriteBackRules.Start(role, order, !IsRunning(name), Generation))
        );
        api.Command(DisasterRecoveryApi.ReleaseRole, Release);
    }

    public void Tick()
    {
        foreach (var role in All.Where(one => !one.IsJobOnly()).ToList())
        {
            var (name, device) = (role.Name.Value, DeviceOf(role));
            if (IsRunning(name) && role.WriteBack is { State: WriteBackState.Writing } held)
                _specs[name] = held.IsPreparing() ? SaveDisk(role, held) : WriteSnapshot(role, held.Order);
            else if (IsRunning(name) && device is not null && role.WriteBack is null)
                disks.Write(device);

            if (role.Desired == DesiredState.Offline || (IsClusterStopped && device is not null))
                _owned.Remove(name);
            else if (BadDevice is var (bad, writes) && bad == device)
            {
                if (!_failed.Add(name) || !writes)
                    continue;
                IsDeviceUnused = false;
                disks.Write(bad);
            }
            else if (_owned.Add(name) && device is not null && role.WriteBack is null)
            {
                IsDeviceUnused = false;
                DiskActions.Add("mount");
                if (role.Resources.Length == 1)
                    disks.AssertCurrent(device);
            }
        }
    }

    private static string? DeviceOf(RoleSpec role) => role.Resources[0].Text("device");

    private void Update(string name, Func<RoleSpec, RoleSpec> change) => _specs[name] = change(Find(name));

    private RoleSpec SaveDisk(RoleSpec role, WriteBack held)
    {
        DiskActions.Add($"save {held.Order.Disk}");
        var copy = new SafetyCopy(new((char)('0' + DiskActions.Count), 64), held.Order.Vault);
        return WriteBackRules.EndPreparation(role, held.Attempt, copy, Generation);
    }

    private RoleSpec WriteSnapshot(RoleSpec role, WriteBackOrder order)
    {
        var begun = WriteBackRules.BeginAttempt(role, order, Generation);
        WriteBacks++;
        DiskActions.Add($"write {order.Disk}");
        disks.Erase(order.Device);
        if (WriteBackError is null)
            disks.Restore(order.Device);
        return WriteBackRules.EndAttempt(begun, begun.WriteBack!.Attempt, WriteBackError);
    }

    private RoleSummary Summarize(string name)
    {
        var role = Find(name);
        var free = new RoleSummary(name, null, "1.1", PlacementPhase.Released, "offline", "", role.Desired, "", [])
        {
            WriteBack = role.WriteBack,
        };
        return IsRunning(name) ? free with { Owner = "a", Phase = PlacementPhase.Assigned, State = "online" }
            : _failed.Contains(name) && RetriesAtOnce && role.Desired == DesiredState.Online
                ? free with
                {
                    Owner = "a",
                    State = "starting",
                    Epoch = $"1.{++_epoch}",
                }
            : _failed.Contains(name) ? free with { Phase = PlacementPhase.Failed }
            : free;
    }
}
