using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Agent.Declarations;

/// <summary>Reads one resource. Every key that is not common to all resources is a property, for its type to judge.</summary>
internal static class ResourceReader
{
    public static ResourceSpec Read(ResourceName name, YamlFields fields, YamlReading reading)
    {
        var type = fields.TakeText("type");
        if (type is null && !reading.IsReported(fields.PathOf("type")))
            reading.Report(fields.PathOf("type"), $"is missing; use one of {string.Join(", ", ResourceTypes.All.Select(known => known.Name))}.", null);

        var usual = new ResourceSpec { Name = name, Type = type ?? "" };
        var resource = usual with
        {
            DependsOn = ReadDependencies(fields, reading),
            StartTimeout = fields.TakeDuration("start-timeout", usual.StartTimeout),
            StopTimeout = fields.TakeDuration("stop-timeout", usual.StopTimeout),
            Desired = fields.TakeParsed("desired", usual.Desired, DeclarationReader.ReadDesired),
            NonCritical = !fields.TakeBoolean("critical", !usual.NonCritical),
            Idle = fields.Take("idle") is { } idle && YamlFields.Of(idle, fields.PathOf("idle"), reading) is { } probe ? ReadProbe(probe, idle, reading) : null,
            Probes = ReadProbes(fields, reading),
        };

        var properties = ImmutableSortedDictionary.CreateBuilder<string, PropertyValue>(StringComparer.Ordinal);
        var rest = type == JobRoles.ResourceType ? JobAliases.TakeProperties(fields, reading) : fields.TakeRest();
        foreach (var (key, node) in rest)
        {
            if (ResourceProperties.Read(node, fields.PathOf(key), reading) is { } value) properties[key == ResourceProperties.OwnType ? "type" : key] = value;
        }

        return resource with { Properties = properties.ToImmutable() };
    }

    private static ImmutableArray<ResourceName> ReadDependencies(YamlFields fields, YamlReading reading)
    {
        var names = ImmutableArray.CreateBuilder<ResourceName>();
        foreach (var (text, node) in fields.TakeList("depends-on"))
        {
            if (EntityName.IsValid(text)) names.Add(new ResourceName(text));
            else reading.Report(fields.PathOf("depends-on"), DeclarationErrors.InvalidName("resource", text), node);
        }

        return names.DrainToImmutable();
    }

    private static ImmutableArray<ProbeSpec> ReadProbes(YamlFields fields, YamlReading reading)
    {
        var path = fields.PathOf("probes");
        switch (fields.Take("probes"))
        {
            case null:
                return [];
            case YamlSequenceNode list:
                var probes = ImmutableArray.CreateBuilder<ProbeSpec>();
                foreach (var (index, item) in list.Children.Index())
                {
                    if (YamlFields.Of(item, $"{path}[{index}]", reading) is { } probe && ReadProbe(probe, item, reading) is { } spec) probes.Add(spec);
                }

                return probes.DrainToImmutable();
            case { } other:
                reading.Report(path, "must be a list of probes, such as - { tcp: \"10.0.0.100:5432\" }.", other);
                return [];
        }
    }

    private static ProbeSpec? ReadProbe(YamlFields fields, YamlNode item, YamlReading reading)
    {
        var given = ProbeKeys.Kinds.Where(key => reading.IsGiven(fields.PathOf(key))).ToArray();
        var (tcp, http, command) = (fields.Take("tcp"), fields.Take("http"), fields.TakeList("command"));
        var usual = new ProbeSpec { Kind = tcp is not null ? ProbeKind.Tcp : http is not null ? ProbeKind.Http : ProbeKind.Command };
        var probe = usual with
        {
            Target = (tcp ?? http) is { } target ? reading.Text(target, fields.PathOf(given[0])) : null,
            Command = command is [var single] && !IsList(item, "command") ? [.. single.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries)] : [.. command.Select(part => part.Text)],
            Purpose = fields.TakeParsed("for", usual.Purpose, ProbeKeys.ReadPurpose),
            Interval = fields.TakeDuration("interval", usual.Interval),
            Timeout = fields.TakeDuration("timeout", usual.Timeout),
            Threshold = fields.TakeNumber("threshold", usual.Threshold),
        };
        fields.RefuseRest("probe");
        if (given.Length == 1) return probe;

        reading.Report(fields.Path, given.Length == 0 ? "needs one of tcp, http or command." : $"has {string.Join(" and ", given)}; a probe can have only one of them.", item);
        return null;
    }

    private static bool IsList(YamlNode item, string key) => item is YamlMappingNode map && map.Children.TryGetValue(new YamlScalarNode(key), out var value) && value is YamlSequenceNode;
}
