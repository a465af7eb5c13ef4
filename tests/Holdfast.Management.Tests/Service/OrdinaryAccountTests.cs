using System.Diagnostics;
using System.Text.Json;

namespace Holdfast.Management.Tests.Service;

/// <summary>A trial node without root, beyond the console's first steps.</summary>
[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class OrdinaryAccountTests : IAsyncLifetime, IDisposable
{
    // Root needs no permission for any of these, and belongs to no further group.
    private const string AwkwardFiles = """
        mkdir read-only
        echo original | tee read-only/file read-only-file of-group >with-acl
        chown -R --reference=. .
        chgrp 4711 of-group
        chmod 2750 of-group
        setfacl -m user:daemon:r,group:4711:rw with-acl read-only-file
        setfattr -n user.note -v kept read-only-file
        chmod 444 read-only-file
        chmod 555 read-only
        """;

    private const string Describe = """
        find . -printf '%p %m %U:%G %T@\n' | sort
        find . -type f | sort | xargs grep .
        find . | sort | xargs getfattr --dump --match=-
        """;

    private static readonly string[] KindsInOrder = ["backup", "check", "proof", "prune"];

    private TrialAccount? _account;
    private DevService? _node;

    private TrialAccount Account => _account ??= new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _node?.DisposeAsync() ?? Task.CompletedTask;

    public void Dispose() => _account?.Dispose();

    [RootFact]
    public async Task Every_job_of_a_policy_completes_and_restores_keep_groups_modes_and_attributes()
    {
        await ShellAsync(Account.Data, AwkwardFiles);
        var original = await ShellAsync(Account.Data, Describe);
        await StartWithPolicyAsync();

        var jobs = JsonElement.Parse(await Account.RunAsync("job", "list", "--json")).EnumerateArray();
        foreach (var kind in KindsInOrder)
            await Account.RunAsync("job", "run", jobs.Single(job => job.Field("kind") == kind).Field("name"), "--wait");
        await Account.RunAsync("restore", "latest", "--vault", "office", "--target", "copy");
        await ShellAsync(Account.Data, "echo changed | tee read-only/file read-only-file >with-acl");
        await Account.RunAsync("restore", "latest", "--vault", "office", "--target", "/", "--yes");

        Assert.Equal(original, await ShellAsync($"{Account.Home}/copy{Account.Data}", Describe));
        Assert.Equal(original, await ShellAsync(Account.Data, Describe));
    }

    private static async Task<string> ShellAsync(string directory, string script) =>
        (
            await TestProcess.RunAsync(new ProcessStartInfo("sh", ["-ec", script]) { WorkingDirectory = directory })
        ).Succeeded();

    private async Task StartWithPolicyAsync()
    {
        _node = Account.CreateNode();
        await _node.InitializeAsync();
        var name = (await _node.Admin.GetAsync("agent")).Field("node");
        await Account.RunAsync("vault", "create", "office", $"location={Account.Home}/vault", $"node={name}");
        await File.WriteAllTextAsync(
            Path.Join(Account.Home, "policy.yaml"),
            $$"""
            kind: Policy
            name: gold
            items: [{ directory: {{Account.Data}}, node: {{name}} }]
            vaults: [office]
            schedule: on-demand
            retention: { keep: { last: 1 } }
            verification: { check: "0 4 * * 6", read: 50%, verify: "0 5 * * 6", scratch: /var/tmp }
            """
        );
        await Account.RunAsync("apply", "-f", "policy.yaml");
    }
}
