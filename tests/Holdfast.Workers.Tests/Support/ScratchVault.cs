using System.Diagnostics;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;

namespace Holdfast.Workers.Tests.Support;

/// <summary>A folder with a vault whose key is quick to open, and what a test puts beside it.</summary>
public sealed class ScratchVault : IDisposable
{
    private const string Password = "secret";

    private ScratchVault(string folder) => Folder = folder;

    public string Folder { get; }

    public string Vault => this["vault"];

    public string this[string name] => Path.Combine(Folder, name);

    /// <summary>Makes one.</summary>
    /// <param name="parent">Where; null for the folder of temporary files.</param>
    public static async Task<ScratchVault> MakeAsync(string? parent = null)
    {
        var scratch = new ScratchVault(Directory.CreateDirectory(Path.Combine(parent ?? Path.GetTempPath(), $"holdfast-cli-{Guid.NewGuid():N}")).FullName);
        await InitAsync(scratch.Vault);
        return scratch;
    }

    /// <summary>Creates a vault whose key is quick to open. Its password is "secret".</summary>
    public static async Task InitAsync(string path)
    {
        using var password = new VaultPassword(Password);
        await using var backend = new DirectoryBackend(path);
        await using var vault = await VaultRepository.InitAsync(backend, password, new() { KeyDerivation = new(1024, 8, 1) }, default);
    }

    /// <summary>Writes a file, and returns its path.</summary>
    public string Write(string name, string content)
    {
        var path = this[name];
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, content);
        return path;
    }

    /// <summary>The environment of a command on this vault.</summary>
    public Dictionary<string, string> Variables =>
        new() { ["HOLDFAST_VAULT"] = Vault, ["HOLDFAST_PASSWORD"] = Password };

    /// <summary>Runs restic on the vault; what it printed.</summary>
    public string Restic(params string[] arguments) => Run("/usr/bin/restic", ["--no-cache", "-r", Vault, .. arguments]);

    /// <summary>Runs a program in the folder, with the vault's password in its environment.</summary>
    public string Run(string program, params string[] arguments) => Run(program, arguments, timeZone: "UTC");

    public string Run(string program, string[] arguments, string timeZone)
    {
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = Folder };
        foreach (var (name, value) in new[] { ("RESTIC_PASSWORD", Password), ("HOLDFAST_PASSWORD", Password), ("HOLDFAST_VAULT", Vault), ("TMPDIR", Folder), ("TZ", timeZone) }) start.Environment[name] = value;
        var result = TestProcess.Run(start);
        Assert.True(result.ExitCode == 0, $"{program} {string.Join(' ', arguments)}: {result.ExitCode}\n{result.Output}\n{result.Errors}");
        return result.Output;
    }

    public void Dispose() => Directory.Delete(Folder, recursive: true);
}
