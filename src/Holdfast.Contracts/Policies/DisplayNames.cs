using Holdfast.Contracts.Nodes;
using Holdfast.Model.Items;

namespace Holdfast.Contracts.Policies;

/// <summary>The names that users read for items and for the jobs of policies. They are never stored as keys.</summary>
public static class DisplayNames
{
    /// <summary>Turns a policy's item key or a coverage ID into a name such as <c>/srv/data on a</c>.</summary>
    public static string OfItem(string key)
    {
        if (ItemId.Parse(key) is not { Name: var name } id)
            return key;
        var what = id.Kind switch
        {
            "tree" or "directory" => name,
            "shared-volume" or "disk" when name.Contains('+') => $"disks {name.Replace("+", ", ")}",
            "shared-volume" when name.Contains('/') => $"disk {name}",
            "shared-volume" => $"volume {name}",
            var kind => $"{kind.Replace('-', ' ')} {name}",
        };
        return id.Role is { } role && role != name ? $"{what} in role {role}"
            : id.Node is { } node && node != name ? $"{what} on {node}"
            : what;
    }

    /// <summary>Names a job of a policy, such as <c>daily: /srv/data on a (prune)</c>.</summary>
    /// <param name="item">Null for the check of a vault.</param>
    /// <param name="purpose">Null for a backup.</param>
    /// <param name="vault">Null if the policy has only one.</param>
    public static string OfJob(string policy, string? item, string? purpose, string? vault)
    {
        if (item is null)
            return $"{policy}: vault {purpose}{(vault is null ? "" : $" of {vault}")}";
        return $"{policy}: {OfItem(item)}{(vault is null ? "" : $" to {vault}")}"
            + (purpose is null ? "" : $" ({purpose})");
    }

    /// <summary>The display names of those jobs that have one, by job name.</summary>
    public static Dictionary<string, string> ByJob(IEnumerable<JobInfo> jobs) =>
        jobs.Where(job => job.DisplayName is not null)
            .DistinctBy(job => job.Name)
            .ToDictionary(job => job.Name, job => job.DisplayName!);

    /// <summary>Names a job inside a sentence, where a display name needs quotes.</summary>
    public static string InSentence(string job, string? displayName) => displayName is null ? job : $"'{displayName}'";

    public static string InSentence(JobInfo job) => InSentence(job.Name, job.DisplayName);

    /// <summary>Whether a user's text names an item: by its path or name, its display name, or its key.</summary>
    public static bool Matches(string key, string text)
    {
        var (kind, name, _, _) = ItemId.Parse(key) ?? new("", "");
        var placed = key[(key.IndexOf(':') + 1)..];
        text = Path.TrimEndingDirectorySeparator(text);
        return text == key
            || text == name
            || text == placed
            || text == OfItem(key)
            || (kind == "tree" && text == $"directory:{placed}")
            || (kind == "shared-volume" && name.Split('+').Any(disk => text == disk || text == $"{kind}:{disk}"));
    }
}
