using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Cluster.Tests.Replication;

/// <summary>Scenes with the replicated role <c>db</c>. Each member's copy is named after its node.</summary>
internal static class DatabaseScene
{
    public const long End = 100 << 20;
    public static readonly RoleName Db = R("db");
    public static readonly ReplicationSpec Blocking = new() { Resource = new("postgres") };
    public static readonly ReplicationSpec Continuing = Blocking with { OnStandbyLoss = StandbyLossPolicy.Continue };
    public static readonly ReplicationSpec Asynchronous = Blocking with { Mode = ReplicationMode.Asynchronous };

    public static DataCopy Copy(string node) => new(N(node), $"copy-{node}");

    public static StandbyLink Link(string node, long lag = 0) => new(N(node), End - lag, End - lag, true, false);

    /// <summary>The members' instances run but have not reported. Two witnesses keep the quorum.</summary>
    public static Scene Declared(ReplicationSpec spec, string members = "abc")
    {
        var nodes = members.Select(node => $"{node}").ToArray();
        var scene = Of([.. nodes, "v", "w"]).Node("v", kind: NodeKind.Witness).Node("w", kind: NodeKind.Witness);
        scene = scene.Role("db", role =>
            role with
            {
                PossibleOwners = [.. nodes.Select(N)],
                Replication = spec,
                Resources =
                [
                    new() { Name = spec.Resource, Type = "postgresql" },
                    new() { Name = new("address"), Type = "ip-address" },
                ],
            }
        );
        return nodes.Aggregate(scene, (s, node) => s.OnlineOn($"db@{node}", node));
    }

    /// <summary>The primary is a, all others stream without lag, and b is synchronous if the mode is.</summary>
    public static Scene Running(ReplicationSpec? spec = null, string members = "abc")
    {
        spec ??= Blocking;
        var scene = Declared(spec, members).OnlineOn("db", "a");
        scene = members.Aggregate(scene, (s, node) => s.Standby($"{node}"));
        var record = new ReplicationRecord
        {
            SystemId = "system",
            Primary = Copy("a"),
            Epoch = scene.PlacementOf("db").Epoch,
            Timeline = 2,
            Synchronous = spec.Mode == ReplicationMode.Synchronous ? [Copy("b")] : [],
        };
        return scene.Record(_ => record).Links([.. members[1..].Select(node => Link($"{node}"))]);
    }

    public static Scene Links(this Scene scene, params StandbyLink[] links) =>
        scene.Report("a", report => report with { State = MemberState.Primary, Standbys = [.. links] });

    public static Scene Standby(this Scene scene, string node, long lag = 0, int timeline = 2) =>
        scene
            .Empty(node)
            .Report(node, report =>
                report with
                {
                    State = MemberState.Standby,
                    SystemId = "system",
                    CopyId = Copy(node).Id,
                    Position = new(timeline, End - lag),
                }
            );

    public static Scene Empty(this Scene scene, string node) => scene.Report(node, _ => new()
            {
                Incarnation = scene.View.Leases[N(node)].Value.Incarnation,
                State = MemberState.Stopped,
                At = Noon,
            });

    public static Scene Report(this Scene scene, string node, Func<MemberReport, MemberReport> change)
    {
        var (view, revision) = (scene.View, scene.View.Revision + 1);
        var members = view.Members.SetItem(Db.On(N(node)), new(change(view.ReportOf(Db, N(node))!), revision));
        return scene with { View = view with { Members = members, Revision = revision } };
    }

    public static Scene Record(this Scene scene, Func<ReplicationRecord, ReplicationRecord> change)
    {
        var (view, revision) = (scene.View, scene.View.Revision + 1);
        var records = view.Replications.SetItem(Db, new(change(view.ReplicationOf(Db)!), revision));
        return scene with { View = view with { Replications = records, Revision = revision } };
    }

    public static Scene Down(this Scene scene, params string[] nodes) =>
        nodes.Aggregate(scene, (s, node) =>
            s.Lease(node, lease => lease with { State = Cluster.Leases.LeaseState.Ended })
        );

    /// <summary>The primary shuts down, these standbys receive its last record, and it releases the role.</summary>
    public static Scene StoppedCleanly(this Scene scene, params string[] holders) =>
        scene
            .Record(record => record with { CleanStop = new(new(2, End + 100), [.. holders.Select(Copy)]) })
            .Released("db");

    public static Scene InFormat(this Scene scene, int format) =>
        scene with
        {
            View = scene.View with { Settings = scene.View.Settings! with { Format = format } },
        };

    /// <summary>The role of another scene was deleted before this one was declared.</summary>
    public static Scene AfterDeleting(this Scene scene, Scene deleted)
    {
        var records = scene.View.DeletedDatabases.SetItem(Db, new(RetirementRules.Remember(deleted.View, Db)!, 1));
        return scene with { View = scene.View with { DeletedDatabases = records } };
    }

    public static string? NextOwner(this Scene scene) => scene.Decided("db").Owner?.Value;

    public static string[] Changed(this Scene scene) =>
        [.. scene.Plan().Steps.OfType<Cluster.Planning.PlanStep.Place>().Select(step => step.Next.Role.Value)];

    public static PromotionVerdict Judge(this Scene scene, string node, ChangeKind cause = ChangeKind.NodeLost) =>
        PromotionRules.Judge(scene.View, Db, scene.View.CopyOn(Db, N(node))!, cause);
}
