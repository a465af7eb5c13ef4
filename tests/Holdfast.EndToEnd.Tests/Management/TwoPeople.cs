using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Management;

/// <summary>Berta, who asks over the network for what destroys something, and root, who approves it on a node; and a blow to the service in the middle of it.</summary>
internal sealed class TwoPeople
{
    private const string Password = "four eyes see more";
    private const string Both = "berta, approved by user root";
    private const int MostTries = 20;
    private readonly ThreeManagedNodes _lab;
    private readonly string _token;
    private readonly string _csrf;

    private TwoPeople(ThreeManagedNodes lab, string token, string csrf) => (_lab, _token, _csrf) = (lab, token, csrf);

    /// <summary>Makes Berta an administrator, and lets the deletion of roles need a second person.</summary>
    /// <param name="token">Of root.</param>
    public static async Task<TwoPeople> MeetAsync(ThreeManagedNodes lab, string token)
    {
        var root = new TwoPeople(lab, token, "");
        await root.AskAsync(root.AsRoot, "PUT", "people/berta", $$"""{"level":"admin","password":"{{Password}}"}""");
        var session = await root.AskAsync("-c /tmp/berta", "POST", "session", $$"""{"name":"berta","password":"{{Password}}"}""");
        await root.AskAsync(root.AsRoot, "PUT", "settings", """{"secondPerson":{"acts":["role.delete"]}}""");
        return new TwoPeople(lab, token, session.Text("csrf"));
    }

    /// <summary>Has a deletion approved, and kills the service while it carries it out: again, with another role, when it was done before it could be held.</summary>
    /// <remarks>It is killed once: each kill counts against its restart budget, and with that spent it would be on another node.</remarks>
    /// <returns>The approval, and its role.</returns>
    public async Task<(string Approval, string Role)> StrikeAsync(LabHost owner)
    {
        var other = _lab.Cluster.Hosts.First(host => host != owner);
        for (var attempt = 1; attempt <= MostTries; attempt++)
        {
            var role = $"doomed{attempt}";
            await _lab.Cluster.ApplyAsync(owner, Declarations.Sleeping(role));
            await _lab.OnlineAsync(role);
            var id = (await AskAsync(AsBerta, "DELETE", $"roles/{role}")).GetProperty("approval").Text("id");
            var service = Assert.Single(owner.Find(arguments => arguments is [var program, "management", ..] && Path.GetFileName(program) == "holdfast"));
            var approving = _lab.Cluster.TryCommandAsync(other, "approval", "approve", id, "--yes");
            if (await HoldOnceBegunAsync(owner, service, id) == "running")
            {
                owner.Send(service, Signal.Kill);
                return (id, role);
            }

            owner.Send(service, Signal.Continue);
            await approving;
        }

        throw new InvalidOperationException($"The service was too fast {MostTries} times.");
    }

    /// <summary>The next owner has brought it to its end.</summary>
    public async Task SeeDoneAsync((string Approval, string Role) struck)
    {
        await _lab.UntilAsync(async () => (await AskAsync(AsRoot, "GET", $"approvals/{struck.Approval}")).GetProperty("approval").Text("state") is not "running", "the approval has ended");
        var approval = (await AskAsync(AsRoot, "GET", $"approvals/{struck.Approval}")).GetProperty("approval");
        Assert.True(approval.Text("state") == "done", approval.ToString());
        Assert.Equal(("berta", "user root"), (approval.Text("askedBy"), approval.Text("decidedBy")));
    }

    /// <summary>It happened once, and whatever was done towards it was done in both names.</summary>
    public async Task SeeDoneOnceAsync((string Approval, string Role) struck)
    {
        var asked = await _lab.OnlineAsync("management");
        await _lab.UntilAsync(async () => (await _lab.Cluster.RolesAsync(asked)).All(role => role.Text("name") != struck.Role), "the role is gone");
        Assert.InRange((await RemovalsAsync(struck.Role)).Count, 0, 1); // A node that removed it and lost its power then may have taken that line of its journal with it.
        var deeds = (await AskAsync(AsRoot, "GET", "audit?limit=200")).EnumerateArray().Where(entry => entry.Text("what") == $"DELETE /v1/roles/{struck.Role}").ToList();
        Assert.NotEmpty(deeds);
        Assert.All(deeds, deed => Assert.Equal(Both, deed.Text("who")));
    }

    /// <summary>Lets roles be deleted by one person again; that needs both of them. Berta stays: there is an administrator at least.</summary>
    public async Task PartAsync()
    {
        var off = (await AskAsync(AsBerta, "PUT", "settings", "{}")).GetProperty("approval").Text("id");
        await _lab.Cluster.CommandAsync(await _lab.OnlineAsync("management"), "approval", "approve", off, "--yes");
    }

    private string AsRoot => $"-H 'Authorization: Bearer {_token}'";

    private string AsBerta => $"-b /tmp/berta -H 'Holdfast-Csrf: {_csrf}'";

    private async Task<IReadOnlyList<JsonElement>> RemovalsAsync(string role) => [.. (await AskAsync(AsRoot, "GET", $"events?role={role}&kind=role.removed")).GetProperty("items").EnumerateArray()];

    private async Task<JsonElement> AskAsync(string who, string method, string path, string? body = null)
    {
        var sent = body is null ? "" : $"-H 'Content-Type: application/json' -d '{body}'";
        return JsonDocument.Parse(await _lab.Lab.Client.ShellAsync($"curl -skf --retry 20 --retry-delay 1 -m 20 -X {method} {who} {sent} 'https://{ThreeManagedNodes.Address}:7400/api/v1/{path}'")).RootElement.Clone();
    }

    /// <summary>Lets the service run a moment at a time, and leaves it stopped when the approval waits no more; returns the state of that.</summary>
    private static async Task<string> HoldOnceBegunAsync(LabHost owner, int service, string approval)
    {
        var state = "";
        await Waiting.UntilAsync(async () =>
        {
            owner.Send(service, Signal.Stop);
            if ((state = await StateAsync(owner, approval)) != "waiting") return true;
            owner.Send(service, Signal.Continue);
            return false;
        }, ClusterFixture.Limit, "the approval is begun", TimeSpan.FromMilliseconds(2));
        return state;
    }

    private static async Task<string> StateAsync(LabHost asked, string approval) => (await asked.LookAsync("management/documents"))!.Value.EnumerateArray()
        .Single(document => document.Text("name") == $"approval-{approval}").GetProperty("value").Text("state");
}
