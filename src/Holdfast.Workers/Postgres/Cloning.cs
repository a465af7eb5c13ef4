using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Linux.Processes;

namespace Holdfast.Workers.Postgres;

/// <summary>Replaces a member's copy by a new one. The old one stays until the new one is complete, if both fit.</summary>
internal sealed class Cloning(MemberRequest request, MemberStorage directory, Rejoin rejoin)
{
    private const double Headroom = 1.25;

    private MemberSource Source => request.Source!;

    public async Task<SourcePrimary> StageAsync(CancellationToken cancellationToken)
    {
        RequireOwn();
        var primary = await SourcePrimary.ConnectAsync(request, cancellationToken);
        MemberPrograms.OfVersion(primary.Major, request.Bin);
        var isReady = directory.State is DataDirectoryState.Ready;
        var ownTablespaces = OwnTablespaces();
        foreach (var path in primary.Tablespaces.Except(ownTablespaces))
            RequireUsable(path);
        if (isReady)
            await rejoin.KeepDivergedAsync(primary, cancellationToken);
        await primary.ReserveWalAsync(cancellationToken);

        // A tablespace has one path, so two copies of it never fit.
        directory.RemoveStaging();
        string[] tablespaces = [.. ownTablespaces.Union(primary.Tablespaces)];
        if (!isReady || tablespaces.Length > 0 || !HasRoomForBoth(await primary.MeasureAsync(cancellationToken)))
        {
            if (isReady)
            {
                var cause =
                    tablespaces.Length > 0 ? "both would use the same tablespace paths" : "there was no room for both";
                directory.Notes.Add($"The old copy was deleted before the new one was made, because {cause}.");
            }

            directory.Begin(DirectoryStep.Clone, Source.SystemId, tablespaces);
            directory.Wipe();
            foreach (var path in tablespaces.SelectMany(MemberStorage.Entries))
            {
                if (Path.GetFileName(path).StartsWith($"PG_{primary.Major}_", StringComparison.Ordinal))
                    MemberStorage.Delete(path);
            }
        }

        directory.CreateStaging();
        return primary;
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        RequireOwn();
        if (!request.IsStaged)
            await CopyAsync(await StageAsync(cancellationToken), cancellationToken);
        var programs = MemberPrograms.Of(directory.Staging, request.Bin);
        if ((await programs.ReadControlAsync(directory.Staging, cancellationToken)).SystemId != Source.SystemId)
            throw SourcePrimary.OtherDatabase(
                $"The new copy is not of the database {Source.SystemId}.",
                "Check the backup's name."
            );

        await directory.SyncStagingAsync(programs, cancellationToken);
        directory.Begin(DirectoryStep.Clone, Source.SystemId, directory.Marker?.Tablespaces);
        directory.Wipe();
        await directory.InstallAsync(cancellationToken);
        Rejoin.Complete(directory, DirectoryStep.Clone, Source);
        directory.Notes.Add(
            $"'{directory.Data}' now holds a new copy from {(request.IsStaged ? "a backup" : Source.Node)}."
        );
    }

    private static void RequireUsable(string tablespace)
    {
        try
        {
            Directory.CreateDirectory(tablespace, MemberStorage.PrivateDirectory);
            if (MemberStorage.Entries(tablespace).Length == 0)
                return;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Reported below.
        }

        throw new HoldfastException(
            ErrorKind.Conflict,
            "database.tablespace-unusable",
            $"The primary has a tablespace in '{tablespace}', which here is not empty or cannot be created.",
            $"Create it as an empty directory of the account '{Environment.UserName}'."
        );
    }

    private async Task CopyAsync(SourcePrimary primary, CancellationToken cancellationToken)
    {
        string[] arguments =
        [
            $"--dbname={Source.Connection} {PostgresSessionSettings.ToConnectionString(PostgresSessionSettings.ForTools(Source.Major))}",
            $"--pgdata={directory.Staging}",
            $"--slot={Source.Slot}",
            "--wal-method=stream",
            "--checkpoint=fast",
            "--no-manifest",
            "--no-password",
            "--no-sync",
        ];
        try
        {
            await MemberPrograms
                .OfVersion(primary.Major, request.Bin)
                .RunAsync("pg_basebackup", arguments, cancellationToken);
        }
        catch (HoldfastException)
        {
            directory.RemoveStaging(); // It may have filled the disk.
            throw;
        }
    }

    private void RequireOwn()
    {
        if (directory.State is DataDirectoryState.Foreign)
            throw directory.Refusal();
        if (directory.Marker is { Step: DirectoryStep.Rewind } rewound && rewound.SystemId != Source.SystemId)
            throw SourcePrimary.OtherDatabase(
                $"'{directory.Data}' holds another database than the primary.",
                "Move it away to have this member cloned."
            );
    }

    private string[] OwnTablespaces() =>
        directory.Marker switch
        {
            null => [],
            { Step: DirectoryStep.Clone, CopyId: null } unfinished => unfinished.Tablespaces ?? [],
            _ =>
            [
                .. MemberStorage
                    .Entries(directory.PathOf("pg_tblspc"))
                    .Select(link => new FileInfo(link).LinkTarget)
                    .OfType<string>(),
            ],
        };

    private bool HasRoomForBoth(long primaryBytes)
    {
        var everything = new EnumerationOptions
        {
            RecurseSubdirectories = true,
            AttributesToSkip = FileAttributes.ReparsePoint,
        };
        var size = new DirectoryInfo(directory.Data).EnumerateFiles("*", everything).Sum(file => file.Length);
        return new DriveInfo(directory.Data).AvailableFreeSpace > Math.Max(size, primaryBytes) * Headroom;
    }
}
