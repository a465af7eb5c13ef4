using Holdfast.Cluster.ReplicatedDisks;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>What a node found out about the devices of a new copy.</summary>
/// <param name="Copy">The copy, with device paths that survive a reboot where there are such.</param>
/// <param name="Bytes">The usable size.</param>
/// <param name="Uuid">The UUID of the file system to adopt.</param>
internal sealed record ReplicaSurvey(DiskReplica Copy, long Bytes, int SectorBytes, string? Uuid);
