using System.Security.Cryptography;
using System.Text;
using Holdfast.Lab.Linux;

namespace Holdfast.Lab.Guests;

/// <summary>Creates disks of a small Debian that can run Holdfast. It needs root, mmdebstrap and grub-pc-bin.</summary>
/// <remarks>Its kernel has drivers only for virtio disks and network cards.</remarks>
public static class DebianGuest
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(30);
    private static readonly string[] Resources = ["debian-root.sh", "guest-disk.sh", "holdfast.service"];

    /// <summary>Writes a bootable raw disk. The Debian root for each set of packages is downloaded only once.</summary>
    /// <param name="path">The new file.</param>
    /// <param name="hostname">The guest's host name.</param>
    /// <param name="program">The built <c>dist/holdfast</c>. Roots are cached in <c>artifacts/guests</c> beside <c>dist</c>.</param>
    /// <param name="packages">Further Debian packages.</param>
    public static async Task CreateDiskAsync(string path, string hostname, string program, params string[] packages)
    {
        var dist = Path.GetDirectoryName(Path.GetFullPath(program))!;
        var cache = Directory.CreateDirectory(Path.Join(dist, "../artifacts/guests")).FullName;
        var scripts = Directory.CreateTempSubdirectory("holdfast-guest-");
        try
        {
            foreach (var name in Resources)
            {
                await using var file = File.Create(Path.Join(scripts.FullName, name));
                await typeof(DebianGuest).Assembly.GetManifestResourceStream(name)!.CopyToAsync(file);
            }

            var recipe = Path.Join(scripts.FullName, "debian-root.sh");
            var digest = SHA256.HashData(
                Encoding.UTF8.GetBytes(await File.ReadAllTextAsync(recipe) + string.Join(' ', packages))
            );

            // An archive, because ./test gives everything in artifacts to the owner of the checkout.
            var archive = Path.Join(cache, $"debian-{Convert.ToHexStringLower(digest)[..12]}.tar");
            var root = Path.Join(scripts.FullName, "root");
            const string Fetch = """
                archive=$1 recipe=$2 root=$3; shift 3
                if [ -e "$archive" ]; then mkdir "$root"; exec tar --xattrs --numeric-owner -C "$root" -xpf "$archive"; fi
                bash "$recipe" "$root" "$@"
                tar --xattrs --numeric-owner -C "$root" -cf "$archive.new" .
                mv "$archive.new" "$archive"
                """;
            await RunAsync(["chmod", "755", scripts.FullName]); // apt downloads as its own account.
            await RunAsync(["flock", cache, "sh", "-ec", Fetch, "sh", archive, recipe, root, .. packages]);
            await RunAsync([
                "unshare",
                "--mount",
                "bash",
                Path.Join(scripts.FullName, "guest-disk.sh"),
                root,
                dist,
                path,
                hostname,
            ]);
        }
        finally
        {
            await RunAsync(["rm", "-rf", "--one-file-system", scripts.FullName]);
        }
    }

    private static async Task RunAsync(string[] command)
    {
        var result = await Command.TryRunAsync(command, Limit, CancellationToken.None);
        if (result.ExitCode != 0)
            throw new InvalidOperationException($"Creating the guest failed with {result.ExitCode}: {result.Output}");
    }
}
