using System.Text;
using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Effects;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Approvals;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Management.Tests.Approvals;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class EffectTests
{
    private const string Vault = "vault: /srv/v, password-file: /etc/key";
    private const string Restore = $"run: restore, {Vault}, snapshot: latest, target: /srv/x";
    private const string Prune = $"run: prune, {Vault}, keep: {{ last: 1 }}";
    private const string Nightly = "schedule: '0 2 * * *'";

    [Fact]
    public void Every_job_kind_resource_type_and_route_declares_its_effects()
    {
        Assert.All(JobKinds.All, kind => Assert.True(RoleEffects.OfJobKind(kind.Name) is not null, kind.Name));
        Assert.All(ResourceTypes.All, type =>
            Assert.True(RoleEffects.OfResourceType(type.Name) is not null, type.Name)
        );
        Assert.All(ContractCatalog.All, route => Assert.NotEqual(default, route.Effects));
        Assert.DoesNotContain(ContractCatalog.All, route => route.Changes && route.Effects == Reads);
    }

    [Fact]
    public void Whatever_overwrites_or_deletes_needs_an_administrator_and_can_need_approval()
    {
        var impacts = JobKinds
            .All.Select(kind => RoleEffects.OfJobKind(kind.Name)!)
            .Concat(ResourceTypes.All.Select(type => RoleEffects.OfResourceType(type.Name)!))
            .Concat(ContractCatalog.All.Select(route => new Impact(route.Effects, $"{route}", route.Acts)));

        Assert.All(impacts.Where(impact => (impact.Effects & (Overwrites | Deletes)) != 0), impact =>
            Assert.True(impact is { Level: AccessLevel.Admin, Acts: [_, ..] }, impact.What)
        );
    }

    // The gate looks at a request only if its route lists the act.
    [Fact]
    public void The_routes_that_declare_or_run_list_every_act_of_a_job_kind_or_resource_type()
    {
        var ofKinds = JobKinds.All.SelectMany(kind => RoleEffects.OfJobKind(kind.Name)!.Acts).ToList();
        var ofTypes = ResourceTypes.All.SelectMany(type => RoleEffects.OfResourceType(type.Name)!.Acts).ToList();

        Assert.Empty(ofKinds.Concat(ofTypes).Except(PolicyApi.Apply.Acts));
        Assert.Equal(PolicyApi.Apply.Acts.AsEnumerable(), ClusterApi.Apply.Acts);
        Assert.Empty(ofTypes.Except(RoleApi.AddResource.Acts));
        Assert.Equal(["sync.declare"], ofKinds.Except(JobApi.Run.Acts).Select(act => act.Name));
    }

    [Theory]
    [InlineData("run: command, command: [rm, -r, /tmp/x]", false, "Operator:")]
    [InlineData($"run: backup, {Vault}, paths: [/srv], pre-command: 'true'", true, "Operator:")]
    [InlineData($"{Prune}, {Nightly}", true, "Operator:")]
    [InlineData(Prune, true, "Admin: snapshot.forget vault.prune")]
    [InlineData(Restore, false, "Admin: snapshot.restore")]
    [InlineData($"{Restore}, {Nightly}", true, "Admin: snapshot.restore")]
    [InlineData($"run: export, {Vault}, snapshot: latest, format: raw, target: /x", true, "Admin: snapshot.restore")]
    [InlineData($"run: repair, {Vault}, part: index", true, "Admin: vault.repair")]
    [InlineData("run: command, command: [holdfast, restore, --target, /]", true, "Admin: snapshot.restore")]
    [InlineData(
        $"run: recover, {Vault}, scenario: volume, fingerprint: f, start-by: 2026-01-01",
        false,
        "Admin: snapshot.restore"
    )]
    [InlineData($"run: recover, {Vault}, scenario: volume, fingerprint: f, start-by: 2026-01-01", true, "Admin:")]
    public void A_manual_run_is_judged_by_what_the_job_does(string keys, bool hasRun, string expected) =>
        Assert.Equal(expected, Verdict(RoleEffects.OfRunning(Job(keys), hasRun)));

    [Fact]
    public void An_unreadable_job_gets_the_strictest_judgement()
    {
        var unreadable = RoleMask.Of(Job("run: command, command: [sh], caps: { secret-store: 1 }"));

        Assert.Equal(
            "Admin: snapshot.restore snapshot.forget vault.prune vault.repair",
            Verdict(RoleEffects.OfRunning(unreadable, hasRun: false))
        );
    }

    [Theory]
    [InlineData(null, Restore, "")]
    [InlineData(null, $"{Restore}, {Nightly}", " snapshot.restore")]
    [InlineData(null, $"{Restore}, schedule: continuous, desired: offline", " snapshot.restore")]
    [InlineData(Restore, $"{Restore}, overwrite: on", " snapshot.restore")]
    [InlineData($"{Restore}, {Nightly}", $"{Restore}, {Nightly}", "")]
    [InlineData(null, $"{Prune}, {Nightly}", " snapshot.forget vault.prune")]
    [InlineData($"{Prune}, delay: 7d", Prune, " snapshot.forget vault.prune retention.lower")]
    [InlineData(null, $"run: command, command: [sh], user: root, {Nightly}", "")]
    public void A_declared_job_is_judged_by_what_it_will_do_by_itself(string? before, string after, string acts) =>
        Assert.Equal($"Admin:{acts}", Declaring(before is null ? null : Job(before), Job(after)));

    [Fact]
    public void A_resource_that_restores_is_judged_when_it_is_added_or_changed_and_only_then()
    {
        const string Instant = $"r: {{ type: instant-restore, {Vault}, snapshot: latest, target: /srv/x }}";
        static RoleSpec Role(string resources) =>
            Read($"roles: {{ a: {{ possible-owners: [n], resources: {{ {resources} }} }} }}");

        Assert.Equal("Admin: snapshot.restore", Declaring(null, Role(Instant)));
        Assert.Equal("Admin:", Declaring(Role(Instant), Role($"{Instant}, p: {{ type: process, command: [sh] }}")));
        Assert.Equal(
            "Admin: declaration.change snapshot.restore",
            Verdict(DeclarationJudge.OfAddedResource("a", Instant))
        );
        Assert.Equal(
            "Admin: declaration.change",
            Verdict(DeclarationJudge.OfAddedResource("a", "p: { type: process }"))
        );
    }

    [Theory]
    [InlineData("interrupted", "Admin:")]
    [InlineData("finished", "Admin: snapshot.restore")]
    [InlineData(null, "Admin: snapshot.restore")]
    public async Task Only_the_resumption_of_an_unfinished_recovery_needs_no_approval(string? resumes, string expected)
    {
        var plan = new RecoveryPlan
        {
            Scenario = "volume",
            Title = "Recover",
            Cluster = "office",
            ClusterId = "1",
        };
        var unfinished = new UnfinishedRecovery(
            "interrupted",
            default,
            false,
            null,
            "v",
            new Dictionary<string, string>(),
            plan
        );
        var judge = new RequestJudge(null!, null!, null!, _ =>
            Task.FromResult(new UnfinishedRecoveryList([unfinished], []))
        );
        var start = DisasterRecoveryApi.Start;
        var body =
            $$"""{"scenario":"volume","vault":"v","fingerprint":"{{(plan with { Resumes = resumes }).Fingerprint}}"}""";
        var request = new AskedRequest(
            "POST",
            start.RestPath,
            "",
            "",
            new Dictionary<string, string>(),
            null,
            Encoding.UTF8.GetBytes(body)
        );

        Assert.Equal(expected, Verdict(await judge.JudgeAsync(request, start, null!, default)));
    }

    private static string Declaring(RoleSpec? before, RoleSpec after)
    {
        var fields = SpecDiff.Between(before, after).Select(one => new FieldChange(one.Path, one.Before, one.After));
        var action =
            before is null ? "create"
            : before == after ? "unchanged"
            : "update";
        return Verdict(RoleEffects.OfDeclaring(after, new(after.Name.Value, action, [.. fields], [])));
    }

    private static string Verdict(Impact impact) =>
        $"{impact.Level}:{string.Concat(impact.Acts.Select(act => $" {act.Name}"))}";

    private static RoleSpec Job(string keys) => Read($"{{ kind: Job, name: j, {keys} }}");

    private static RoleSpec Read(string yaml)
    {
        var declared = DeclarationReader.Read(yaml, "test", null);
        declared.ThrowIfInvalid();
        return Assert.Single(declared.Roles);
    }
}
