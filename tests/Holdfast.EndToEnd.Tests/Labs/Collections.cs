using Xunit;
using Xunit.Abstractions;

// One cluster for each of two cores. A third one saves little time, and starves etcd on a machine that is shared.
[assembly: CollectionBehavior(MaxParallelThreads = 2)]
[assembly: TestCollectionOrderer("Holdfast.EndToEnd.Tests.Labs.LongestFirst", "Holdfast.EndToEnd.Tests")]

namespace Holdfast.EndToEnd.Tests.Labs;

/// <summary>Tests of roles, nodes and what is said of them share one cluster, one after the other: making one takes as long as a test, and each finds it as new (<see cref="ClusterFixture.ReadyAsync"/>).</summary>
[CollectionDefinition(Name)]
public sealed class SharedByRoles : ICollectionFixture<ThreePatientNodes>
{
    /// <summary>Its name.</summary>
    public const string Name = "roles";
}

/// <summary>So do tests of what roles and jobs run.</summary>
[CollectionDefinition(Name)]
public sealed class SharedByServices : ICollectionFixture<ThreeNodesWithStandbys>
{
    /// <summary>Its name.</summary>
    public const string Name = "services";
}

/// <summary>So do tests that keep files on a shared disk.</summary>
[CollectionDefinition(Name)]
public sealed class SharedByDisks : ICollectionFixture<ThreeNodesWithDisk>
{
    /// <summary>Its name.</summary>
    public const string Name = "disks";
}

/// <summary>So do tests of cluster shared volumes, and of the virtual machines on them.</summary>
[CollectionDefinition(Name)]
public sealed class SharedByVolumes : ICollectionFixture<ThreeNodesWithDiskAndStandbys>
{
    /// <summary>Its name.</summary>
    public const string Name = "volumes";
}

/// <summary>So do tests that remove a node and let it join again.</summary>
[CollectionDefinition(Name)]
public sealed class SharedByRemovals : ICollectionFixture<ThreePatientNodes>
{
    /// <summary>Its name.</summary>
    public const string Name = "removals";
}

/// <summary>So do tests of the management service.</summary>
[CollectionDefinition(Name)]
public sealed class ManagedCluster : ICollectionFixture<ThreeManagedNodes>
{
    /// <summary>Its name.</summary>
    public const string Name = "managed cluster";
}

/// <summary>Tests that need leases of less than a second share a cluster, too, and run when no other cluster does.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class ShortLeases : ICollectionFixture<ThreeNodes>
{
    /// <summary>Its name.</summary>
    public const string Name = "short leases";
}

/// <summary>Tests that compare durations, each with a cluster of its own: nothing else runs.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public static class Alone
{
    /// <summary>Its name.</summary>
    public const string Name = "alone";
}

/// <summary>Clusters that several classes share are at work the longest: they begin first, then classes that take more than a minute, so that none is left over at the end.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    private static readonly string[] Long = [nameof(Trust.AuthorityTests), nameof(Jobs.BackupJobTests), nameof(Jobs.ClientTests), nameof(Stores.RecoveryTests), nameof(Roles.TimedPolicyTests)];

    /// <inheritdoc/>
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections.OrderBy(collection => collection.CollectionDefinition is null)
            .ThenByDescending(collection => Long.Contains(collection.DisplayName.Split('.')[^1])).ThenBy(collection => collection.DisplayName, StringComparer.Ordinal);
}
