using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Holdfast.Cluster.Access;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts;
using Holdfast.Contracts.Http;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Secrets;

/// <summary>Plants marked values wherever a secret can be, has programs print them, and searches every response.</summary>
[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class PlantedSecretTests(DevService dev) : IClassFixture<DevService>, IDisposable
{
    private const string Mark = "pl4nted";
    private const string Sealed = $"{Mark}-sealed \"'$x\nsecond {Mark}";
    private static readonly string User = Environment.UserName;
    private readonly TempDirectory _files = new("hfm-secrets");

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task No_response_below_administrator_has_a_secret()
    {
        await PlantAsync();

        foreach (var level in (AccessLevel[])[AccessLevel.Viewer, AccessLevel.Operator])
        {
            using var client = await dev.WithTokenAsync($"{level}".ToLowerInvariant());
            using var node = dev.OnSocket("agent.sock");
            node.DefaultRequestHeaders.Add(CallerText.Header, CallerText.Write(level, "test", "somebody"));
            var responses = new List<string> { await ReadAsync(client.Http, "metrics") };
            foreach (var contract in ContractCatalog.All.Where(one => !one.Changes && one.Level <= level))
            {
                var isStream = IsLineStream(contract);
                foreach (var path in contract.Servers.HasFlag(ApiServers.Rest) ? PathsOf(contract.RestPath) : [])
                    responses.Add(await ReadAsync(client.Http, "api/v1" + path, isStream));
                foreach (var path in contract.Servers.HasFlag(ApiServers.NodeSocket) ? PathsOf(contract.Path) : [])
                    responses.Add(await ReadAsync(node, "v1" + path, isStream));
            }

            Assert.InRange(
                responses.Count(text => text.Contains(SecretText.Masked, StringComparison.Ordinal)),
                10,
                500
            );
            Assert.Contains(responses, text =>
                text.Contains("failed with ${PLAIN} and ${SEALED}", StringComparison.Ordinal)
            );
            Assert.Empty(
                responses.SelectMany(text =>
                    Regex.Matches(text, $".{{0,60}}{Mark}.{{0,20}}").Select(match => $"{text.Split('\n')[0]}: {match}")
                )
            );
        }

        Assert.Contains($"{Mark}-plain", (await dev.Admin.GetAsync("roles/shop")).ToString(), StringComparison.Ordinal);
        Assert.Null(await dev.FileWithAsync($"{Mark}-sealed"));
        await AssertSupportBundleHasNoSecretAsync();
    }

    [Fact]
    public async Task A_sealed_secret_reaches_each_kind_of_program_and_cannot_be_deleted_under_it()
    {
        var yaml = $$"""
            roles:
              uses:
                resources:
                  process: { type: process, command: {{Saving(
                "process",
                "exec sleep infinity"
            )}}, user: {{User}}, environment: { V: { secret: one } }, probes: [{ command: {{Saving("probe")}} }] }
                  script: { type: script, online: {{Saving(
                "script"
            )}}, offline: ["true"], user: {{User}}, environment: { V: { secret: one } } }
            ---
            { kind: Job, name: uses-too, run: command, command: {{Saving(
                "job"
            )}}, user: {{User}}, environment: { V: { secret: one } } }
            """;
        var file = Path.Join(_files.Path, "uses.yaml");
        await File.WriteAllTextAsync(file, yaml);
        Assert.Contains(
            "there is no secret 'one'",
            await dev.RunAsync(2, ["apply", "-f", file]),
            StringComparison.Ordinal
        );

        await dev.RunAsync(0, ["secret", "set", "one"], Sealed + "\n");
        await dev.RunAsync(0, ["apply", "-f", file]);
        await dev.RunAsync(0, ["job", "run", "uses-too", "--wait"]);

        foreach (var program in (string[])["process", "probe", "script", "job"])
            await Wait.AssertAsync(async () =>
            {
                Assert.True(File.Exists(Path.Join(_files.Path, program)), program);
                Assert.Equal(Sealed, await File.ReadAllTextAsync(Path.Join(_files.Path, program)));
            });
        Assert.DoesNotContain(Mark, await dev.RunAsync(0, ["role", "show", "uses"]), StringComparison.Ordinal);
        Assert.Matches("one +uses, uses-too", await dev.RunAsync(0, ["secret", "list"]));
        Assert.Equal(
            (HttpStatusCode.Conflict, "secret.in-use"),
            await dev.Admin.RefusedAsync(HttpMethod.Delete, "secrets/one")
        );
        Assert.Contains(
            "keep the old value",
            await dev.RunAsync(0, ["secret", "set", "one"], "new"),
            StringComparison.Ordinal
        );
        foreach (var wrong in (string[])["", "a\0b", new('x', 16_385)])
            Assert.Equal(
                "secret.invalid",
                (await dev.Admin.RefusedAsync(HttpMethod.Put, "secrets/one", new { value = wrong })).Code
            );
        await dev.RunAsync(0, ["delete", "-f", file, "--yes"]);
        await Wait.AssertAsync(() => dev.RunAsync(0, ["secret", "delete", "one"]));
    }

    [Fact]
    public async Task What_a_viewer_has_read_cannot_be_saved()
    {
        await ApplyAsync(
            $"{{ kind: Job, name: copied, run: command, command: ['true'], user: {User}, environment: {{ A: real }} }}"
        );
        using var viewer = await dev.WithTokenAsync("viewer");
        var masked = (await viewer.GetAsync("jobs/copied")).GetProperty("declaration").GetString()!;

        var refusal = await dev.Admin.RefusedAsync(HttpMethod.Post, "apply", new StringContent(masked));

        Assert.Equal((HttpStatusCode.BadRequest, "declaration.invalid"), refusal);
        Assert.Contains("A: real", (await dev.Admin.GetAsync("jobs/copied")).ToString(), StringComparison.Ordinal);
        var settings = new { heartbeatUrl = $"https://127.0.0.1/{SecretText.Masked}" };
        Assert.Equal("request.invalid", (await dev.Admin.RefusedAsync(HttpMethod.Put, "settings", settings)).Code);
    }

    private static IEnumerable<string> PathsOf(string route) =>
        ((string[])["shop", "broken", "dump", "leaky", "nightly"])
            .Select(name => Regex.Replace(route, "{.*?}", name))
            .Distinct();

    private static bool IsLineStream(Contract contract) =>
        contract.ResponseType is { IsGenericType: true } type
        && type.GetGenericTypeDefinition() == typeof(IAsyncEnumerable<>);

    /// <summary>The path and the response. Of server-sent events, what arrives before they fall silent.</summary>
    /// <param name="isLineStream">Whether it is endless JSON lines, of which the first has everything.</param>
    private static async Task<string> ReadAsync(HttpClient http, string path, bool isLineStream = false)
    {
        using var response = await http.GetAsync(path, HttpCompletionOption.ResponseHeadersRead);
        Assert.NotEqual(HttpStatusCode.TooManyRequests, response.StatusCode);
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync());
        var text = path + "\n";
        while (await reader.ReadLineAsync() is { } line && line != ": ")
        {
            text += line + "\n";
            if (isLineStream)
                break;
        }

        return text;
    }

    private async Task AssertSupportBundleHasNoSecretAsync()
    {
        await dev.Admin.PutAsync("secrets/printed", new { value = Sealed });
        await ApplyAsync(
            $$"""
            roles:
              printer:
                resources:
                  app:
                    type: process
                    command: [sh, -c, 'env; echo "$1"; echo finished; exec sleep infinity', --password, {{Mark}}-argument]
                    user: {{User}}
                    environment: { A: {{Mark}}-literal, B: { secret: printed }, C: plainword }
            """
        );
        await Wait.AssertAsync(async () => Assert.Matches("app: finished", await dev.RunAsync(0, ["logs", "printer"])));
        await dev.Admin.PutAsync("secrets/printed", new { value = "replaced" });
        Assert.Matches($"{Mark}-sealed", await File.ReadAllTextAsync($"{dev.State}/log/printer.app.log"));

        Assert.DoesNotMatch("warning", await dev.RunAsync(0, ["support-bundle", "--out", _files["cli.tar.gz"]]));
        await File.WriteAllBytesAsync(
            _files["rest.tar.gz"],
            await dev.Admin.Http.GetByteArrayAsync("api/v1/support-bundle")
        );

        foreach (var file in (string[])["cli.tar.gz", "rest.tar.gz"])
        {
            var unpacked = await TestProcess.RunAsync("tar", "-xzOf", _files[file]);
            Assert.Equal(0, unpacked.ExitCode);
            Assert.Empty(
                Regex.Matches(
                    unpacked.Output,
                    $".{{0,60}}({Mark}|plainword|{dev.OneTimePassword}|{DevService.AdminPassword}|PRIVATE KEY)"
                )
            );
            foreach (
                var part in (string[])
                    [
                        "app: A=${A}",
                        "app: B=${B}",
                        "type: process",
                        "job.failed",
                        "heartbeatUrl",
                        "pg_dump",
                        "answeredBy",
                    ]
            )
                Assert.Contains(part, unpacked.Output, StringComparison.Ordinal);
        }

        Assert.Matches("file.exists", await dev.RunAsync(4, ["support-bundle", "--out", _files["cli.tar.gz"]]));
    }

    private string Saving(string file, string then = "true") =>
        JsonSerializer.Serialize((string[])["sh", "-c", $"printf %s \"$V\" >{_files.Path}/{file}; {then}"]);

    private Task<JsonElement> ApplyAsync(string yaml) => dev.Admin.PostAsync("apply", new StringContent(yaml));

    private async Task PlantAsync()
    {
        const string Variables = $"environment: {{ PLAIN: {Mark}-plain, SEALED: {{ secret: planted }} }}";
        const string Fails = """[sh, -c, 'echo failed with $PLAIN and $SEALED >&2; exit 1']""";
        await dev.Admin.PutAsync("secrets/planted", new { value = $"{Mark}-sealed" });
        await dev.Admin.PutAsync(
            "settings",
            new { heartbeatUrl = $"http://127.0.0.1:9/{Mark}", requestsPerSecond = 5000 }
        );
        await dev.Admin.PutAsync(
            "channels/chat",
            new { name = "chat", webhook = new { url = $"http://127.0.0.1:9/{Mark}" } }
        );
        var command = new { command = (string[])["/bin/true", "--token", Mark], user = User };
        await dev.Admin.PutAsync("channels/pager", new { name = "pager", command });
        await dev.Admin.PutAsync(
            "vaults/far",
            new { location = $"rest:http://me:{Mark}@127.0.0.1:9/v", passwordFile = "/etc/hostname" }
        );
        await ApplyAsync(
            $$"""
            roles:
              shop:
                resources:
                  app:
                    type: process
                    command: [sh, -c, exec sleep infinity, --password, {{Mark}} a, --api-key={{Mark}} b, "postgres://me:{{Mark}}@db/shop"]
                    user: {{User}}
                    {{Variables}}
                  config: { type: files, owner: {{User}}, files: { {{_files.Path}}/config: {{Mark}}-file } }
              broken:
                restarts: 0 in 1m
                resources:
                  script: { type: script, online: {{Fails}}, offline: ["true"], user: {{User}}, {{Variables}} }
                  probed: { type: process, command: [sleep, infinity], user: {{User}}, start-timeout: 1s, {{Variables}}, probes: [{ command: {{Fails}} }] }
                  asked: { type: process, command: [sleep, infinity], user: {{User}}, start-timeout: 1s, probes: [{ http: "http://127.0.0.1:9/?token={{Mark}}" }] }
            ---
            { kind: Job, name: dump, run: command, command: {{Fails}}, user: {{User}}, retries: { transient: 0 }, {{Variables}} }
            ---
            { kind: Job, name: leaky, run: command, command: [curl, -u, "me:{{Mark}}", -H, "Authorization: Bearer {{Mark}}", "http://127.0.0.1:9/"], user: {{User}} }
            ---
            kind: Policy
            name: nightly
            user: {{User}}
            items: [{ tree: {{_files.Path}} }]
            vaults: [far]
            schedule: { when: "0 2 29 2 *", pre-command: "PGPASSWORD={{Mark}} pg_dump; curl http://127.0.0.1:9/{{Mark}}" }
            """
        );
        await dev.Admin.PostAsync("jobs/dump/run");
        await Wait.AssertAsync(async () =>
        {
            var events = (await dev.Admin.GetAsync("events?limit=500")).ToString();
            Assert.Contains("job.failed", events, StringComparison.Ordinal);
            Assert.Contains("the online command exited", events, StringComparison.Ordinal);
        });
    }
}
