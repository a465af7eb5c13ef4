using System.Text.Json;
using static Holdfast.Management.Tests.ProtectionCampaign.CampaignRecord;

namespace Holdfast.Management.Tests.ProtectionCampaign;

/// <summary>Chooses steps, performs them with the guides' commands, and notes them in the record.</summary>
internal sealed class CampaignSteps(CampaignSite site, CampaignRecord record, Random random)
{
    private readonly HashSet<(string Policy, string Source)> _jobsThatRan = [];
    private int _numbers;

    public (string Text, Action Perform) Choose()
    {
        var policy = Pick(record.Policies);
        var active = Pick(record.Policies.Where(one => !one.IsSuspended));
        var added = NewPolicy();
        if (policy is null)
            return ($"add and run {added}", () => Add(added));

        var (source, backup, last) = (Pick(policy.Sources)!, Pick(record.Backups), random.Next(1, 3));
        var other = Pick(record.Policies.Where(one => !one.Sources.Contains(source)));
        var adopter = Pick(record.Policies.Where(one => AdoptableBy(one).Any()));
        var suspended = record.Policies.Find(one => one.IsSuspended) ?? policy;
        var user = record.Policies.Find(one => !one.IsSuspended && _jobsThatRan.Any(job => job.Policy == one.Id));
        (int Weight, bool IsPossible, string Text, Action Perform)[] steps =
        [
            (4, record.Policies.Count < 3, $"add and run {added}", () => Add(added)),
            (9, active is not null, $"run {active}", () => Run(active!)),
            (5, record.Due.Count > 0, "prune", Prune),
            (2, last != policy.Last, $"let {policy} keep {last}", () => Apply(policy with { Last = last })),
            (1, true, $"suspend or resume {suspended}", () =>
                Apply(suspended with { IsSuspended = !suspended.IsSuspended })
            ),
            (2, true, $"rename {policy} to {added.Name}", () => Rename(policy, added.Name)),
            (2, true, $"delete {policy}", () => Delete(policy)),
            (3, other is not null && policy.Sources.Count > 1, $"move {source} from {policy} to {other}", () =>
                MoveItem(source, policy, other!)
            ),
            (6, adopter is not null, $"let {adopter} adopt", () => Adopt(adopter!)),
            (1, record.Unmanaged.Count > 0, "expire what is unmanaged", Expire),
            (2, true, "move the vault", MoveVault),
            (1, user is not null, "replace the vault", () => ReplaceVault(user!)),
            (1, true, "change the vault's password", ChangePassword),
            (1, true, $"back up {source} by hand", () => BackUp(source)),
            (1, backup is not null, $"forget {backup?.Id[..8]} with restic", () => Forget(backup!)),
            (1, true, $"lose the snapshot files of {source}", () => Lose(source)),
        ];
        var possible = steps
            .Where(step => step.IsPossible)
            .SelectMany(step => Enumerable.Repeat(step, step.Weight))
            .ToList();
        var chosen = possible[random.Next(possible.Count)];
        return (chosen.Text, chosen.Perform);
    }

    public void Prune()
    {
        var due = record.Due;
        foreach (var job in record.Policies.Where(policy => !policy.IsSuspended).SelectMany(JobsOf))
        {
            if (job.GetProperty("kind").GetString() == "prune")
                site.Holdfast("job", "run", NameOf(job), "--wait");
        }

        record.Backups.RemoveAll(due.Contains);
    }

    private static string NameOf(JsonElement job) => job.GetProperty("name").GetString()!;

    private T? Pick<T>(IEnumerable<T> options)
        where T : class => options.ToList() is [_, ..] all ? all[random.Next(all.Count)] : null;

    private Intent NewPolicy()
    {
        var name = $"p{++_numbers}";
        var second = random.Next(2) == 0 ? Database : Pick(Sources)!;
        return new(name, name, [.. new[] { Pick(Sources)!, second }.Distinct()], random.Next(1, 4));
    }

    private List<JsonElement> JobsOf(Intent policy) =>
        [
            .. site.Json("job", "list")
                .EnumerateArray()
                .Where(job => job.GetProperty("policy").GetString() == policy.Name),
        ];

    private void Add(Intent policy)
    {
        Apply(policy);
        Run(policy);
    }

    private void Apply(Intent policy)
    {
        var items = policy.Sources.Select(source =>
            source == Database
                ? $"{{ database: {source}, node: \"{site.Node}\", server: {{ data: {site.PathOf(source)} }} }}"
                : $"{{ directory: {site.PathOf(source)}, node: \"{site.Node}\" }}"
        );
        var file = site.NewPath();
        File.WriteAllText(
            file,
            $$"""
            kind: Policy
            name: {{policy.Name}}
            user: root
            suspended: {{(policy.IsSuspended ? "true" : "false")}}
            items: [{{string.Join(", ", items)}}]
            vaults: [office]
            schedule: { when: on-demand, delay: 0s }
            retention: { keep: { last: {{policy.Last}} }, when: on-demand, delay: 0s }
            rpo: 26h
            """
        );
        var before = record.Due;
        record.Policies.RemoveAll(other => other.Id == policy.Id);
        record.Policies.Add(policy);
        _jobsThatRan.RemoveWhere(job => job.Policy == policy.Id && !policy.Sources.Contains(job.Source));
        Assert.Equal(record.Due.Except(before).Count(), CountOf(site.Json("policy", "preview", "-f", file)));
        site.Holdfast("apply", "-f", file);
    }

