using System.Text;
using Holdfast.Linux.Native;
using Holdfast.Protection.Machines;

namespace Holdfast.Blocks.Machines;

/// <summary>The files in which a machine's disk differs from its backup.</summary>
internal static class GuestFiles
{
    private const string Crypttab = "/etc/crypttab";
    private const string LinkDirectory = "/etc/systemd/network";
    private const string LinkPrefix = "10-holdfast-";

    public static async Task WriteAsync(
        string root,
        MachineSnapshot machine,
        BootConfiguration boot,
        Guid uuid,
        CancellationToken cancellationToken
    )
    {
        var drivers = await DriverInitrd.FindAsync(machine, boot, cancellationToken);
        Write(root, $"{DiskFormat.GrubDirectory}/grub.cfg", boot.ToGrub(uuid, addsDrivers: drivers is not null));
        if (drivers is not null)
        {
            var archive = await drivers.BuildAsync(cancellationToken);
            await File.WriteAllBytesAsync(RestoredPath.Of(root, DriverInitrd.Location), archive, cancellationToken);
        }

        var fstab = await machine.ReadTextAsync(Fstab.Path, cancellationToken) ?? "";
        Write(root, Fstab.Path, Fstab.ForSingleDisk(fstab, machine.Description, uuid));
        if (await machine.ReadTextAsync(Crypttab, cancellationToken) is { } crypttab)
            Write(root, Crypttab, string.Concat(crypttab.Split('\n').Select(line => $"# {line}\n")));

        if (UsesSelinux(await machine.ReadTextAsync("/etc/selinux/config", cancellationToken)))
            RequestLabels(root);

        // A virtual card with an original's MAC address gets its name, and so its settings.
        var links = Directory.CreateDirectory(RestoredPath.Of(root, LinkDirectory));
        foreach (var stale in links.GetFiles($"{LinkPrefix}*.link"))
            stale.Delete();
        foreach (var (number, card) in machine.Description.Interfaces.Where(card => card.Physical).Index())
        {
            Write(
                root,
                $"{LinkDirectory}/{LinkPrefix}{number}.link",
                $"[Match]\nPermanentMACAddress={card.Mac}\n\n[Link]\nName={card.Name}\n"
            );
        }
    }

    internal static bool UsesSelinux(string? config) =>
        config
            ?.Split('\n', StringSplitOptions.TrimEntries)
            .LastOrDefault(line => line.StartsWith("SELINUX=", StringComparison.Ordinal))
            is { } mode
        && !mode.Contains("disabled", StringComparison.OrdinalIgnoreCase);

    /// <summary>Only the guest's policy knows the labels, so its first boot sets all but the root's.</summary>
    internal static unsafe void RequestLabels(string root)
    {
        Write(root, "/.autorelabel", "");
        var label = "system_u:object_r:root_t:s0\0"u8;
        fixed (
            byte* path = Encoding.UTF8.GetBytes($"{root}/.\0"),
                name = "security.selinux\0"u8,
                value = label
        )
            _ = LibC.lsetxattr(path, name, value, (nuint)label.Length, 0); // A host with another policy refuses it.
    }

    private static void Write(string root, string path, string text)
    {
        var file = RestoredPath.Of(root, path);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text);
    }
}
