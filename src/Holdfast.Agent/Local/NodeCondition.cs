namespace Holdfast.Agent.Local;

/// <summary>The reasons why this node cannot take full part in its cluster. Each is null when it does not apply.</summary>
internal sealed class NodeCondition(LocalNode local)
{
    /// <summary>Gets why this agent refuses requests until it ends.</summary>
    public string? Suspended { get; private set; }

    /// <summary>Gets or sets why the cluster was recovered without this node.</summary>
    public string? LeftBehind { get; set; } = local.Identity.LeftBehind;

    /// <summary>
    /// Gets or sets that a voter says that the certificate authority was replaced without this node. The voter cannot
    /// prove it, so it is a reason to wait and report, and for nothing irreversible. Silence does not clear it.
    /// </summary>
    public string? LockedOut { get; set; }

    /// <summary>Gets or sets that a node with quorum does not count this one as a member.</summary>
    public string? Excluded
    {
        get => local.Feed.Trouble is null ? null : field;
        set;
    }

    /// <summary>Gets or sets why this voter's etcd member is not started.</summary>
    public string? CopyProblem { get; set; }

    /// <summary>Gets or sets why the node API is not listening on the cluster address.</summary>
    public HoldfastException? AddressProblem { get; set; }

    /// <summary>Gets that this node's certificate or its CA has expired, and what to do.</summary>
    public string? Expired =>
        CertificateExpiry.FindProblem(local) is { } expiry ? $"{expiry.Message} {expiry.Hint}" : null;

    /// <summary>Gets or sets which other voters show an expired certificate while the store is unreachable.</summary>
    public string? ExpiredVoters
    {
        get => local.Feed.Trouble is null ? null : field;
        set;
    }

    /// <summary>Gets why this node has no etcd member to talk to.</summary>
    public string? MemberWaits => LockedOut ?? Excluded ?? Expired ?? ExpiredVoters ?? CopyProblem;

    /// <summary>Refuses requests until the next agent starts.</summary>
    public void Suspend(string reason) => Suspended = reason;

    /// <summary>Throws unless this node may serve requests about the cluster.</summary>
    /// <exception cref="HoldfastException">Codes <c>node.suspended</c>, <c>node.left-behind</c>, <c>format.too-new</c>.</exception>
    public void RequireAvailable(bool holdsLease)
    {
        if (Suspended is { } reason)
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "node.suspended",
                $"Node {local.Name} is not accepting requests: {reason}.",
                "Try again later."
            );
        if (LeftBehind is { } left)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "node.left-behind",
                left,
                $"If a recovery has replaced this node, power it off. Otherwise {local.RejoinAdvice}: "
                    + "'holdfast cluster token' on a node of the cluster, then 'holdfast node join' here."
            );
        if ((local.Feed.Outgrown ?? (holdsLease ? null : AddressProblem)) is { } problem)
            throw new HoldfastException(problem.Kind, problem.Code, problem.Message, problem.Hint);
    }
}
