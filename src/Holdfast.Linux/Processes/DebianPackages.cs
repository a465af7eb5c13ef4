namespace Holdfast.Linux.Processes;

/// <summary>The Debian and Ubuntu packages of optional programs, for the error when one is missing.</summary>
public static class DebianPackages
{
    /// <summary>Returns "Install the package NAME", without a period.</summary>
    public static string InstallHint(string program) =>
        Path.GetFileName(program) is var name && Of(name) is { } package
            ? $"Install the package {package}"
            : $"Install the package that provides {name}";

    private static string? Of(string program) =>
        program switch
        {
            "btrfs" => "btrfs-progs",
            "lvs" or "lvcreate" or "lvremove" => "lvm2",
            "rear" => "rear",
            "sfdisk" => "fdisk",
            "mke2fs" => "e2fsprogs",
            "grub-mkimage" => "grub-pc-bin",
            "blkid" or "findmnt" or "lsblk" => "util-linux",
            "mariadb" or "mariadb-check" or "mariadb-dump" => "mariadb-client",
            "mariadb-backup" or "mbstream" => "mariadb-backup",
            "mariadbd" => "mariadb-server",
            "psql" or "pg_dump" or "pg_dumpall" or "pg_restore" or "pg_basebackup" or "pg_receivewal" =>
                "postgresql-client",
            "postgres" or "initdb" or ['p', 'g', '_', ..] => "postgresql",
            _ => null,
        };
}
