namespace Holdfast.Contracts.Helpers.VirtualMachines;

/// <summary>A VM role whose files a backup job may meet.</summary>
/// <param name="Disks">Its disk files, in boot order.</param>
/// <param name="Socket">Where the agent of the job's node accepts a <see cref="VmBackupRequest"/>.</param>
public sealed record AssignedVm(string Role, IReadOnlyList<string> Disks, string? UefiVariables, string Socket);