    private static int CountOf(JsonElement preview) =>
        preview.TryGetProperty("retention", out var reports) && reports.ValueKind == JsonValueKind.Array
            ? reports.EnumerateArray().Sum(report => report.GetProperty("restorePoints").GetInt32())
            : 0;

    private void Run(Intent policy)
    {
        var version = ++_numbers;
        foreach (var source in policy.Sources)
            site.Write(source, version);
        site.Holdfast("policy", "run", policy.Name, "--wait");
        Assert.Equal(policy.Sources.Order(), NoteNewSnapshots(version, policy.Id).Order());
        _jobsThatRan.UnionWith(policy.Sources.Select(source => (policy.Id, source)));
    }

    private void BackUp(string source)
    {
        var version = ++_numbers;
        site.Write(source, version);
        site.OnVault(
            source == Database
                ? ["database", "backup", source, "--data", site.PathOf(source)]
                : ["backup", site.PathOf(source)]
        );
        Assert.Equal([source], NoteNewSnapshots(version, maker: null));
    }

    /// <returns>Their sources, as restic sees them.</returns>
    private List<string> NoteNewSnapshots(int version, string? maker)
    {
        List<Backup> added =
        [
            .. from snapshot in JsonElement.Parse(site.Restic("snapshots", "--json", "--no-lock")).EnumerateArray()
            let id = snapshot.GetProperty("id").GetString()!
            where !record.Backups.Exists(known => known.Id == id)
            let host = snapshot.GetProperty("hostname").GetString()
            let source = host == Database ? host : Path.GetFileName(snapshot.GetProperty("paths")[0].GetString()!)
            select new Backup(id, source, version, maker),
        ];
        record.Backups.AddRange(added);
        return added.ConvertAll(backup => backup.Source);
    }

    private void Rename(Intent policy, string name)
    {
        site.Holdfast("policy", "rename", policy.Name, name);
        record.Policies[record.Policies.IndexOf(policy)] = policy with { Name = name };
    }

    private void Delete(Intent policy)
    {
        site.Holdfast("policy", "delete", policy.Name, "--yes");
        record.Policies.Remove(policy);
    }

    private void MoveItem(string source, Intent former, Intent next)
    {
        Apply(former with { Sources = [.. former.Sources.Except([source])] });
        Apply(next with { Sources = [.. next.Sources, source] });
    }

    private IEnumerable<Backup> AdoptableBy(Intent policy) =>
        record.Unmanaged.Where(backup => backup.Maker is not null && policy.Sources.Contains(backup.Source));

    private void Adopt(Intent policy)
    {
        var before = record.Due;
        foreach (var history in AdoptableBy(policy).GroupBy(backup => (backup.Maker, backup.Source)).ToList())
        {
            foreach (
                var backup in record.Backups.Where(one =>
                    (one.Maker, one.Source) == history.Key && one.Version <= history.Last().Version
                )
            )
                backup.Adopters.Add(policy.Id);
        }

        Assert.Equal(record.Due.Except(before).Count(), CountOf(site.Json("policy", "adopt", policy.Name, "--yes")));
    }

    private void Expire()
    {
        foreach (var history in site.Json("policy", "unmanaged").GetProperty("histories").EnumerateArray())
            site.Holdfast(
                "policy",
                "expire",
                history.GetProperty("id").GetString()!,
                "--vault",
                "office",
                "--delay",
                "0s",
                "--yes"
            );
        record.Backups.RemoveAll(record.Unmanaged.Contains);
    }

    private void MoveVault()
    {
        var copy = site.NewPath();
        TestProcess.Run("cp", "-a", site.Vault, copy).Succeeded();
        site.Holdfast("vault", "set", "office", $"location={site.Vault = copy}");
    }

    private void ReplaceVault(Intent user)
    {
        site.Vault = site.NewPath();
        site.OnVault("vault", "init");
        site.Holdfast("vault", "set", "office", $"location={site.Vault}");
        record.Backups.Clear();

        var source = _jobsThatRan.First(job => job.Policy == user.Id).Source;
        var job = JobsOf(user).Select(NameOf).Where(name => name.Contains(source, StringComparison.Ordinal)).Min()!;
        Assert.NotEqual(0, site.Try("job", "run", job, "--wait").ExitCode);
        Assert.Empty(site.SnapshotFiles());
        site.Holdfast("resource", "accept-data", job, "job", "--yes");
    }

    private void ChangePassword()
    {
        var file = site.NewPasswordFile();
        site.OnVault("key", "passwd", "--new-password-file", file);
        site.Holdfast("vault", "set", "office", $"passwordFile={site.PasswordFile = file}");
    }

    private void Forget(Backup backup)
    {
        site.Restic("forget", backup.Id);
        record.Backups.Remove(backup);
    }

    private void Lose(string source)
    {
        foreach (var backup in record.Backups.Where(backup => backup.Source == source))
            File.Delete(Path.Join(site.Vault, "snapshots", backup.Id));
        record.Backups.RemoveAll(backup => backup.Source == source);
    }
}
