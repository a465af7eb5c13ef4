using Holdfast.Blocks.Disks;
using Holdfast.Blocks.ImageFiles;
using Holdfast.Blocks.Mounts;
using Holdfast.Blocks.State;
using Holdfast.Contracts.Recoveries;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Recoveries;

internal sealed record SnapshotMountOptions(string Snapshot, InsideImage? Inside, string? State, string? Name);

/// <summary>Serves a vault or a snapshot read-only, until it is stopped or someone unmounts the directory.</summary>
internal sealed class MountServer(RecoveryContext context, IRecoveryVault access, Func<SnapshotFilter> filter)
{
    private static readonly TimeSpan UnlockLimit = TimeSpan.FromSeconds(5);

    public bool AllowOther { get; init; }

    public ImageOptions Image { get; init; } = ImageOptions.Recorded;

    /// <summary>Gets what takes the vault's location and the mount point, once it is usable.</summary>
    public required Action<string, string> OnVaultMounted { get; init; }

    public required Action<RecoveryStatus> OnSnapshotMounted { get; init; }

    private MountOptions Options => new(AllowOther, Image, context.Warn);

    private TimeProvider Time => context.Time;

    public async Task ServeVaultAsync(string path, CancellationToken cancellationToken)
    {
        var opened = await access.OpenAsync(waitsForDirectory: true, cancellationToken);
        try
        {
            await ServeLockedAsync(await opened.LockedAsync(cancellationToken), path, cancellationToken);
        }
        finally
        {
            await CloseAsync(opened);
        }
    }

    public async Task ServeSnapshotAsync(string path, SnapshotMountOptions options, CancellationToken cancellationToken)
    {
        var temporary = options.State is null ? new TemporaryMountState(context, path) : null;
        var request = new RecoveryRequest(RecoveryKind.Mount, options.State ?? temporary!.NewPath())
        {
            Name = options.Name,
            Access = access,
            SnapshotNames = [options.Snapshot, .. options.Inside?.Options.With ?? []],
            Filter = filter(),
            Use = new(options.Inside is null ? SnapshotChoice.Parse(options.Snapshot).Path : "")
            {
                IsInspection = true,
            },
        };
        await using var session = await RecoverySession.OpenAsync(context, request, cancellationToken);
        try
        {
            if (temporary is not null)
                await temporary.DiscardAbandonedAsync(session.Source.Vault, cancellationToken);
            MountPoint.RequireEmpty(path);
            var directory = SnapshotChoice.Parse(options.Snapshot).Path;
            await (
                options.Inside is { } inside
                    ? ServeInsideAsync(session, inside, path, directory)
                    : ServeFilesAsync(session, path, directory)
            );
        }
        finally
        {
            if (temporary is not null)
                await session.DiscardAsync();
        }
    }

    private async Task CloseAsync(OpenedVault vault)
    {
        try
        {
            await vault.DisposeAsync().AsTask().WaitAsync(UnlockLimit, Time);
        }
        catch (TimeoutException)
        {
            context.Warn("The vault does not answer, so the lock remains. Remove it later: holdfast vault unlock");
        }
    }

    private async Task ServeLockedAsync(VaultRepository vault, string path, CancellationToken cancellationToken)
    {
        var problems = new ProblemLog(Time, context.Warn);
        MountPoint.RequireEmpty(path); // Again: the cache may have been created there.
        var mounts = new VaultMounts(new(vault, problems), problems, Options, Time);
        await using var mount = await mounts.MountVaultAsync(path, filter, cancellationToken);
        OnVaultMounted(vault.Backend.Location, path);
        await UnmountWhenStoppedAsync(mount, cancellationToken);
    }

    private async Task ServeFilesAsync(RecoverySession session, string path, string directory)
    {
        var mounts = new VaultMounts(session.Source, session.Problems, Options, Time);
        await using var mount = await mounts.MountSnapshotAsync(
            path,
            session.Snapshots[0],
            directory,
            session.Stopping
        );
        await ServeAsync(session, mount, session.Stopping);
    }

