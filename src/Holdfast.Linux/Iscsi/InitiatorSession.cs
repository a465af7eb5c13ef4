namespace Holdfast.Linux.Iscsi;

/// <summary>A session of the kernel's iSCSI initiator, as sysfs shows it. Reading it sends nothing to the target.</summary>
/// <param name="Interface">The name of the open-iscsi interface that it was opened with.</param>
public sealed record InitiatorSession(string Id, string Interface, string Host, string Port, string Target)
{
    private const string Sessions = "/sys/class/iscsi_session";

    private string DevicePath => $"{Sessions}/session{Id}/device";

    /// <summary>Gets the file through which its SCSI host is told to look for a LUN.</summary>
    internal string ScanFile =>
        Directory.ResolveLinkTarget($"{Sessions}/session{Id}", returnFinalTarget: false)!.FullName.Split('/')
            is [.., var host, _, _, _]
            ? $"/sys/class/scsi_host/{host}/scan"
            : throw new IOException($"The iSCSI session {Id} has no SCSI host.");

    public static IReadOnlyList<InitiatorSession> All() =>
        [
            .. from directory in Children(Sessions, "session*")
            let id = Path.GetFileName(directory)["session".Length..]
            let connection = $"/sys/class/iscsi_connection/connection{id}:0"
            select new InitiatorSession(
                id,
                Read(directory, "ifacename"),
                Read(connection, "persistent_address"),
                Read(connection, "persistent_port"),
                Read(directory, "targetname")
            ),
        ];

    public bool Reaches(IscsiLun lun) => (Host, Port, Target) == (lun.Host, $"{lun.Port}", lun.Target);

    /// <summary>The block devices of one LUN, or of all.</summary>
    public IEnumerable<string> Devices(int? lun = null) =>
        from unit in Units(lun)
        from block in Children(Path.Join(unit, "block"), "*")
        let device = $"/dev/{Path.GetFileName(block)}"
        where File.Exists(device)
        select device;

    internal IEnumerable<string> Units(int? lun) =>
        Children(DevicePath, "target*").SelectMany(target => Children(target, lun is null ? "*:*" : $"*:{lun}"));

    // A session can end at any moment.
    private static string[] Children(string directory, string pattern)
    {
        try
        {
            return Directory.GetDirectories(directory, pattern);
        }
        catch (IOException)
        {
            return [];
        }
    }

    private static string Read(string directory, string attribute)
    {
        try
        {
            return File.ReadAllText(Path.Join(directory, attribute)).Trim();
        }
        catch (IOException)
        {
            return "";
        }
    }
}
