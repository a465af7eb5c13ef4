using System.Text.RegularExpressions;

namespace Holdfast.Management.Tests.Syncs.Campaign;

/// <summary>
/// The oracle: every edit, and the folders that must have it under its name or as a conflict copy. Each edit has unique
/// content. Kept versions do not count, and no code of the product is used.
/// </summary>
internal sealed partial class EditRecord
{
    private readonly List<Edit> _edits = [];
    private int _number;

    public int Count => _edits.Count;

    /// <param name="isSynced">Whether the sync may send the change, so that what it replaces may go everywhere.</param>
    public void Write(CampaignFolder folder, string file, bool isSynced)
    {
        var content = $"edit {++_number}";
        var (replaced, modified) = folder.Write(file, content);
        Replace(folder, replaced, isSynced);
        _edits.Add(new(file, content, modified, [folder]));
    }

    /// <inheritdoc cref="Write"/>
    public void Delete(CampaignFolder folder, string file, bool isSynced) =>
        Replace(folder, folder.Delete(file), isSynced);

    /// <summary>A restore removes edits from its own folder, but from no other.</summary>
    public void Restored(CampaignFolder folder, Func<string, bool> covers)
    {
        foreach (var edit in _edits.Where(edit => covers(edit.File)))
            edit.Folders.Remove(folder);
    }

    /// <summary>Drops the edits of the files that a confirmed hold has listed, unless its source has them.</summary>
    public void Confirmed(IReadOnlyCollection<string> files, CampaignFolder source)
    {
        var kept = source.ReadAll().Values.ToHashSet();
        _edits.RemoveAll(edit => files.Select(NameOf).Contains(edit.File) && !kept.Contains(edit.Content));
    }

    /// <summary>Drops the edits at destinations that a one-way rule overwrites or deletes.</summary>
    public void ApplyRule(SyncSetup setup)
    {
        if (setup.Rule == SyncSetup.MultiWay)
            return;
        var source = setup.Source.ReadAll();
        _edits.RemoveAll(edit =>
            !setup.Excludes(edit.File)
            && edit.Folders.Overlaps(setup.Folders.Skip(1))
            && !source.ContainsValue(edit.Content)
            && setup.Rule switch
            {
                SyncSetup.Mirror => true,
                SyncSetup.Copy => source.ContainsKey(edit.File),
                _ => source.ContainsKey(edit.File) && setup.Source.ModifiedAt(edit.File) >= edit.Modified,
            }
        );
    }

    /// <summary>Once a sync has caught up, each edit of a sending folder must be in all of its folders.</summary>
    public void Synced(SyncSetup setup)
    {
        List<CampaignFolder> senders = setup.Rule == SyncSetup.MultiWay ? setup.Folders : [setup.Source];
        foreach (var folder in setup.Folders)
        {
            var files = folder.ReadAll();
            foreach (var edit in _edits.Where(edit => !setup.Excludes(edit.File) && edit.Folders.Overlaps(senders)))
            {
                // Newer-only leaves a destination's newer file in place.
                if (setup.Rule != SyncSetup.NewerOnly || files.ContainsValue(edit.Content))
                    edit.Folders.Add(folder);
            }
        }
    }

    public List<string> Losses() =>
        [
            .. from folder in _edits.SelectMany(edit => edit.Folders).Distinct()
            let found = folder.ReadAll().Select(file => (NameOf(file.Key), file.Value)).ToHashSet()
            from edit in _edits
            where edit.Folders.Contains(folder) && !found.Contains((edit.File, edit.Content))
            select $"'{edit.Content}' of {edit.File} is gone from {folder}",
        ];

    private static string NameOf(string file) => ConflictMark().Replace(file, "");

    [GeneratedRegex(@"\.(conflict|rescued)-[0-9a-f]+")]
    private static partial Regex ConflictMark();

    private void Replace(CampaignFolder folder, string? content, bool isSynced)
    {
        if (isSynced)
            _edits.RemoveAll(edit => edit.Content == content);
        else
            _edits.Find(edit => edit.Content == content)?.Folders.Remove(folder);
    }

    private sealed record Edit(string File, string Content, DateTime Modified, HashSet<CampaignFolder> Folders);
}
