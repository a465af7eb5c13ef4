using Holdfast.Agent.Helpers;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Resources.Postgres.Archiving;

/// <summary>Fills an empty data directory from a vault. The agent loads no vault code, so a helper does the work.</summary>
/// <param name="context">The member instance's context. The helper ends with its unit.</param>
/// <param name="addEvent">Records an event from its kind and message.</param>
internal sealed class VaultSource(ResourceContext context, PostgresSettings settings, Action<string, string> addEvent)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromDays(7);

    /// <summary>Restores the first primary: it is recovered to the target and shut down.</summary>
    /// <param name="restore">The resource's <c>restore</c> map.</param>
    /// <param name="isInPlace">Whether it is to replace this role's own database.</param>
    /// <exception cref="HoldfastException"><c>resource.restore-failed</c></exception>
    public Task<MemberSeedResult> RestoreAsync(
        IReadOnlyDictionary<string, string> restore,
        string directory,
        bool isInPlace,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            new(restore[RestoreSource.Vault], restore[RestoreSource.PasswordFile]),
            new(RestoreSource.DatabaseOf(restore), directory, settings.User, settings.Bin, IsInPlace: isInPlace),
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
        var database = new DatabaseWanted(job.Name, record.SystemId, Timeline: (uint)record.Timeline);
        return RunAsync(
            new(job.Vault.Location, job.Vault.PasswordFile),
            new(database, directory, settings.User, settings.Bin, Lsn.Of(neededLsn).ToString(), mayWait),
            cancellationToken
        );
    }

    private async Task<MemberSeedResult> RunAsync(
        VaultTarget vault,
        MemberSeedOptions options,
        CancellationToken cancellationToken
    )
    {
        HashSet<string> reported = []; // The wait for WAL repeats its warnings.
        var helper = new HelperClient(context.RunDirectory)
        {
            Logins = context.Logins is { } find
                ? await find([vault.Location, vault.PasswordFile], cancellationToken)
                : null,
            OnWarning = warning =>
            {
                if (reported.Add(warning.Message))
                    addEvent(
                        "database.restore-warning",
                        $"Restoring {settings.Role} on {context.Node}: {warning.Message}"
                    );
            },
        };

        // The database user cannot read the vault's password. The helper becomes that user once the vault is open.
        var outcome = await helper.CallAsync(MemberHelpers.Seed, new(vault, options), arguments => context
                .Leash.RunAsync(
                    new()
                    {
                        Unit = context.Unit,
                        Warrant = context.Warrant,
                        Command = [Environment.ProcessPath!, .. arguments],
                        Timeout = Timeout,
                    },
                    cancellationToken
                )
                .AsEffectOf("restore-failed", "The restore could not be started"));
        if (outcome.Result is { } result)
            return result;

        var cause = outcome.Error is { } error
            ? $"{error.Message} {error.Hint} [{error.Code}]"
            : $"exit code {outcome.Process.ExitCode}: {ResourceFailure.LastLine(outcome.Process.Output)}";
        throw ResourceFailure.Of(
            "restore-failed",
            $"{settings.Role} cannot be restored from {vault.Location}: {cause}"
        );
    }
}
