using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.Linux.Iscsi;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>
/// A volume that the appliance serves in place of lost storage. A plan contains this record, and the volume's directory
/// keeps it for the failback. It is in use exactly while the cluster's declaration names its <see cref="Url"/>.
/// </summary>
/// <param name="Name">The appliance's role that serves it.</param>
/// <param name="Original">The declaration before this appliance first stood in.</param>
/// <param name="Bytes">The size of the LUN.</param>
internal sealed record StandIn(
    string Name,
    string Directory,
    string Url,
    string ClusterId,
    LayoutVolume Volume,
    DiskDeclaration Original,
    RecoverySnapshot Snapshot,
    long Bytes
)
{
    public const int CurrentVersion = 1;
    public const string ChapUser = "holdfast";

    private const int LongestPrefix = 40;

    public int Version { get; init; } = CurrentVersion;

    /// <summary>Gets the cluster's image jobs that would read the lost disk, and that the recovery pauses.</summary>
    public IReadOnlyList<string> PausedJobs
    {
        get;
        init => field = value ?? [];
    } = [];

    /// <summary>Gets when the appliance continues the chain of image snapshots; null if it does not.</summary>
    public string? BackupSchedule { get; init; }

    /// <summary>Gets the sector size of a LUN that is built from files; null for 512 bytes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? SectorBytes { get; init; }

    /// <summary>Gets the mount points of the role's disks by volume ID, if it has several.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? RoleDisks { get; init; }

    /// <summary>Gets, in a plan, whether the role returns to the copy that a failback has left here.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsResumed { get; init; }

    /// <summary>Gets when the copy that a failback has left here was last written; null if there is none.</summary>
    [JsonIgnore]
    public DateTimeOffset? KeptSince { get; init; }

    /// <summary>Gets whether that copy has all that the failback's target got from the appliance.</summary>
    [JsonIgnore]
    public bool IsKeptWhole { get; init; }

    /// <summary>Gets whether an earlier release has put the image of its files into <see cref="ImageVault"/>.</summary>
    [JsonIgnore]
    public bool HasTemporaryVault { get; init; }

    /// <summary>Gets whether only this record is left, as after <c>holdfast recovery discard</c>.</summary>
    [JsonIgnore]
    public bool IsDiscarded { get; init; }

    [JsonIgnore]
    public bool IsImage => Snapshot.Kind == "image";

    /// <summary>Gets the file system that a file snapshot is restored into.</summary>
    [JsonIgnore]
    public string FileSystem => Volume.FileSystem ?? Volume.Disk?.Content ?? "ext4";

    [JsonIgnore]
    public string? Uuid => Volume.Disk?.Uuid ?? Volume.ExpectedUuid;

    /// <summary>Gets the device that old configuration files name, even if another appliance stood in since.</summary>
    [JsonIgnore]
    public string Replaces => Original.Replaces ?? Original.Device;

    [JsonIgnore]
    public IscsiLun Lun => IscsiLun.Parse(Url)!;

    /// <summary>Gets the name in <c>holdfast recovery list</c>.</summary>
    [JsonIgnore]
    public string Recovery => $"{Name}.lun";

    [JsonIgnore]
    public string BackupJob => $"{Name}-backup";

    [JsonIgnore]
    public string StateDirectory => Path.Join(Directory, "state");

    [JsonIgnore]
    public string SecretFile => Path.Join(Directory, "chap.secret");

    /// <summary>Gets the image that was built from a file snapshot, until the recovery has taken it over.</summary>
    [JsonIgnore]
    public string BuiltDisk => Path.Join(Directory, "disk.img");

    [JsonIgnore]
    public string ImageVault => Path.Join(Directory, "vault");

    public bool Serves(string device) => !IsDiscarded && Url == device;

    /// <summary>
    /// The name differs for each snapshot, so that another recovery never finds this one's overlay. It also differs for
    /// each lost device, so that a node's session with a discarded LUN never continues on older data.
    /// </summary>
    public static string NameOf(string clusterId, LayoutVolume volume, string snapshot)
    {
        var digest = SHA256.HashData(Encoding.UTF8.GetBytes($"{clusterId} {volume.Id} {volume.Device} {snapshot}"));
        var prefix = $"{volume.Role}-{volume.Resource}";
        return $"{prefix[..Math.Min(prefix.Length, LongestPrefix)]}-{Convert.ToHexStringLower(digest, 0, 4)}";
    }

    public static string UrlOf(Appliance appliance, int port, string name) =>
        $"{ServedLun.At(appliance.Address, port, name)}";
}
