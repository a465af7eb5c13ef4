using System.Text.Json.Serialization;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.Recoveries;

/// <summary>Starts a recovery in a new role that only <paramref name="Node"/> can own.</summary>
/// <param name="Vault">The name or location of a registered vault.</param>
/// <param name="Snapshot">The snapshot's ID; for an instant restore, optionally followed by <c>:DIR</c>.</param>
/// <param name="Database">The database of an instant restore, instead of a snapshot.</param>
/// <param name="Name">The role's name. The default is the kind and a random suffix.</param>
/// <param name="Target">The directory of an instant restore (required) or of a mount.</param>
/// <param name="StateDirectory">Where overlays are stored on the node. An instant restore uses its target.</param>
/// <param name="Inside">Whether a mount shows the file systems in an image.</param>
/// <param name="ImageFormat">raw, qcow2, vmdk, vhdx or vhd, if the backup of an image recorded no format.</param>
/// <param name="OwnershipByName">
/// For an instant restore of files: whether owners go by name, or keep their numbers.
/// </param>
/// <param name="ReplaceSource">Whether a PostgreSQL among those files keeps its links and settings.</param>
public sealed record StartRecoveryRequest(
    RecoveryKind Kind,
    string Vault,
    string Node,
    string? Snapshot = null,
    DatabaseWanted? Database = null,
    string? Name = null,
    string? Target = null,
    string? StateDirectory = null,
    bool Inside = false,
    IscsiTargetRequest? Iscsi = null,
    VirtualMachineRequest? Vm = null,
    string? ImageFormat = null,
    bool? OwnershipByName = null,
    bool ReplaceSource = false
);

/// <param name="Address">The default is the node's address.</param>
/// <param name="ChapSecretFile">A file on the node. The secret itself never passes through the API.</param>
public sealed record IscsiTargetRequest(
    string? Address = null,
    int? Port = null,
    string? Iqn = null,
    string? ChapUser = null,
    string? ChapSecretFile = null,
    IReadOnlyList<string>? AllowInitiators = null,
    bool NoAuth = false
);

/// <summary>The keys of the same names of the resource type <c>snapshot-vm</c>.</summary>
public sealed record VirtualMachineRequest(
    string? Firmware = null,
    string? Memory = null,
    int? Cpus = null,
    string? Network = null
);

/// <param name="Recovery">The ID of the new recovery.</param>
public sealed record RecoveryStarted(string Recovery, string Role, string Message);

/// <param name="Format">raw, qcow2, vhdx, vmdk, or vmdk-stream for ESXi.</param>
/// <param name="Target">A new file on the node.</param>
/// <param name="ImageFormat">raw, qcow2, vmdk, vhdx or vhd, if the backup of the image recorded no format.</param>
public sealed record ExportRequest(
    string Vault,
    string Snapshot,
    string Node,
    string Format,
    string Target,
    string? ImageFormat = null
);

/// <param name="Operation">The run's ID in the history.</param>
public sealed record ExportStarted(string Operation, string Job, string Message);

/// <param name="DiscardChanges">Confirms that changes are deleted. Required unless there are known to be none.</param>
/// <param name="KeepPin">Leaves the pin in the vault, for a vault that cannot be reached.</param>
/// <param name="Force">Discards an iSCSI target although an initiator is logged in or holds a reservation.</param>
public sealed record DiscardRecoveryRequest(
    bool DiscardChanges = false,
    bool KeepPin = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool Force = false
);

/// <summary>Types <paramref name="Text"/>, then presses <paramref name="Keys"/> such as ctrl-alt-delete.</summary>
public sealed record SendKeysRequest(string? Text = null, IReadOnlyList<string>? Keys = null);

/// <param name="Disk">The LUN, or the disk of a virtual machine, from 0.</param>
/// <param name="ContinueChain">Whether the snapshot counts as the original volume's next backup.</param>
public sealed record BackupDiskRequest(int Disk = 0, bool ContinueChain = false);

/// <param name="Target">The absolute path of a device or file on the recovery's node.</param>
public sealed record MirrorDiskRequest(string Target, int Disk = 0, bool Overwrite = false);

/// <param name="Cancel">Whether the disk continues on its overlay instead of on the target.</param>
public sealed record FinishMirrorRequest(int Disk = 0, bool Cancel = false);
