using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using Holdfast.Cluster.Volumes;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Cluster.Tests.Volumes;

/// <summary>Scenes with the shared volume <c>data</c> and the role <c>app</c>, which depends on it.</summary>
internal static class VolumeScene
{
    public static Scene Declared() =>
        Of("a", "b", "c")
            .Role("data", role =>
                role with
                {
                    Volume = new(new("volume")),
                    PreferredOwners = [N("a")],
                    Resources = [new() { Name = new("volume"), Type = VolumeSpec.ResourceType }],
                }
            )
            .Role("app", role => role with { SharedVolumes = [R("data")], PreferredOwners = [N("b")] });

    /// <summary>The volume is attached to a and mounted everywhere, and the role runs on b.</summary>
    public static Scene Running(Scene? declared = null) =>
        (declared ?? Declared())
            .OnlineOn("data", "a")
            .OnlineOn("data@a", "a")
            .OnlineOn("data@b", "b")
            .OnlineOn("data@c", "c")
            .OnlineOn("app", "b");

    public static Scene InMaintenance(this Scene scene, bool isOn = true) =>
        scene.Role("data", role => role with { Volume = role.Volume! with { InMaintenance = isOn } });

    /// <summary>The roles whose placements the next plan changes.</summary>
    public static string Changed(this Scene scene) =>
        string.Join(' ', scene.Plan().Steps.OfType<PlanStep.Place>().Select(step => step.Next.Role.Value).Order());

    /// <summary>A mount reports the state of its resource, while it is itself starting.</summary>
    public static Scene MountIs(this Scene scene, string mount, OnlineState state)
    {
        var status = scene.Says(mount, OnlineState.Starting).View.Statuses[R(mount)];
        status = status with { Value = status.Value with { Resources = [new(new("volume"), state, "a reason")] } };
        return scene with { View = scene.View with { Statuses = scene.View.Statuses.SetItem(R(mount), status) } };
    }
}
