using System.Globalization;
using Holdfast.Vault.Backends;

namespace Holdfast.Vault.Tests.Backends;

/// <summary>A directory behind OpenSSH's sftp-server or rclone, started by a script that can inject faults.</summary>
internal sealed class ProgramVault(string scheme) : IDisposable
{
    private readonly TempDirectory _scratch = new();

    /// <summary>Gets a script whose server must obey file permissions, even as root.</summary>
    public static string Unprivileged =>
        Environment.IsPrivilegedProcess ? "exec setpriv --bounding-set=-all --inh-caps=-all $SERVER" : "exec $SERVER";

    public string Root => _scratch["vault"];

    /// <summary>Gets the process ID of the latest script.</summary>
    public int ProcessId => int.Parse(File.ReadAllText(_scratch["pid"]), CultureInfo.InvariantCulture);

    /// <summary>Gets a path in the script's working directory, which contains <c>vault</c>.</summary>
    public string this[string name] => _scratch[name];

    public string this[VaultFile file] => new VaultLayout(Root).PathOf(file);

    /// <summary>Creates the vault's directories, a config and one file of each kind.</summary>
    public async Task<Dictionary<VaultFileKind, VaultFile>> FillAsync()
    {
        await using var directory = new DirectoryBackend(Root);
        await directory.CreateAsync(default);
        Dictionary<VaultFileKind, VaultFile> files = [];
        foreach (var kind in Enum.GetValues<VaultFileKind>())
        {
            var (file, content) = BackendContract.Make(kind, 100);
            files[kind] = kind == VaultFileKind.Config ? VaultFile.Config : file;
            await directory.SaveAsync(files[kind], content, default);
        }

        return files;
    }

    /// <param name="script">Runs for each connection. <c>$SERVER</c> is the server's command line.</param>
    /// <param name="options">By default, nothing is retried.</param>
    public IVaultBackend Open(string script = "exec $SERVER", VaultConnectOptions? options = null)
    {
        var (location, server) =
            scheme == "sftp"
                ? ("sftp:unused:vault", "/usr/lib/openssh/sftp-server")
                : ("rclone:vault", "rclone --config=/dev/null serve restic --stdio $1");
        string[] command = ["bash", "-c", $"cd {_scratch.Path}; echo $$ >pid; SERVER=\"{server}\"; {script}", "bash"];
        var programs = new ProgramOptions
        {
            SftpCommand = command,
            RcloneProgram = command,
            RcloneArguments = [],
        };
        return VaultBackends.Open(
            VaultUrl.Parse(location),
            (options ?? new() { Retry = null }) with
            {
                Programs = programs,
            }
        );
    }

    public void Dispose() => _scratch.Dispose();
}
