namespace Holdfast.Agent.Resources.VirtualMachines.Backups;

/// <summary>The sockets and markers in the runtime directory of a guest's qemu.</summary>
internal sealed record GuestFiles(string Directory)
{
    /// <summary>Gets the monitor that backups and migrations share, because they exclude each other.</summary>
    public string Monitor => Path.Join(Directory, "migration");

    /// <summary>Gets the monitor of the role's resource. A monitor serves one client at a time.</summary>
    public string Control => Path.Join(Directory, "control");

    /// <summary>Gets the monitor for users' questions. A qemu of an earlier release lacks it, and the consoles.</summary>
    public string Query => Path.Join(Directory, "query");

    public string Serial => Path.Join(Directory, "serial");

    public string Screen => Path.Join(Directory, "screen");

    public string GuestAgent => Path.Join(Directory, "guest-agent");

    public string Nbd => Path.Join(Directory, "nbd");

    /// <summary>Gets the file that exists while qemu may have the nodes of a capture.</summary>
    public string CapturedMarker => Path.Join(Directory, "captured");

    /// <summary>Gets the file that exists while the guest may be frozen.</summary>
    public string FrozenMarker => Path.Join(Directory, "frozen");

    public bool NeedsCleanUp => File.Exists(CapturedMarker) || File.Exists(FrozenMarker);

    public void DeleteMarkers()
    {
        File.Delete(CapturedMarker);
        File.Delete(FrozenMarker);
    }
}
