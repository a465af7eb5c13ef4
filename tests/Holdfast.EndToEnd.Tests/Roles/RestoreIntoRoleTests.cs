using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Roles;

[Collection(SharedByDisks.Name)]
[Tier(Tier.Lab), Area(Area.Cluster)]
public sealed class RestoreIntoRoleTests(ThreeNodesWithDisk lab) : IAsyncLifetime
{
    private const string Shared = "/opt/beats/restore-into-role";
    private const string Vault = $"--vault {Shared}/vault --password-file {Shared}/key";
    private const string Target = "/srv/orders/site";

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    [Smoke]
    public async Task One_command_restores_a_directory_into_a_running_role_unless_that_could_break_the_role()
    {
        await lab["a"]
            .ShellAsync(
                $"""
                mkdir -p {Shared}/site; echo secret >{Shared}/key; echo welcome >{Shared}/site/index
                holdfast vault init {Vault} && holdfast backup {Vault} {Shared}/site
                """
            );
        await lab.Cluster.ApplyAsync(
            lab["a"],
            $$"""
            roles:
              site:
                resources:
                  disk: { type: disk, device: /dev/shared/orders, target: /srv/orders, fence: lease }
                  web: { type: process, depends-on: [disk], command: [env, ROOT={{Target}}, sleep, infinity] }
            """
        );
        var owner = await lab.OnlineAsync("site");
        var other = lab.Cluster.Hosts.First(host => host != owner);
        await owner.ShellAsync($"mkdir {Target}; touch {Target}/old");

        await lab.Cluster.RefusedAsync(other, 4, "role.elsewhere", Restore("--role site"));
        await lab.Cluster.RefusedAsync(owner, 4, "role.directory-not-empty", Restore("--role site"));
        await lab.Cluster.RefusedAsync(owner, 4, "role.exists", Restore("--role site --disk /dev/shared/orders"));
        await owner.ShellAsync($"rm {Target}/old");
        await lab.Cluster.RefusedAsync(owner, 4, "role.directory-not-empty", Restore("--role new --disk /dev/null"));
        await lab.Cluster.CommandAsync(owner, Restore("--role site"));

        Assert.Equal("welcome", (await owner.ShellAsync($"cat {Target}/index")).Trim());
        var declaration = (await lab.Cluster.SeeAsync(owner, "roles/site")).Text("declaration");
        Assert.Contains("depends-on: [disk, restore]", declaration, StringComparison.Ordinal);
        Assert.DoesNotContain("latest", declaration, StringComparison.Ordinal);
    }

    private static string[] Restore(string options) =>
        $"restore latest:{Shared}/site {Vault} --target {Target} --instant {options}".Split(' ');
}
