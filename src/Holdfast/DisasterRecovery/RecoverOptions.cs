using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Jobs;
using Holdfast.DisasterRecovery;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.DisasterRecovery.Keys;

namespace Holdfast.Cli.DisasterRecovery;

/// <summary>The options that the commands of <c>holdfast recover</c> share, and the context that follows from them.</summary>
/// <param name="takesKey">Whether the command can need a recovery key.</param>
internal sealed class RecoverOptions(bool takesKey = true)
{
    private readonly VaultAccess _access = new();
    private readonly Option<string?> _cluster = Arguments.Text(
        "--cluster",
        "The cluster's name or ID, if the vault holds manifests of several.",
        "NAME"
    );

    private readonly Option<string?> _keyFile = Arguments.Text(
        $"--{RecoveryKeyOption.Name}",
        $"The file with the private recovery keys, if the snapshots are sealed. The default is ${RecoveryKeyOption.Variable}.",
        "FILE"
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
        if (takesKey)
            verb.Add(_keyFile);
        return _access.AddTo(verb);
    }

    public string? KeyFile(Invocation run) =>
        takesKey ? run.Get(_keyFile) ?? run.Variable(RecoveryKeyOption.Variable) : null;

    public RecoveryKeyRing Keys(Invocation run) => KeyFile(run) is { } file ? RecoveryKeyRing.Read(file) : new();

    public bool IsVaultTyped(Invocation run) => _access.Selector.IsTyped(run);

    public void DefaultToVaultOf(DisasterRecoveryJournal journal) =>
        _access.Fallback = new(journal.VaultName ?? journal.Vault, "the recovery's journal");

    public Task SelectVaultAsync(Invocation run, JobVault vault, CancellationToken cancellationToken) =>
        _access.SelectAsync(run, vault, cancellationToken);

    /// <summary>Opens the vault and runs an action with the context.</summary>
    public async Task UseAsync(
        Invocation run,
        Func<DisasterRecoveryContext, Task> action,
        CancellationToken cancellationToken,
        Appliance? drill = null
    )
    {
        var keys = Keys(run);
        var selected = await _access.SelectAsync(run, cancellationToken);
        await using var vault = await _access.OpenAsync(run, cancellationToken);
        using var context = new DisasterRecoveryContext
        {
            Vault = await vault.LockedAsync(cancellationToken),
            VaultLocation = DisasterRecoveryContext.Normalize(selected.Location),
            VaultName = selected.Name,
            PasswordFile = selected.Password?.Reference,
            LocalAgent = File.Exists(run.Socket.Path) ? run.Agent : null,
            RecoveryKeys = keys,
            DrillAppliance = drill,
            ClusterChoice = run.Get(_cluster),
            Time = run.Surroundings.Time,
            Say = run.Report.Info,
            Warn = run.Report.Warn,
        };
        await action(context);
    }
}
