using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;
using Holdfast.Workers.Databases;

namespace Holdfast.Workers.Vaults;

/// <summary>Handles the <see cref="PreviewHelpers"/> for restores.</summary>
internal static class RestorePreviews
{
    public static HelperHandler[] Handlers() =>
        [
            PreviewHelpers.PreviewRestore.HandledBy(PreviewRestoreAsync),
            PreviewHelpers.PreviewDatabaseRestore.HandledBy(PreviewDatabaseRestoreAsync),
            PreviewHelpers.PreviewDatabaseDump.HandledBy(PreviewDatabaseDumpAsync),
        ];

    private static async Task<RestorePreview> PreviewRestoreAsync(
        RestorePreviewRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        if (request.Includes.Contains(""))
            throw new UsageException("invalid", "paths: cannot contain an empty path.");

        await using var vault = await new HelperVaults(context).OpenAsync(request.Vault, stop);
        var report = new PreviewReport(context);
        var actions = new ResultList<RestoreActionLine>(line => line.Path);
        var options = new SnapshotRestoreOptions
        {
            Target = request.Target,
            Includes = request.Includes,
            Inside = InsideImage.If(request.Inside, request.InsideOptions),
            OwnershipByName = request.OwnershipByName,
            ReplacesSource = request.ReplaceSource,
            ConfirmOverwrite = (_, _, _) => Task.CompletedTask,
            DryRun = action =>
                actions.Add(
                    new(
                        "action",
                        action.Kind.ToString().ToLowerInvariant(),
                        ByteText.ToPrintable(action.Path),
                        action.Bytes
                    )
                ),
        };
        var (choice, time) = (SnapshotChoice.Parse(request.Snapshot), context.Time);
        var filter = await FilterAsync(context, stop);
        var repository = await vault.LockedAsync(stop);
        var restore = await SnapshotRestore.FindAsync(repository, choice, filter, options, report, time, stop);
        if (request is { Inside: false, Includes: [] } && await restore.PreviewImageAsync(stop) is { } image)
            return image;

        var outcome = await restore.RunAsync(stop);
        var preview = new RestorePreview(actions.ToArray(), report.Issues.ToArray(), outcome.Files!);
        return outcome.Failure is { } failure ? throw failure : preview;
    }

    private static async Task<DatabaseRestoreInfo> PreviewDatabaseRestoreAsync(
        DatabasePreviewRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        var (database, target) = (request.Database, DatabaseRestorePoint.TargetOf(request.Database));
        await using var vault = await new HelperVaults(context).OpenAsync(request.Vault, stop);
        var repository = await vault.LockedAsync(stop);
        var cluster = (await FilterAsync(context, stop)).Cluster;
        var (chain, unreadable) = await DatabaseRestorePoint.ChainAsync(
            repository,
            database,
            context.Warn,
            stop,
            cluster
        );
        var engine = DatabaseEngines.Of(chain[0].Facts, programs: null, context.Time);
        var restore = new DatabaseRestoreRequest
        {
            Vault = repository,
            Chain = chain,
            Folder = request.Target,
            Target = target,
            Base = database.Base,
            ReplaceSource = database.ReplaceSource,
            DryRun = true,
        };
        var plan = await engine.RestoreAsync(restore, stop);
        var warnings = RestoreTargetCheck.OfWhole(plan.Folder, plan.Bytes);
        return DatabaseTexts.Info(database.Name, restore, plan, [.. warnings, .. unreadable]);
    }

    private static async Task<DatabaseDumpInfo> PreviewDatabaseDumpAsync(
        DatabasePreviewRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        var (database, target) = (request.Database, DatabaseRestorePoint.TargetOf(request.Database));
        await using var vault = await new HelperVaults(context).OpenAsync(request.Vault, stop);
        var repository = await vault.LockedAsync(stop);
        var cluster = (await FilterAsync(context, stop)).Cluster;
        var (chain, unreadable) = await DatabaseRestorePoint.ChainAsync(
            repository,
            database,
            context.Warn,
            stop,
            cluster
        );
        var engine = DatabaseEngines.Of(chain[0].Facts, programs: null, context.Time);
        var file = Path.GetFullPath(request.Target);
        var restored = await new DatabaseRehearsal(engine, repository, context.Time).DumpAsync(
            chain,
            target,
            database.Base,
            new(database.Only!, file)
            {
                Tables = [.. database.Tables ?? []],
                AsText = true,
                DryRun = true,
            },
            DatabaseEngines.DefaultScratch,
            stop
        );
        return DatabaseTexts.Info(database.Only!, file, dryRun: true, restored, unreadable);
    }

    private static Task<SnapshotFilter> FilterAsync(HelperContext context, CancellationToken stop) =>
        SnapshotSelection.Any(context.Time).WithClusterAsync(SnapshotSelection.LocalAgent, context.Time, stop);

    private sealed class PreviewReport(HelperContext context) : IOperationReport
    {
        public ResultList<RunIssueLine> Issues { get; } = new(line => line.Path);

        public void Warn(string message) => context.Warn(message);

        public void Issue(FileIssue issue) => Issues.Add(issue.ToLine());

        public Task<T> WhileAsync<T>(Func<Task<T>> work, Func<BackupProgress> progress) => work();
    }
}
