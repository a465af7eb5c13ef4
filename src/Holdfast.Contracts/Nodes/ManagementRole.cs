using Holdfast.Cluster.Naming;

namespace Holdfast.Contracts.Nodes;

/// <summary>What the agent and the management service agree on.</summary>
public static class ManagementRole
{
    /// <summary>The header with the client's address. The agent sets it and drops any that a client sends.</summary>
    public const string AddressHeader = "Holdfast-Address";

    /// <summary>The header that says whether the client used https or http. Set like <see cref="AddressHeader"/>.</summary>
    public const string SchemeHeader = "Holdfast-Scheme";

    /// <summary>The path below which an agent's socket forwards requests to the service.</summary>
    public const string ProxyPath = "/v1/management/service";

    /// <summary>The next step in a cluster that lacks the role.</summary>
    public const string AddHint =
        "Run \"echo 'roles: {management: {resources: {service: {type: management}}}}' | holdfast apply -f -\" "
        + "to add it.";

    /// <summary>Gets the name of the role that runs the service.</summary>
    public static RoleName Name { get; } = new("management");

    /// <summary>The socket on which the service listens.</summary>
    public static string SocketIn(string runDirectory) => Path.Combine(runDirectory, "management.sock");

    /// <summary>The SQLite history of a node.</summary>
    public static string HistoryIn(string stateDirectory) => Path.Combine(stateDirectory, "management", "history.db");
}
