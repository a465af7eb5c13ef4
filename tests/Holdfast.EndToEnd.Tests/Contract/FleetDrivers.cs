namespace Holdfast.EndToEnd.Tests.Contract;

/// <summary>The drivers of the items of one fleet machine.</summary>
internal static class FleetDrivers
{
    private const string Restore = "holdfast fleet restore $SNAPSHOT $TARGET >&2";

    public static IEnumerable<ItemDriver> All =>
        [
            InFleet("files", "paths: [/srv/www]", FileDrivers.Directory("Files on a fleet machine", "/srv/www")) with
            {
                Restore = $"{Restore}; cat $TARGET/srv/www/value",
                Recover = "holdfast fleet restore $SNAPSHOT / /srv/www --yes",
            },
            InFleet(
                "dump",
                "command: cat /srv/crm/value, file: crm.sql",
                FileDrivers.Directory("Dump on a fleet machine", "/srv/crm")
            ) with
            {
                Restore = $"{Restore}; cat $TARGET/crm.sql",
                Recover = null,
            },
            InFleet(
                "image",
                "image: /srv/vm.raw",
                FileDrivers.Image("Image on a fleet machine", "", "/srv/vm.raw")
            ) with
            {
                Create = "truncate -s 1M /srv/vm.raw",
                Restore = $"{Restore}; {FileDrivers.Sector("$TARGET")}",
                Recover = "holdfast fleet restore $SNAPSHOT /srv/vm.raw --yes",
            },
            InFleet(
                "ledger",
                "database: ledger, data: /srv/ledger/data",
                DatabaseDrivers.PostgresOnPort("Database on a fleet machine", "ledger", 5432)
            ) with
            {
                Create =
                    $"{DatabaseDrivers.InitializePostgres("ledger", 5432, hasLog: false)}\n"
                    + DatabaseDrivers.StartPostgres("ledger"),
                Restore = DatabaseDrivers.RestorePostgres("ledger", "--base $SNAPSHOT --immediate"),
                Recover = null,
            },
        ];

    private static ItemDriver InFleet(string name, string source, ItemDriver driver) =>
        driver with
        {
            Policy = ContractPolicies.Fleet,
            Key = $"{ContractPolicies.Fleet}-{name}-",
            Item = $"name: {name}, machines: '*', {source}",
        };
}
