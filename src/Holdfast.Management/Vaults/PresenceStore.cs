using System.Collections.Concurrent;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Link;
using Holdfast.Management.Recoveries;
using Holdfast.Model.Presence;

namespace Holdfast.Management.Vaults;

/// <summary>Keeps each vault's list of expected restore points, and has a node compare it (ADR 166).</summary>
internal sealed class PresenceStore(Documents documents, VaultDesk vaults, FormatGuard format, TimeProvider time)
{
    // New points alone are saved at most at this rate, because every node receives each change of the store.
    private const double BytesPerSecond = 5000;

    private readonly ConcurrentDictionary<string, Entry> _entries = new();

    /// <summary>Returns the list of the last comparison; null if there was none.</summary>
    public ExpectedPoints? Of(VaultRecord vault) => EntryOf(vault).List;

    /// <param name="fingerprint">
    /// Stands for the vault's snapshots and its jobs' runs. The comparison is skipped if it is the last one's.
    /// </param>
    /// <exception cref="HoldfastException">What the vault or the store says.</exception>
    public async Task CompareAsync(VaultRecord vault, string? fingerprint, CancellationToken token)
    {
        if (!await format.HasAsync(PolicyJobKeys.SinceFormat, token))
            return;
        await UpdateAsync(vault, audit: null, NextAsync, token);

        async Task<byte[]?> NextAsync(Entry entry)
        {
            if (fingerprint is not null && fingerprint == entry.Fingerprint)
                return entry.Data;
            var request = new LookRequest(LookKind.Presence) { Expected = entry.Data };
            var result = await vaults.LookAsync(RetentionHelpers.ComparePoints, vault, node: null, request, token);
            entry.Fingerprint = fingerprint;
            return result.Expected;
        }
    }

    /// <summary>Changes the list, if there is one.</summary>
    public Task ChangeAsync(
        VaultRecord vault,
        Func<ExpectedPoints, ExpectedPoints> change,
        DocumentAudit? audit,
        CancellationToken token
    ) =>
        UpdateAsync(
            vault,
            audit,
            entry =>
            {
                entry.Fingerprint = null;
                return Task.FromResult(entry.List is { } list ? ExpectedPointsDocument.Encode(change(list)) : null);
            },
            token
        );

    /// <summary>Removes the lists of locations that are no longer registered, unless they wait to move.</summary>
    public async Task RemoveUnusedAsync(CancellationToken token)
    {
        var used = vaults.All.Select(vault => ExpectedPointsDocument.NameOf(vault.Location)).ToHashSet();
        var waiting = vaults.All.Where(vault => Find(ExpectedPointsDocument.NameOf(vault.Location)) is null).ToList();
        foreach (var name in documents.NamesOf(ExpectedPointsDocument.Prefix).Except(used).ToList())
        {
            if (!waiting.Exists(vault => vault.Name == Find(name)?.Vault))
                await SaveAsync(name, null, audit: null, token);
        }

        foreach (var name in _entries.Keys.Except(used))
            _entries.TryRemove(name, out _);
    }

    private static bool HaveSameLosses(ExpectedPoints? one, ExpectedPoints? other)
    {
        return LossesIn(one).SequenceEqual(LossesIn(other));

        static IEnumerable<object> LossesIn(ExpectedPoints? list) =>
            [
                .. from point in list?.Points ?? []
                where point.State != PresenceState.Present
                select (object)(point.Id, point.State),
                .. from log in list?.Logs ?? [] select (object)(log.Gap, log.Loss),
            ];
    }

    private async Task UpdateAsync(
        VaultRecord vault,
        DocumentAudit? audit,
        Func<Entry, Task<byte[]?>> next,
        CancellationToken token
    )
    {
        var (name, entry) = (ExpectedPointsDocument.NameOf(vault.Location), EntryOf(vault));
        await entry.Turn.WaitAsync(token);
        try
        {
            if (await next(entry) is not { } data)
                return;
            var list = data == entry.Data ? entry.List : ExpectedPointsDocument.Decode(data);
            var isDue =
                !HaveSameLosses(entry.List, list)
                || time.GetUtcNow() - entry.Saved > TimeSpan.FromSeconds(data.Length / BytesPerSecond);
            if (isDue && Find(name)?.Data.AsSpan().SequenceEqual(data) != true)
            {
                await SaveAsync(name, new(ExpectedPointsDocument.CurrentVersion, vault.Name, data), audit, token);
                entry.Saved = time.GetUtcNow();
            }

            (entry.Data, entry.List) = (data, list);
        }
        catch
        {
            entry.Fingerprint = null;
            throw;
        }
        finally
        {
            entry.Turn.Release();
        }
    }

    // A vault's new location may hold an older copy of it.
    private Entry EntryOf(VaultRecord vault) => _entries.GetOrAdd(ExpectedPointsDocument.NameOf(vault.Location), name =>
        {
            var all = documents.NamesOf(ExpectedPointsDocument.Prefix).Select(Find);
            var data = (Find(name) ?? all.FirstOrDefault(one => one?.Vault == vault.Name))?.Data;
            return new() { Data = data, List = ExpectedPointsDocument.Decode(data) };
        });

    private ExpectedPointsDocument? Find(string name) =>
        documents.Find(name, ExpectedPointsJson.Default.ExpectedPointsDocument);

    private Task<ExpectedPointsDocument?> SaveAsync(
        string name,
        ExpectedPointsDocument? document,
        DocumentAudit? audit,
        CancellationToken token
    ) => documents.ChangeAsync(name, ExpectedPointsJson.Default.ExpectedPointsDocument, _ => document, audit, token);

    private sealed class Entry
    {
        public SemaphoreSlim Turn { get; } = new(1);

        public byte[]? Data { get; set; }

        public ExpectedPoints? List { get; set; }

        public string? Fingerprint { get; set; }

        public DateTimeOffset Saved { get; set; }
    }
}