    private async Task ServeAsync(RecoverySession session, FuseMount mount, CancellationToken stop)
    {
        session.BeforeStopAsync = async () =>
        {
            try
            {
                await mount.UnmountIfUnusedAsync(Time);
            }
            catch (FuseMountException error) when (error.IsBusy)
            {
                throw MountErrors.InUse(error);
            }
        };
        Announce(session, mount.Path);
        await UnmountWhenStoppedAsync(mount, stop);
    }

    private async Task ServeInsideAsync(RecoverySession session, InsideImage inside, string path, string directory)
    {
        if (!Environment.IsPrivilegedProcess)
            throw OpenedImage.NeedsRoot();

        // The helper of a mount must not end with another command.
        var request = inside.ToRequest(session.Snapshots, [InsideImage.Rooted(directory)]) with
        {
            SharesHelper = false,
        };
        await using var image = await OpenedImage.OpenAsync(
            session.Source,
            session.Problems,
            request,
            context.Warn,
            Time,
            session.Stopping
        );
        if (image.Host is { } host)
        {
            await ServeHostMountsAsync(session, host, path, directory);
            return;
        }

        var mounts = new VaultMounts(session.Source, session.Problems, Options, Time);
        await using var mount = await mounts.MountInsideAsync(
            path,
            image,
            session.Snapshots[0],
            directory,
            session.Stopping
        );
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(session.Stopping);
        var serving = ServeAsync(session, mount, stop.Token);
        var hasFailed = await Task.WhenAny(serving, image.Lost) != serving;
        await stop.CancelAsync();
        await serving;
        if (hasFailed)
            throw OpenedImage.HelperEnded();
    }

    private async Task ServeHostMountsAsync(RecoverySession session, HostMounts image, string path, string partition)
    {
        foreach (var node in image.LeftOut)
            context.Warn(ImageNodes.LeftOut($"/{node.Name}", node));
        if (partition.Trim('/') is { Length: > 0 } name && !image.Partitions.Contains(name))
        {
            throw new UsageException(
                "invalid",
                $"'{partition}' is not a partition of the image.",
                "With a host mount, mount the whole snapshot or one partition, as in SNAPSHOT:/p2."
            );
        }

        if (!AllowOther && image.Partitions.Count == 0 && IsReachableByOthers(path))
        {
            throw new UsageException(
                "mount-not-private",
                $"Other accounts could read the files of this image in {path}, because a host mount cannot hide them.",
                "Mount it below a directory that only root can enter, or add --allow-other."
            );
        }

        await image.AttachAsync(path, AllowOther, session.Stopping);
        session.BeforeStopAsync = image.RequireUnusedAsync;
        Announce(session, path);
        try
        {
            await image.WaitForUnmountAsync(session.Stopping);
        }
        catch (OperationCanceledException) when (session.Stopping.IsCancellationRequested)
        {
            // The usual end.
        }
    }

    private static bool IsReachableByOthers(string path) =>
        Path.GetDirectoryName(path) is not { } parent || (!AdmitsOnlyRoot(parent) && IsReachableByOthers(parent));

    private static bool AdmitsOnlyRoot(string directory) =>
        LibC.statx(LibC.AtCurrentDirectory, directory, 0, LibC.BasicStats, out var status) == 0
        && status.User == 0
        && ((UnixFileMode)status.Mode & (UnixFileMode.GroupExecute | UnixFileMode.OtherExecute)) == 0;

    private void Announce(RecoverySession session, string path) =>
        OnSnapshotMounted(session.Serve(status => status with { Location = path }));

    private async Task UnmountWhenStoppedAsync(FuseMount mount, CancellationToken stop)
    {
        await Task.WhenAny(mount.Ended.WaitAsync(stop));
        try
        {
            await mount.UnmountAsync();
        }
        catch (FuseMountException error) when (error.IsBusy)
        {
            context.Warn($"{mount.Path} is still in use. It is detached, and its open files can no longer be read.");
        }
    }
}
