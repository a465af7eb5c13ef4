using System.Text.Json.Nodes;
using Xunit;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Tests.Hosts;

/// <summary>The tests that run on each supported release of Debian. They share one cluster for each release.</summary>
public abstract partial class DebianHostTests(DebianLab lab, ITestOutputHelper output) : IAsyncLifetime
{
    protected DebianLab Lab => lab;

    private IReadOnlyList<DebianHost> Hosts => Lab.Hosts;

    private DebianHost A => Hosts[0];

    private DebianHost B => Hosts[1];

    private DebianHost C => Hosts[2];

    private DebianHost Client => Lab.Client;

    public async Task InitializeAsync()
    {
        await UntilAllUpAsync();
        await DeleteRolesAsync();
        await OnAllAsync("! systemctl is-enabled nginx || systemctl disable --now nginx");
    }

    /// <summary>Records the events, which the runner shows when the test has failed.</summary>
    public async Task DisposeAsync() => output.WriteLine((await A.RunAsync("holdfast events --limit 40")).Output);

    private Task UntilAllUpAsync() => A.UntilAsync(IsStoreHealthy);

    private async Task DeleteRolesAsync()
    {
        var roles = JsonNode.Parse(await A.ShellAsync("holdfast role list --json"))!.AsArray();
        foreach (var name in roles.Select(role => (string?)role!["name"]).Where(name => name != "management"))
            await A.ShellAsync($"holdfast role stop {name} --wait; holdfast role delete {name} --yes");
        foreach (var host in Hosts)
            await host.UntilAsync("test -z \"$(find /{etc,run}/systemd/system -name zz-holdfast.conf)\"");
    }

    private async Task ApplyAsync(string yaml) => (await TryApplyAsync(yaml)).Succeeded();

    private Task<ProcessResult> TryApplyAsync(string yaml) =>
        A.RunAsync($"cat >roles.yaml <<'END'\n{yaml}\nEND\nholdfast apply -f roles.yaml --wait");

    private Task<string[]> OnAllAsync(string script) => Task.WhenAll(Hosts.Select(host => host.ShellAsync(script)));
}
