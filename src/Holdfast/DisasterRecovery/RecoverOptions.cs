using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.DisasterRecovery;
using Holdfast.DisasterRecovery.Appliances;

namespace Holdfast.Cli.DisasterRecovery;

/// <summary>The options that the commands of <c>holdfast recover</c> share, and the context that follows from them.</summary>
internal sealed class RecoverOptions
{
    private readonly VaultAccess _access = new();
    private readonly Option<string?> _cluster = Arguments.Text(
        "--cluster",
        "The cluster's name or ID, if the vault holds manifests of several.",
        "NAME"
    );

    public static Option<string?> JournalDirectory() =>
        Arguments.Text(
            "--journal-dir",
            "Directory of the recovery journal. The default is recover in $HOLDFAST_STATE or /var/lib/holdfast.",
            "DIR"
        );

    public static JournalStore Journals(Invocation run, Option<string?> directory) =>
        JournalStore.In(run.Get(directory), run.Surroundings.Environment);

    public Verb AddTo(Verb verb)
    {
        verb.Add(_cluster);
        return _access.AddTo(verb);
    }

    public void DefaultToVaultOf(DisasterRecoveryJournal journal) =>
        _access.Fallback = new(journal.VaultName ?? journal.Vault, "the recovery's journal");

    /// <summary>Opens the vault and runs an action with the context.</summary>
    public async Task UseAsync(
        Invocation run,
        Func<DisasterRecoveryContext, Task> action,
        CancellationToken cancellationToken,
        Appliance? drill = null
    )
    {
        var selected = await _access.SelectAsync(run, cancellationToken);
        await using var vault = await _access.OpenAsync(run, cancellationToken);
        using var context = new DisasterRecoveryContext
        {
            Vault = await vault.LockedAsync(cancellationToken),
            VaultLocation = DisasterRecoveryContext.Normalize(selected.Location),
            VaultName = selected.Name,
            PasswordFile = selected.Password?.Reference,
            LocalAgent = File.Exists(run.Socket.Path) ? run.Agent : null,
            DrillAppliance = drill,
            ClusterChoice = run.Get(_cluster),
            Time = run.Surroundings.Time,
            Say = run.Report.Info,
            Warn = run.Report.Warn,
        };
        await action(context);
    }
}
