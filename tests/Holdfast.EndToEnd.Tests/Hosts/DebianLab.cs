using System.Diagnostics;
using System.Text.Json.Nodes;
using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Hosts;

/// <summary>A cluster of three Debian hosts, with Holdfast's package and Debian's own systemd and services.</summary>
public abstract class DebianLab : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan BuildLimit = TimeSpan.FromMinutes(20);

    private readonly TempDirectory _directory = new();
    private TestProcess? _lab;

    protected DebianLab(string suite)
    {
        Suite = suite;
        Hosts = [.. "abc".Select((name, index) => new DebianHost(_directory.Path, $"{name}", $"10.0.0.{11 + index}"))];
        Client = new(_directory.Path, "client", "10.0.0.50");
    }

    public string Suite { get; }

    public IReadOnlyList<DebianHost> Hosts { get; }

    public DebianHost Client { get; }

    public async Task InitializeAsync()
    {
        if (!Environment.IsPrivilegedProcess)
            return;
        var root = await TestProcess.RunAsync(new ProcessStartInfo(Script("build-root.sh"), [Suite]), BuildLimit);
        string[] arguments = ["run", _directory.Path, root.Succeeded().Trim(), await PackAsync()];
        _lab = TestProcess.Start(new ProcessStartInfo(Script("lab.sh"), arguments) { RedirectStandardInput = true });
        Assert.True(await _lab.ReadLineAsync() == "ready", _lab.Errors);
        foreach (var host in Hosts)
            await host.UntilBootedAsync();
        await PrepareAsync();
    }

    /// <summary>Forms the cluster.</summary>
    protected virtual async Task PrepareAsync()
    {
        await Hosts[0].ShellAsync($"holdfast cluster create office --address {Hosts[0].Address}");
        foreach (var host in Hosts.Skip(1))
        {
            var token = JsonNode.Parse(await Hosts[0].ShellAsync("holdfast cluster token --json"))!["token"];
            await host.ShellAsync($"holdfast node join --token {token} --address {host.Address}");
        }
    }

    public async Task DisposeAsync()
    {
        if (_lab is null)
            return;
        _lab.Input.Close();
        await _lab.WaitForExitAsync();
    }

    public void Dispose()
    {
        _lab?.Dispose();
        _directory.Dispose();
        GC.SuppressFinalize(this);
    }

    internal static string Script(string name) =>
        Path.Join(Repository.Root, "tests/Holdfast.EndToEnd.Tests/Hosts", name);

    private async Task<string> PackAsync()
    {
        if (Environment.GetEnvironmentVariable("HOLDFAST_DEB") is { Length: > 0 } package)
            return package;
        var packer = Path.Join(Repository.Root, "packaging/package");
        (await TestProcess.RunAsync(packer, "--deb-only", Repository.Product, _directory.Path)).Succeeded();
        return Directory.GetFiles(_directory.Path, "*.deb").Single();
    }
}
