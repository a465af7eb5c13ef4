using System.Text.RegularExpressions;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Trust;

/// <summary>Certificates expire, and the printed advice brings the nodes back. Each test has its own lab.</summary>
[Tier(Tier.Lab), Area(Area.Membership)]
public sealed class ExpiredCertificateTests : IAsyncLifetime
{
    private const string Trust = "/var/lib/holdfast/trust";
    private static readonly TimeSpan AfterNodeLifetime = TimeSpan.FromDays(1830);
    private readonly CalendarLab _lab = new();

    private LabHost A => _lab["a"];

    private LabHost B => _lab["b"];

    private LabHost C => _lab["c"];

    private LabHost D => _lab.Spare;

    private LabCluster Cluster => _lab.Cluster;

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [ClockFact]
    public async Task An_expired_node_returns_with_a_fresh_token_and_a_revoked_one_does_not()
    {
        await Cluster.ApplyAsync(A, Declarations.Beating("own", "10.77.0.194", 7194, "possible-owners: [c]"));
        await Cluster.CommandAsync(
            D,
            "node",
            "join",
            "--client",
            "--token",
            await Cluster.TokenAsync(A),
            "--address",
            D.Address,
            "--node",
            "d"
        );
        var stale = await Cluster.TokenAsync(A);
        await _lab.StartLaterAsync(TimeSpan.FromDays(1300), A, B);
        await UpAsync(A, B);
        await Cluster.CommandAsync(A, "node", "revoke", "d", "--yes");
        foreach (var host in new[] { A, B })
            await Cluster.CommandAsync(host, "node", "renew-certificate", host.Name);
        await _lab.StartLaterAsync(AfterNodeLifetime, A, B, C, D);
        await UpAsync(A, B);

        var advice = await AdviceAsync(C, "The certificate of node c expired", "--token TOKEN");
        Assert.Contains(
            advice,
            (await Cluster.TryCommandAsync(A, "doctor", "--json")).Output,
            StringComparison.Ordinal
        );
        await SaysAsync(A, "Node c is running, but its certificate expired");
        foreach (var host in new[] { A, C })
            Assert.Contains(
                advice,
                await Cluster.RefusedAsync(host, 5, "certificate.expired", "node", "renew-certificate", "c"),
                StringComparison.Ordinal
            );

        // Neither the expired certificate, nor root alone, nor an old token is enough.
        await RequireRejectedAsync(C);
        await Cluster.RefusedAsync(C, 4, "certificate.token-needed", "node", "renew-certificate", "c", "--offline");
        await Cluster.RefusedAsync(C, 6, "token.expired", "node", "renew-certificate", "c", "--token", stale);
        await Cluster.RefusedAsync(D, 4, "certificate.no-copy", "node", "renew-certificate", "d", "--offline");
        var token = await Cluster.TokenAsync(A);
        await Cluster.RefusedAsync(D, 6, "certificate.revoked", "node", "renew-certificate", "d", "--token", token);
        await Cluster.RefusedAsync(A, 2, "certificate.other-node", "node", "renew-certificate", "c", "--token", token);
        await Cluster.RefusedAsync(A, 4, "certificate.not-expired", "node", "renew-certificate", "a", "--offline");
        Assert.Equal(
            6,
            (await Cluster.AsAsync(C, "nobody", "node", "renew-certificate", "c", "--token", token)).ExitCode
        );
        await RequireRejectedAsync(C);
        await RequireRejectedAsync(D);

        await C.ShellAsync(advice.Replace("TOKEN", token, StringComparison.Ordinal));

        await _lab.OnlineAsync("own", C, A);
        await _lab.AllVotingAsync();
        await RequireRegisteredAsync(C);
        await Cluster.CommandAsync(C, "node", "renew-certificate", "c"); // It has received the rotated cluster key.
    }

    [ClockFact]
    public async Task A_wholly_expired_cluster_continues_with_its_store_and_without_a_voter_that_was_revoked()
    {
        await Cluster.ApplyAsync(A, Declarations.Beating("kept", "10.77.0.195", 7195, "possible-owners: [b]"));
        await _lab.OnlineAsync("kept", B);
        await C.StopProductAsync(); // Its copy of the store does not learn of the revocation.
        await Cluster.CommandAsync(A, "node", "revoke", "c", "--yes");
        var store = await StoreAsync();
        await _lab.StartLaterAsync(AfterNodeLifetime, A, B, C);

        await Cluster.RefusedAsync(A, 5, "certificate.expired", "cluster", "recover", "--yes");
        await C.ShellAsync(await AdviceAsync(C, "The certificate of node c expired", "--offline"));
        await SaysAsync(C, "the certificates of other voters have expired");
        foreach (var host in new[] { A, B })
            await host.ShellAsync(await AdviceAsync(host, $"The certificate of node {host.Name} expired", "--offline"));

        await _lab.OnlineAsync("kept", B, A);
        await RequireRegisteredAsync(A, B);
        Assert.Equal(store, await StoreAsync());
        await RequireRejectedAsync(C);
    }

    [ClockFact]
    public async Task The_last_voter_renews_offline_and_then_recovers_quorum()
    {
        await _lab.StartLaterAsync(TimeSpan.FromDays(3660), A);

        await A.ShellAsync(await AdviceAsync(A, "certificate authority expired", "--offline"));
        await Cluster.CommandAsync(A, "cluster", "recover", "--yes");

        await RequireRegisteredAsync(A);
    }

    [ClockFact]
    public async Task A_second_authority_that_expired_while_all_nodes_were_off_is_extended_and_replaced()
    {
        await ReplaceAuthorityAsync();
        await _lab.StartLaterAsync(TimeSpan.FromDays(3660), A, B, C);

        await RecoverAuthorityAsync();
    }

