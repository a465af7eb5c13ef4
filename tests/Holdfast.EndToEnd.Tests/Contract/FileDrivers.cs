namespace Holdfast.EndToEnd.Tests.Contract;

/// <summary>The drivers of files, disks, images, a VM and the manifest.</summary>
internal static class FileDrivers
{
    private const string Sleep = "service: { type: process, command: [/usr/bin/sleep, infinity], user: nobody }";

    public static IEnumerable<ItemDriver> All =>
        [
            Manifest,
            Directory("Directory on a node", "/srv/local", "node: $NODE"),
            Directory("Directory of a role", "/srv/files/letters", "with: files") with
            {
                Disk = ("files", 64),
                Create = $"{RoleWithDisk("files")}; mkdir /srv/files/letters",
            },
            Directory("Directory that all nodes share", "/opt/beats/share"),
            Directory("Files of the system, such as / or /etc", "/etc/contract", "node: $NODE"),
            Dump,
            Volume("Volume of a node", "volume", "ext4", "volume:/srv/volume", "volume: /srv/volume, node: $NODE"),
            Volume("Data volumes of a node", "data", "ext2", "node:", "node: $NODE, file-systems: [ext2]"),
            Disk("Disk of a role", "archive", RoleWithDisk("archive")),
            Disk("Shared volume", "projects", SharedVolume("projects")),
            VirtualMachine,
            Image("Image file", "image:/srv/disk.raw", "/srv/disk.raw") with
            {
                Create = "truncate -s 1M /srv/disk.raw",
            },
            Image("Image of another device", "image:/dev/shared/raw", "/dev/shared/raw") with
            {
                Create = "dd if=/dev/zero of=/dev/shared/raw bs=1M count=1 conv=fsync",
            },
        ];

    // The value is in the command of a stopped role.
    private static ItemDriver Manifest =>
        new("Cluster manifest", "cluster:", "cluster: '*'")
        {
            Write = Apply(
                """
                marker:
                  desired: offline
                  resources: { service: { type: process, command: [/bin/echo, $VALUE], user: nobody } }
                """
            ),
            Read = "holdfast role show marker --json | jq -r .declaration | grep -o 'value-[0-9a-f]*'",
            Restore = """
                holdfast restore $SNAPSHOT --target $TARGET >&2
                jq -r .configuration $(find $TARGET -name manifest.json) | base64 -d | grep -o 'value-[0-9a-f]*'
                """,
            Recover = "holdfast cluster restore --vault $HOLDFAST_VAULT --yes",
        };

    private static ItemDriver Dump =>
        Directory("Dump that a pre-command writes", "/srv/dump", "with: wiki") with
        {
            Policy = ContractPolicies.Dumps,
            Create = $"mkdir /srv/dump /srv/wiki; {Role("wiki", Sleep)}",
            Write = "echo $VALUE >/srv/wiki/value",
            Read = "cat /srv/wiki/value",
            Recover = null,
            AfterRebuild = """
                [ "$(holdfast role show wiki --json | jq -r .summary.state)" = offline ]
                mkdir /srv/wiki; cp /srv/dump/value /srv/wiki; holdfast role start wiki --wait
                """,
        };

    // The boot sector halts. The value is in the second sector.
    private static ItemDriver VirtualMachine
    {
        get
        {
            var image = Image("VM on a shared volume", "shared-volume:vms/", "/srv/vms/guest.raw");
            return image with
            {
                Item = "shared-volume: vms/disk",
                Disk = ("vms", 64),
                Create = $$"""
                    {{SharedVolume("vms")}}
                    cd /srv/vms
                    printf '\xf4\xeb\xfd' >guest.raw
                    truncate -s 510 guest.raw; printf '\x55\xaa' >>guest.raw; truncate -s 1M guest.raw
                    {{Apply(
                        """
                        guest:
                          possible-owners: [a]
                          shared-volumes: [vms]
                          resources:
                            vm: { type: virtual-machine, disks: /srv/vms/guest.raw, memory: 16M, cpus: 1, accel: tcg,
                              stop-timeout: 1s }
                        """
                    )}}
                    """,
                Write = $"holdfast role stop guest --wait; {image.Write}; holdfast role start guest --wait",
                Read = $"{IsOnline("guest")}; {image.Read}",
                Restore = $"holdfast restore $SNAPSHOT:/srv/vms --target $TARGET >&2; {Sector("$TARGET/guest.raw")}",
                Recover = """
                    echo newer >/srv/vms/neighbor; sync /srv/vms/neighbor
                    holdfast recover volume guest --snapshot $SNAPSHOT --yes
                    grep -x newer /srv/vms/neighbor
                    """,
            };
        }
    }

    public static ItemDriver Directory(string form, string path, string place = "") =>
        new(form, $"tree:{path}", $"directory: {path}, {place}")
        {
            Create = $"mkdir {path}",
            Write = $"mkdir -p {path}; echo $VALUE >{path}/value; sync {path}/value",
            Read = $"cat {path}/value",
            Restore = $"holdfast restore $SNAPSHOT:{path} --target $TARGET >&2; cat $TARGET/value",
            Recover = $"holdfast restore $SNAPSHOT:{path} --target {path} --yes",
        };

    public static ItemDriver Image(string form, string key, string path) =>
        new(form, key, $"image: {path}, node: $NODE")
        {
            Write = $"printf %s $VALUE | dd of={path} bs=512 seek=1 conv=notrunc,sync,fsync",
            Read = Sector(path),
            Restore = $"holdfast restore $SNAPSHOT --target $TARGET >&2; {Sector("$TARGET")}",
            Recover = $"holdfast restore $SNAPSHOT --target {path} --yes",
        };

    public static string Sector(string path) => $@"dd if={path} bs=512 skip=1 count=1 | tr -d '\0'";

    /// <summary>Returns the script that declares a role on node a, with the resources of a flow map.</summary>
    public static string Role(string name, string resources) =>
        Apply($$"""{{name}}: { possible-owners: [a], resources: { {{resources.ReplaceLineEndings(" ")}} } }""");

    public static string DiskOf(string role) =>
        $"disk: {{ type: disk, device: /dev/shared/a-{role}, target: /srv/{role}, fence: lease }}";

    private static string RoleWithDisk(string name) => Role(name, DiskOf(name));

    private static string Apply(string role) =>
        $"echo \"roles:\n  {role.ReplaceLineEndings("\n  ")}\" | holdfast apply -f - --wait";

    private static string IsOnline(string role) =>
        $"[ \"$(holdfast role show {role} --json | jq -r .summary.state)\" = online ]";

    // Each volume takes the first free port, so they are created in turn.
    private static string SharedVolume(string name) =>
        $"flock /run/volumes.lock holdfast volume create {name} --device /dev/shared/a-{name} --path /srv/{name} "
        + "--nodes a --fence lease --wait";

    private static ItemDriver Disk(string form, string role, string create) =>
        Directory(form, $"/srv/{role}") with
        {
            Key = $"shared-volume:{role}/",
            Item = $"shared-volume: {role}/disk",
            Disk = (role, 64),
            Create = create,
            Recover = $"holdfast recover volume {role} --yes",
        };

    private static ItemDriver Volume(string form, string name, string type, string key, string item)
    {
        var device = $"/dev/shared/$NODE-{name}";
        var mount = $"mkdir /srv/{name}; mkfs.{type} -qF {device}; mount -t {type} {device} /srv/{name}";
        return Directory(form, $"/srv/{name}") with
        {
            Key = key,
            Item = item,
            LocalDisk = name,
            Create = mount,
            BeforeRebuild = mount,
        };
    }
}
