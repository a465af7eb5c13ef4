using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;

namespace Holdfast.Agent.Leases;

/// <summary>Carries failsafe requests. It may lose, delay and repeat them, but never mixes up their answers.</summary>
internal interface IFailsafeNetwork
{
    /// <summary>Asks a node at all of its addresses. Returns the first answer, or <see cref="PromiseAnswer.None"/>.</summary>
    Task<PromiseAnswer> AskAsync(
        NodeName peer,
        FailsafeRequest request,
        TimeSpan timeout,
        CancellationToken cancellationToken
    );
}
