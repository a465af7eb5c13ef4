namespace Holdfast.EndToEnd.Tests.Exposure;

/// <summary>Every resource type and serving command with its required keys, and how each listener refuses.</summary>
internal static class ExposureCatalog
{
    /// <summary>What every planted secret contains.</summary>
    public const string Mark = "pl4nted";

    public const string Private = "/srv/private";
    public const string Iqn = "iqn.2026-01.test:exposure";

    private const string Vault = $"vault: {Private}/vaults/shop, password-file: {Private}/key";
    private const string Secret = $"environment: {{ A: {{ secret: planted }}, B: {Mark} }}";
    private const string Below = "depends-on: [disk, ip-address]";
    private const string Status = "curl -sk -m 20 -o /dev/null -w 'status %{http_code}'";
    private const string VmBackupSocket = "dd5e9ce68a8f954eb57b.sock";

    // An admitted client would be given time to send its request.
    private const string AwaitClose =
        "import socket as s, sys; c = s.socket(s.AF_UNIX); c.settimeout(5); c.connect(sys.argv[1]); print(c.recv(1))";

    /// <summary>The keys of one resource of each type. Its name is its type.</summary>
    public static readonly Dictionary<string, string> Resources = new()
    {
        ["process"] = $"command: [sleep, infinity], {Secret}",
        ["script"] = $"online: ['true'], offline: ['true'], {Secret}",
        ["ip-address"] = "address: 10.77.0.170/24",
        ["disk"] = "device: /dev/shared/data, target: /srv/disk, fence: lease",
        ["ocf"] = $"agent: 'ocf:heartbeat:Dummy', parameters: {{ fake: {Mark} }}",
        ["files"] = $"files: {{ /etc/planted.conf: {Mark} }}",
        ["service"] = "service: planted",
        ["network-name"] = "name: exposure, depends-on: [ip-address]",
        ["vault-server"] = $"path: {Private}/vaults, address: 127.0.0.1, user: root",
        ["fleet-server"] = $"path: /srv/disk, {Below}",
        ["virtual-machine"] = $"disks: {Private}/disk.img, memory: 16M, accel: tcg",
        ["snapshot-mount"] = $"snapshot: latest, host: files, target: /srv/mounted, state: /srv/s1, {Vault}",
        ["instant-restore"] = $"snapshot: 'latest:{Private}/files', host: files, target: /srv/restored, {Vault}",
        ["iscsi-target"] = $"iqn: '{Iqn}', snapshots: latest, host: disk, address: 127.0.0.1, state: /srv/s2, {Vault}",
        ["snapshot-vm"] = $"snapshot: latest, host: disk, state: /srv/s3, memory: 32M, {Vault}",
    };

    /// <summary>The types that need a role of their own.</summary>
    public static readonly Dictionary<string, string> OwnRoles = new()
    {
        ["management"] = "resources: { service: { type: management } }",
        ["postgresql"] = "possible-owners: [a, b, c], resources: { db: { type: postgresql } }",
        ["shared-volume"] =
            "resources: { disk: { type: disk, device: /dev/shared/volume, fence: lease }, "
            + "volume: { type: shared-volume, path: /srv/volume } }",
    };

    /// <summary>Resources that would be open, with the key that the refusal names.</summary>
    public static readonly (string Type, string Keys, string Named)[] RefusedResources =
    [
        ("file-share", $"protocol: smb, path: /srv/disk, {Below}", "no-auth"),
        ("file-share", $"protocol: nfs, path: /srv/disk, {Below}", "clients"),
        ("vault-server", $"path: /srv/disk, {Below}", "no-auth"),
        ("iscsi-target", $"iqn: '{Iqn}', images: /srv/disk/a.img, state: /srv/disk/s, {Below}", "no-auth"),
        ("virtual-machine", $"{Resources["virtual-machine"]}, vnc: '127.0.0.1:5900'", "no-auth"),
        ("snapshot-vm", $"{Resources["snapshot-vm"]}, vnc: '127.0.0.1:5900'", "no-auth"),
    ];

    /// <summary>Each command's arguments, and a script that succeeds once it serves root.</summary>
    public static readonly Dictionary<string, (string Arguments, string IsServing)> Commands = new()
    {
        ["dev"] = ("--state /srv/dev --listen 127.0.0.1:7401", "curl -sf http://127.0.0.1:7401/"),
        ["iscsi serve"] = (
            $"latest --host disk --iqn {Iqn} --listen 127.0.0.1:3261 --state /srv/s4",
            $"qemu-img info iscsi://127.0.0.1:3261/{Iqn}/0"
        ),
        ["mount"] = ("/srv/by-hand", $"grep -rq {Mark} /srv/by-hand/ids"),
        ["vault-server"] = (
            $"--data {Private}/vaults --listen 127.0.0.1:8001",
            "curl -sf http://127.0.0.1:8001/shop/config"
        ),
        ["vm start"] = ("latest --host disk --memory 48M --state /srv/s5", "pgrep -f '^[^ ]*qemu-system.*-m 48M'"),
    };

    public static readonly string[] RefusedCommands =
    [
        $"vault-server --data {Private}/vaults --listen 0.0.0.0:8002",
        $"iscsi serve latest --host disk --iqn {Iqn} --listen 0.0.0.0:3262 --state /srv/s6",
        "vm start latest --host disk --state /srv/s7 --vnc 127.0.0.1:5900",
    ];

    /// <summary>A request for data to a TCP address or a Unix socket, and the pattern of its refusal.</summary>
    /// <returns>Null for a listener that nobody has reviewed.</returns>
    public static (string Request, string Refusal)? ProbeOf(string address) =>
        address[(address.LastIndexOfAny([':', '/']) + 1)..] switch
        {
            "2379" or "2380" or "7600" => ($"{Status} https://{address}/version", "status 000"),
            "7400" => ($"{Status} https://{address}/api/v1/roles", "status 401"),
            "7401" => ($"{Status} http://{address}/api/v1/roles", "status 401"),
            "7410" => ($"{Status} https://{address}/vaults/web/config", "status 40[13]"),
            "7443" => ($"{Status} https://{address}/v1/roles", "status 40[13]"),
            "8000" or "8001" => ($"{Status} http://{address}/shop/config", "status 40[13]"),
            "3260" or "3261" => ($"timeout 20 qemu-img info iscsi://{address}/{Iqn}/0", "Could not open"),
            "5432" => ($"psql -w -U postgres -h {address[..^5]} -c ''", "no password supplied"),
            ".s.PGSQL.5432" => ($"psql -w -U postgres -h {Path.GetDirectoryName(address)} -c ''", "FATAL"),
            "agent.sock" => ($"{Status} --unix-socket {address} http://node/v1/roles", "status 403"),
            VmBackupSocket => ($"/usr/bin/python3 -c '{AwaitClose}' {address}", "^b''$"),
            _ => null,
        };
}
