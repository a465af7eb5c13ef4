using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;
using Holdfast.Management.Link;

namespace Holdfast.Management.Recoveries;

/// <summary>Refuses what a node of an earlier release would misread or ignore.</summary>
internal sealed class FormatGuard(AgentLink agent)
{
    private volatile int _known; // The format never decreases, and asking waits for nodes that are down.

    /// <summary>Gets the format as it was last read; 0 before that.</summary>
    public int Known => _known;

    /// <exception cref="HoldfastException"><c>format.not-yet</c>.</exception>
    public async Task RequireAsync(
        string subject,
        CancellationToken cancellationToken,
        int needed = RecoveryResources.SinceFormat
    )
    {
        if (!await HasAsync(needed, cancellationToken))
            Require(subject, _known, needed);
    }

    /// <exception cref="HoldfastException">The format cannot be read now.</exception>
    public async Task<bool> HasAsync(int needed, CancellationToken cancellationToken)
    {
        if (_known < needed)
            _known = (await agent.CallAsync(UpgradeApi.Get, cancellationToken)).Format;
        return _known >= needed;
    }

    /// <summary>False also if the format cannot be read now.</summary>
    public async Task<bool> IsReachedAsync(
        CancellationToken cancellationToken,
        int needed = RecoveryResources.SinceFormat
    )
    {
        try
        {
            await RequireAsync("This", cancellationToken, needed);
            return true;
        }
        catch (HoldfastException)
        {
            return false;
        }
    }

    internal static void Require(string subject, int format, int needed = RecoveryResources.SinceFormat)
    {
        if (format >= needed)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "format.not-yet",
            $"{subject} needs record format {needed}, but the cluster uses format {format}.",
            "Upgrade every node first: holdfast cluster upgrade. Until then, use the command line on an upgraded node."
        );
    }
}
