using System.Security.Cryptography;
using System.Text;
using Holdfast.Linux.Files;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Repository;
using Holdfast.Workers.Vaults;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Workers.FleetClient;

/// <summary>The files of a fleet machine, which only their owner can read.</summary>
internal sealed class MachineDirectory(string path)
{
    public const string Default = "/var/lib/holdfast-fleet";
    public const string Config = "config";
    public const string Credential = "credential";
    public const string Authorities = "ca.pem";
    public const string Result = "result";
    public const string Running = "running";
    public const string Cache = "cache";

    /// <summary>What a shell needs before another command can open this machine's vault.</summary>
    public const string CommandPrefix = "eval \"$(holdfast fleet env)\"; ";

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public string Location => path;

    public string this[string name] => Path.Join(path, name);

    public static MachineDirectory Find(Func<string, string?> variable) =>
        new(Path.GetFullPath(variable("HOLDFAST_FLEET") ?? Default));

    public bool Has(string name) => File.Exists(this[name]);

    public string Read(string name) => Guard(() => File.ReadAllText(this[name]));

    public void Write(string name, string text) =>
        Guard(() =>
        {
            DurableFile.Write(this[name], Encoding.UTF8.GetBytes(text), OwnerOnly);
            return true;
        });

    /// <exception cref="HoldfastException"><c>fleet.not-enrolled</c>, <c>fleet.config-invalid</c>.</exception>
    public MachineConfig ReadConfig() =>
        Has(Config) ? MachineConfig.Parse(Read(Config), this[Config]) : throw NotEnrolled();

    /// <summary>Creates the directory and the credential, or keeps those of an enrollment that failed.</summary>
    public string EnsureCredential()
    {
        if (Has(Credential))
            return Read(Credential);
        if (
            Guard(() =>
                Directory.CreateDirectory(path).EnumerateFiles().Any(file => file.Name != Credential + ".new")
                || Directory.EnumerateDirectories(path).Any()
            )
        )
            throw new HoldfastException(ErrorKind.Conflict, "fleet.directory-in-use", $"{path} is not empty.");

        File.SetUnixFileMode(path, OwnerOnly | UnixFileMode.UserExecute);
        var credential = RandomNumberGenerator.GetHexString(64, lowercase: true);
        Write(Credential, credential);
        return credential;
    }

    /// <summary>Returns null while another process polls or runs a job.</summary>
    public SafeFileHandle? TryLock() => Guard(() => AdvisoryLock.TryAcquireDirectory(path));

    public FleetConnection Connect(MachineConfig config) =>
        FleetConnection.Open(config.Url, Read(Authorities), $"{config.Machine}:{Read(Credential)}");

    /// <summary>Returns the variables with which Holdfast's other commands open this machine's vault.</summary>
    public Dictionary<string, string> VaultVariables(MachineConfig config) =>
        new(StringComparer.Ordinal)
        {
            ["HOLDFAST_VAULT"] = $"rest:{config.Url}{config.Vault}",
            ["HOLDFAST_PASSWORD"] = config.Password,
            ["HOLDFAST_PASSWORD_FILE"] = "",
            ["HOLDFAST_CACERT"] = this[Authorities],
            ["RESTIC_REST_USERNAME"] = config.Machine,
            ["RESTIC_REST_PASSWORD"] = Read(Credential),
            ["RESTIC_CACHE_DIR"] = this[Cache],
        };

    /// <param name="uploadLimit">Bytes per second; null for no limit.</param>
    public Task<OpenedVault> OpenVaultAsync(
        MachineConfig config,
        WorkerEnvironment environment,
        Action<string> warn,
        TimeSpan lockWait,
        long? uploadLimit,
        CancellationToken cancellationToken
    )
    {
        var time = environment.Time;
        var (variables, url) = (VaultVariables(config), VaultUrl.Parse($"rest:{config.Url}{config.Vault}"));
        var connection = new VaultConnectOptions
        {
            Time = time,
            UploadBytesPerSecond = uploadLimit,
            Environment = name => variables.GetValueOrDefault(name) ?? environment.Variable(name),
            Waiting = new WaitNotice(warn, time).Tell,
        };
        var cache = VaultCache.DefaultFolder(environment.Variable);
        var options = new VaultOptions
        {
            Time = time,
            IndexCache = VaultCache.IndexIn(cache),
            Locking = new() { RetryFor = lockWait },
            KeyCache = KeyCaching.Of(environment.Variable(KeyCaching.Variable)),
        };
        var backend = VaultCache.Before(VaultBackends.Open(url, connection), url, cache, time);
        return OpenedVault.OpenAsync(backend, () => new(config.Password), options, warn, cancellationToken);
    }

    /// <summary>Deletes what Holdfast wrote, and the directory if nothing else is in it.</summary>
    public void Delete()
    {
        if (Directory.Exists(this[Cache]))
            Directory.Delete(this[Cache], recursive: true);
        foreach (var name in (string[])[Config, Authorities, Result, Running, Credential])
        {
            File.Delete(this[name + ".new"]);
            File.Delete(this[name]);
        }

        if (!Directory.EnumerateFileSystemEntries(path).Any())
            Directory.Delete(path);
    }

    public HoldfastException NotEnrolled() =>
        new(
            ErrorKind.NotFound,
            "fleet.not-enrolled",
            $"This machine is not enrolled, or you cannot read {path}.",
            "Use sudo, or enroll it: holdfast fleet enroll TOKEN"
        );

    private T Guard<T>(Func<T> access)
    {
        try
        {
            return access();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            var (kind, hint) =
                error is IOException ? (ErrorKind.Unavailable, null) : (ErrorKind.Forbidden, "Use sudo.");
            throw new HoldfastException(kind, "fleet.directory", $"Cannot use {path}: {error.Message}", hint, error);
        }
    }
}
