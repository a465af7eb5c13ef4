using Holdfast.Agent.Resources.Recoveries;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Resources.Postgres.Archiving;

/// <summary>Fills an empty data directory from a vault. The agent loads no vault code, so a command does the work.</summary>
/// <param name="context">The member instance's context. The command ends with its unit.</param>
/// <param name="addEvent">Records an event from its kind and message.</param>
internal sealed class VaultSource(ResourceContext context, PostgresSettings settings, Action<string, string> addEvent)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromDays(7);

    /// <summary>Restores the first primary: it is recovered to the target and shut down.</summary>
    /// <param name="restore">The resource's <c>restore</c> map.</param>
    /// <exception cref="HoldfastException"><c>resource.restore-failed</c></exception>
    public Task RestoreAsync(
        IReadOnlyDictionary<string, string> restore,
        string directory,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            restore[RestoreSource.Vault],
            restore[RestoreSource.PasswordFile],
            directory,
            RestoreSource.Arguments(restore),
            cancellationToken
        );

    /// <summary>Restores a standby that can stream from the primary, from the vault of the role's first WAL job.</summary>
    /// <param name="neededLsn">A position from which the primary keeps its WAL for this member.</param>
    /// <exception cref="HoldfastException"><c>resource.no-vault</c>, <c>resource.restore-failed</c></exception>
    public Task CloneAsync(
        ClusterView view,
        ReplicationRecord record,
        string directory,
        long neededLsn,
        CancellationToken cancellationToken
    )
    {
        if (DatabaseJobs.WalJobsOf(view, settings.Role).Select(each => each.Job).FirstOrDefault() is not { } job)
            throw ResourceFailure.Of("no-vault", $"No job backs up the WAL of {settings.Role}.");
        // A primary that waits for this standby must not wait for a backup job as well.
        var mayWait =
            view.ReportOf(settings.Role, record.Primary.Node) is { AdmitsClients: true, WritesBlocked: false };
        string[] arguments =
        [
            $"--vault={job.Vault.Location}",
            $"--password-file={job.Vault.PasswordFile}",
            $"--id={record.SystemId}",
            $"--timeline={record.Timeline}",
            $"--standby-from={Lsn.Of(neededLsn)}",
            .. mayWait ? (string[])["--wait"] : [],
            "--",
            job.Name,
        ];
        return RunAsync(job.Vault.Location, job.Vault.PasswordFile, directory, arguments, cancellationToken);
    }

    private async Task RunAsync(
        string vault,
        string passwordFile,
        string directory,
        IEnumerable<string> arguments,
        CancellationToken cancellationToken
    )
    {
        // The database user cannot read the vault's password. The command becomes that user once the vault is open.
        var request = new RunRequest
        {
            Unit = context.Unit,
            Warrant = context.Warrant,
            Command =
            [
                Environment.ProcessPath!,
                "database",
                "seed",
                "--no-cache",
                $"--target={directory}",
                $"--user={settings.User}",
                .. settings.Bin is null ? [] : (string[])[$"--programs={settings.Bin}"],
                .. arguments,
            ],
            Environment = await RecoveryResource.FindSecretsAsync(context, vault, passwordFile, cancellationToken),
            Timeout = Timeout,
        };
        var result = await context
            .Leash.RunAsync(request, cancellationToken)
            .AsEffectOf("restore-failed", "The restore could not be started");
        var lines = result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        if (result.ExitCode != 0)
        {
            throw ResourceFailure.Of(
                "restore-failed",
                $"{settings.Role} cannot be restored from {vault}: {lines.LastOrDefault() ?? $"exit code {result.ExitCode}"}"
            );
        }

        foreach (var line in lines)
            addEvent("database.restore-warning", $"Restoring {settings.Role} on {context.Node}: {line}");
    }
}
