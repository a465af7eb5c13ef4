using System.Collections.Immutable;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Management.Fleet;

/// <summary>Reads and writes the key <c>fleet</c> of a policy.</summary>
internal static class FleetItemText
{
    public const string Key = "fleet";

    public static IReadOnlyList<PolicyFleetItem>? Read(YamlFields policy, YamlReading reading)
    {
        if (policy.Take(Key) is not { } node)
            return null;
        if (node is not YamlSequenceNode list)
        {
            reading.Report(Key, "must be a list: - { machines: \"*\", paths: [/home] }", node);
            return null;
        }

        return
        [
            .. list
                .Children.Select((item, index) => YamlFields.Of(item, $"{Key}[{index}]", reading))
                .OfType<YamlFields>()
                .Select(fields => ReadItem(fields, reading)),
        ];
    }

    public static YamlBuilder Write(PolicyFleetItem item) =>
        new YamlBuilder()
            .Add("name", item.Name)
            .Add("machines", item.Machines)
            .Add("label", item.Label)
            .Add("paths", item.Paths)
            .Add("command", item.Command)
            .Add("file", item.File)
            .Add("min-size", item.MinSize)
            .Add(SqlServerSource.Key, item.SqlServer ?? ImmutableDictionary<string, string>.Empty)
            .Add("whole-machine", item.WholeMachine == true ? "on" : null)
            .Add("image", item.Image)
            .Add("database", item.Database)
            .Add("data", item.Data)
            .Add("engine", item.Engine)
            .Add("allow-empty", item.AllowEmpty == true ? "on" : null)
            .Add("exclude", item.Exclude);

    private static PolicyFleetItem ReadItem(YamlFields fields, YamlReading reading)
    {
        var item = new PolicyFleetItem
        {
            Name = fields.TakeText("name"),
            Machines = fields.TakeText("machines"),
            Label = fields.TakeText("label"),
            Paths = [.. fields.TakeList("paths").Select(path => path.Text)],
            Command = fields.TakeText("command"),
            File = fields.TakeText("file"),
            MinSize = fields.TakeText("min-size"),
            SqlServer = Policies.PolicyText.ReadSqlServer(fields, reading),
            WholeMachine = fields.TakeBoolean("whole-machine", false),
            Image = fields.TakeText("image"),
            Database = fields.TakeText("database"),
            Data = fields.TakeText("data"),
            Engine = fields.TakeText("engine"),
            AllowEmpty = fields.TakeBoolean("allow-empty", false),
            Exclude = [.. fields.TakeList("exclude").Select(pattern => pattern.Text)],
        };
        fields.RefuseRest("fleet item");
        return item;
    }
}
