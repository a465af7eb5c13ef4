using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Settings;
using Holdfast.Management.Declarations.Kinds;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Declarations;

/// <summary>
/// Writes what administrators declared. The text has no time or ID, so equal set-ups give equal texts.
/// </summary>
internal static class ConfigurationExporter
{
    /// <param name="isMasked">Whether to mask passwords that are written out in commands and variables.</param>
    public static ConfigurationExport Write(ObjectSet objects, ClusterDeclarations cluster, bool isMasked)
    {
        List<(string Label, string Text)> documents =
        [
            .. from kind in ObjectKind.All
            from one in objects[kind]
            where !kind.IsBuiltIn(one.Key, one.Value)
            select (kind.LabelOf(one.Key), ObjectWriter.Write(kind, one.Key, one.Value)),
            .. cluster.Calendars.Select(calendar => ($"calendar {calendar.Name}", Write(calendar))),
            .. cluster.Roles.Select(role => ($"role {role.Spec.Name}", role.Text)),
            .. from policy in cluster.Policies
            select ($"policy {policy.Name}", Policies.PolicyText.Write(policy, documentedKeys: true)),
        ];
        List<string> texts = [];
        List<string> warnings =
        [
            .. cluster.Temporary.Select(role => $"Role {role.Name} is left out, because it runs a recovery."),
        ];
        foreach (var (label, text) in documents)
        {
            var masked = isMasked ? LiteralSecrets.Mask(text) : null;
            texts.Add(masked ?? text);
            if (masked is not null)
                warnings.Add(
                    $"A value in {label} looks like a password and was masked, so 'apply' will refuse it. "
                        + "Move it to a secret or a file, or export with --unmasked."
                );
            if (LiteralSecrets.HasSealedReference(text))
                warnings.Add($"A sealed:ID in {label} is valid only in this cluster. Elsewhere, replace it.");
        }

        return new(string.Join("---\n", texts), warnings);
    }

    private static string Write(CalendarInfo calendar) =>
        new YamlBuilder()
            .Add("kind", "Calendar")
            .Add("name", calendar.Name)
            .Add("days", calendar.Days)
            .Add("except", calendar.Except)
            .ToString();
}
