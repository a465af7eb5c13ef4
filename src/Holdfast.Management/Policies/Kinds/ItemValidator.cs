using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies.Kinds;

/// <summary>Checks one item of a policy against its kind.</summary>
internal static class ItemValidator
{
    /// <param name="report">Takes the key within the item, which is empty for the whole item, and the problem.</param>
    public static void Validate(PolicyThing item, ItemKind kind, Action<string, string> report)
    {
        if (item.Name.Any(char.IsControl))
            report("name", "contains a control character.");
        var refused = GivenKeys(item).Where(given => !kind.Keys.HasFlag(given.Key)).ToList();
        if (kind.Keys == ItemKeys.None && refused.Count > 0)
        {
            report("", $"is a {kind.Word} item, which has only the {kind.Word}'s name.");
            return;
        }

        kind.Validate(item, report);
        ValidateExclusions(item.Exclusions, report);
        if (item is { With: not null, Node: not null })
            report("with", "cannot be combined with 'node'.");
        foreach (var (key, field) in refused)
            report(field, Refusal(key, kind));
    }

    private static void ValidateExclusions(BackupExclusions? exclusions, Action<string, string> report)
    {
        var keys = (exclusions?.Keys() ?? []).ToDictionary();
        foreach (var (key, value) in keys)
        {
            if (value.Items?.All(ItemPlaces.IsLine) == false)
            {
                report(key, "has an entry that is empty or contains a control character.");
                return;
            }
        }

        var reader = new JobOptionsReader("", keys);
        BackupExclusions.Read(reader);
        foreach (var (key, problem) in reader.Errors.Concat(reader.ValueProblems))
            report(key, problem);
    }

    private static IEnumerable<(ItemKeys Key, string Field)> GivenKeys(PolicyThing item)
    {
        (ItemKeys Key, string Field, bool IsGiven)[] keys =
        [
            (ItemKeys.SqlServer, SqlServerSource.Key, item.SqlServer is not null),
            (ItemKeys.With, "with", item.With is not null),
            (ItemKeys.Node, "node", item.Node is not null),
            (ItemKeys.FileSystems, "fileSystems", !item.FileSystems.IsEmpty),
            (ItemKeys.Exclude, "exclude", !item.Exclude.IsEmpty),
            .. (item.Exclusions?.Keys() ?? []).Select(one => (ItemKeys.Exclude, one.Key, true)),
            (ItemKeys.AllowEmpty, "allowEmpty", item.AllowEmpty == true),
            (ItemKeys.Server, "server", item.Server is not null),
        ];
        return keys.Where(key => key.IsGiven).Select(key => (key.Key, key.Field));
    }

    private static string Refusal(ItemKeys key, ItemKind kind) =>
        key switch
        {
            ItemKeys.SqlServer => "applies only to a directory that has 'node' or 'with'.",
            ItemKeys.With =>
                $"applies only to directories, images and databases; a {kind.Word} is located automatically.",
            ItemKeys.Node when kind.IsNamedAfterNode => "does not apply here; the item's name is the node.",
            ItemKeys.Node =>
                $"does not apply to a {kind.Word.Replace('-', ' ')}, which is backed up on its current owner.",
            ItemKeys.FileSystems => "applies only to volumes.",
            ItemKeys.AllowEmpty => "applies only to file backups.",
            ItemKeys.Server => "applies only to databases.",
            _ => $"does not apply to {kind.Word}s.",
        };
}
