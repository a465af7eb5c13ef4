namespace Holdfast.DisasterRecovery.Storage;

/// <summary>The appliance's access to the block devices that <see cref="FailbackSteps"/> copies to.</summary>
internal interface IFailbackDisks
{
    /// <summary>Logs in if necessary, and returns the device's path.</summary>
    Task<string> AttachAsync(DisasterRecoveryContext context, VolumeFailback volume, CancellationToken stop);

    /// <summary>Throws unless the device passes the check.</summary>
    Task RequireAsync(string device, TargetDiskCheck check, CancellationToken stop);

    /// <summary>Returns false if the device has a reservation that is not the role's.</summary>
    bool TryClearReservation(string device, string role);

    Task DetachAsync(DisasterRecoveryContext context, VolumeFailback volume, CancellationToken stop);
}
