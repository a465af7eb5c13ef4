using Holdfast.Simulation.Protection.Campaigns;
using Holdfast.Simulation.Protection.Worlds;

namespace Holdfast.Simulation.Protection.Steps;

internal static class Choices
{
    /// <summary>Returns null if there is nothing to choose from.</summary>
    public static T? Pick<T>(this Random random, IEnumerable<T> options)
        where T : class => options.ToList() is [_, ..] all ? all[random.Next(all.Count)] : null;

    public static bool OneIn(this Random random, int count) => random.Next(count) == 0;

    public static MemoryVault PickVault(this Random random, Site site) => random.Pick(site.World.Registered.Values)!;
}
