namespace Holdfast.Agent.Resources.Disks;

/// <summary>Recognizes dm-crypt, also below LVM or RAID. Encryption by a storage server is not visible.</summary>
public static class DiskEncryption
{
    /// <summary>Whether a device mapper UUID is that of an encrypting device. cryptsetup also makes others.</summary>
    public static bool IsCrypt(string? uuid) =>
        uuid?.Split('-') is ["CRYPT", not ("VERITY" or "INTEGRITY" or "SUBDEV"), ..];

    /// <param name="sysfs">The device's directory, such as <c>/sys/dev/block/253:0</c>.</param>
    public static bool IsEncrypted(string sysfs)
    {
        var (uuid, lower) = (Path.Join(sysfs, "dm", "uuid"), Path.Join(sysfs, "slaves"));
        return (File.Exists(uuid) && IsCrypt(File.ReadAllText(uuid)))
            || (Directory.Exists(lower) && Directory.EnumerateDirectories(lower).Any(IsEncrypted));
    }
}
