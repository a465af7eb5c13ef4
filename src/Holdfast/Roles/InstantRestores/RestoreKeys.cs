using Holdfast.Cli.CommandLine;
using Holdfast.Cli.InstantRestores;
using Holdfast.Cli.Recoveries;
using Holdfast.Cli.Vaults;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Recoveries;
using Holdfast.Workers.Recoveries.InstantRestores;

namespace Holdfast.Cli.Roles.InstantRestores;

/// <summary>Translates a command line into the keys of an <c>instant-restore</c> resource.</summary>
internal sealed class RestoreKeys
{
    private readonly Dictionary<string, PropertyValue> _keys = [];
    private readonly Invocation _run;
    private readonly VaultAccess _access;
    private readonly string _target;

    private RestoreKeys(
        Invocation run,
        VaultAccess access,
        SelectedVault selected,
        InstantRestoreOptions instant,
        string target
    )
    {
        (_run, _access, _target) = (run, access, FullPath(target));
        var vault = selected.Location;
        if (VaultPlace.Split(vault).Login is not null)
        {
            throw new UsageException(
                "password-in-url",
                "--role would write the vault server's password into the role's configuration.",
                "Remove it from --vault, and save it in the cluster with 'holdfast vault set'."
            );
        }

        var passwordFile = selected.Password?.Reference
            ?? throw new UsageException(
                "password-missing",
                "--role needs the vault's password in a file that has the same path on every node.",
                "Set it with --password-file."
            );
        var authority = run.Parsed.GetValue<string?>("--cacert") ?? run.Variable("HOLDFAST_CACERT");
        Set("vault", VaultPlace.IsOnServer(vault) ? vault : FullPath(vault));
        Set("password-file", passwordFile);
        Set("cacert", authority is null ? null : FullPath(authority));
        Set("target", _target);
        Set("hydration-rate", run.Get(instant.HydrationRate));
    }

    /// <exception cref="UsageException">The other nodes could not open the vault.</exception>
    public static async Task<RestoreKeys> CreateAsync(
        Invocation run,
        VaultAccess access,
        InstantRestoreOptions instant,
        string target,
        CancellationToken cancellationToken
    ) => new(run, access, await access.SelectAsync(run, cancellationToken), instant, target);

    public static string FullPath(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    public void Set(string key, string? value)
    {
        if (value is not null)
            _keys[key] = PropertyValue.Of(value);
    }

    public void Set(string key, IReadOnlyDictionary<string, string> entries)
    {
        if (entries.Count > 0)
            _keys[key] = PropertyValue.Of(entries);
    }

    public RoleRestore ToRestore() => new(_target, _keys);

    /// <summary>The restore of a directory, with <c>latest</c> resolved to the snapshot that it is now.</summary>
    public async Task<RoleRestore> ForSnapshotAsync(
        string snapshot,
        SnapshotFilter filter,
        InstantTreeRestore restore,
        CancellationToken cancellationToken
    )
    {
        await using var opened = await _access.OpenAsync(_run, cancellationToken);
        var vault = await opened.LockedAsync(cancellationToken);
        var request = new RecoveryRequest(RecoveryKind.InstantRestore, "")
        {
            SnapshotNames = [snapshot],
            Filter = filter,
            Use = restore.Use,
        };
        var chosen = (await RecoverySnapshots.ChooseAsync(_run.ForRecovery(), vault, request, cancellationToken))[0];
        await restore.PrepareAsync(vault, chosen, isTargetNew: true, cancellationToken);
        Set("snapshot", restore.Directory.Length > 0 ? $"{chosen.Id}:{restore.Directory}" : chosen.Id);
        Set("ownership-by-name", restore.OwnershipByName is { } byName ? (byName ? "on" : "off") : null);
        Set("replace-source", restore.ReplacesSource ? "on" : null);
        return ToRestore();
    }
}
