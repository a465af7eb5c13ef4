using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies.Kinds;

/// <summary>A directory into which SQL Server first backs up one database.</summary>
internal sealed class SqlServerKind : DirectoryKind
{
    private const string RunScript = "Restore the directory, and run its restore.sql, which creates a new database.";

    public override string FleetWord => SqlServerSource.FleetKind;

    public override IReadOnlyList<ItemForm> Forms =>
        [
            ItemForm
                .OnNode("SQL Server")
                .With(Stage.TestRestore, "verification.verify", "The files are compared, but not loaded.")
                .Without(Stage.RecoveryInPlace, RunScript)
                .With(Stage.Rebuild, ItemForm.Rebuild, "Run the restored restore.sql afterwards.")
                .With(Stage.BackupAfterRebuild, ItemForm.ResumeJob),
        ];

    public override ItemForm FleetForm =>
        ItemForm.InFleet("SQL Server on a fleet machine").Without(Stage.RecoveryInPlace, RunScript);

    internal override ItemKeys Keys => base.Keys | ItemKeys.SqlServer;

    // Its directory is empty until SQL Server has written a backup there.
    internal override SourceQuery? SourceOf(ProtectedThing item, PolicyInventory inventory) => null;

    internal override bool Matches(PolicyThing item) => base.Matches(item) && item.SqlServer is not null;

    internal override bool Matches(PolicyFleetItem item) => base.Matches(item) && item.SqlServer is not null;

    internal override void Validate(PolicyThing item, Action<string, string> report)
    {
        if (item is { Node: null, With: null })
            report(SqlServerSource.Key, "applies only to a directory that has 'node' or 'with'.");
        var mayOmitFiles = item.AllowEmpty == true || !item.Exclude.IsEmpty || item.Exclusions is not null;
        SqlServerSource.Read(item.SqlServer!, [item.Name], mayOmitFiles, report);
        base.Validate(item, report);
    }

    internal override void Validate(PolicyFleetItem item, Action<string, string> report)
    {
        base.Validate(item, report);
        SqlServerSource.Read(item.SqlServer!, item.Paths, item.AllowEmpty == true || !item.Exclude.IsEmpty, report);
    }

    internal override IEnumerable<PolicyProblem> Validate(Policy policy) =>
        policy.Vaults.Length > 1
            ? [new("vaults", "must be one vault for a sql-server item. Use a copy job for the others.")]
            : [];

    internal override IEnumerable<(string Key, int Format)> FindNewKeys(PolicyThing item) =>
        [(SqlServerSource.Key, SqlServerSource.SinceFormat)];

    internal override IEnumerable<(string Key, int Format)> FindNewKeys(PolicyFleetItem item) =>
        [(SqlServerSource.Key, SqlServerSource.SinceFormat)];

    internal override IEnumerable<ProtectedThing> Find(PolicyThing item, PolicyInventory inventory) =>
        base.Find(item, inventory).Select(found => found with { SqlServer = item.SqlServer });

    internal override ItemForm FormOf(ProtectedThing item, Policy policy, PolicyInventory inventory) => Forms[0];

    private protected override JobText AddSources(JobText job, ProtectedThing item) =>
        base.AddSources(job.Add(SqlServerSource.Key, item.SqlServer ?? new Dictionary<string, string>()), item);
}
