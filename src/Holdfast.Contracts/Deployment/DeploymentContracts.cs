namespace Holdfast.Contracts.Deployment;

/// <param name="Port">The SSH port; 22 by default.</param>
public sealed record HostKeyRequest(int? Port = null);

/// <param name="Type">Such as <c>ssh-ed25519</c>.</param>
/// <param name="Fingerprint"><c>SHA256:…</c>, as <c>ssh-keygen -l</c> prints it.</param>
public sealed record HostKey(string Type, string Fingerprint);

/// <summary>How to log in to a host and how it joins. The secrets are used for this request and not stored.</summary>
/// <param name="User">The account on the host: root, or one that may use sudo.</param>
/// <param name="HostKey">The verified fingerprint of the host's key, <c>SHA256:…</c>.</param>
/// <param name="Password">The account's password, or the passphrase of <paramref name="PrivateKey"/>.</param>
/// <param name="SudoPassword">By default, the account's password.</param>
/// <param name="Node">By default, the host's name.</param>
/// <param name="Address">By default, the address from which the host reaches the cluster.</param>
public sealed record DeployRequest(
    string? User = null,
    int? Port = null,
    string? HostKey = null,
    string? Password = null,
    string? PrivateKey = null,
    string? SudoPassword = null,
    string? Node = null,
    string? Address = null,
    bool Client = false,
    bool Witness = false
)
{
    public override string ToString() => nameof(DeployRequest);
}

/// <summary>The result of checking a host.</summary>
/// <param name="Ready">Whether no check failed.</param>
/// <param name="Voter">Whether the node will run a member of etcd.</param>
/// <param name="Packages">The missing packages that a deployment installs.</param>
/// <param name="Changes">Everything that a deployment changes on the host, one sentence each.</param>
public sealed record DeployPlan(
    bool Ready,
    string Node,
    string Address,
    bool Voter,
    IReadOnlyList<HostCheck> Checks,
    IReadOnlyList<string> Packages,
    IReadOnlyList<string> Changes
);

/// <param name="Name">A stable name, such as <c>clock</c>.</param>
public sealed record HostCheck(string Name, HostCheckResult Result, string Message);

public enum HostCheckResult
{
    Ok,
    Warning,
    Failed,
}

/// <summary>The cluster as the deploying node sees it.</summary>
/// <param name="Build">The version that this node runs, with its commit after a plus sign.</param>
/// <param name="ReleaseDirectory">The directory that this node runs from.</param>
/// <param name="Address">With <paramref name="Port"/>, where this node admits new ones.</param>
/// <param name="NeedsVoter">Whether a new member would vote.</param>
public sealed record DeployCluster(
    string Name,
    string Build,
    string ReleaseDirectory,
    string Address,
    int Port,
    bool UsesEtcd,
    bool NeedsVoter,
    IReadOnlyList<DeployNode> Nodes,
    string? EtcdVersion = null
);

/// <param name="Votes">Whether etcd counts its member, which it does not while the member catches up.</param>
public sealed record DeployNode(string Name, string Address, bool HasLease, bool Votes);
