using System.Diagnostics;
using System.Runtime.InteropServices;
using Holdfast.Contracts.Recoveries;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.Tests.Support;

/// <summary>A directory with a vault, in which a test runs programs. Disposing ends them and removes their mounts.</summary>
internal sealed class Workspace : IDisposable
{
    public const string Password = "secret";

    /// <summary>Begins a script in a new mount namespace. Its copies of other tests' mounts would refuse their stops.</summary>
    public const string DropRecoveries = "umount --all --lazy --types fuse.holdfast || true; ";

    private static readonly string DotnetRoot = Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory());

    private readonly TempDirectory _directory = new("holdfast-blocks-");
    private readonly List<TestProcess> _programs = [];

    private Workspace()
    {
        // Programs that run as another account must reach their files.
        File.SetUnixFileMode(Root, File.GetUnixFileMode(Root) | UnixFileMode.OtherExecute);
        Variables = new()
        {
            ["HOLDFAST_VAULT"] = Vault,
            ["HOLDFAST_PASSWORD"] = Password,
            ["HOLDFAST_PASSWORD_FILE"] = "",
            ["HOLDFAST_KEY_CACHE"] = "off",
            ["HOLDFAST_HOST_MOUNT"] = "1",
            ["HOLDFAST_RUN"] = this["run"],
            ["RESTIC_REPOSITORY"] = Vault,
            ["RESTIC_PASSWORD"] = Password,
            ["XDG_CACHE_HOME"] = this["cache"],
            ["DOTNET_ROOT"] = DotnetRoot,
        };
    }

    public static string Program { get; } =
        Environment.GetEnvironmentVariable("HOLDFAST_PROGRAM") is { Length: > 0 } path
            ? path
            : Path.Join(AppContext.BaseDirectory, "holdfast");

    public string Root => _directory.Path;

    public string Vault => this["vault"];

    public Dictionary<string, string> Variables { get; }

    public RecoveryControl Control => RecoveryControl.In(this["run"]);

    public string this[string name] => Path.Join(Root, name);

    /// <summary>Creates one whose vault has a key that costs no time to derive.</summary>
    public static async Task<Workspace> CreateAsync()
    {
        var workspace = new Workspace();
        using var password = new VaultPassword(Password);
        var options = new VaultInitOptions { KeyDerivation = new(1024, 8, 1) };
        await using var vault = await VaultRepository.InitAsync(workspace.Backend(), password, options, default);
        return workspace;
    }

    public async Task<VaultRepository> OpenVaultAsync()
    {
        using var password = new VaultPassword(Password);
        var vault = await VaultRepository.OpenAsync(Backend(), password, default);
        await vault.LoadIndexAsync(default);
        return vault;
    }

    public TestProcess Start(string file, params string[] arguments)
    {
        var start = new ProcessStartInfo(file, arguments);
        foreach (var (name, value) in Variables)
            start.Environment[name] = value;
        var program = TestProcess.Start(start);
        lock (_programs)
            _programs.Add(program);
        return program;
    }

    public TestProcess StartHoldfast(params string[] arguments) => Start(Program, arguments);

    public Task<ProcessResult> RunAsync(string file, params string[] arguments) =>
        Start(file, arguments).WaitForExitAsync();

    public Task<ProcessResult> HoldfastAsync(params string[] arguments) => RunAsync(Program, arguments);

    /// <summary>Runs <c>holdfast backup</c> and returns the new snapshot's ID.</summary>
    public async Task<string> BackUpAsync(params string[] arguments)
    {
        (await HoldfastAsync(["backup", .. arguments])).Succeeded();
        return (await SnapshotsAsync())[^1].Id;
    }

    public async Task<IReadOnlyList<Snapshot>> SnapshotsAsync()
    {
        await using var vault = await OpenVaultAsync();
        return await SnapshotFiles.ListAsync(vault, unreadable: null, default);
    }

    public void Dispose()
    {
        foreach (var program in Enumerable.Reverse(_programs))
            program.Dispose();
        Control.KillAll();
        _directory.Dispose();
    }

    private IVaultBackend Backend() => VaultBackends.Open(VaultUrl.Parse(Vault), new());
}
