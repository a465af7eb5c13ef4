using System.Text;
using Holdfast.Linux.Files;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>An empty file whose extended attributes hold records of fixed sizes.</summary>
/// <remarks>
/// Unlike file data, attributes go through the journal of ext4 and XFS. A record is therefore atomic and ordered with
/// the changes that it describes, and one commit makes both durable. Replacing one needs no free space.
/// </remarks>
internal sealed class StateFile(BackingHandle file, DiskHealth health) : IDisposable
{
    public static StateFile Open(BackingHandle directory, string name, DiskHealth health)
    {
        var terminated = Encoding.ASCII.GetBytes($"{name}\0");
        if (directory.Find(terminated, LibC.ReadOnly) is { } existing)
            return new(existing, health);
        directory.MakeNode(terminated, DirectoryCalls.RegularFile | 0x180);
        return new(directory.Find(terminated, LibC.ReadOnly) ?? throw new FuseException(Errno.NoSuchFile), health);
    }

    public bool TryLock() => AdvisoryLock.TryAcquire(file, "the volume's state");

    public T? Read<T>(string name)
        where T : unmanaged => file.GetXattr(Key(name)) is { } value ? Wire.Read<T>(value) : null;

    public void Write<T>(string name, T record)
        where T : unmanaged => health.Require(() => file.SetXattr(Key(name), Wire.Bytes(record), 0));

    /// <summary>Writes a record that the volume can do without. Returns false if the disk is full.</summary>
    public bool TryAdd<T>(string name, T record)
        where T : unmanaged
    {
        try
        {
            file.SetXattr(Key(name), Wire.Bytes(record), 0);
            return true;
        }
        catch (FuseException error) when (error.Number == Errno.NoSpace)
        {
            return false;
        }
    }

    /// <summary>
    /// Makes the last record durable, and with it every earlier change of metadata in the file system.
    /// </summary>
    public void Commit() => health.Require(() => file.Sync(dataOnly: false));

    public void Dispose() => file.Dispose();

    private static byte[] Key(string name) => Encoding.ASCII.GetBytes($"trusted.{name}");
}
