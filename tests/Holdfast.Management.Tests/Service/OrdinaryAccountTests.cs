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
    private static readonly string[] LocalVault = ["--vault", "./vault", "--password-file", "password"];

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
        Assert.Single(Directory.GetFiles(Account.Home, "gold*.read", SearchOption.AllDirectories));
        var coverage = await TestProcess.RunAsync(Account.Command("coverage", "--json"));
        Assert.Contains("coverage accept machine:", coverage.Output, StringComparison.Ordinal);
    }

    [RootFact]
    public async Task A_set_ID_bit_is_restored_only_with_its_owner_or_group()
    {
        await BackUpAsync("touch foreign group own; chown 0:4242 group; chown 4242:4242 own; chmod 6755 *");

        await Account.RunAsync(["restore", $"latest:{Account.Data}", "--target", "copy", .. LocalVault]);

        Assert.Equal(
            "755 2755 6755 ",
            await ShellAsync($"{Account.Home}/copy", "stat --printf '%a ' foreign group own")
        );
    }

    [RootFact]
    public async Task A_changed_ACL_of_another_accounts_directory_is_reported()
    {
        await BackUpAsync("mkdir -m 755 foreign");
        (await RestoreInPlaceAsync()).Succeeded();
        await ShellAsync(Account.Data, "setfacl -m user:daemon:rx foreign");

        (await RestoreInPlaceAsync()).FailedWith("Its ACL or attributes differ");
    }

    [RootFact]
    public async Task A_read_only_file_stays_so_when_its_restore_fails()
    {
        await BackUpAsync("head -c 12M /dev/urandom >report.txt");
        await ShellAsync(Account.Data, "echo changed >report.txt; chmod 444 report.txt");
        // The end of the pack, so that the blobs before it are written first.
        await ShellAsync(Account.Home, "truncate -s -4K $(ls -S vault/data/*/* | head -1)");

        (await RestoreInPlaceAsync()).FailedWith("report.txt");

        Assert.Equal("444", await ShellAsync(Account.Data, "stat --printf %a report.txt"));
    }

    private async Task BackUpAsync(string script)
    {
        await ShellAsync(Account.Data, script);
        await ShellAsync(Account.Home, "umask 077; echo example >password; chown --reference=. password");
        await Account.RunAsync(["vault", "init", .. LocalVault]);
        await Account.RunAsync(["backup", Account.Data, .. LocalVault]);
    }

    private Task<ProcessResult> RestoreInPlaceAsync() =>
        TestProcess.RunAsync(Account.Command(["restore", "latest", "--target", "/", "--yes", .. LocalVault]));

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
