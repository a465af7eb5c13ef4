using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Holdfast.Cli.Tests.Files;

namespace Holdfast.Cli.Tests.Compatibility.StoredState;

/// <summary>Opens what the build of fe3fad6b stored. README.md describes the fixture.</summary>
[Tier(Tier.Integration), Area(Area.Upgrade)]
public sealed partial class StoredStateTests : IDisposable
{
    /// <summary>The log job for a policy's second vault, which is deleted on purpose.</summary>
    private const string SurplusJob = "silver-orders-ec687544-log";

    private static readonly string Inputs = Path.Combine(
        Repository.Root,
        "tests/Holdfast.Cli.Tests/Compatibility/StoredState"
    );

    private readonly string _results = Directory.CreateTempSubdirectory("hf-released-").FullName;

    [RootFact]
    public async Task A_node_keeps_its_configuration_users_and_history_and_continues_its_backups()
    {
        await RunAsync(
            $$"""
            has_no_job() { api GET jobs >jobs && ! grep "$1" jobs; }
            start_node
            eventually has_no_job {{SurplusJob}}
            describe_node "$results/actual"
            cp -r expected/node "$results/expected"

            sign_in admin 'password of admin'
            sign_in operator 'password of operator'
            if sign_in disabled 'password of disabled'; then exit 1; fi
            token=$(<jobs.token) api GET jobs
            if token=$(<jobs.token) api GET roles; then exit 1; fi

            holdfast role start ticker --wait
            holdfast diff -f "$inputs/declarations.yaml" --json >"$results/declarations.json"
            holdfast diff -f "$inputs/policies.yaml" --json >"$results/policies.json"
            holdfast cluster restore cluster.backup --dry-run
            holdfast job run files --wait
            holdfast snapshots --host files --json >"$results/snapshots.json"
            stop_node
            """
        );

        AssertNothingIsLost();
        Assert.All(Read("declarations.json")["changes"]!.AsArray(), change =>
            Assert.Equal("unchanged", (string?)change!["action"])
        );
        ReportComparer.AssertJobsAreUnchanged(Read("policies.json"));
        var snapshots = Read("snapshots.json").AsArray();
        Assert.Equal(3, snapshots.Count);
        Assert.Equal((string)snapshots[1]!["id"]!, (string?)snapshots[2]!["parent"]);
    }

    [RootFact]
    [Slow]
    public async Task A_vault_is_intact_and_restores_its_trees_and_images()
    {
        await RunAsync(
            """
            describe_vault "$results/actual"
            cp -r expected/vault "$results/expected"
            holdfast vault check --read-data --password-file second-password
            for version in 1 2; do
              holdfast restore latest:/run/site/tree --tag tree-$version --target tree-$version
              describe_tree tree-$version | diff expected/tree-$version -
              holdfast restore latest --tag image-$version --target image-$version
              sha256sum <image-$version | diff expected/image-$version -
            done
            """
        );

        AssertNothingIsLost();
    }

    [Postgres15Fact]
    [Slow]
    public Task A_database_recovers_to_the_end_of_its_WAL_and_to_an_earlier_position() =>
        RunAsync(
            """
            holdfast database restore orders --target latest
            start_postgres latest
            describe_database | diff expected/rows -
            as_postgres pg_ctl stop -D latest

            holdfast database restore orders --target earlier --target-lsn "$(<expected/lsn)"
            start_postgres earlier
            describe_database | diff expected/rows-at-lsn -
            as_postgres pg_ctl stop -D earlier
            """
        );

    public void Dispose() => Directory.Delete(_results, recursive: true);

    private Task<string> RunAsync(string script) =>
        ProductShell.RunAsync(
            $"""
            export inputs='{Inputs}' results='{_results}'
            "$inputs/sandbox.sh" "$(cat <<'SCRIPT'
            tar -xzf "$inputs/fe3fad6b.tar.gz"
            {script}
            SCRIPT
            )"
            """
        );

    private JsonNode Read(string file) => JsonNode.Parse(File.ReadAllText(Path.Combine(_results, file)))!;

    private void AssertNothingIsLost() =>
        new ReportComparer(
            (path, expected) =>
                LiveField().IsMatch(path) || (expected is JsonObject old && old["name"]?.ToString() == SurplusJob)
        ).AssertNothingIsLost(Path.Combine(_results, "expected"), Path.Combine(_results, "actual"));

    /// <summary>Matches fields that the running node computes: its status, explanations and the next due time.</summary>
    [GeneratedRegex(
        """
            ^( alerts\.json\.items\[\d+\]\.(sentence|because|hint|last|count|state|flapping)
             | jobs[^.]*\.json(\.job|\[\d+\])\.(reason|next|owner)
             | roles[^.]*\.json(\.summary|\[\d+\])(\.(resources|instances)\[\d+\])?\.(reason|because|epoch|state|phase|owner)
             | vaults\.json\[\d+\]\.(listed|trouble|snapshots)
             | nodes-alpha-settings\.json\.settings\.revision
             )$
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture
    )]
    private static partial Regex LiveField();
}
