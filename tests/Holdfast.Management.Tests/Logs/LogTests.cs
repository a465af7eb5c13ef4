using System.Net;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Logs;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class LogTests(DevService dev) : IClassFixture<DevService>
{
    private const string Fails = "[sh, -c, 'echo cause $((6*7)); echo giving up; exit 2']";
    private static readonly string User = Environment.UserName;

    [Theory]
    [InlineData("process", "0 in 1m", $"type: process, command: {Fails}")]
    [InlineData("looping", "100 in 1m", $"type: process, command: {Fails}")]
    [InlineData("optional", "0 in 1m", $"type: process, critical: false, command: {Fails}")]
    [InlineData("script", "0 in 1m", $"type: script, offline: ['true'], online: {Fails}")]
    [InlineData(
        "probe",
        "0 in 1m",
        $"type: process, command: [sleep, 1d], start-timeout: 3s, probes: [{{ command: {Fails} }}]"
    )]
    public async Task A_failed_resource_shows_its_output(string role, string restarts, string resource)
    {
        await ApplyAsync(
            $$"""
            roles:
              {{role}}:
                restarts: {{restarts}}
                resources:
                  app: { user: {{User}}, {{resource}} }
                  other: { user: {{User}}, type: process, command: [sh, -c, 'seq 100; exec sleep 1d'] }
            """
        );

        foreach (
            var command in (string[][])
                [
                    ["role", "explain", role],
                    ["cluster", "status"],
                ]
        )
            await Wait.AssertAsync(
                async () =>
                    Assert.Matches(
                        $"Last output of {role} .*\n.* app.*: cause 42\n.*giving up",
                        await dev.RunAsync(0, command)
                    ),
                TimeSpan.FromMinutes(1)
            );
        Assert.DoesNotMatch("lastOutput", (await dev.Admin.GetAsync("cluster")).ToString());
        await dev.RunAsync(0, ["role", "delete", role, "--yes"]);
        await Wait.AssertAsync(() => dev.RunAsync(3, ["role", "show", role]));
        Assert.Matches("(?s)cause 42.*events: app failed", await dev.RunAsync(0, ["logs", role, "--since", "1h"]));
    }

    [Fact]
    public async Task A_command_that_waits_for_a_role_shows_why_it_failed()
    {
        var yaml =
            $"roles: {{ awaited: {{ restarts: 0 in 1m, resources: {{ app: {{ user: {User}, type: script, offline: ['true'], online: {Fails} }} }} }} }}";

        Assert.Matches("(?s)cause 42.*role.failed", await dev.RunAsync(4, ["apply", "--wait", "-f", "-"], yaml));
    }

    [Fact]
    public async Task Each_failed_run_shows_its_own_output()
    {
        await ApplyAsync(
            $"{{ kind: Job, name: dump, run: command, user: {User}, command: [sh, -c, 'echo in $HOLDFAST_RUN; exit 2'] }}"
        );
        const string OwnOutput = @"--run (\S+)\):\n.* job: in \1\n(?! )";

        Assert.Matches(OwnOutput, await dev.RunAsync(4, ["job", "run", "dump", "--wait"]));
        Assert.Matches(OwnOutput, await dev.RunAsync(4, ["job", "run", "dump", "--wait"]));

        Assert.Matches(OwnOutput, await dev.RunAsync(0, ["job", "list"]));
        Assert.Matches(OwnOutput, await dev.RunAsync(0, ["job", "show", "dump"]));
        Assert.Matches($"(?:Last output.*{OwnOutput}\n?){{2}}", await dev.RunAsync(0, ["job", "history", "dump"]));
        using var jobsOnly = await dev.WithTokenAsync("viewer", "jobs");
        Assert.Equal(2, (await jobsOnly.GetAsync("jobs/dump/logs?source=job")).GetProperty("lines").GetArrayLength());
        Assert.Equal(
            HttpStatusCode.NotFound,
            (await jobsOnly.RefusedAsync(HttpMethod.Get, "jobs/management/logs")).Status
        );
    }

    [Theory]
    [InlineData("roles/nothing/logs", "role.not-found")]
    [InlineData("roles/a.b/logs", "name.invalid")]
    [InlineData("nodes/nothing/logs", "node.not-found")]
    [InlineData("roles/management/logs?node=nothing", "node.not-found")]
    [InlineData("roles/management/logs?limit=5001", "request.invalid")]
    [InlineData("roles/management/logs?limit=-1", "request.invalid")]
    [InlineData("roles/management/logs?after=1.x", "request.invalid")]
    [InlineData("roles/management/logs?since=1m&until=1h", "request.invalid")]
    [InlineData("roles/management/logs?since=soon", "logs.time-invalid")]
    public async Task A_wrong_request_is_refused(string path, string code) =>
        Assert.Equal(code, (await dev.Admin.RefusedAsync(HttpMethod.Get, path)).Code);

    private async Task ApplyAsync(string yaml) => await dev.Admin.PostAsync("apply", new StringContent(yaml));
}
