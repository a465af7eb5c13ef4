using Holdfast.Cluster.ReplicatedDisks;

namespace Holdfast.Simulation.ReplicatedDisks;

/// <summary>Two DRBD 8.4 devices with protocol C and <c>fencing resource-and-stonith</c>.</summary>
/// <param name="completed">Called with a device and a write that it reports as successful.</param>
internal sealed class DrbdModel(Action<ModelDevice, int> completed)
{
    public ModelDevice[] Devices { get; } = [new(), new()];

    public ModelDevice PeerOf(ModelDevice device) => Devices[0] == device ? Devices[1] : Devices[0];

    /// <summary>Returns false if DRBD refuses the step.</summary>
    public bool Run(ModelDevice device, DrbdStep step)
    {
        switch (step, device.State)
        {
            case (DrbdStep.Attach, null) when !device.IsBroken:
                device.State = new(
                    DrbdLink.StandAlone,
                    device.IsInconsistent ? DrbdDisk.Inconsistent : DrbdDisk.Consistent,
                    DrbdDisk.Unknown
                );
                break;
            case (DrbdStep.Forget or DrbdStep.Invalidate, null) when !device.IsBroken:
                (device.HasForgotten, device.IsAhead, device.CrashedAsPrimary) = (true, false, false);
                device.IsInconsistent |= step == DrbdStep.Invalidate;
                break;
            case (DrbdStep.Connect or DrbdStep.ConnectDiscarding, { Link: DrbdLink.StandAlone } state):
                (device.State, device.Discards) = (state with { Link = DrbdLink.Connecting }, step != DrbdStep.Connect);
                break;
            case (DrbdStep.Disconnect, not null):
                LoseConnection();
                device.State = device.State with { Link = DrbdLink.StandAlone };
                break;
            case (DrbdStep.Promote, { IsConnected: true, IsPeerPrimary: false, HasData: true } state):
                device.State = state with { IsPrimary = true };
                break;
            case (DrbdStep.PromoteAlone, { IsConnected: false, Disk: >= DrbdDisk.Consistent } state):
                device.State = state with { IsPrimary = true, Disk = DrbdDisk.UpToDate, PeerDisk = DrbdDisk.Outdated };
                (device.IsAhead, device.HasForgotten) = (true, false);
                break;
            case (DrbdStep.Resume or DrbdStep.Abort, not null):
                if (step == DrbdStep.Abort)
                    Detach(device);
                device.IsAhead |= device.IsAttached && device.State.IsSuspended;
                device.State = device.State with { IsSuspended = false };
                CompletePending(device); // Also after a forced detach: the local write had succeeded.
                break;
            case (DrbdStep.Demote, { } state) when device.Pending is null: // A pending write keeps it open.
                device.State = state with { IsPrimary = false };
                break;
            case (DrbdStep.Down, not null):
                PowerOff(device);
                break;
            default:
                return false;
        }

        ExchangeStates();
        return true;
    }

    /// <param name="isLinkUp">If false, the write does not reach the peer, and the connection times out.</param>
    public void Write(ModelDevice device, int number, bool isLinkUp)
    {
        if (device.State is not { IsPrimary: true, IsSuspended: false })
            return;
        if (!isLinkUp)
            LoseConnection();
        if (!device.State.HasData)
            return;
        foreach (var copy in Devices.Where(copy => copy.IsAttached && (copy == device || device.State.IsConnected)))
            copy.Data = copy.Data.Add(number);
        device.Pending = number;
        if (!device.State.IsSuspended)
            CompletePending(device);
    }

    public void PowerOff(ModelDevice device)
    {
        LoseConnection();
        Detach(device);
        (device.State, device.Pending) = (null, null);
    }

    /// <summary>Detaches a disk without updating its metadata. Neither node freezes.</summary>
    public void Detach(ModelDevice device)
    {
        if (!device.IsAttached)
            return;
        device.CrashedAsPrimary |= device.State!.IsPrimary;
        device.State = device.State with { Disk = DrbdDisk.Diskless };
        if (device.State.IsConnected)
            SetLinks(DrbdLink.Connected);
    }

