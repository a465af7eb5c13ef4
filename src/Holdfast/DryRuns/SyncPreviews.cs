using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Syncs;

namespace Holdfast.Cli.DryRuns;

/// <summary>Dry runs of the commands for cluster syncs.</summary>
internal static class SyncPreviews
{
    public static async Task<string[]> DeleteAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var sync = (await agent.CallAsync(SyncApi.Get.At(name), stop)).Sync;
        return
        [
            $"Would stop and delete sync {name} ({Phrases.Word(sync.State)}).",
            .. DryRun.List("Its files would stay in", sync.Endpoints.Select(one => $"{one.Path} ({one.Name})")),
        ];
    }

    public static async Task<string[]> UnlockAsync(
        NodeApiClient agent,
        string name,
        string path,
        CancellationToken stop
    )
    {
        var list = await agent.CallAsync(SyncApi.ListLocks.At(name).With("limit", "1000"), stop);
        if (list.Locks.FirstOrDefault(one => one.Path == path) is { } held)
            return
            [
                $"Would break the lock on {path}, which {held.Endpoint} has held since {Phrases.Instant(held.Since)}.",
            ];
        return list.Total > list.Locks.Count
            ? [$"Would break any lock on {path}. It is not among the first {list.Locks.Count} of {list.Total} locks."]
            : throw new HoldfastException(
                ErrorKind.NotFound,
                "sync.not-locked",
                $"{path} is not locked.",
                "List the locks with 'holdfast sync locks'."
            );
    }

    public static string Decide(SyncInfo sync, string decision, string id, bool isPossible)
    {
        var hint = $"See 'holdfast sync show {sync.Name}'.";
        if (sync.Held?.Id != id)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "sync.not-held",
                $"Sync {sync.Name} holds {(sync.Held is null ? "no" : "other")} changes.",
                hint
            );
        return isPossible
            ? $"Would {decision} the held changes {id} of sync {sync.Name}: {sync.Reason}"
            : throw new HoldfastException(
                ErrorKind.Conflict,
                "sync.cannot-reject",
                $"The hold of sync {sync.Name} cannot be rejected.",
                hint
            );
    }
}
