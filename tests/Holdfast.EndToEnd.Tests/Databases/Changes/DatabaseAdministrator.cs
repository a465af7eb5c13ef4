using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;

namespace Holdfast.EndToEnd.Tests.Databases.Changes;

/// <summary>The commands with which an administrator changes one database. Disposing it deletes the data.</summary>
internal sealed class DatabaseAdministrator(FourDatabaseNodes lab, string name) : IAsyncDisposable
{
    private const string Address = "10.77.0.101";

    public ReplicatedDatabase Database { get; } = new(lab, name, Address, "a, b, c, d");

    public LabHost[] Members { get; private set; } = [];

    public LabHost[] Outsiders => Database.Others(Members);

    /// <summary>Returns the command that creates the database, and takes the nodes for its members.</summary>
    public string[] Create(LabHost[] nodes, params string[] options) =>
        [
            .. (string[])["database", "create", name, "--nodes", Names(Members = nodes), "--address", $"{Address}/24"],
            .. (string[])["--on-standby-loss", "continue", "--pg-hba", "host all postgres 10.77.0.0/24 trust"],
            .. options,
        ];

    public Task<string> SetAsync(params string[] options) =>
        Database.CommandAsync(["database", "set", name, .. options]);

    /// <summary>Changes the members, and waits until the servers of those that leave have stopped.</summary>
    public async Task SetMembersAsync(params LabHost[] nodes)
    {
        await SetAsync("--nodes", Names(Members = nodes));
        await UntilStoppedAsync(Outsiders);
    }

    public Task MoveAsync(LabHost to) => Database.CommandAsync("role", "move", name, "--to", to.Name, "--wait");

    public Task ForceAsync(LabHost node) =>
        Database.CommandAsync("database", "promote", name, "--node", node.Name, "--force", "--yes");

    public Task ReinitAsync(LabHost node) =>
        Database.CommandAsync("database", "reinit", name, "--node", node.Name, "--yes");

    public Task StartAsync() => Database.CommandAsync("role", "start", name);

    public async Task StopAsync()
    {
        await Database.CommandAsync("role", "stop", name);
        await Database.UntilAsync(
            status => status.Members().All(member => member.Text("state") == "stopped"),
            "stopped"
        );
        await UntilStoppedAsync(Members);
    }

    public async Task DeleteAsync()
    {
        await Database.CommandAsync("role", "delete", name, "--yes");
        await lab.UntilAsync(
            async () => (await lab.Cluster.RolesAsync(Database.Asked)).All(role => role.Text("name") != name),
            "the role is gone"
        );
        Members = [];
    }

    /// <summary>Whether all members stream, and none waits for a restart.</summary>
    public bool IsSettled(JsonElement status) =>
        status.Text("health") == "healthy"
        && status.Members().Count() == Members.Length
        && status.Members().All(member => member.GetProperty("pendingRestart").GetArrayLength() == 0);

    public async Task<LabHost> SettledAsync() => lab[(await Database.UntilAsync(IsSettled, "settled")).Text("primary")];

    /// <summary>Runs SQL through the local socket of a member, which also works while it admits no clients.</summary>
    public async Task<string> LocalSqlAsync(LabHost member, string sql) =>
        (
            await member.ShellAsync(
                $"cd /; runuser -u postgres -- psql -XAtq -h /run/holdfast-postgresql/{name}/socket -c \"{sql}\""
            )
        ).Trim();

    public Task EraseAsync(LabHost node) => node.ShellAsync($"rm -rf {Database.DataDirectory}");

    public async ValueTask DisposeAsync()
    {
        await lab.ReadyAsync();
        await Task.WhenAll(
            Database
                .Others()
                .Select(node => node.ShellAsync($"rm -rf {Database.DataDirectory} {Database.DataDirectory}.*"))
        );
    }

    public static string Names(IEnumerable<LabHost> nodes) => string.Join(',', nodes.Select(node => node.Name));

    private Task UntilStoppedAsync(LabHost[] nodes) =>
        lab.UntilAsync(
            () => nodes.All(node => Database.Postmaster(node).Count == 0),
            $"the servers on {Names(nodes)} stop"
        );
}
