using System.ComponentModel;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.ReplicatedDisks;

namespace Holdfast.Agent.Resources.Drbd.Evidence;

/// <summary>Reads the evidence about a copy from its devices. It writes nothing.</summary>
internal static class CopyReader
{
    /// <exception cref="HoldfastException">Code <c>disk.drbd</c>.</exception>
    public static CopyEvidence Read(DiskReplica copy, int minor)
    {
        var metadata = FindMetadata(copy, minor)
            ?? throw DrbdModule.Failure($"{copy.Metadata ?? copy.Device} has no readable DRBD metadata.");
        var (uuid, journal) = ReadFileSystem(copy.Device);
        return new(uuid, journal, metadata.IsConsistent, metadata.IsAhead) { HasForgotten = metadata.HasForgotten };
    }

    public static DrbdSuperblock? FindMetadata(DiskReplica copy, int minor) =>
        DrbdSuperblock.Find(copy.Metadata ?? copy.Device, isExternal: copy.Metadata is not null, minor);

    public static (string? Uuid, JournalMark? Journal) ReadFileSystem(string device)
    {
        using var reader = new DirectReader(device);
        var header = DiskHeader.Parse(reader.Read(0, 4096));
        try
        {
            return header.FileSystem is null
                ? default
                : (header.Uuid, header.FileSystem == "xfs" ? XfsLog.Read(reader) : Ext4Journal.Read(reader));
        }
        catch (Exception error) when (error is IOException or Win32Exception)
        {
            // The rules treat a journal that cannot be read as no proof.
            return (header.Uuid, null);
        }
    }
}
