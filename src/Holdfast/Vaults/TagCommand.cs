using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Formatting;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast tag</c></summary>
internal static class TagCommand
{
    public static Verb Create()
    {
        var (access, choice, names) = (new VaultAccess { LogsToOutput = true }, new SnapshotChoiceOptions(), SnapshotChoiceOptions.Several());
        var set = Arguments.Repeated("--set", "Replace all tags; an empty value clears them. Legal holds are kept.", "TAG,TAG");
        var add = Arguments.Repeated("--add", $"Add these tags; {ReservedTags.Hold} sets a legal hold.", "TAG,TAG");
        var remove = Arguments.Repeated("--remove", "Remove these tags.", "TAG,TAG");
        return choice.AddTo(access.AddTo(new Verb("tag", "Change the tags of snapshots. Each changed snapshot gets a new ID.",
            "holdfast tag --add audit 5c657874 --vault /srv/vault", $"holdfast tag --add {ReservedTags.Hold} latest --vault /srv/vault") { names, set, add, remove }))
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                var change = new TagChange { Set = run.Has(set) ? Tags(run.Get(set)) : null, Add = Tags(run.Get(add)), Remove = Tags(run.Get(remove)) };
                if (change is { Set: null, Add: [], Remove: [] }) throw new UsageException("tag-nothing", "There is nothing to change.", "Give --set, --add or --remove.");
                if (change is { Set: not null, Add.Count: > 0 } or { Set: not null, Remove.Count: > 0 }) throw new UsageException("tag-both", "--set cannot be combined with --add or --remove.");

                await using var vault = await access.OpenAsync(run, cancellationToken);
                await using var held = run.IsDryRun ? null
                    : await VaultLock.ExcludeBrieflyAsync(vault.Repository, run.Surroundings.Time, cancellationToken);
                var (all, incomplete) = await LockedVault.ListAsync(
                    run, vault.Repository, run.Get(names), cancellationToken);
                var chosen = await choice.ChooseAsync(run, all, run.Get(names), cancellationToken);
                if (run.IsDryRun)
                {
                    var effects = from before in chosen
                                  let after = change.Apply(before)
                                  where after is not null
                                  select $"Would change the tags of {before.ShortId} from [{string.Join(',', before.Tags)}] to [{string.Join(',', after.Tags)}].";
                    DryRun.Show(run, effects.DefaultIfEmpty("No snapshot would change."));
                    if (incomplete is not null) throw incomplete;
                    return;
                }

                var done = await SnapshotChanges.TagAsync(vault.Repository, chosen, change, cancellationToken);
                run.Report.Result(done, KeepingJson.Default.SnapshotChangeArray, changes =>
                {
                    foreach (var (_, before, after) in changes) run.Report.Info($"{before[..8]} is now {after![..8]}.");
                    run.Report.Info($"{Phrases.Count(changes.Length, "snapshot was", "snapshots were")} changed.");
                });
                if (incomplete is not null) throw incomplete;
            });
    }

    private static string[] Tags(string[] lists) => [.. lists.SelectMany(SnapshotFilter.TagList)];
}
