using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Types;
using Holdfast.Lab.Disks;

namespace Holdfast.EndToEnd.Tests.Databases;

/// <summary>A test with PostgreSQL on real hosts.</summary>
public sealed class DatabaseFactAttribute() : TypeFactAttribute([("/usr/bin/pg_ctlcluster", "postgresql")]);

/// <summary>A test that also needs the newer PostgreSQL, which <c>./test --area postgres</c> installs.</summary>
public sealed class NewPostgresFactAttribute()
    : TypeFactAttribute([("/usr/bin/pg_ctlcluster", "postgresql"), (Bin, "postgresql 18 from conda-forge")])
{
    public const string Bin = "/usr/local/lib/holdfast-tests/postgresql-18/bin";
}

/// <summary>A cluster whose hosts have a disk for PostgreSQL that loses unflushed writes in a power cut.</summary>
public abstract class DatabaseCluster(string[] nodes, bool lastIsWitness = false, bool standbyAgents = false)
    : ClusterFixture(nodes, lastIsWitness: lastIsWitness, profile: "standard", standbyAgents: standbyAgents)
{
    public const string DataRoot = "/var/lib/postgresql";

    private int _created;
    private Task<ReplicatedDatabase>? _shared;

    protected override DataDisk DataDisk => new(DataRoot, 2L << 30);

    /// <summary>The database <c>orders</c>, which the first caller creates and later tests of the class share.</summary>
    public Task<ReplicatedDatabase> SharedDatabaseAsync(string members, string properties = "") =>
        _shared ??= CreateDatabaseAsync("orders", members, properties);

    /// <summary>Creates a database with an address of its own, and waits until it is healthy.</summary>
    /// <param name="members">Its members, such as <c>a, b, c</c>. The first becomes the primary.</param>
    /// <param name="properties">Further keys of the resource, such as <c>on-standby-loss: block</c>.</param>
    public async Task<ReplicatedDatabase> CreateDatabaseAsync(string name, string members, string properties = "")
    {
        var database = new ReplicatedDatabase(this, name, $"{Subnet}{100 + ++_created}", members);
        await database.ApplyAsync(properties);
        await database.HealthyAsync();
        await database.SqlAsync("CREATE TABLE orders (id int PRIMARY KEY)");
        return database;
    }
}

/// <summary>Three members, a, b and c, each with a standby agent.</summary>
public sealed class ThreeDatabaseNodes() : DatabaseCluster(["a", "b", "c"], standbyAgents: true);

/// <summary>Two members, a and b, and a witness w.</summary>
public sealed class TwoDatabaseNodesAndWitness() : DatabaseCluster(["a", "b", "w"], lastIsWitness: true);
