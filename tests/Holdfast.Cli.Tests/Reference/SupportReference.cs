using System.Text.RegularExpressions;
using Holdfast.Management.Policies.Kinds;

namespace Holdfast.Cli.Tests.Reference;

/// <summary>Generates the tables of forms and stages from the kinds' declarations.</summary>
internal static partial class SupportReference
{
    private const string Introduction = """
        The tables show how each form of [protected item](../guides/backup-policies.md#items) passes each stage: by a
        command without its leading `holdfast`, or by a key of the policy. `holdfast policy preview` names every stage
        that an item lacks, with the reason.

        A recovery in place replaces the live data with that of a restore point. A
        [rebuild](../guides/rebuild-a-cluster.md) restores it on new hosts, also from an off-site copy.
        """;

    private const string Tests = """
        The test area `contract` takes each form through each stage and compares the data, with these exceptions:

        | Form | Tested |
        | --- | --- |
        | Image of a role's disk | Only its rebuild |
        | Machine | Only its backup and recovery in place, on an emulated machine |
        | Whole fleet machine | No |
        | SQL Server | No. It has [never run against a real server](sql-server.md). |
        | SQL Server on a fleet machine | Only its backup and restore, with a stand-in for `sqlcmd` |

        The test checks that a prune keeps a fleet machine's new snapshots, but is too short to see them expire.

        A role's disk passes the same stages if it is [replicated](replicated-disks.md#backups). That needs the DRBD
        module, so its backup, restore, recovery in place, failback and rebuild are tested on emulated nodes instead.

        The tables do not cover [databases in containers](database-containers.md).
        """;

    public static string Generate()
    {
        var forms = ItemKindCatalog.Default.Forms.ToList();
        var stages = Enum.GetValues<Stage>();
        var notes = forms
            .SelectMany(form => stages.Select(stage => form.Stages[stage].Note))
            .OfType<string>()
            .Distinct()
            .ToList();
        var page = new MarkdownPage("Supported stages").Add(Introduction);
        AddTable("Protection", [.. stages.Where(stage => stage < Stage.Restore)]);
        AddTable("Recovery", [.. stages.Where(stage => stage >= Stage.Restore)]);
        return page.Add("## Notes")
            .Add(string.Join('\n', notes.Select((note, index) => $"{index + 1}. {Quoted().Replace(note, "`$1`")}")))
            .Add("## What is tested")
            .Add(Tests)
            .ToString();

        void AddTable(string title, Stage[] columns) =>
            page.Add($"## {title}")
                .Table(
                    ["Form", .. columns.Select(StageSupport.TitleOf)],
                    forms.Select(form => (string[])[form.Name, .. columns.Select(stage => Cell(form.Stages[stage]))])
                );

        string Cell(StageSupport support) =>
            (support.Means is { } means ? $"`{means.Replace("holdfast ", "")}`" : "**no**")
            + (support.Note is { } note ? $" ({notes.IndexOf(note) + 1})" : "");
    }

    [GeneratedRegex("(?<= )'([^']+)'")]
    private static partial Regex Quoted();
}
