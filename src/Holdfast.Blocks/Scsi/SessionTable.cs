using Holdfast.Blocks.State;

namespace Holdfast.Blocks.Scsi;

/// <summary>
/// The sessions of a target, and those that ran out of space. Overwrites succeed on a full disk, and ext4 is damaged if
/// some of its writes fail and later ones succeed. So such a session writes nothing more, as if its power were cut.
/// </summary>
internal sealed class SessionTable(ProblemLog problems)
{
    public const string ReadOnlyCode = "iscsi.session-read-only";

    private readonly Lock _lock = new();
    private readonly HashSet<Nexus> _attached = [];
    private readonly HashSet<string> _readOnlyPorts = [];

    public bool IsEmpty
    {
        get
        {
            lock (_lock)
                return _attached.Count == 0;
        }
    }

    public List<string> ListPorts()
    {
        lock (_lock)
            return [.. _attached.Select(nexus => nexus.Port)];
    }

    public bool IsReadOnly(Nexus nexus)
    {
        lock (_lock)
            return _readOnlyPorts.Contains(nexus.Port);
    }

    public void Attach(Nexus nexus) => Change(() => _attached.Add(nexus));

    public void Detach(Nexus nexus) => Change(() => _attached.Remove(nexus));

    public void MakeReadOnly(Nexus nexus) => Change(() => _readOnlyPorts.Add(nexus.Port));

    /// <summary>Only a logout shows that the mount is gone. An initiator that reconnects still has it.</summary>
    public void LogOut(Nexus nexus) => Change(() => _readOnlyPorts.Remove(nexus.Port));

    private void Change(Func<bool> change)
    {
        lock (_lock)
        {
            if (!change())
                return;
            if (_attached.FirstOrDefault(one => _readOnlyPorts.Contains(one.Port)) is not { } nexus)
            {
                problems.Resolve(ReadOnlyCode);
                return;
            }

            problems.Report(
                new(
                    ErrorKind.Unavailable,
                    ReadOnlyCode,
                    $"A write of {nexus.Port} failed for lack of space, so all its writes now fail.",
                    "Free some space. Then restart the role that uses the disk, or unmount it and log in again."
                )
            );
        }
    }
}
