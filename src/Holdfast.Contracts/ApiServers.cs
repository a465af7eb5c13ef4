namespace Holdfast.Contracts;

/// <summary>Where an operation is served.</summary>
[Flags]
public enum ApiServers
{
    /// <summary>The agent's Unix socket.</summary>
    NodeSocket = 1,

    /// <summary>The agent's TLS port.</summary>
    NodePort = 2,

    /// <summary>The management service. It forwards an operation that the agent's socket serves too.</summary>
    Rest = 4,

    /// <summary>The node API.</summary>
    Node = NodeSocket | NodePort,

    /// <summary>The node API and the REST API.</summary>
    All = Node | Rest,
}
