using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary>The options of how a vault is reached, named as restic names them, and what opens it so.</summary>
internal sealed class ConnectionOptions
{
    private const int BytesPerUnit = 1024;

    private readonly Option<string?> _authority = Arguments.Text("--cacert", "PEM file with the server's certificate authority. Default: $HOLDFAST_CACERT.", "FILE");
    private readonly Option<long?> _upload = Limit("--limit-upload", "Upload bandwidth limit per second: a number of KiB, or a size such as 10M.");
    private readonly Option<long?> _download = Limit("--limit-download", "Download bandwidth limit per second: a number of KiB, or a size such as 10M.");
    private readonly DurationOption _giveUpAfter = new("--give-up-after", "How long to retry an unreachable vault server.", new RetryOptions().GiveUpAfter);
    private readonly Option<string?> _cacheFolder = Arguments.Text("--cache-dir", "The cache for vault metadata. Default: $XDG_CACHE_HOME/holdfast or ~/.cache/holdfast.", "DIR");
    private readonly Option<bool> _noCache = new("--no-cache") { Description = "Disable the metadata cache and the key cache in the kernel keyring." };
    private readonly ExtendedOptions _extended = new();

    /// <summary>Occurs before each retry of an unreachable vault, with the error and the length of the pause.</summary>
    public event Action<HoldfastException, TimeSpan>? Waiting;

    /// <summary>Gets or sets whether a vault in a directory is waited for like a server, once it has been opened.</summary>
    public bool WaitsForDirectory { get; set; }

    public void AddTo(Command command)
    {
        foreach (var option in (ReadOnlySpan<Option>)[_authority, _upload, _download, _giveUpAfter, _cacheFolder, _noCache, _extended.Option]) command.Add(option);
    }

    /// <summary>Where a vault is; nothing is read there.</summary>
    /// <param name="run">The command.</param>
    /// <param name="vault">Where it is.</param>
    /// <param name="asItIs">Whether everything is asked of the vault itself: who looks whether it is whole must not look at copies.</param>
    public IVaultBackend Open(Invocation run, SelectedVault vault, bool asItIs = false, NodeLease? lease = null)
    {
        var place = VaultUrl.Parse(vault.Location);
        var backend = VaultBackends.Open(place, Read(run, vault) with { Lease = lease });
        return VaultCache.Before(backend, place, asItIs ? null : CacheFolder(run), run.Surroundings.Time);
    }

    public VaultConnectOptions Read(Invocation run, SelectedVault vault)
    {
        var url = vault.Location;
        var logins = vault.Login is { } login ? new Dictionary<string, VaultLogin> { [url] = login } : run.Surroundings.Logins;
        var notice = new WaitNotice(run.Report.Warn, run.Surroundings.Time);
        return new()
        {
            CertificateAuthorityFile = run.Get(_authority),
            UploadBytesPerSecond = run.Get(_upload),
            DownloadBytesPerSecond = run.Get(_download),
            Programs = _extended.Read(run),
            Time = run.Surroundings.Time,
            Environment = VaultLogin.EnvironmentOf(logins, url, run.Surroundings.Environment),
            Retry = new() { GiveUpAfter = run.Get(_giveUpAfter) },
            WaitsForDirectory = WaitsForDirectory,
            Waiting = (error, pause) =>
            {
                notice.Tell(error, pause);
                Waiting?.Invoke(error, pause);
            },
        };
    }

    /// <summary>Opens a vault; its index is not read yet.</summary>
    public async Task<OpenedVault> OpenAsync(Invocation run, SelectedVault selected, Func<Task<VaultPassword>> ask, VaultOptions options, CancellationToken cancellationToken, bool asItIs = false)
    {
        options = options with
        {
            Locking = options.Locking with { Lease = AgentLeaseSource.Find(run) },
            IndexCache = asItIs ? null : VaultCache.IndexIn(CacheFolder(run)),
            KeyCache = run.Get(_noCache) ? null : KeyCaching.Of(run.Surroundings.Environment(KeyCaching.Variable)),
        };
        try
        {
            var backend = Open(run, selected, asItIs, options.Locking.Lease);
            return await OpenedVault.PromptAndOpenAsync(backend, ask, options, run.Report.Warn, cancellationToken);
        }
        catch (HoldfastException wrong) when (wrong.Code == "vault.wrong-password"
            && selected is { SealedAs: { } name, Password.Reference: { } reference }
            && SealedPassword.IsReference(reference))
        {
            throw SealedPassword.Rejected(name, wrong);
        }
    }

    private string? CacheFolder(Invocation run)
    {
        if (run.Get(_noCache)) return null;
        if (run.Get(_cacheFolder) is { } named) return named;
        if (ResticDefaults.CacheDirectory(run) is { } shared) return VaultCache.FolderIn(shared);
        return VaultCache.DefaultFolder(run.Surroundings.Environment);
    }

    // A bare number is KiB, as in restic.
    internal static Option<long?> Limit(string name, string help, bool allowsZero = false) => new(name)
    {
        Description = help,
        HelpName = "KIB",
        CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            var bytes = int.TryParse(text, CultureInfo.InvariantCulture, out var count) ? count * (long)BytesPerUnit
                : text.Any(char.IsAsciiLetter) && ByteSize.TryParseRate(text, out var size) ? size : (long?)null;
            if (bytes == 0 && allowsZero) return 0;
            if (bytes is null) result.AddError($"{name}: '{text}' is not a number of KiB or a size such as 10M");
            else if (bytes < BytesPerUnit) result.AddError(bytes <= 0 ? $"{name} must be more than 0" : $"{name} must be at least 1KiB");
            return bytes;
        },
    };
}
