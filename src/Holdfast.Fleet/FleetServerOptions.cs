using System.Net;

namespace Holdfast.Fleet;

public sealed record FleetServerOptions
{
    /// <summary>Gets the directory of records and vaults. It must exist, so that a missing disk is noticed.</summary>
    public required string DataDirectory { get; init; }

    public required IReadOnlyList<IPEndPoint> Listen { get; init; }

    /// <summary>Gets where machines reach the server. The default is the first address that it listens on.</summary>
    public Uri? Url { get; init; }

    /// <summary>Gets the path of the Unix socket for the agent.</summary>
    public required string Socket { get; init; }

    /// <summary>Gets the quota of a machine that has none of its own. The default is 1 TiB.</summary>
    public long QuotaBytes { get; init; } = 1L << 40;

    /// <summary>Gets how often an idle machine polls. The default is one minute.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Gets how long every snapshot is kept after its arrival. The default is 7 days.</summary>
    public TimeSpan MinimumRetention { get; init; } = TimeSpan.FromDays(7);

    /// <summary>Gets the largest blob that the server reads from a machine's vault. The default is 64 MiB.</summary>
    public int MaxBlobBytes { get; init; } = 64 << 20;

    public TimeProvider Time { get; init; } = TimeProvider.System;
}