    public void LoseConnection()
    {
        foreach (var device in Devices)
        {
            if (device.State is not { IsConnected: true } state)
                continue;
            var isPeerBehind = state.PeerDisk == DrbdDisk.Inconsistent;
            device.State = state with
            {
                Link = DrbdLink.Connecting,
                PeerDisk = isPeerBehind ? state.PeerDisk : DrbdDisk.Unknown,
                IsPeerPrimary = false,
                IsSuspended = state.IsPrimary && device.IsAttached && !isPeerBehind,
            };
        }
    }

    /// <summary>Completes a handshake or a resync.</summary>
    public void Progress()
    {
        if (Devices.All(device => device.State?.Link == DrbdLink.Connecting))
            Handshake();
        else if (Devices.FirstOrDefault(device => device.State?.Link == DrbdLink.SyncTarget) is { } target)
        {
            if (target.HasForgotten || Devices.Any(device => device.IsAllMarked))
                (target.Hidden, target.IsBlank) = ([], PeerOf(target).IsBlank);
            (target.Data, target.IsInconsistent) = (PeerOf(target).Data.Except(target.Hidden), false);
            target.State = target.State! with { Disk = DrbdDisk.UpToDate };
            foreach (var device in Devices)
                (device.IsAhead, device.CrashedAsPrimary, device.HasForgotten, device.IsAllMarked) = (
                    false,
                    false,
                    false,
                    false
                );
            SetLinks(DrbdLink.Connected);
        }
    }

    private void Handshake()
    {
        var source = Devices.All(device => device.IsAttached) ? FindSource() : null;
        var isRefused =
            Devices.All(device => device.State!.IsPrimary)
            || (
                source is null
                    ? Devices.All(device => device.IsAttached && device.IsAhead)
                    : PeerOf(source).State!.IsPrimary
            )
            || Devices.Any(device => device is { IsAttached: false, State.IsPrimary: true });
        foreach (var device in Devices)
            device.Discards = false;
        if (isRefused)
        {
            SetLinks(DrbdLink.StandAlone);
            return;
        }

        var frozen = Devices.FirstOrDefault(device => device.State!.IsSuspended);
        if (source is null && frozen is not null && PeerOf(frozen).State!.Disk == DrbdDisk.Consistent)
        {
            // "Can not thaw IO with an only Consistent peer": the frozen writes complete without it.
            frozen.IsAhead = true;
            CompletePending(frozen);
            return;
        }

        foreach (var device in Devices)
        {
            if (source == PeerOf(device))
                (device.IsInconsistent, device.IsAhead, source.IsAhead) = (true, false, true);
            device.State = device.State! with
            {
                Link =
                    source is null ? DrbdLink.Connected
                    : source == device ? DrbdLink.SyncSource
                    : DrbdLink.SyncTarget,
                Disk =
                    !device.IsAttached ? DrbdDisk.Diskless
                    : device.IsInconsistent ? DrbdDisk.Inconsistent
                    : DrbdDisk.UpToDate,
                IsSuspended = false,
            };
        }

        ExchangeStates();
        if (frozen?.Pending is { } resent)
            Write(frozen, resent, isLinkUp: true);
    }

    private ModelDevice? FindSource()
    {
        if (
            (
                Only(device => !device.IsInconsistent)
                ?? Only(device => !device.HasForgotten)
                ?? Only(device => device.IsAhead)
            ) is
            { } newer
        )
            return newer;
        return Devices[0].IsAhead ? Only(device => !device.Discards)
            : Devices.FirstOrDefault(device => device.CrashedAsPrimary) is { } crashed
                ? Only(device => device.State!.IsPrimary) ?? crashed
            : null;

        ModelDevice? Only(Func<ModelDevice, bool> holds) => Devices.Where(holds).ToList() is [var one] ? one : null;
    }

    private void CompletePending(ModelDevice device)
    {
        if (device.Pending is { } number)
            completed(device, number);
        device.Pending = null;
    }

    private void SetLinks(DrbdLink link)
    {
        foreach (var device in Devices)
            device.State = device.State! with { Link = link };
        ExchangeStates();
    }

    private void ExchangeStates()
    {
        foreach (var device in Devices.Where(device => device.State is { IsConnected: true }))
        {
            var peer = PeerOf(device).State!;
            device.State = device.State! with { PeerDisk = peer.Disk, IsPeerPrimary = peer.IsPrimary };
            device.IsAhead |=
                device.State is { Disk: DrbdDisk.UpToDate, PeerDisk: DrbdDisk.Diskless }
                && (device.State.IsPrimary || peer.IsPrimary);
        }
    }
}
