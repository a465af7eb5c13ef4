using Holdfast.Configuration;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>Reads the options that name volumes, or give a value for each.</summary>
internal static class VolumeChoice
{
    /// <summary>Reads <c>ROLE/RESOURCE,…</c>. Without the option, all volumes are chosen.</summary>
    public static List<string> Select(string? text, IReadOnlyCollection<string> known) =>
        text is null ? [.. known] : [.. text.Split(',').Select(id => Require("volumes", id.Trim(), known)).Distinct()];

    /// <summary>Reads <c>ROLE/RESOURCE=VALUE,…</c>. For a single volume, the value alone is enough.</summary>
    public static Dictionary<string, string> Values(string option, string? text, IReadOnlyCollection<string> chosen)
    {
        Dictionary<string, string> values = [];
        foreach (var item in text?.Split(',') ?? [])
        {
            var (id, value) = item.Split('=', 2) switch
            {
                [var name, var given] when name.Count(letter => letter == '/') == 1 => (name, given),
                _ when chosen.Count == 1 => (chosen.Single(), item),
                _ => throw ScenarioErrors.InvalidOption(option, $"'{item}' must have the form ROLE/RESOURCE=VALUE."),
            };
            if (value.Length == 0 || !values.TryAdd(Require(option, id, chosen), value))
                throw ScenarioErrors.InvalidOption(option, $"needs exactly one value for {id}.");
        }

        return values;
    }

    private static string Require(string option, string id, IReadOnlyCollection<string> known) =>
        known.Contains(id) ? id : throw ScenarioErrors.InvalidOption(option, NearestName.Sentence("volume", id, known));
}
