using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;
using Holdfast.Management.Link;

namespace Holdfast.Management.Recoveries;

/// <summary>Refuses what a node of the first release would misread or ignore.</summary>
internal sealed class FormatGuard(AgentLink agent)
{
    private volatile bool _isReached; // The format never decreases, and asking waits for nodes that are down.

    /// <exception cref="HoldfastException"><c>format.not-yet</c>.</exception>
    public async Task RequireAsync(string subject, CancellationToken cancellationToken)
    {
        if (_isReached)
            return;
        Require(subject, (await agent.CallAsync(UpgradeApi.Get, cancellationToken)).Format);
        _isReached = true;
    }

    /// <summary>False also if the format cannot be read now.</summary>
    public async Task<bool> IsReachedAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RequireAsync("This", cancellationToken);
            return true;
        }
        catch (HoldfastException)
        {
            return false;
        }
    }

    internal static void Require(string subject, int format)
    {
        if (format >= RecoveryResources.SinceFormat)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "format.not-yet",
            $"{subject} needs record format {RecoveryResources.SinceFormat}, but the cluster uses format {format}.",
            "Upgrade every node first: holdfast cluster upgrade. Until then, use the command line on an upgraded node."
        );
    }
}
