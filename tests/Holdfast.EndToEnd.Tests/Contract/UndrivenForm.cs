using Holdfast.Management.Policies.Kinds;

namespace Holdfast.EndToEnd.Tests.Contract;

/// <summary>A form that the lab cannot run. Its refusals are checked, and no cell counts as passed.</summary>
/// <param name="Item">Its entry in a policy that is only previewed.</param>
/// <param name="Test">The file and method of the test that covers the <paramref name="Covered"/> stages.</param>
internal sealed record UndrivenForm(
    string Form,
    string Policy,
    string Item,
    string Needs,
    (string File, string Method)? Test = null,
    params Stage[] Covered
)
{
    public static IReadOnlyList<UndrivenForm> All { get; } =
    [
        new(
            "Machine",
            ContractPolicies.Default,
            "machine: $NODE",
            "an emulated machine",
            (
                "Holdfast.Kernel.Tests/Guests/BareMetalTests.cs",
                "A_lost_node_boots_from_its_backup_and_is_recovered_to_a_blank_disk"
            ),
            Stage.Backup,
            Stage.RecoveryInPlace
        ),
        new(
            "Image of a role's disk",
            ContractPolicies.Default,
            "image: /dev/shared/a-archive, with: archive",
            "LVM",
            (
                "Holdfast.EndToEnd.Tests/DisasterRecovery/ClusterRebuildTests.cs",
                "A_rebuild_overwrites_no_file_and_resumes_until_all_services_run"
            ),
            Stage.Rebuild
        ),
        new("Whole fleet machine", ContractPolicies.Fleet, "machines: '*', whole-machine: on", "an emulated machine"),
        new(
            "SQL Server",
            ContractPolicies.Default,
            "directory: /srv/staging, node: $NODE, sql-server: { database: erp }",
            "a SQL Server"
        ),
        new(
            "SQL Server on a fleet machine",
            ContractPolicies.Fleet,
            "machines: '*', paths: [/srv/staging], sql-server: { database: erp }",
            "a SQL Server",
            (
                "Holdfast.Cli.Tests/Fleet/RealSqlServerTests.cs",
                "Each_snapshot_restores_by_itself_also_after_another_tool_broke_the_chain"
            ),
            Stage.Backup,
            Stage.Restore
        ),
    ];

    public string Describe(Stage stage) =>
        Covered.Contains(stage) ? $"needs {Needs}; see {Test?.Method}" : $"needs {Needs}; no test covers it";
}
