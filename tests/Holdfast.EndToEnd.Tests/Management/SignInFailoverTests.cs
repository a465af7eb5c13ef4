using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Management.Tests.Service;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Management;

[Collection(ManagedCluster.Name)]
[Tier(Tier.Lab), Area(Area.Management), Slow]
public sealed class SignInFailoverTests(ThreeManagedNodes lab) : IAsyncLifetime
{
    private const string Password = "a long enough one";

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task Another_node_takes_over_sessions_keys_and_used_codes()
    {
        var owner = await lab.ServingAsync();
        var other = lab.Cluster.Hosts.First(host => host != owner);
        var token = (await lab.Cluster.QueryAsync(other, "token", "create", "setup", "--level", "admin")).Text("token");
        await SendAsync($"-X PUT -H 'Authorization: Bearer {token}'", "people/tina", new { password = Password });
        var key = (await SendAsync("", "session/second-factor", new { name = "tina", password = Password })).Text(
            "key"
        );
        var used = Authenticator.CodeOf(key);
        await SendAsync(
            "-c /tmp/tina",
            "session",
            new
            {
                name = "tina",
                password = Password,
                newCode = used,
            }
        );

        await lab.Cluster.CommandAsync(owner, "role", "move", "management", "--to", other.Name, "--wait");
        await lab.UntilAsync(async () => await lab.ServingAsync() == other, "the other node serves");

        Assert.Equal("tina", (await SendAsync("-b /tmp/tina", "session")).Text("name"));
        Assert.Equal("session.code-refused", (await SignInAsync(used)).Text("code"));
        Assert.Equal("tina", (await SignInAsync(Authenticator.CodeOf(key, 1))).Text("name"));
        await SendAsync($"-X DELETE -H 'Authorization: Bearer {token}'", "people/tina");
    }

    private Task<JsonElement> SignInAsync(string code) =>
        SendAsync(
            "",
            "session",
            new
            {
                name = "tina",
                password = Password,
                code,
            }
        );

    private async Task<JsonElement> SendAsync(string options, string path, object? body = null)
    {
        var data = body is null ? "" : $"-H 'Content-Type: application/json' -d '{JsonSerializer.Serialize(body)}'";
        var url = $"https://{ThreeManagedNodes.Address}:7400/api/v1/{path}";

        // With a file as its output, curl discards the answers of the attempts that it repeats.
        var curl =
            $"curl -sk --retry 20 --retry-delay 1 --retry-connrefused -m 20 -o /tmp/answer {options} {data} {url}";
        return JsonElement.Parse(await lab.Lab.Client.ShellAsync($"{curl} && cat /tmp/answer"));
    }
}
