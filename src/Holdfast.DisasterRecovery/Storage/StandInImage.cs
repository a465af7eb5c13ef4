using System.ComponentModel;
using Holdfast.Cluster.Roles;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Linux.Mounts;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>
/// Turns a file snapshot into an image snapshot in the volume's own vault, because only a disk that is based on a
/// snapshot can be mirrored back (ADR 91).
/// </summary>
internal sealed class StandInImage(DisasterRecoveryContext context, StandIn standIn)
{
    // The password is random, so stretching it would only delay each start.
    private static readonly ScryptParameters KeyDerivation = new(1024, 8, 1);

    private string Work => Path.Join(standIn.Directory, "work");

    private string Image => Path.Join(Work, "disk.img");

    private string MountPoint => Path.Join(Work, "mount", Path.GetFileName(standIn.Volume.Path));

    private bool IsStored =>
        new DirectoryInfo(Path.Join(standIn.ImageVault, "snapshots")) is { Exists: true } snapshots
        && snapshots.EnumerateFiles().Any(file => file.Name.All(char.IsAsciiHexDigitLower));

    public async Task EnsureAsync(Snapshot snapshot, CancellationToken cancellationToken)
    {
        try
        {
            Delete(Work);
            if (IsStored)
                return;
            Delete(standIn.ImageVault);
            await RestoreAsync(snapshot, cancellationToken);
            await StoreAsync(cancellationToken);
            Delete(Work);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or Win32Exception)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.appliance-file",
                $"The image of {standIn.Volume.Id} cannot be created in {Work}: {error.Message}",
                "It needs root, loop devices, free space and a file system with direct I/O.",
                error
            );
        }
    }

    private void Delete(string directory)
    {
        Unmount(); // After a kill.
        if (Directory.Exists(directory))
            Directory.Delete(directory, recursive: true);
    }

    private void Unmount()
    {
        if (MountTable.At(MountPoint) is { } mount)
            DetachedMount.TryDetach(mount);
    }

    private async Task RestoreAsync(Snapshot snapshot, CancellationToken cancellationToken)
    {
        var (volume, type) = (standIn.Volume, standIn.FileSystem);
        Directory.CreateDirectory(MountPoint);
        using (var image = File.Create(Image))
            image.SetLength(standIn.Bytes);
        var format = new WriteBackOrder(volume.Resource, "", "", snapshot.LastingId, volume.Path, Image, standIn.Bytes)
        {
            FileSystem = type,
            Uuid = volume.Disk?.Uuid ?? volume.ExpectedUuid,
            Label = volume.Disk?.Label,
        };
        await FileSystems.CreateAsync(format, cancellationToken);
        using var loop = LoopDevice.Attach(Image, 0, standIn.Bytes);
        using var mount = DetachedMount.Create(type, [$"source={loop.Path}"], readOnly: false);
        mount.Attach(MountPoint);
        try
        {
            await RestoreFilesAsync(snapshot, cancellationToken);

            // Unlike an unmount, this writes everything even if a new namespace has copied the mount.
            DetachedMount.MakeReadOnly(MountPoint);
        }
        finally
        {
            Unmount();
        }
    }

    // As an entry of its parent, so that the volume's root gets its owner and mode too.
    private async Task RestoreFilesAsync(Snapshot snapshot, CancellationToken cancellationToken)
    {
        var (vault, path) = (context.Vault, standIn.Volume.Path);
        FileIssue? first = null;
        var request = new RestoreRequest
        {
            Tree = await TreeRestore.FindAsync(vault, snapshot.Tree, PathParts.Parent(path), cancellationToken),
            Target = Path.GetDirectoryName(MountPoint)!,
            Selection = new() { Includes = new([OtherVolumes.PatternOf($"/{Path.GetFileName(path)}")]) },
            OnIssue = issue => first ??= issue,
        };
        var result = await new TreeRestore(vault, context.Time).RunAsync(request, cancellationToken);
        if (result.Failures > 0 || !result.MatchedAny)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "restore.incomplete",
                NameText.ForPeople(
                    $"{standIn.Volume.Id} was not restored: {first?.Path ?? path}: {first?.Message ?? "not found"}"
                ),
                "Check the free space, and run 'holdfast vault check'."
            );
        }
    }

    private async Task StoreAsync(CancellationToken cancellationToken)
    {
        await using var backend = new DirectoryBackend(standIn.ImageVault);
        using var password = VaultPassword.FromFile(standIn.SecretFile);
        var options = new VaultInitOptions { KeyDerivation = KeyDerivation };
        await using var vault = await VaultRepository.InitAsync(backend, password, options, cancellationToken);
        var request = new VolumeSnapshotRequest { Path = Image, Host = standIn.Name };
        await new VolumeSnapshotBackup(vault, context.Time).RunAsync(request, cancellationToken);
    }
}
