using System.Globalization;
using System.Text.Json;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.InstantRestores;
using Holdfast.Cli.Recoveries;
using Holdfast.Cli.Roles.InstantRestores;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Recoveries;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Recoveries.InstantRestores;

namespace Holdfast.Cli.Databases;

/// <summary><c>holdfast database restore --instant</c></summary>
/// <param name="readRequest">Reads the database's chain, and returns the request and the unreadable snapshots.</param>
internal sealed class InstantDatabaseRestore(
    Invocation run,
    VaultAccess access,
    InstantRestoreOptions instant,
    TargetOptions point,
    Func<VaultRepository, CancellationToken, Task<(DatabaseRestoreRequest, IReadOnlyList<string>)>> readRequest
)
{
    public required string Name { get; init; }

    public required string Target { get; init; }

    public required IReadOnlyDictionary<string, string> Tablespaces { get; init; }

    public required string? Programs { get; init; }

    /// <summary>Gets the other options that change what is written.</summary>
    public required IReadOnlyList<string> Flags { get; init; }

    private Dictionary<string, string> AbsoluteTablespaces =>
        Tablespaces.ToDictionary(pair => pair.Key, pair => RestoreKeys.FullPath(pair.Value));

    private InstantDatabaseBuilder Builder => field ??= new(Options, readRequest, run.Report.WarnAll);

    private PostgresOptions Options =>
        new()
        {
            Name = Name,
            Programs = Programs,
            Time = run.Surroundings.Time,
        };

    /// <summary>Starts or resumes the restore. A resume neither plans nor writes settings.</summary>
    public Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var mapping = AbsoluteTablespaces.Select(pair => $"--tablespace {pair.Key}={pair.Value}");
        var request = new InstantRestoreRequest(Target, access.ForRecovery(run))
        {
            Identity = string.Join(
                ' ',
                ["database", Name, .. point.AsTyped(run), .. Flags, .. mapping.Order(StringComparer.Ordinal)]
            ),
            WantsLatest = !point.HasEnd(run),
            ChooseAsync = Builder.ChooseAsync,
            BuildAsync = Builder.BuildAsync,
            OnReady = PrintReady,
        };
        return InstantRestoreCommand.RunAsync(run, instant.Apply(run, request), cancellationToken);
    }

    /// <summary>Validates the restore with a dry run, and resolves the newest backup and the time.</summary>
    public async Task<RoleRestore> PlanForRoleAsync(CancellationToken cancellationToken)
    {
        var keys = await RestoreKeys.CreateAsync(run, access, instant, Target, cancellationToken);
        await using var vault = await access.OpenAsync(run, cancellationToken);
        var (request, _) = await Builder.ReadRequestAsync(
            await vault.LockedAsync(cancellationToken),
            cancellationToken
        );
        var restored = await new PostgresEngine(Options).RestoreAsync(
            request with
            {
                DryRun = true,
            },
            cancellationToken
        );
        run.Report.WarnAll(restored.Warnings);
        var server = restored.Launch
            ?? throw new HoldfastException(
                ErrorKind.Unavailable,
                "database.programs-missing",
                $"PostgreSQL {restored.Base.Facts.Version} or its account is missing on this node.",
                "Install Debian's postgresql package on every node, or set its bin directory with --programs."
            );
        foreach (var note in restored.Notes)
            run.Report.Line(note);

        var invariant = CultureInfo.InvariantCulture;
        keys.Set("database", Name);
        keys.Set("database-id", restored.Base.Facts.Id);
        keys.Set("until-snapshot", request.Chain[^1].EndsWith?.Id ?? request.Chain[^1].Snapshot.Id);
        keys.Set("base", request.Base);
        keys.Set("timeline", request.Target.Timeline?.ToString(invariant));
        keys.Set("target-time", (request.Target as RecoveryTarget.Moment)?.Time.ToString("O", invariant));
        keys.Set("target-lsn", (request.Target as RecoveryTarget.Place)?.Position);
        keys.Set("target-xid", (request.Target as RecoveryTarget.Transaction)?.Id.ToString(invariant));
        keys.Set("immediate", request.Target is RecoveryTarget.Consistent ? "yes" : null);
        keys.Set("replace-source", request.ReplaceSource ? "yes" : null);
        keys.Set("programs", Programs is null ? null : server.Programs);
        keys.Set("tablespaces", AbsoluteTablespaces);
        return keys.ToRestore() with { Server = server, OtherTargets = [.. AbsoluteTablespaces.Values] };
    }

    private void PrintReady(RecoveryStatus status)
    {
        var report = run.Report;
        if (report.Json)
        {
            var line = JsonSerializer.SerializeToNode(status, RecoveryJson.Default.RecoveryStatus)!;
            if (Builder.Written is { } written)
                line["restore"] = JsonSerializer.SerializeToNode(written, DatabasesJson.Default.DatabaseRestoreInfo);
            report.JsonText(line.ToJsonString());
        }
        else if (Builder.Written is not { } done)
        {
            var outcome = status.Progress is { IsComplete: true }
                ? "Its earlier restore is complete, so nothing was restored or mounted."
                : $"{status.Name} has resumed its hydration.";
            report.Line($"'{Name}' is ready in {status.Location}. {outcome}");
            report.Line("If its earlier server is still running, stop it first.");
            if (status.Database?.StartCommand is { } start)
                report.Line($"Start the server:\n  {start}");
        }
        else
        {
            report.Line(
                $"'{Name}' is ready in {done.Folder}: base {done.Base[..8]}, timeline {done.Timeline}, "
                    + $"{SizeText.Format(done.Bytes)}. {status.Name} hydrates it in the background."
            );
            foreach (var note in done.Notes)
                report.Line(note);
            report.Line($"Start the server:\n  {done.StartCommand}");
            if (done.ConnectCommand is { } connect)
                report.Line($"Connect to it:\n  {connect}");
        }

        report.Out.Flush();
    }
}
