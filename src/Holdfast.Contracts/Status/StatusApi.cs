namespace Holdfast.Contracts.Status;

/// <summary>The operations that report the state of the cluster and its machines.</summary>
public static class StatusApi
{
    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.Rest);

    public static Contract<Overview> GetOverview =>
        new(Group, "/overview", "Returns a health summary and the issues that need attention.")
        {
            Areas = [ApiArea.Cluster, ApiArea.Jobs, ApiArea.Policies, ApiArea.Alerts, ApiArea.People],
        };

    public static Contract<Stream> Follow =>
        new(
            Group,
            "/stream",
            "Streams server-sent events: service, cluster, event, operation, alert, approval. Resume with Last-Event-ID."
        )
        {
            Areas = [ApiArea.Cluster, ApiArea.History, ApiArea.Alerts, ApiArea.People],
            ResponseMediaType = "text/event-stream",
        };

    public static Contract<IReadOnlyList<MachineInfo>> ListMachines =>
        new(Group, "/machines", "Lists cluster members and backup clients.");

    public static Contract<MachineDetail> GetMachine =>
        new(Group, "/machines/{name}", "Returns a machine with its local and shared volumes.");

    /// <summary>Served at the root, where Prometheus expects it. A method, so that the catalog omits it.</summary>
    public static Contract<Stream> Metrics() =>
        new(Group, "/metrics", "Returns Prometheus metrics.") { Areas = [ApiArea.Metrics] };
}
