using Holdfast.Vault.Backends;

namespace Holdfast.Fleet;

/// <summary>The limits on what machines send. <c>docs/reference/limits.md</c> lists them.</summary>
internal static class FleetLimits
{
    public const int Machines = 10_000;
    public const int Connections = 4096;
    public const int MessageBytes = 64 << 10;
    public const int OutputBytes = 256 << 10;
    public const int ClaimLength = 100;
    public const int ReasonLength = 300;
    public const int MessageBurst = 300;
    public const int SnapshotBurst = 100;
    public const int Snapshots = 20_000;
    public const int Locks = 100;
    public const int OpenRequests = 64;
    public const int Runs = 50;

    /// <summary>The free space that packs may not use, so that records can be saved and vaults pruned.</summary>
    public const long DiskReserveBytes = 256 << 20;

    public static readonly TimeSpan MessageInterval = TimeSpan.FromMilliseconds(200);
    public static readonly TimeSpan SnapshotInterval = TimeSpan.FromMinutes(1);

    /// <summary>restic refreshes a lock every five minutes, under a new name.</summary>
    public static readonly TimeSpan LockLifetime = TimeSpan.FromMinutes(30);

    public static long UploadBytes(VaultFileKind kind) =>
        kind switch
        {
            VaultFileKind.Pack => 512 << 20,
            VaultFileKind.Index => 64 << 20,
            VaultFileKind.Snapshot => 1 << 20,
            _ => 4 << 10,
        };

    /// <summary>A quota in bytes alone would let tiny files use up the file system's inodes.</summary>
    public static long Files(long vaultBytes) => 50_000 + (vaultBytes >> 18);
}
