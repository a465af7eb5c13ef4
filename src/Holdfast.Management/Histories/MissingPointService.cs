using Holdfast.Contracts.Policies;
using Holdfast.Management.Compliance;
using Holdfast.Management.People;
using Holdfast.Management.Vaults;
using Holdfast.Model.Presence;

namespace Holdfast.Management.Histories;

/// <summary>Lists the restore points that have vanished from a vault, and accepts their loss (ADR 166).</summary>
internal sealed class MissingPointService(VaultDesk vaults, PresenceStore presence, TimeProvider time)
{
    /// <exception cref="HoldfastException">Code <c>vault.not-found</c>, or what the vault says.</exception>
    public async Task<MissingReport> ListAsync(string name, CancellationToken token)
    {
        var vault = vaults.Require(name);
        if (presence.Of(vault) is not null)
            await presence.CompareAsync(vault, fingerprint: null, token);
        return presence.Of(vault) is not { } list
            ? new(vault.Name, [], [])
            : new(
                vault.Name,
                [
                    .. from point in list.Points
                    where point.IsMissing
                    let isRepeated = point.State == PresenceState.MissingAgain
                    select new MissingSnapshot(point.Id, point.Time, point.Traits.Host, point.Since!.Value, isRepeated),
                ],
                [
                    .. from log in list.Logs
                    where log.Loss is not null
                    select new MissingLog(log.Host, log.Loss!.Base, log.Loss.Until, log.Loss.Since),
                ],
                list.DataKeptUntil(time.GetUtcNow()),
                list.VaultId
            );
    }

    /// <param name="by">Null for a dry run.</param>
    /// <exception cref="HoldfastException">Codes <c>vault.not-found</c> and <c>request.invalid</c>.</exception>
    public async Task<AcceptLossResult> AcceptAsync(
        string name,
        AcceptLossRequest request,
        Person? by,
        CancellationToken token
    )
    {
        var vault = vaults.Require(name);
        if (request.Snapshots?.Any(id => id is not { Length: >= ExpectedPoint.IdLength } || !IsHex(id)) == true)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "request.invalid",
                $"snapshots: each must be at least {ExpectedPoint.IdLength} digits of an ID.",
                "Nothing was changed."
            );

        // Snapshots that were just forgotten are named, and must not be reported first.
        if (request is { Snapshots: null, NoticedUntil: null })
            await ListAsync(name, token);
        var before = presence.Of(vault) ?? new("", [], [], []);
        var now = time.GetUtcNow();
        var noticed = request.NoticedUntil
            ?? before.Points.Select(one => one.Since).Concat(before.Logs.Select(log => log.Loss?.Since)).Max()
            ?? now;
        var after = Accept(before);
        List<string> effects =
        [
            .. from point in before.Points.Zip(after.Points).Where(one => one.First != one.Second)
            select $"Snapshot {point.First.Id} of {point.First.Traits.Host}, from {Words.Time(point.First.Time)}.",
            .. from log in before.Logs.Except(after.Logs)
            select $"Log of {log.Host} between {Words.Time(log.Loss!.Base)} and {Words.Time(log.Loss.Until)}.",
        ];
        if (effects.Count == 0)
            return new($"Vault {vault.Name} has no such loss to accept.", [], noticed);
        const string Result = "The next prune frees their data, and no job copies them back.";
        if (by is null)
            return new($"These would be given up in vault {vault.Name}. {Result}", effects, noticed);

        var audit = by.Did($"accepted the loss of {Plural.Of(effects.Count, "restore point")} in vault {vault.Name}");
        await presence.ChangeAsync(vault, Accept, audit, token);
        return new($"The loss is accepted. {Result}", effects, noticed);

        ExpectedPoints Accept(ExpectedPoints list) =>
            request.Snapshots is { } ids ? list.Accept(ids, now) : list.AcceptUntil(noticed, now);

        static bool IsHex(string id) => id.All(char.IsAsciiHexDigitLower);
    }
}
