using System.Security.Cryptography;
using System.Text;
using Holdfast.Blocks.Hydration;
using Holdfast.Blocks.Mounts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Recoveries;
using Holdfast.Linux.Fuse;
using Holdfast.Protection.Patterns;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Recoveries.InstantRestores;

/// <summary>Starts, resumes or finishes an instant restore, depending on what its target holds.</summary>
internal sealed class InstantRestore(RecoveryContext context, InstantRestoreRequest request)
{
    private readonly InstantDirectory _directory = InstantDirectory.Open(request.Target);
    private readonly NewDirectories _created = new();

    private string Identity => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(request.Identity)));

    public static async Task RunAsync(
        RecoveryContext context,
        InstantRestoreRequest request,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await new InstantRestore(context, request).RunAsync(cancellationToken);
        }
        catch (FuseMountException error)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "restore.mount-failed",
                error.Message,
                error.Hint,
                error
            );
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "restore.write-failed",
                $"The instant restore at {request.Target} failed: {error.Message.TrimEnd('.')}.",
                "Check that it is a directory on a writable disk with free space, and run the command again.",
                error
            );
        }
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        var finished = new FinishedRestore(context, request, _directory);
        if (_directory.IsHydrated)
        {
            var hydrated = await finished.FinishAsync(RequireSame);
            finished.WarnOfNewerBackups(hydrated);
            await finished.ServeAsync(hydrated, cancellationToken);
        }
        else if (_directory.FindFinished() is { } record && IsSame(record))
        {
            await finished.CheckRepeatAsync(record, cancellationToken);
            await finished.ServeAsync(record, cancellationToken);
        }
        else
        {
            await StartAsync(cancellationToken);
        }
    }

    private async Task StartAsync(CancellationToken cancellationToken)
    {
        RequireSocketsElsewhere();
        if (!_directory.IsBuilt)
            _directory.RequireEmpty();
        else if (_directory.Record is { } record)
        {
            RequireSame(record);
            _directory.RequireNothingToHide();
        }

        if (MountPoint.WarnOfWorkingDirectory(_directory.Target) is { } warning)
            context.Warn(warning);
        try
        {
            _created.Create(_directory.Target);
            var recovery = new RecoveryRequest(RecoveryKind.InstantRestore, _directory.StatePath)
            {
                Name = request.Name,
                Access = request.Access,
                SnapshotNames = request.SnapshotNames,
                Filter = request.Filter,
                Use = request.Use,
                ChooseAsync = request.ChooseAsync,
            };
            await using var session = await RecoverySession.OpenAsync(context, recovery, cancellationToken);
            await ServeAsync(session, cancellationToken);
            context.Locations.DeleteLog(session.State.Record!.Id);
        }
        catch
        {
            _created.RemoveIfEmpty();
            throw;
        }
    }

    private async Task ServeAsync(RecoverySession session, CancellationToken cancellationToken)
    {
        var isUnused = !_directory.IsBuilt;
        try
        {
            if (isUnused)
                await BuildAsync(session, cancellationToken);
            var (time, record) = (context.Time, _directory.Record); // The mount hides the record.
            await using var server = await InstantServer.MountAsync(_directory, session.Source, session.Problems, time);
            var serving = new MountedRestore(request, session, server);
            var status = serving.Serve(_directory.Target, record);
            isUnused = false;
            await serving.RunAsync(status);
        }
        catch when (isUnused)
        {
            _directory.Abandon();
            if (!session.IsNew) // A new session discards itself.
                await session.DiscardAsync();
            _created.Add(_directory.StatePath);
            throw;
        }

        if (_directory.IsHydrated)
            _directory.Finish(context.Warn);
        else if (!session.IsDiscarding)
            context.Warn($"Hydration is incomplete. {_directory.Target} is unusable until you run the command again.");
    }

    private async Task BuildAsync(RecoverySession session, CancellationToken cancellationToken)
    {
        _directory.RequireEmpty(); // Now under the lock: another process may have finished meanwhile.
        var state = session.State.Record!;
        var record = new InstantRecord(
            InstantRecord.NewestVersion,
            state.Id,
            state.Created,
            Identity,
            state.Snapshots[0].Id
        );
        var skeleton = new Skeleton(_directory, record, session.Source.Vault, _created);
        await request.BuildAsync(session, skeleton, cancellationToken);
        foreach (var (target, bytes, free) in skeleton.FindShortTargets())
        {
            context.Warn(
                $"{target} needs up to {SizeText.Format(bytes)}, but only {SizeText.Format(free)} is free. "
                    + "Make room before hydration fills the disk."
            );
        }

        skeleton.Commit();
    }

    // A process that uses its own mount can hang for good.
    private void RequireSocketsElsewhere()
    {
        var sockets = Path.GetFullPath(context.Locations.Control.SocketDirectory);
        if (PathParts.IsIn(sockets, _directory.Target))
            throw new UsageException("invalid", $"--target must not contain {sockets}.", "Choose another directory.");
    }

    private bool IsSame(InstantRecord record) =>
        record.Identity == Identity
        && (
            request.SnapshotNames is not [var name, ..]
            || SnapshotChoice.Parse(name) is var choice
                && (choice.IsLatest || record.Snapshot.StartsWith(choice.Name, StringComparison.OrdinalIgnoreCase))
        );

    private void RequireSame(InstantRecord record)
    {
        if (IsSame(record))
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "recovery.other-snapshot",
            $"{_directory.Target} holds an instant restore of snapshot {record.Snapshot[..8]} with other arguments.",
            $"Resume it with its original command, or delete it: holdfast recovery discard {_directory.Target}"
        );
    }
}
