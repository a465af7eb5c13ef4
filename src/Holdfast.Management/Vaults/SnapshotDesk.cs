using Holdfast.Cluster;
using Holdfast.Contracts;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Vaults;

/// <summary>Changes snapshots, in whose name it is asked: a helper on a node does it, and the catalogue is made anew.</summary>
internal sealed partial class SnapshotDesk(
    AgentLink agent, VaultDesk vaults, PresenceStore presence, Repository.RepositoryDatabase repository,
    TimeProvider time, ILogger<SnapshotDesk> logger)
{
    private const string Hold = "hf:hold"; // As the vault writes it.
    private const string Reserved = "hf:";
    private const int LongestTag = 200;

    /// <summary>Puts a legal hold on a snapshot: it is never forgotten while it has one.</summary>
    public Task<SnapshotDone> HoldAsync(string vault, string id, Person by, CancellationToken cancellationToken) =>
        TagAsync(vault, id, [Hold], [], "is on legal hold", "is already on legal hold", by, cancellationToken);

    /// <summary>Takes the legal hold off.</summary>
    public Task<SnapshotDone> ReleaseAsync(string vault, string id, Person by, CancellationToken cancellationToken) =>
        TagAsync(vault, id, [], [Hold], "was released from legal hold", "is not on hold", by, cancellationToken);

    /// <summary>Changes its tags.</summary>
    /// <exception cref="HoldfastException">Code <c>tags.invalid</c>, or what the vault says.</exception>
    public Task<SnapshotDone> ChangeTagsAsync(string vault, string id, TagsAsked asked, Person by, CancellationToken cancellationToken)
    {
        RequireTags(asked);
        return TagAsync(vault, id, asked.Add ?? [], asked.Remove ?? [], "has new tags", "already has these tags", by, cancellationToken);
    }

    /// <summary>Forgets a snapshot.</summary>
    /// <param name="delay">How long it can be brought back; zero for not at all.</param>
    /// <exception cref="HoldfastException">Code <c>snapshot.held</c>, or what else the vault says.</exception>
    public async Task<SnapshotDone> ForgetAsync(string vault, string id, TimeSpan delay, Person by, CancellationToken cancellationToken)
    {
        var told = LookOutput.Read(VaultChangeHelpers.ForgetSnapshot, await ActAsync(vault, id, new(SnapshotAct.Forget, "", "", Delay: delay > TimeSpan.Zero ? delay : null), by, cancellationToken));
        return new SnapshotDone(told.Forgotten.Count == 0 ? $"Snapshot {Short(id)} was already forgotten." : $"Snapshot {Short(id)} is forgotten{(told.DeleteAfter is { } until ? $" and can be undeleted until {until.UtcDateTime:yyyy-MM-dd HH:mm}Z" : "")}.", null);
    }

    /// <summary>Brings back one that was forgotten, while it still can be.</summary>
    public async Task<SnapshotDone> BringBackAsync(string vault, string id, Person by, CancellationToken cancellationToken) =>
        Changed(id, await ActAsync(vault, id, new(SnapshotAct.BringBack, "", ""), by, cancellationToken), "was undeleted", "was not forgotten");

    /// <summary>Refuses tags that would steer keeping, and what is no tag.</summary>
    /// <exception cref="HoldfastException">Code <c>tags.invalid</c>.</exception>
    internal static void RequireTags(TagsAsked asked)
    {
        IReadOnlyList<string> all = [.. asked.Add ?? [], .. asked.Remove ?? []];
        if (all.Count == 0) throw Invalid("add: specify at least one tag in add or remove.");
        if (all.FirstOrDefault(tag => tag.StartsWith(Reserved, StringComparison.Ordinal)) is { } own) throw Invalid($"tags: '{own}' is reserved; use the hold, forget and undelete operations instead.");
        if (all.FirstOrDefault(tag => string.IsNullOrWhiteSpace(tag) || tag.Length > LongestTag || tag.Contains(',', StringComparison.Ordinal) || tag.Any(char.IsControl)) is { } bad)
            throw Invalid($"tags: '{bad}' is invalid; use 1 to {LongestTag} characters without commas.");
    }

    private async Task<SnapshotDone> TagAsync(string vault, string id, IReadOnlyList<string> add, IReadOnlyList<string> remove, string done, string already, Person by, CancellationToken cancellationToken) =>
        Changed(id, await ActAsync(vault, id, new(SnapshotAct.Tag, "", "", add, remove), by, cancellationToken), done, already);

    private static SnapshotDone Changed(string id, byte[] told, string done, string already) =>
        LookOutput.Read(VaultChangeHelpers.TagSnapshot, told) is [{ After: { } after }, ..] ? new($"Snapshot {Short(id)} {done}; its new ID is {Short(after)}.", after) : new($"Snapshot {Short(id)} {already}.", null);

    private async Task<byte[]> ActAsync(string name, string id, SnapshotActRequest request, Person by, CancellationToken cancellationToken)
    {
        var (vault, now) = (vaults.Require(name), time.GetUtcNow());
        var removed = request.Act == SnapshotAct.Forget ? await FindLastingIdAsync(vault, id, cancellationToken) : null;
        var told = await agent.DownloadAsync(NodeVaultApi.ChangeSnapshot.At(vaults.NodeFor(vault), id), request with { Vault = vault.Location, PasswordFile = vault.PasswordFile }, cancellationToken, by.Caller);
        try
        {
            if (removed is not null)
                await presence.ChangeAsync(vault, list => list.Accept([removed], now), null, cancellationToken);
            await vaults.CatalogueAsync(vault.Name, cancellationToken);

            // A snapshot that expires after its hold was released must not be taken for a held one that vanished.
            if (request.Act == SnapshotAct.Tag && presence.Of(vault) is not null)
                await presence.CompareAsync(vault, fingerprint: null, cancellationToken);
        }
        catch (HoldfastException notNow)
        {
            Log.NotListed(logger, vault.Name, notNow.Message); // It was done all the same, and the keeper lists it again.
        }

        return told;
    }

    private async Task<string> FindLastingIdAsync(VaultRecord vault, string id, CancellationToken token)
    {
        try
        {
            return await repository.Snapshots.FindLastingIdAsync(vault.Location, id, token) ?? id;
        }
        catch (HoldfastException error) when (error.Code == "repository.down")
        {
            return id;
        }
    }

    private static string Short(string id) => id[..Math.Min(8, id.Length)];

    private static HoldfastException Invalid(string message) => new(ErrorKind.Invalid, "tags.invalid", message, "Nothing was changed.");

    private static partial class Log // Event ids 6380-6399: changed snapshots.
    {
        [LoggerMessage(6380, LogLevel.Warning, "Cannot refresh the catalog of vault {Vault} after a snapshot change: {Reason}")]
        public static partial void NotListed(ILogger logger, string vault, string reason);
    }
}
