using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Compression;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary>The options of every command that opens a vault. Each command makes its own: a symbol belongs to one command.</summary>
internal sealed class VaultAccess
{
    private readonly LockOptions _locks = new();
    private (Invocation Run, SelectedVault Vault)? _selected;

    /// <summary>Gets or sets the vault to use if neither the command line nor the environment names one.</summary>
    public SelectedVault? Fallback { get; set; }

    public VaultSelector Selector { get; } = new(VaultVariables.Main)
    {
        Vault = new("--vault", "-r", "--repo")
        {
            Description = "The vault: a registered name, a directory, or a rest:, s3:, sftp: or rclone: URL. Default: $HOLDFAST_VAULT, then $RESTIC_REPOSITORY.",
            HelpName = "URL",
        },
        RepositoryFile = Arguments.Text("--repository-file", "A file that contains the vault's location.", "FILE"),
        PasswordFile = new("--password-file", "-p")
        {
            Description = "Vault password file. Default: $HOLDFAST_PASSWORD_FILE, $HOLDFAST_PASSWORD, restic's variables, then a prompt.",
            HelpName = "FILE",
        },
        PasswordCommand = Arguments.Text("--password-command", "A command that prints the vault password.", "COMMAND"),
    };

    /// <summary>Gets <c>--compression</c>, for commands that write blobs; they add it themselves.</summary>
    public Option<CompressionMode> Compression { get; } = new("--compression")
    {
        Description = "Compression of new data: auto, off or max (much slower).",
        HelpName = "auto|off|max",
    };

    /// <summary>Gets whether a large index is kept in a temporary file, for a command that runs long and only reads.</summary>
    public bool SpillsIndex { get; init; }

    /// <summary>Gets whether standard output is a log. Otherwise it is data, and notices go to standard error.</summary>
    public bool LogsToOutput { get; init; }

    /// <summary>Gets how it is reached.</summary>
    public ConnectionOptions Connection { get; } = new();

    /// <summary>Adds the options to a command, and returns it.</summary>
    public T AddTo<T>(T command)
        where T : Command
    {
        Selector.AddTo(command);
        Connection.AddTo(command);
        _locks.AddTo(command);
        VerbosityOptions.AddTo(command);
        return command;
    }

    /// <summary>Adds the options to a command that writes blobs, and returns it.</summary>
    public T AddWritingTo<T>(T command)
        where T : Command
    {
        AddTo(command).Add(Compression);
        return command;
    }

    /// <summary>Finds the vault's location and the source of its password; nothing is read there.</summary>
    /// <exception cref="UsageException"><c>usage.vault-missing</c>.</exception>
    public async Task<SelectedVault> SelectAsync(Invocation run, CancellationToken cancellationToken)
    {
        if (_selected is { } known && known.Run == run) return known.Vault;
        var vault = await RegisteredVaults.ResolveAsync(run, Selector, Location(run), cancellationToken);
        _selected = (run, vault);
        return vault;
    }

    /// <summary>Selects the vault of a job, whatever the environment names.</summary>
    public async Task SelectAsync(Invocation run, JobVault vault, CancellationToken cancellationToken) =>
        _selected = (run, await RegisteredVaults.OfJobAsync(run, Selector, vault, cancellationToken));

    /// <summary>The vault as it is written, which may be a registered name.</summary>
    /// <exception cref="UsageException"><c>usage.vault-missing</c>.</exception>
    public SelectedVault Location(Invocation run) => Selector.FindLocation(run) ?? Fallback
        ?? throw new UsageException("vault-missing", "No vault was specified.",
            "Use --vault, or set HOLDFAST_VAULT or RESTIC_REPOSITORY. In a cluster, see 'holdfast vault list'.");

    public LockPolicy Locking(Invocation run) => _locks.Read(run, notice => Log(run, notice));

    /// <summary>Opens the vault: its password is asked for if need be; its index is not read yet.</summary>
    /// <param name="run">The command.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <param name="asItIs">Whether everything is asked of the vault itself: who looks whether it is whole must not look at copies.</param>
    /// <exception cref="HoldfastException"><c>usage.vault-missing</c>, <c>usage.password-missing</c>, <c>vault.*</c>.</exception>
    public Task<OpenedVault> OpenAsync(Invocation run, CancellationToken cancellationToken, bool asItIs = false) => OpenAsync(run, static () => { }, cancellationToken, asItIs);

