using Holdfast.Cluster.Replication;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Databases;

/// <summary>What this node's member is now.</summary>
/// <param name="Report">Its live state; null if it does not run or the node's lease is suspended.</param>
/// <param name="IsSynchronous">Whether its copy is recorded as synchronous.</param>
/// <param name="PrimaryLsn">The primary's last reported position; null if unknown.</param>
internal sealed record MemberHealth(MemberReport? Report, bool IsSynchronous, long? PrimaryLsn)
{
    /// <summary>Gets whether it is a delayed standby, whose data is too old for a load balancer's readers.</summary>
    public bool IsDelayed { get; init; }

    public bool IsPrimary => Report is { State: MemberState.Primary, AdmitsClients: true, DiskStalled: false };

    public bool IsStandby =>
        !IsDelayed && Report is { State: MemberState.Standby, AdmitsClients: true, DiskStalled: false };

    public long? ReplayLag => IsStandby && PrimaryLsn - Report!.ReplayLsn is { } lag ? Math.Max(lag, 0) : null;
}

/// <summary>Decides the status of a load balancer's check, with the paths and codes of Patroni's REST API.</summary>
internal static class HealthChecks
{
    /// <param name="lag">The query parameter <c>lag</c>: the most replay lag that a standby may have.</param>
    public static int StatusOf(string path, string? lag, MemberHealth member)
    {
        var maxLag = 0L;
        if (lag is not null && !ByteSize.TryParse(lag, out maxLag))
            return StatusCodes.Status400BadRequest;

        var isReplica = member.IsStandby && (lag is null || member.ReplayLag <= maxLag);
        bool? passes = path.TrimEnd('/') switch
        {
            "" or "/primary" or "/master" or "/leader" or "/read-write" => member.IsPrimary
                && !member.Report!.WritesStalled,
            "/replica" => isReplica,
            "/read-only" => member.IsPrimary || isReplica,
            "/sync" or "/synchronous" => isReplica && member.IsSynchronous,
            "/async" or "/asynchronous" => isReplica && !member.IsSynchronous,
            "/read-only-sync" => member.IsPrimary || (isReplica && member.IsSynchronous),
            "/health" => member.Report is { State: MemberState.Primary or MemberState.Standby },
            _ => null,
        };
        return passes switch
        {
            true => StatusCodes.Status200OK,
            false => StatusCodes.Status503ServiceUnavailable,
            null => StatusCodes.Status404NotFound,
        };
    }
}
