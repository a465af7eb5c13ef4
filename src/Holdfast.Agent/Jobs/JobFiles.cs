using System.Security.Cryptography;
using System.Text;
using Holdfast.Agent.Local;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Native;

namespace Holdfast.Agent.Jobs;

/// <summary>Where the files of a node's workers are.</summary>
/// <param name="StateDirectory">Survives a restart of the machine: what workers printed, results on their way.</param>
/// <param name="RunDirectory">Of this boot: the pipes.</param>
internal sealed record JobFiles(string StateDirectory, string RunDirectory)
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const string States = "/var/lib/";

    /// <summary>Gets the directory of the agent's socket. A development node keeps its pipes elsewhere.</summary>
    public string SocketDirectory { get; init; } = RunDirectory;

    /// <summary>Gets the folder of results on their way.</summary>
    public string Spool => Path.Combine(StateDirectory, "jobs", "spool");

    public static JobFiles Of(AgentOptions options) =>
        new(options.StateDirectory, DevWorkerDirectory.Of(options)) { SocketDirectory = options.RunDirectory };

    /// <summary>The variables of a sync worker.</summary>
    /// <remarks>It trusts only pinned keys, but .NET would still spend 0.1 s on loading the system's CAs.</remarks>
    public static string[] SyncEnvironment(string socket) =>
        [$"{SyncAgentLink.SocketVariable}={socket}", "SSL_CERT_FILE=/dev/null", "SSL_CERT_DIR=/dev/null"];

    /// <summary>What an attempt prints.</summary>
    public string Output(RoleName job, string nonce) => Path.Combine(Folder(job), $"{nonce}.out");

    /// <summary>The pipe that an attempt reads from. Its folder can be passed through but not listed.</summary>
    public string Input(RoleName job, string nonce) => Path.Combine(Pipes, $"{job}.{nonce}.in");

    /// <summary>The socket on which the agent serves one sync worker. The name is a hash, because socket paths are short.</summary>
    public string SyncSocket(string worker) => Path.Combine(Pipes, $"{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(worker)), 0, 10)}.sock");

    /// <summary>The folder that an account's workers keep copies of vaults' indexes in, made when there is none: nobody else may read what lies there, and the node's state is closed to them. Null where it cannot be.</summary>
    public string? Cache(Account account) => CreateCache(account.UserId, account);

    /// <summary>The <see cref="Cache"/> of the agent's account, which its helpers share with those jobs.</summary>
    public string? OwnCache() => CreateCache(LibC.geteuid(), account: null);

    private string? CreateCache(uint userId, Account? account)
    {
        try
        {
            var folder = Path.Combine(Caches, $"{userId}");
            Directory.CreateDirectory(Caches);
            Directory.CreateDirectory(folder, Owner);
            // Each time: an agent that ended in between left it its own.
            if (Environment.IsPrivilegedProcess) account?.Give(folder);
            return folder;
        }
        catch (Exception unable) when (unable is IOException or UnauthorizedAccessException or System.ComponentModel.Win32Exception)
        {
            return null; // It only costs time.
        }
    }

    /// <summary>Makes the folders.</summary>
    public void Prepare(RoleName job)
    {
        Directory.CreateDirectory(Folder(job), Owner);
        PreparePipes();
    }

    /// <summary>Makes the folder of the pipes and sockets.</summary>
    public void PreparePipes()
    {
        var pipes = Directory.CreateDirectory(Pipes).FullName;
        File.SetUnixFileMode(pipes, Owner | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute);
    }

    /// <summary>Removes what attempts of a job left, but that of one.</summary>
    public void Clear(RoleName job, string? except)
    {
        foreach (var (folder, pattern, kept) in new[] { (Folder(job), "*.out", Output(job, except ?? "")), (Pipes, $"{job}.*.in", Input(job, except ?? "")) })
        {
            if (!Directory.Exists(folder)) continue;
            foreach (var left in Directory.EnumerateFiles(folder, pattern).Where(left => left != kept).ToList()) File.Delete(left);
        }
    }

    // What has its state in /var/lib/NAME has its caches in /var/cache/NAME.
    private string Caches => StateDirectory.StartsWith(States, StringComparison.Ordinal) ? Path.Combine("/var/cache", StateDirectory[States.Length..]) : Path.Combine(StateDirectory, "cache");

    private string Pipes => Path.Combine(RunDirectory, "workers");

    private string Folder(RoleName job) => Path.Combine(StateDirectory, "jobs", "runs", job.Value);
}