    [ClockFact]
    public async Task The_first_authority_expires_in_a_running_cluster_and_is_extended_and_replaced()
    {
        var end = (await AuthorityAsync(A)).GetProperty("expires").GetDateTimeOffset();
        foreach (var offset in (string[])["+1800d", "+3600d"])
        {
            await Task.WhenAll(Cluster.Hosts.Select(host => host.SetWallClockAsync(offset)));
            foreach (var host in Cluster.Hosts)
            {
                await _lab.UntilAsync(
                    async () =>
                        (await host.LookAsync("agent"))?.GetProperty("time").GetDateTimeOffset()
                        > TimeProvider.System.GetUtcNow().AddDays(offset == "+1800d" ? 1799 : 3599),
                    $"{host.Name} sees the new date"
                );
                await Cluster.CommandAsync(host, "node", "renew-certificate", host.Name);
            }
        }

        await Task.WhenAll(Cluster.Hosts.Select(host => host.StopProductAsync()));
        await _lab.StartLaterAsync(end - TimeProvider.System.GetUtcNow() - TimeSpan.FromSeconds(35), A, B, C);
        await UpAsync(A, B, C);

        await RecoverAuthorityAsync();
    }

    private async Task RecoverAuthorityAsync()
    {
        const string Cause = "certificate authority expired";
        var store = await StoreAsync();
        await SaysAsync(A, Cause);
        await Cluster.RefusedAsync(A, 5, "certificate.expired", "cluster", "authority", "replace");
        foreach (var host in new[] { A, B })
            await host.ShellAsync(await AdviceAsync(host, Cause, "--offline"));
        await RequireRegisteredAsync(A, B);
        var advice = await AdviceAsync(C, Cause, "--token TOKEN");
        await C.ShellAsync(advice.Replace("TOKEN", await Cluster.TokenAsync(B), StringComparison.Ordinal));
        await _lab.AllUpAsync();
        await _lab.AllVotingAsync();
        var extended = (await AuthorityAsync(A)).GetProperty("expires").GetDateTimeOffset();
        Assert.Contains(
            "holdfast cluster authority replace",
            (await Cluster.TryCommandAsync(A, "doctor", "--json")).Output,
            StringComparison.Ordinal
        );

        await ReplaceAuthorityAsync();

        foreach (var host in Cluster.Hosts)
            Assert.True((await AuthorityAsync(host)).GetProperty("expires").GetDateTimeOffset() > extended.AddYears(9));
        await RequireRegisteredAsync(A, B, C);
        Assert.Equal(store, await StoreAsync());
    }

    /// <summary>The command with these options that status and doctor both print, with the cause.</summary>
    private async Task<string> AdviceAsync(LabHost host, string cause, string options)
    {
        var status = await SaysAsync(host, cause);
        var command = Regex.Match(status, $"'(holdfast [^']* {options})'").Groups[1].Value;
        Assert.NotEqual("", command);
        var doctor = (await Cluster.TryCommandAsync(host, "doctor", "--json")).Output;
        Assert.Contains(cause, doctor, StringComparison.Ordinal);
        Assert.Contains(command, doctor, StringComparison.Ordinal);
        Assert.DoesNotContain("cluster recover", status + doctor, StringComparison.Ordinal);
        return command;
    }

    private async Task<string> SaysAsync(LabHost host, string text)
    {
        var status = "";
        await _lab.UntilAsync(
            async () =>
            {
                status = Regex.Replace((await Cluster.TryCommandAsync(host, "cluster", "status")).Output, @"\s+", " ");
                return status.Contains(text, StringComparison.Ordinal);
            },
            $"the status of {host.Name} says: {text}"
        );
        return status;
    }

    private async Task UpAsync(params LabHost[] hosts)
    {
        foreach (var host in hosts)
            await _lab.UntilAsync(
                async () => (await host.LookAsync("agent"))?.Text("state") == "member",
                $"{host.Name} holds its lease"
            );
    }

    private async Task RequireRegisteredAsync(params LabHost[] hosts)
    {
        foreach (var host in hosts)
            await _lab.UntilAsync(
                async () => await AskAsync(host, 7443) == "200" && await AskAsync(host, 2379) == "200",
                $"a accepts the certificate of {host.Name}"
            );
        await UpAsync(hosts);
    }

    private async Task RequireRejectedAsync(LabHost host)
    {
        Assert.Equal("000", await AskAsync(host, 2379));
        Assert.NotEqual("200", await AskAsync(host, 7443));
    }

    /// <summary>The HTTP status with which a answers a host's certificate; 000 without a connection.</summary>
    private async Task<string> AskAsync(LabHost host, int port) =>
        await host.ShellAsync(
            $"curl -sk -m 10 -o /dev/null -w '%{{http_code}}' --http1.1 --cert {Trust}/node.crt --key {Trust}/node.key "
                + $"https://{A.Address}:{port}/{(port == 7443 ? "v1/peer/events?limit=1" : "version")} || true"
        );

    private Task<string> StoreAsync() => A.ShellAsync("grep -E 'storeId|generation' /var/lib/holdfast/node.json");

    private async Task<System.Text.Json.JsonElement> AuthorityAsync(LabHost host) =>
        (await Cluster.QueryAsync(host, "cluster", "authority", "show")).GetProperty("present");

    private async Task ReplaceAuthorityAsync()
    {
        var result = await A.RunAsync(["holdfast", "cluster", "authority", "replace"], TimeSpan.FromMinutes(4));
        Assert.True(result.ExitCode == 0, result.Output);
    }
}