    /// <summary>As above; what needs no key is begun while it is made of the password.</summary>
    public async Task<OpenedVault> OpenAsync(Invocation run, Action begin, CancellationToken cancellationToken, bool asItIs = false) =>
        await OpenAsync(run, await SelectAsync(run, cancellationToken), Locking(run), begin, asItIs, cancellationToken);

    /// <summary>Opens the destination of a copy. As in restic, <c>--no-lock</c> applies only to the source.</summary>
    public async Task<OpenedVault> OpenDestinationAsync(Invocation run, CancellationToken cancellationToken) =>
        await OpenAsync(run, await SelectAsync(run, cancellationToken), Locking(run) with { IsDisabled = false }, static () => { }, asItIs: false, cancellationToken);

    /// <summary>Opens the vault that a recovery recorded, unless the command line names another.</summary>
    public async Task<OpenedVault> OpenRecordedAsync(Invocation run, string recorded, CancellationToken cancellationToken)
    {
        // The environment is used only for the same vault, because it may hold the credentials that the record lacks.
        var selected = Selector.FindLocation(run) is null ? null : await SelectAsync(run, cancellationToken);
        if (selected is null || !(Selector.IsTyped(run) || VaultPlace.Split(selected.Location).Place.TrimEnd('/') == recorded.TrimEnd('/')))
            selected = new(recorded, "the recovery's state") { Password = Selector.FindPassword(run) };
        return await OpenAsync(run, selected, Locking(run), static () => { }, asItIs: false, cancellationToken);
    }

    /// <summary>The password of something new: asked for twice, since nobody could ever find a typing error out.</summary>
    public async Task<VaultPassword> NewPasswordAsync(Invocation run, string? file, CancellationToken cancellationToken)
    {
        if (file is not null) return await PasswordSource.OfFile(run, "--new-password-file", file).ReadAsync(cancellationToken);
        var first = await SecretPrompt.AskAsync(run, "New password: ", cancellationToken)
            ?? throw new UsageException("password-missing", "No new password was given, and there is no terminal to prompt on.", "Use --new-password-file.");
        using var second = await SecretPrompt.AskAsync(run, "New password again: ", cancellationToken);
        if (second is not null && first.Matches(second)) return first;
        first.Dispose();
        throw new UsageException("password-differs", "The two passwords differ.", "Try again.");
    }

    /// <summary>The first password of a new vault.</summary>
    public Task<VaultPassword> FirstPasswordAsync(Invocation run, SelectedVault vault, CancellationToken cancellationToken) =>
        vault.Password is null && run.Surroundings.CanAskSecret ? NewPasswordAsync(run, file: null, cancellationToken) : PasswordAsync(run, vault, cancellationToken);

    /// <summary>With <c>--verbose</c>, says which option or variable selected a vault and its password.</summary>
    public void LogSelection(Invocation run, SelectedVault vault)
    {
        if (run.Report.Verbosity == 0) return;
        Log(run, $"Using vault {VaultUrl.Parse(vault.Location)} from {vault.Origin}, with the password from {vault.Password?.Origin ?? "the prompt"}.");
    }

    public static async Task<VaultPassword> PasswordAsync(
        Invocation run, SelectedVault vault, CancellationToken cancellationToken) =>
        vault.Password is { } source ? await source.ReadAsync(cancellationToken)
            : await SecretPrompt.AskAsync(run, "Vault password: ", cancellationToken)
                ?? throw new UsageException("password-missing", "No password was given, and there is no terminal to prompt on.", "Use --password-file, or set HOLDFAST_PASSWORD_FILE or HOLDFAST_PASSWORD.");

    private Task<OpenedVault> OpenAsync(Invocation run, SelectedVault vault, LockPolicy locking, Action begin, bool asItIs, CancellationToken cancellationToken)
    {
        LogSelection(run, vault);
        var options = new VaultOptions
        {
            Compression = run.Has(Compression) ? run.Get(Compression) : ResticDefaults.Compression(run) ?? CompressionMode.Auto,
            Time = run.Surroundings.Time,
            IndexSpillDirectory = SpillsIndex ? run.Variable("TMPDIR") ?? "/var/tmp" : null,
            Locking = locking,
        };
        return Connection.OpenAsync(run, vault, AskAsync, options, cancellationToken, asItIs);

        async Task<VaultPassword> AskAsync()
        {
            var password = await PasswordAsync(run, vault, cancellationToken);
            begin();
            return password;
        }
    }

    private void Log(Invocation run, string notice)
    {
        if (run.Report.Quiet) return;
        (LogsToOutput && !run.Json ? run.Surroundings.Out : run.Surroundings.Error).WriteLine(NameText.ForPeople(notice));
    }
}
