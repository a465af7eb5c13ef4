using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases;

/// <summary>Tests of one database on three members, which each test finds healthy and leaves with all its rows.</summary>
/// <param name="properties">Further keys of its resource.</param>
public abstract class SharedDatabaseTests(ThreeDatabaseNodes lab, string properties)
    : IClassFixture<ThreeDatabaseNodes>,
        IAsyncLifetime
{
    protected ThreeDatabaseNodes Lab => lab;

    protected ReplicatedDatabase Database { get; private set; } = null!;

    /// <summary>Gets the primary at the start of the test.</summary>
    protected LabHost Primary { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        Database = await lab.SharedDatabaseAsync("a, b, c", properties);
        Primary = await Database.HealthyAsync();
        await Database.WriteAsync();
    }

    public async Task DisposeAsync()
    {
        await Database.WriteAsync();
        await Database.HealthyAsync();
        await Database.AssertNothingLostAsync();
    }

    protected Task<string> SetAsync(params string[] options) =>
        Database.CommandAsync(["database", "set", Database.Name, .. options]);

    protected Task<string> MoveAsync(LabHost to) =>
        Database.CommandAsync("role", "move", Database.Name, "--to", to.Name, "--wait");

    protected Task<string> RefusedMoveAsync(LabHost to) =>
        Database.RefusedAsync("role", "move", Database.Name, "--to", to.Name);
}
