using Holdfast.Blocks.Overlays;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Configuration;
using Holdfast.Contracts.Recoveries;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Linux.Iscsi;

namespace Holdfast.DisasterRecovery.Tests.Steps;

/// <summary>The appliance's instant recoveries: their state directories, their LUNs and one mirror.</summary>
internal sealed class FakeInstantRecoveries(FakeRoles roles, FakeDisks disks)
{
    private const int MirrorTicks = 5;

    private int _copied;
    private (string Role, List<string> Overlay)? _move;

    public string? MirrorTarget { get; set; }

    public bool FailsToFinishMirror { get; set; }

    public void MapRoutes(FakeClusterClient api)
    {
        api.Query(RecoveryApi.Get, name => Describe(RoleOf(name)));
        api.Command(RecoveryApi.Mirror, (name, request) => StartMirror(RoleOf(name), request.Target));
        api.Command(RecoveryApi.FinishMirror, (name, request) => EndMirror(RoleOf(name), request.Cancel));
        api.Command(RecoveryApi.Discard, (name, _) => Discard(RoleOf(name)));
    }

    public void Tick()
    {
        _copied = Math.Min(_copied + 1, MirrorTicks);
        FollowMove();
        foreach (var role in roles.All.Where(one => roles.IsRunning(one.Name.Value)))
        {
            if (role.Resources[0].Text("state") is not { } state || StandInFiles.HasRecovery(state))
                continue;
            if (DiskRecords.NameServedBy(role.Resources[0]) is not null)
                continue;
            CreateRecord(state, "recovery.json");
            if (role.Resources[0].Type == "iscsi-target")
                disks.Restore(UrlOf(role.Name.Value));
        }
    }

    private static string RoleOf(string recovery) => recovery.Split('.')[0];

    private static void CreateRecord(string directory, string name) =>
        File.WriteAllText(Path.Join(Directory.CreateDirectory(directory).FullName, name), "{}");

    // A write through the LUN outdates the overlay. Without the record of the move, the LUN serves the overlay again.
    private void FollowMove()
    {
        if (_move is not var (role, overlay))
            return;
        if (!OverlayFiles.HasMoved(StateOf(role), disk: 0))
        {
            disks.Replace(UrlOf(role), overlay);
            _move = null;
        }
        else if (roles.IsRunning("db") && roles.Find("db").Resources[0].Text("device") == UrlOf(role))
        {
            new MovedDisk(StateOf(role), disk: 0).OutdateOverlay();
        }
    }

    private string StateOf(string role) => roles.Find(role).Resources[0].RequiredText("state");

    private string UrlOf(string role)
    {
        var target = roles.Find(role).Resources[0];
        var port = target.Port() ?? IscsiLun.DefaultPort;
        return $"{new IscsiLun(target.RequiredText("address"), port, target.RequiredText("iqn"), 0)}";
    }

    private RecoveryInfo Describe(string role)
    {
        var progress = new RecoveryProgress($"mirror to {MirrorTarget}", _copied, MirrorTicks, _copied == MirrorTicks);
        var status = new RecoveryStatus
        {
            Id = role,
            Name = role,
            Kind = RecoveryKind.Iscsi,
            Created = DateTimeOffset.UnixEpoch,
            StateDirectory = StateOf(role),
            Snapshots = [],
            Problems = [],
            Progress = MirrorTarget is null ? null : progress,
        };
        var info = RecoveryInfo.Standalone(status, null);
        return roles.IsRunning(role) ? info : info with { State = RecoveryState.Stopped, Status = null };
    }

    private void StartMirror(string role, string target)
    {
        Assert.Null(Describe(role).RequireRunning().Progress);
        Assert.False(OverlayFiles.HasMoved(StateOf(role), disk: 0), "The target has the only current data.");
        if (DiskRecords.NameIn(target) is { } disk)
            Assert.True(roles.IsRunning(roles.UsersOf(disk).Single()), "No node serves the replicated disk.");
        (MirrorTarget, _copied) = (target, 0);
        disks.Erase(target);
    }

    private void EndMirror(string role, bool cancel)
    {
        var (progress, target) = (Describe(role).RequireRunning().Progress, MirrorTarget);
        Assert.NotNull(progress);
        MirrorTarget = null;
        if (cancel)
            return;
        Assert.True(progress.IsComplete, "The mirror is not in sync.");
        if (FailsToFinishMirror)
            throw new HoldfastException(ErrorKind.Unavailable, "mirror.failed", "The target failed.");
        disks.Link(UrlOf(role), target!);
        CreateRecord(Path.Join(StateOf(role), "recovery-data"), "disk-0.moved.json");
        CreateRecord(Path.Join(StateOf(role), "recovery-data"), "disk-0.unchanged");
        _move = (role, disks.Copy(UrlOf(role)));
    }

    private void Discard(string role)
    {
        disks.Erase(UrlOf(role));
        _move = null;
        Directory.Delete(StateOf(role), recursive: true);
        roles.Delete(role);
    }
}
