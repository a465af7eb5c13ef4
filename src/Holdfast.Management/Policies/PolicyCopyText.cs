using Holdfast.Configuration;
using Holdfast.Contracts.Policies;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Management.Policies;

/// <summary>The key <c>copies</c> of a policy's YAML.</summary>
internal static class PolicyCopyText
{
    public static List<PolicyCopyTarget>? Read(YamlFields policy, YamlReading reading)
    {
        if (policy.Take("copies") is not { } node)
            return null;
        if (node is YamlSequenceNode list)
            return [.. list.Children.Select(ReadOne).OfType<PolicyCopyTarget>()];
        reading.Report("copies", "must be a list, such as [{ vault: cloud }].", node);
        return null;

        PolicyCopyTarget? ReadOne(YamlNode entry, int index)
        {
            if (YamlFields.Of(entry, $"copies[{index}]", reading) is not { } fields)
                return null;
            var retention = fields.Take("retention") is { } map
                ? YamlFields.Of(map, fields.PathOf("retention"), reading)
                : null;
            var window = fields.Take("window") is { } hours
                ? ResourceProperties.Read(hours, fields.PathOf("window"), reading)
                : null;
            if (window is { Entries: not null })
                reading.Report(
                    fields.PathOf("window"),
                    "must be a period such as 22:00-06:00, or a list of them.",
                    entry
                );
            var copy = new PolicyCopyTarget
            {
                Vault = fields.TakeText("vault") ?? "",
                Schedule = fields.TakeText("schedule"),
                Window = window?.Text is { } text ? [text] : [.. window?.Items ?? []],
                Bandwidth = fields.TakeText("bandwidth"),
                Retention = retention is null ? null : PolicyText.ReadRetention(retention, reading),
                Rpo = PolicyText.TakeSpan(fields, "rpo"),
            };
            fields.RefuseRest("copy");
            return copy;
        }
    }

    public static YamlBuilder Write(PolicyCopyTarget copy) =>
        new YamlBuilder()
            .Add("vault", copy.Vault)
            .Add("schedule", copy.Schedule)
            .Add("window", copy.Window)
            .Add("bandwidth", copy.Bandwidth)
            .AddEvenIfEmpty("retention", copy.Retention is { } retention ? PolicyText.WriteRetention(retention) : null)
            .Add("rpo", PolicyText.Span(copy.Rpo));
}
