using System.CommandLine;
using System.Globalization;
using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres.Replicated;

namespace Holdfast.Cli.Databases;

/// <summary>The options with which <c>database create</c> restores its first primary from a vault.</summary>
internal sealed class FromBackupOptions
{
    private readonly VaultAccess _access = new();
    private readonly TargetOptions _point = new();
    private readonly Option<string?> _name = Arguments.Text(
        "--from-backup",
        "Restore this database from the vault instead of creating an empty one.",
        "NAME"
    );
    private readonly Option<bool> _replace = new("--replace-source")
    {
        Description = "The role replaces the backed-up database and may continue its backups. By default it is a copy.",
    };

    public T AddTo<T>(T command)
        where T : Command
    {
        command.Add(_name);
        command.Add(_replace);
        return _access.AddTo(_point.AddTo(command));
    }

    /// <summary>Checks the target against the vault and returns the resource's <c>restore</c> map; null without a backup.</summary>
    public async Task<Dictionary<string, string>?> ReadAsync(Invocation run, CancellationToken cancellationToken)
    {
        if (run.Get(_name) is not { } name)
        {
            return _point.AsTyped(run).Any() || run.Get(_replace) || _access.Selector.IsTyped(run)
                ? throw new UsageException(
                    "option-missing",
                    "--vault, --replace-source and the recovery targets need --from-backup.",
                    "Add --from-backup NAME, or remove them."
                )
                : null;
        }

        var selected = await _access.SelectAsync(run, cancellationToken);
        var file = selected.Password?.Reference
            ?? throw new UsageException(
                "password-missing",
                "--from-backup needs the vault's password in a file that exists on every member.",
                "Set it with --password-file."
            );
        var (target, url) = (_point.Target(run), selected.Location);
        await using var vault = await _access.OpenAsync(run, cancellationToken);
        var repository = await vault.LockedAsync(cancellationToken);
        var (chain, _) = await _point.ChainAsync(run, repository, name, cancellationToken);
        var request = new DatabaseRestoreRequest
        {
            Vault = repository,
            Chain = chain,
            Folder = "/",
            Target = target,
            Base = _point.Base(run),
        };
        await new MemberSeed(new() { Name = name }, request).PlanAsync(cancellationToken);

        (string Key, string? Value)[] entries =
        [
            (RestoreSource.Vault, VaultPlace.IsOnServer(url) ? url : Path.GetFullPath(url)),
            (RestoreSource.PasswordFile, file),
            (RestoreSource.Database, name),
            (RestoreSource.Id, chain[0].Facts.Id),
            (
                RestoreSource.TargetTime,
                (target as RecoveryTarget.Moment)?.Time.ToString("O", CultureInfo.InvariantCulture)
            ),
            (RestoreSource.TargetLsn, (target as RecoveryTarget.Place)?.Position),
            (
                RestoreSource.TargetXid,
                (target as RecoveryTarget.Transaction)?.Id.ToString(CultureInfo.InvariantCulture)
            ),
            (RestoreSource.Immediate, target is RecoveryTarget.Consistent ? "on" : null),
            (RestoreSource.Timeline, target.Timeline?.ToString(CultureInfo.InvariantCulture)),
            (RestoreSource.Base, _point.Base(run)),
            (RestoreSource.UntilSnapshot, _point.Until(run)),
            (RestoreSource.ReplaceSource, run.Get(_replace) ? "on" : null),
        ];
        return entries.Where(entry => entry.Value is not null).ToDictionary(entry => entry.Key, entry => entry.Value!);
    }
}
