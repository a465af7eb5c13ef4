using System.Globalization;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Names;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Resources.Shares;

/// <summary>What the servers are told. Every value was checked to be free of their syntax.</summary>
internal static class ShareConfiguration
{
    /// <summary>
    /// For NFS-Ganesha (ganesha-config(8)). Clients take up what they had open within the grace period, from the record in the state folder,
    /// which moves with the disk; and only from a server that calls itself the same, wherever it runs.
    /// It caches neither attributes nor directories: it would not see what Samba or a local program writes.
    /// Version 6 exits without CAP_SYS_RESOURCE unless Allow_Set_Io_Flusher_Fail is set; version 4 warns of that key.
    /// </summary>
    public static string Ganesha(RoleSpec role, ResourceSpec resource) => string.Create(CultureInfo.InvariantCulture, $$"""
        NFS_CORE_PARAM { Protocols = 4; NFS_Port = {{FileShareType.PortOf(resource)}}; Bind_addr = {{NetworkNameType.AddressesOf(role, resource)[0]}}; Enable_NLM = false; Enable_RQUOTA = false; Enable_UDP = false;
            Allow_Set_Io_Flusher_Fail = true; }
        NFSv4 { Grace_Period = 15; Lease_Lifetime = 10; RecoveryBackend = fs; RecoveryRoot = "{{FileShareType.StateOf(role, resource)}}"; Minor_Versions = 0, 1, 2; Server_Scope = "{{role.Name}}-{{resource.Name}}"; Server_Owner = "{{role.Name}}-{{resource.Name}}"; Only_Numeric_Owners = true; }
        MDCACHE { Dir_Chunk = 0; }
        EXPORT_DEFAULTS { Access_Type = None; Attr_Expiration_Time = 0; }
        EXPORT {
            Export_Id = 1; Path = "{{resource.RequiredText("path")}}"; Pseudo = "/{{FileShareType.ShareOf(resource)}}"; Protocols = 4; Transports = TCP; SecType = sys; Squash = Root_Squash; Anonymous_Uid = 65534; Anonymous_Gid = 65534; Access_Type = None;
            CLIENT { Clients = {{string.Join(", ", resource.List("clients"))}}; Access_Type = {{(IsReadOnly(resource) ? "RO" : "RW")}}; }
            FSAL { Name = VFS; }
        }
        LOG { Default_Log_Level = EVENT; }

        """);

    /// <summary>For Samba (smb.conf(5)). What a client was told is written is written: the disk may change hands at any moment.</summary>
    /// <param name="runDirectory">A folder for what need not be remembered.</param>
    public static string Samba(RoleSpec role, ResourceSpec resource, string hostName, string runDirectory)
    {
        var state = FileShareType.StateOf(role, resource);
        var users = resource.List("users");
        return string.Create(CultureInfo.InvariantCulture, $"""
            [global]
            server role = standalone server
            netbios name = {(hostName.Length > 15 ? hostName[..15] : hostName)}
            disable netbios = yes
            smb ports = {FileShareType.PortOf(resource)}
            interfaces = {string.Join(' ', NetworkNameType.AddressesOf(role, resource))}
            bind interfaces only = yes
            passdb backend = tdbsam:{state}/passdb.tdb
            private dir = {state}
            state directory = {state}
            lock directory = {runDirectory}
            cache directory = {runDirectory}
            pid directory = {runDirectory}
            ncalrpc dir = {runDirectory}/ncalrpc
            log file = {runDirectory}/log
            logging = file
            load printers = no
            printcap name = /dev/null
            server min protocol = SMB2
            map to guest = {(users.IsEmpty ? "bad user" : "never")}
            guest account = nobody
            [{FileShareType.ShareOf(resource)}]
            path = {resource.RequiredText("path")}
            read only = {(IsReadOnly(resource) ? "yes" : "no")}
            {(users.IsEmpty ? OfEverybody : $"valid users = {string.Join(' ', users)}")}
            strict sync = yes
            sync always = yes
            veto files = /.holdfast-share/.holdfast/{(IsOnSharedVolume(role, resource) ? NoClientCaching : "")}

            """);
    }

    /// <summary>Who gives no name is nobody when a file is made, but not its owner when it is opened again (their security identifiers differ): so everybody may write it.</summary>
    private const string OfEverybody = "guest ok = yes\nforce create mode = 0666\nforce directory mode = 0777";

    /// <summary>Only Samba itself breaks oplocks and leases, so a client would miss what other nodes write.</summary>
    private const string NoClientCaching = "\noplocks = no\nlevel2 oplocks = no\n[global]\nsmb2 leases = no";

    private static bool IsOnSharedVolume(RoleSpec role, ResourceSpec resource) =>
        !role.SharedVolumes.IsEmpty && RoleDisks.Find(role, resource, resource.RequiredText("path")) is null;

    private static bool IsReadOnly(ResourceSpec resource) => resource.Text("read-only") is "yes";
}
