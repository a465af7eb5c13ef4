using Holdfast.Vault.Compression;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.IndexCaching;
using Holdfast.Vault.Locks;

namespace Holdfast.Vault.Repository;

/// <summary>How an opened vault is written to.</summary>
public sealed record VaultOptions
{
    /// <summary>Gets how hard new blobs are compressed.</summary>
    /// <value>The default is <see cref="CompressionMode.Auto"/>. A vault of version 1 has none.</value>
    public CompressionMode Compression { get; init; } = CompressionMode.Auto;

    /// <summary>Gets how many packs of data are written at once; each takes up to 20 MiB of memory, beside the one that is being filled and two of trees.</summary>
    /// <value>The default is null: what suits the back end; from 1 to 32.</value>
    public int? Uploads { get; init => field = value is null or (>= 1 and <= 32) ? value : throw new ArgumentOutOfRangeException(nameof(value), value, "from 1 to 32"); }

    /// <summary>Gets the longest time for which packs stay without an index file during a long backup: what comes in that time is sent again after a crash.</summary>
    /// <value>The default is 5 minutes.</value>
    public TimeSpan IndexInterval { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>Gets what keeps the keys that were made of passwords, for the next command.</summary>
    /// <value>The default is null: each open makes its own.</value>
    public KeyCache? KeyCache { get; init; }

    /// <summary>Gets the directory for an unlinked file that holds the index beyond its first half million blobs. A lookup there costs a few reads.</summary>
    /// <value>The default is null: all of the index is in memory.</value>
    public string? IndexSpillDirectory { get; init; }

    /// <summary>Gets where a large index and many snapshots are cached; null to read every file each time.</summary>
    public IndexCacheOptions? IndexCache { get; init; }

    /// <summary>Gets the limits for a vault whose writer is not trusted.</summary>
    /// <value>The default is null: only the limits of the format apply.</value>
    public ReadLimits? ReadLimits { get; init; }

    /// <summary>Gets how locks are taken.</summary>
    public LockPolicy Locking { get; init; } = LockPolicy.Default;

    /// <summary>Gets the clock of <see cref="IndexInterval"/> and of the dates of keys.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
