using System.Collections.Immutable;
using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Configuration.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Workers.Jobs;

namespace Holdfast.Cli.Tests.Workers;

[Tier(Tier.Quick), Area(Area.Jobs)]
public sealed class JobKindsTests
{
    private const string Vault = "vault: /v, password-file: /p";
    private const string Files = $"{Vault}, run: restore, snapshot: latest, target: /t";
    private const string Database = $"{Vault}, run: restore, database: orders, target: /t";
    private const string Copy = $"{Vault}, run: copy, from-password-file: /p";

    // For each kind: valid keys, and one that only its own validation requires.
    private static readonly Dictionary<string, (string Keys, string Required)> Samples = new()
    {
        ["command"] = ("", "command: [/bin/true]"),
        ["backup"] = (Vault, "paths: [/srv]"),
        ["image"] = (Vault, "path: /dev/vg/disk"),
        ["database"] = ($"{Vault}, database: orders", "data: /srv/orders"),
        ["prune"] = (Vault, "keep: { last: 1 }"),
        ["check"] = ("password-file: /p", "vault: /v"),
        ["proof"] = (Vault, "scratch: /srv/scratch"),
        ["restore"] = ($"{Vault}, target: /t, overwrite: yes", "snapshot: latest"),
        ["copy"] = ($"{Vault}, from-password-file: /p, seed: true", "from-vault: /w"),
        ["repair"] = (Vault, "part: index"),
        ["export"] = ($"{Vault}, snapshot: latest, target: /t", "format: vhdx"),
        ["manifest"] = ("password-file: /p", "vault: /v"),
        ["recover"] = ($"{Vault}, scenario: volume, start-by: '2026-05-01T12:00:00Z'", "fingerprint: ab"),
    };

    // A sync's job has no keys or paths of its own: kind: Sync declares them.
    public static TheoryData<string> Kinds =>
        [.. JobKinds.All.Where(kind => kind != SyncJob.Kind).Select(kind => kind.Name)];

    [Fact]
    public void Every_kind_has_exactly_one_worker() =>
        Assert.Equal(JobKinds.All, JobWorkers.All(TimeProvider.System).Select(worker => worker.Kind));

    [Fact]
    public void A_key_has_one_definition()
    {
        var rules = JobKinds.All.SelectMany(kind => kind.Properties).Distinct().Concat(JobProperties.Common);

        Assert.Distinct(rules.Select(rule => rule.Name));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Every_kind_validates_its_own_keys(string kind)
    {
        var (keys, required) = Samples[kind];

        Assert.Empty(Check($"run: {kind}, {required}, {keys}"));
        Assert.EndsWith(
            $".{required.Split(':')[0]}",
            Assert.Single(Check($"run: {kind}, {keys}")).Path,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_kind_names_its_data_paths_unless_it_is_known_to_have_none(string kind)
    {
        string[] without = ["command", "prune", "check", "proof", "copy", "repair", "manifest", "recover"];
        var options = JobKinds.Find(kind)!.Read(new("j", ImmutableDictionary<string, PropertyValue>.Empty));

        var declaredBy = options.GetType().GetMethod(nameof(JobOptions.DataPaths))!.DeclaringType;

        Assert.True(declaredBy != typeof(JobOptions) || without.Contains(kind), $"{kind} must override DataPaths.");
    }

    [Theory]
    [InlineData($"{Vault}, run: export, snapshot: latest, target: /t, format: vdi", "format", "vhdx or vmdk")]
    [InlineData($"{Vault}, run: export, snapshot: latest, target: /t/, format: raw", "target", "must name a file")]
    [InlineData("run: restor", "run", "did you mean 'restore'?")]
    [InlineData($"{Files}, scratch: /s", "scratch", "it is for proof jobs")]
    [InlineData($"{Vault}, run: repair, part: snapshots, forget: on, snapshots: ''", "snapshots", "cannot be empty")]
    [InlineData(
        $"{Vault}, run: copy, from-vault: /w, from-password-file: /p, snapshots: []",
        "snapshots",
        "cannot be empty"
    )]
    [InlineData($"{Database}, target-time: '13:05'", "target-time", "has no date")]
    [InlineData($"{Files}, include: []", "include", "cannot be empty")]
    [InlineData($"{Files}, include: ['']", "include", "cannot be empty")]
    [InlineData($"{Files}, include: ['[a']", "include", "not a valid pattern")]
    [InlineData($"{Files}, overwrite: perhaps", "overwrite", "on or off")]
    [InlineData($"{Vault}, run: restore, snapshot: latest, target: /srv/..", "target", "only for files")]
    [InlineData($"{Vault}, run: restore, snapshot: latest, target: here", "target", "absolute path")]
    [InlineData($"{Database}, overwrite: on", "overwrite", "cannot be combined with database")]
    [InlineData($"{Database}, target-xid: 7, immediate: on", "immediate", "only one recovery target")]
    [InlineData($"{Database}, target-time: soon", "target-time", "'soon'")]
    [InlineData($"{Database}, timeline: -1", "timeline", "whole number")]
    [InlineData($"{Database}, tables: [orders]", "tables", "needs the key dump")]
    [InlineData($"{Database}, dump: shop, replace-source: on", "replace-source", "does not apply to a dump")]
    [InlineData($"{Copy}, from-vault: 'rest:https://u:secret@localhost/'", "from-vault", "contains a password")]
    [InlineData($"{Copy}, from-vault: /w, seed: on, snapshots: [ab]", "snapshots", "cannot be combined with seed")]
    [InlineData($"{Copy}, from-vault: /w, seed-nodes: [a]", "seed-nodes", "needs seed")]
    [InlineData($"{Vault}, run: repair, part: all", "part", "index, packs or snapshots")]
    [InlineData($"{Vault}, run: repair, part: index, forget: on", "forget", "does not apply")]
    [InlineData($"{Vault}, run: repair, part: packs, packs: [ab]", "packs", "not a pack ID")]
    [InlineData($"{Vault}, run: repair, part: snapshots, snapshots: [latest]", "snapshots", "not a snapshot ID")]
    public void A_mistake_is_refused_by_its_key(string keys, string key, string message)
    {
        var problem = Assert.Single(Check(keys));

        Assert.Equal($"roles.j.resources.job.{key}", problem.Path);
        Assert.Contains(message, problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_worker_runs_for_an_unknown_kind() =>
        Assert.Contains(
            "worker.kind-unknown",
            (await CommandLineRun.OfAsync(["worker", "dance"])).Error,
            StringComparison.Ordinal
        );

    [Fact]
    public void The_agent_and_the_kinds_reference_no_vault_code()
    {
        var referenced = new[] { typeof(DeclarationReader), typeof(JobKinds), typeof(JobReading) }.SelectMany(type =>
            type.Assembly.GetReferencedAssemblies()
        );

        Assert.DoesNotContain(referenced, assembly => assembly.Name is "Holdfast.Vault" or "Holdfast.Protection");
    }

    private static ImmutableArray<DeclarationProblem> Check(string keys) =>
        DeclarationReader.Check($"{{ kind: Job, name: j, {keys} }}", "job.yaml", JobWorkers.Validate).Problems;
}
