using System.Collections.Immutable;

namespace Holdfast.Management.Tests.Syncs.Campaign;

/// <summary>What the administrator has declared, and which folder is at each endpoint.</summary>
/// <param name="Endpoints">Under a one-way rule, the first is the source.</param>
internal sealed record SyncSetup(
    ImmutableList<(string Name, CampaignFolder Folder)> Endpoints,
    string Rule = SyncSetup.MultiWay,
    string User = "root",
    bool ExcludesTemporary = false
)
{
    public const string MultiWay = "multi-way";
    public const string Mirror = "mirror";
    public const string Copy = "copy";
    public const string NewerOnly = "newer-only";

    public List<CampaignFolder> Folders => [.. Endpoints.Select(endpoint => endpoint.Folder)];

    public CampaignFolder Source => Endpoints[0].Folder;

    public bool Excludes(string file) => ExcludesTemporary && file.EndsWith(".tmp", StringComparison.Ordinal);

    public SyncSetup With(int endpoint, CampaignFolder folder) =>
        this with
        {
            Endpoints = Endpoints.SetItem(endpoint, (Endpoints[endpoint].Name, folder)),
        };

    public string Document(string name, string node) =>
        $"kind: Sync\nname: {name}\nrule: {Rule}\nuser: {User}\n"
        + (Rule == MultiWay ? "" : $"source: {Endpoints[0].Name}\n")
        + (ExcludesTemporary ? "exclude: ['*.tmp']\n" : "")
        + "endpoints:\n"
        + string.Concat(Endpoints.Select(one => $"  {one.Name}: {{ node: {node}, path: {one.Folder.Path} }}\n"));

    /// <summary>Lists the files that the rule has yet to copy or delete.</summary>
    public List<string> Differences()
    {
        var source = Source.ReadAll();
        return
        [
            .. from target in Folders.Skip(1)
            let files = target.ReadAll()
            from file in Rule is MultiWay or Mirror ? source.Keys.Union(files.Keys) : source.Keys
            let contents = (Source: source.GetValueOrDefault(file), Target: files.GetValueOrDefault(file))
            where !Excludes(file) && contents.Source != contents.Target
            where Rule != NewerOnly || contents.Target is null || target.ModifiedAt(file) < Source.ModifiedAt(file)
            select $"{file} is '{contents.Source}' in {Source} and '{contents.Target}' in {target}",
        ];
    }
}
