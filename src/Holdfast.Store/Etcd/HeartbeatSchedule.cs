namespace Holdfast.Store.Etcd;

/// <summary>Decides when a heartbeat would say nothing new (ADR 132).</summary>
internal static class HeartbeatSchedule
{
    /// <summary>How long an endpoint's due heartbeat can be postponed; null if it must be sent now.</summary>
    /// <param name="sinceCheck">The time since this endpoint's last heartbeat.</param>
    /// <param name="sinceDelivery">The time since the preferred endpoint delivered a commit.</param>
    public static TimeSpan? Postponement(
        EtcdOptions options,
        EndpointHealth health,
        TimeSpan sinceCheck,
        EndpointHealth preferredHealth,
        TimeSpan? sinceDelivery
    ) =>
        health is EndpointHealth.Good or EndpointHealth.Unchecked
        && preferredHealth == EndpointHealth.Good
        && sinceCheck < options.KeepWarmInterval
        && sinceDelivery < options.HeartbeatInterval
            ? options.HeartbeatInterval - sinceDelivery
            : null;
}
